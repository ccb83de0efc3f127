package braid.cli.libvirt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.vmm.GuestDevice;
import braid.daemon.vmm.Qemu;
import braid.daemon.vmm.Vmm;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainEditTest {
  private final XmlElement domain =
      XmlElement.parse(
          """
          <domain type='kvm'>
            <os><type machine='pc-q35-7.2'>hvm</type></os>
            <features><acpi/></features>
            <devices>
              <controller type='pci' index='1' model='pcie-root-port'/>
              <interface type='bridge'>
                <mac address='52:54:00:00:00:01'/>
                <model type='virtio'/>
                <address type='pci' bus='0x01'/>
                <source bridge='br0'/>
              </interface>
            </devices>
          </domain>
          """);
  private final XmlElement nic = domain.first("devices/interface").orElseThrow();

  private void attach() {
    var device = new GuestDevice("web", "/run/braid/web.sock", "52:54:00:00:00:01", 1500, 1, false);
    new DomainEdit(
            domain,
            nic,
            Vmm.LIBVIRT.frontEndPieces(List.of(device), new Qemu(10, 0, true), Vmm.MEMORY))
        .apply();
  }

  private void add(String parent, String xml) {
    domain.first(parent).orElseThrow().addCopy(XmlElement.parse(xml));
  }

  @ParameterizedTest
  @CsvSource({
    "<hugepages/>, ''",
    "<source type='file'/>, file",
    "<locked/>, memfd",
    "<access mode='private'/>, memfd"
  })
  void memoryIsSharedAndRestored(String backing, String source) {
    add(".", "<memoryBacking>" + backing + "</memoryBacking>");
    String before = domain.toString();
    attach();
    assertThat(domain.text("memoryBacking/access/@mode")).isEqualTo("shared");
    assertThat(domain.text("memoryBacking/source/@type")).isEqualTo(source);
    assertThat(new UndoLog(domain).undo()).isEmpty();
    // libvirt drops a prefix that is no longer used.
    assertThat(domain.set("xmlns:qemu", "")).hasToString(before);
  }

  @Test
  void whatALaterDeviceNeedsStays() {
    attach();
    add(
        "devices",
        "<filesystem><driver type='virtiofs' iommu='on'/><address type='pci' bus='0x13'/></filesystem>");
    assertThat(new UndoLog(domain).undo()).containsExactly("the shared memory", "the IOMMU");
    assertThat(domain.toString())
        .contains("'shared'", "<iommu", "<ioapic", "index='19'", "'br0'")
        .doesNotContain("braid");
  }

  @Test
  void laterChangesWithinEditedElementsStay() {
    attach();
    add("memoryBacking", "<locked/>");
    domain.first("memoryBacking/source").orElseThrow().set("type", "file");
    nic.first("driver").orElseThrow().set("queues", "4");
    add(
        "devices",
        "<interface type='vhostuser'><source path='/run/braid/web@3.sock'/></interface>");
    new UndoLog(domain).undo();
    assertThat(domain.toString())
        .contains("<locked/>", "'file'", "<driver queues='4'/>")
        .doesNotContain("shared", "iommu", "vhostuser");
  }

  @ParameterizedTest
  @CsvSource({
    "<filterref filter='clean-traffic'/>",
    "<bandwidth/>",
    "<port isolated='yes'/>",
    "<vlan trunk='yes'/>",
    "<virtualport type='openvswitch'/>",
    "<link state='down'/>",
    "<unknown/>"
  })
  void whatWouldBeLostIsRefused(String element) {
    add("devices/interface", element);
    assertThatThrownBy(() -> FormerPort.of(nic)).hasMessageContaining("would lose " + element);
  }

  @Test
  void aPrivateNvdimmIsNotShared() {
    add("devices", "<memory model='nvdimm' access='private'><source><path/></source></memory>");
    assertThatThrownBy(this::attach).hasMessageContaining("private NVDIMM");
  }

  @Test
  void anotherModelIsRefused() {
    nic.first("model").orElseThrow().set("type", "e1000e");
    assertThatThrownBy(() -> FormerPort.of(nic)).hasMessageContaining("'e1000e'");
  }

  @Test
  void anInterfaceOnTheRootBusCannotGoBehindTheIommu() {
    nic.first("address").orElseThrow().set("bus", "0x00");
    assertThatThrownBy(this::attach).hasMessageContaining("PCIe root port");
  }

  @Test
  void aDocumentTypeIsRefused() {
    assertThatThrownBy(() -> XmlElement.parse("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>"))
        .hasMessageContaining("DOCTYPE");
  }
}
