package braid.daemon.vmm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.GuestSpec;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

/// What VMMs are told: whole, escaped, and right for the version of QEMU.
class VmmTest {
  private static final String MAC = "02:00:00:00:00:01";
  private static final Qemu BOOKWORM = new Qemu(7, 2, true);

  private static GuestDevice device(String socket, int queues, boolean vmmListens) {
    return new GuestDevice("vm.1", socket, MAC, 1500, queues, vmmListens);
  }

  /// All pieces in one element, as an XML parser sees them.
  private static Element parsed(GuestDevice device, Qemu qemu) throws Exception {
    String text = "<all>" + Vmm.LIBVIRT.text(device, qemu, "1G") + "</all>";
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new InputSource(new StringReader(text)))
        .getDocumentElement();
  }

  private static String attribute(Element all, String element, String name) {
    return ((Element) all.getElementsByTagName(element).item(0)).getAttribute(name);
  }

  @Test
  void libvirtGetsAllThatTheNodeKnows() throws Exception {
    Element all = parsed(device("/run/braid/vm1.sock", 4, false), BOOKWORM);
    assertThat(attribute(all, "access", "mode")).isEqualTo("shared");
    assertThat(attribute(all, "mac", "address")).isEqualTo(MAC);
    assertThat(attribute(all, "source", "type")).isEqualTo("memfd");
    assertThat(attribute(all, "reconnect", "enabled")).isEqualTo("yes");
    assertThat(attribute(all, "driver", "queues")).isEqualTo("4");
    assertThat(attribute(all, "alias", "name")).as("libvirt takes no dot").isEqualTo("ua-vm_1");
    assertThat(attribute(all, "qemu:property", "name")).isEqualTo("ctrl_guest_offloads");
  }

  @Test
  void theTrapOfAnOldQemuIsNamedWhereKvmHidesIt() {
    GuestDevice device = device("/run/x.sock", 1, false);
    for (Vmm vmm : List.of(Vmm.LIBVIRT, Vmm.QEMU)) {
      assertThat(vmm.text(device, BOOKWORM, "1G")).containsPattern("no-kvm|Without -accel kvm");
      assertThat(vmm.text(device, new Qemu(10, 0, true), "1G")).doesNotContain("kvm");
    }
  }

  @ParameterizedTest
  @CsvSource({"7, true, true, false", "7, false, false, false", "10, false, false, true"})
  void theIommuHasWhatTheAcceleratorNeeds(int major, boolean kvm, boolean split, boolean eim) {
    List<GuestDevice> devices = List.of(device("/run/x.sock", 1, false));
    Qemu qemu = new Qemu(major, 2, kvm);
    String arguments = Vmm.QEMU.text(Vmm.QEMU.frontEndPieces(devices, qemu, "1G"));
    assertThat(arguments.contains("kernel-irqchip=split")).isEqualTo(split);
    assertThat(arguments.contains("eim=on")).isEqualTo(eim);
    assertThat(Vmm.LIBVIRT.text(Vmm.LIBVIRT.frontEndPieces(devices, qemu, "1G")).contains("eim="))
        .isEqualTo(eim);
  }

  @Test
  void onlyFixedMemoryTurnsTheBalloonOff() throws Exception {
    String guest = "vm1=/run/x.sock,nic=a0";
    GuestDevice fixed = GuestDevice.of(GuestSpec.option(guest + ",fixed-memory=on"), "a");
    assertThat(attribute(parsed(fixed, BOOKWORM), "memballoon", "model")).isEqualTo("none");
    for (Vmm vmm : List.of(Vmm.LIBVIRT, Vmm.QEMU)) {
      assertThat(vmm.text(vmm.frontEndPieces(List.of(fixed), BOOKWORM, "1G")))
          .contains("no balloon");
      assertThat(vmm.text(GuestDevice.of(GuestSpec.option(guest), "a"), BOOKWORM, "1G"))
          .doesNotContain("balloon");
    }
  }

  @Test
  void anUnusualMtuIsTold() throws Exception {
    GuestDevice jumbo = new GuestDevice("vm1", "/run/x.sock", MAC, 9000, 1, false);
    Element all = parsed(jumbo, BOOKWORM);
    assertThat(all.getElementsByTagName("qemu:property").getLength()).isEqualTo(2);
    assertThat(attribute(all, "qemu:property", "name")).isEqualTo("host_mtu");
    assertThat(attribute(all, "qemu:property", "value")).isEqualTo("9000");
    assertThat(Vmm.QEMU.text(jumbo, BOOKWORM, "1G")).contains(",host_mtu=9000\n");
  }

  @Test
  void namesCannotLeaveTheirPlaceInTheXml() throws Exception {
    String path = "/run/a'/><evil b=\"&amp;\u001b[2J/x.sock";
    Element all = parsed(device(path, 1, true), BOOKWORM);
    assertThat(all.getElementsByTagName("evil").getLength()).isZero();
    Element socket = (Element) all.getElementsByTagName("source").item(1);
    assertThat(socket.getAttribute("path")).isEqualTo(path.replace('\u001b', '\ufffd'));
    assertThat(socket.getAttribute("mode")).isEqualTo("server");
    assertThat(all.getElementsByTagName("reconnect").getLength()).isZero();
    assertThat(all.getElementsByTagName("driver").getLength()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "7, 2, true, reconnect=1, false",
    "7, 2, false, reconnect=1, true",
    "9, 1, true, reconnect=1, false",
    "9, 2, false, reconnect-ms=100, true",
    "10, 0, false, reconnect-ms=100, false",
    "0, 0, true, reconnect-ms=100, false",
    "0, 0, false, reconnect-ms=100, true",
  })
  void eachQemuGetsTheOptionsThatItTakes(
      int major, int minor, boolean kvm, String reconnect, boolean override) throws Exception {
    Qemu qemu = new Qemu(major, minor, kvm);
    GuestDevice device = device("/run/braid/vm1.sock", 2, false);
    String arguments = Vmm.QEMU.text(device, qemu, "2G");
    assertThat(arguments)
        .contains("path=/run/braid/vm1.sock," + reconnect + " \\")
        .contains("size=2G,share=on", "-m 2G", "queues=2", "mac=" + MAC + ",mq=on")
        .contains(override ? ",vectors=0\n" : ",vectors=6\n");
    Element all = parsed(device, qemu);
    assertThat(all.getElementsByTagName("qemu:property").getLength()).isEqualTo(override ? 2 : 1);
    assertThat(attribute(all, "qemu:device", "alias")).isEqualTo(attribute(all, "alias", "name"));
  }

  @Test
  void aShellTakesTheArgumentsAsTheyStandThere() throws Exception {
    GuestDevice device = device("/run/a b,$(c)'d/x.sock", 1, true);
    String script = "printf '%s\\n' " + Vmm.QEMU.pieces(device, BOOKWORM, "1G").getFirst().text();
    Process shell = new ProcessBuilder("sh", "-c", script).start();
    List<String> words = shell.inputReader().lines().toList();
    assertThat(words)
        .contains("socket,id=braid-vm.1,path=/run/a b,,$(c)'d/x.sock,server=on")
        .contains("virtio-net-pci,netdev=braid-vm.1,ctrl_guest_offloads=off,mac=" + MAC);
  }

  @Test
  void cloudHypervisorCountsQueuesAndNotPairs() {
    assertThat(Vmm.CLOUD_HYPERVISOR.text(device("/run/x.sock", 2, false), BOOKWORM, "1G"))
        .contains("--memory size=1G,shared=on \\\n")
        .contains("vhost_user=true,socket=/run/x.sock,mac=" + MAC + ",num_queues=4")
        .contains("vhost_mode=client")
        .contains("not run it");
  }

  @Test
  void theVersionIsWhatTheProgramSays(@TempDir Path directory) throws Exception {
    Path program = directory.resolve("qemu");
    Files.writeString(
        program, "#!/bin/sh\n[ $1 = --version ] && echo 'QEMU emulator version 8.2.2 (x 9.9)'\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    assertThat(Qemu.ask(program.toString(), true)).isEqualTo(new Qemu(8, 2, true));
    assertThat(Qemu.ask("/bin/true", false)).isEqualTo(Qemu.unknown(false));
    assertThat(Qemu.ask(directory.resolve("none").toString(), true).known()).isFalse();
  }

  @Test
  void theOlderOptionIsNamedWhereTheVersionIsNotKnown() {
    GuestDevice device = device("/run/x.sock", 1, false);
    assertThat(Vmm.QEMU.text(device, Qemu.unknown(true), "1G"))
        .containsPattern("(?m)^# .*before 9.2.*reconnect=1");
    assertThat(Vmm.QEMU.text(device, new Qemu(10, 2, true), "1G")).doesNotContain("reconnect=1");
  }
}
