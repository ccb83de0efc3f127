package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `braid attach` and `braid detach` with a real libvirt and node. No operating system is booted.
@Tag("real")
@Tag("extended")
class AttachTest {
  private static final String VIRTIO = "<model type='virtio'/>";
  private static final String BRIDGED =
      "<interface type='bridge'><source bridge='br0'/>" + VIRTIO + "</interface>";

  private static Testbed testbed;
  private static LibvirtHost host;

  @BeforeAll
  static void start() throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", "attach"));
    Namespace space = testbed.namespace("host");
    Lan.create(testbed, "lan").attach("to-host", space, "eth0");
    host = new LibvirtHost(testbed, space);
    host.shell(
        """
        ip link add br0 up type bridge
        ip link add br1 up type bridge
        ip link set eth0 master br0
        ip address add 10.77.0.11/24 dev br0
        ip route add default via 10.77.0.1
        virsh net-define /dev/stdin <<END
        <network>
          <name>lan</name><forward mode='bridge'/><bridge name='br0'/>
          <portgroup name='slow'><bandwidth><inbound average='100'/></bandwidth></portgroup>
        </network>
        END
        virsh net-define /dev/stdin <<END
        <network><name>nat</name><forward mode='nat'/><ip address='10.80.0.1' prefix='24'/></network>
        END
        """);
    String packaged =
        BraidProgram.source("packaging/debian/braid.yaml").toAbsolutePath().toString();
    host.start("node", BraidProgram.command("node", "--config", packaged))
        .console()
        .await(Pattern.compile("node is ready"), Duration.ofMinutes(2));
  }

  @AfterAll
  static void end() {
    testbed.close();
  }

  /// Otherwise each definition takes up to a minute, and the other tests fail by their deadlines.
  @Test
  void libvirtProbesQemuOnlyOnce() {
    String probed = "virsh domcapabilities >/dev/null; stat -c %y /var/cache/libvirt/qemu/*/*.xml";
    assertThat(host.shell(probed)).isNotBlank().isEqualTo(host.shell(probed));
  }

  @Test
  void aDomainOfVirtInstallKeepsItsSettingsAndComesBack() {
    host.shell(
        """
        virt-install --name web1 --osinfo debian11 --virt-type qemu --memory 128 --disk none \\
          --import --graphics vnc,password=secret --print-xml \\
          --network bridge=br0,mtu.size=1400,driver.queues=2,boot.order=1 | virsh define /dev/stdin
        """);
    String before = host.definition("web1");
    String state = state();
    assertThat(host.braid("attach", "web1", "--transparent", "--dry-run"))
        .contains(
            "-    <interface type='bridge'>",
            "+    <interface type='vhostuser'>",
            "package in the machine first",
            "anti-spoof=off",
            "memory is shared",
            "domifstat",
            "--receive-offloads off",
            "braid protect br0",
            "The guest has view=on",
            "braid guests add web1")
        .containsPattern("braid guests add web1 .* view=on")
        .doesNotContain("secret");
    assertThat(state()).isEqualTo(state);

    host.braid(
        "attach",
        "web1",
        "--ssi",
        "--transparent",
        "--per-nic",
        "--allow",
        "02:00:00:00:00:09",
        "--receive-offloads",
        "off");

    assertThat(host.definition("web1"))
        .contains("web1@2.sock", "<iommu", "passwd='secret'", "<boot order='1'/>")
        .contains(before.lines().filter(line -> line.matches(" *<(mac|address) .*")).toList());
    assertThat(savedGuests())
        .contains("mtu:1400", "queues:2", "allow:02:00:00:00:00:09", "receive-offloads:off");
    assertThat(host.shell("stat -c '%a %U' /var/lib/braid-attach/$(virsh domuuid web1).xml"))
        .isEqualTo("600 root\n");
    assertThat(devicesInQemu("web1"))
        .contains(
            "host_mtu = 1400", "mq = true", "iommu_platform = true", "ctrl_guest_offloads = false")
        .doesNotContain("ctrl_guest_offloads = true");
    refuses("attached already, with other options", "attach", "web1");
    host.braid("detach", "web1");
    assertThat(state()).isEqualTo(state);
  }

  @Test
  void aRunningMachineKeepsItsGuestAndLaterChangesStay() throws IOException {
    define("running", "pc", "", BRIDGED);
    String before = host.definition("running");
    host.braid("attach", "running");
    assertThat(host.braid("attach", "running", "-o", "json")).contains("\"changed\":false");
    host.shell(
        "virsh 'domrename running renamed; setmem renamed 64M --config; start renamed --paused'");

    assertThat(host.braid("detach", "renamed")).contains("Guest running stays");

    assertThat(host.definition("renamed"))
        .isEqualTo(
            before.replace("running", "renamed").replace("131072</current", "65536</current"));
    assertThat(savedGuests()).contains("running");
    host.shell("virsh destroy renamed");
    assertThat(host.braid("detach", "renamed")).contains("Guest running is removed");
    assertThat(savedGuests()).doesNotContain("running");
  }

  @ParameterizedTest
  @CsvSource({
    "s/00:00:0c/00:00:0d/, were changed after, is detached, 0",
    "/<driver/s/2/4/, were changed after, is detached, 0",
    "s/edited.sock/other.sock/, was replaced, is not restored, 1"
  })
  void anEditOfTheAttachedInterfaceIsNamed(String edit, String refusal, String note, String copies)
      throws IOException {
    define(
        "edited",
        "pc",
        "",
        BRIDGED.replace(VIRTIO, VIRTIO + "<mac address='52:54:00:00:00:0c'/><driver queues='2'/>"));
    host.braid("attach", "edited");
    host.shell(
        "virsh dumpxml edited | sed '/<devices>/,${" + edit + "}' | virsh define /dev/stdin");
    refuses(refusal, "attach", "edited");
    assertThat(host.braid("detach", "edited")).contains(note);
    assertThat(
            host.shell("find /var/lib/braid-attach -name $(virsh domuuid edited).xml | wc -l")
                .strip())
        .isEqualTo(copies);
    host.shell("virsh undefine edited");
  }

  @Test
  void anUnusualDefinitionStartsAndComesBack() throws IOException {
    String name = "my \"old\" vm's $(id)";
    define(
        name,
        "q35",
        """
        <description>Größe &lt;1&gt;
          &amp; more</description>
        <metadata><x:app xmlns:x='urn:x' z='1' a='&#10;'><x:b>a <x:c/> b</x:b><x:d><![CDATA[<]]></x:d></x:app></metadata>
        <memoryBacking><nosharepages/><source type='anonymous'/></memoryBacking>
        <cpu><numa><cell cpus='0' memory='131072' memAccess='private'/></numa></cpu>
        <override xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
          <device alias='ua-mine'><frontend><property name='ctrl_vlan' type='bool' value='false'/></frontend></device>
        </override>
        """,
        """
        <controller type='pci' index='9' model='pcie-root-port'/>
        <iommu model='intel'><driver aw_bits='48'/></iommu>
        <interface type='direct' trustGuestRxFilters='yes'>
          <source dev='br0' mode='bridge'/><target dev='mine'/><model type='virtio'/>
          <driver name='vhost' rx_queue_size='512'><host tso4='off'/></driver><alias name='ua-mine'/>
        </interface>
        """);
    // libvirt sorts the controllers that it has added when it next reads the definition.
    host.run("sh", "-c", "virsh dumpxml \"$0\" | virsh define /dev/stdin", name);
    String before = state();
    refuses("is a macvtap", "attach", name);
    assertThat(host.braid("attach", name, "--ssi", "--force")).contains("guest my-old-vm-s-id");
    assertThat(host.definition(name)).contains("memAccess='shared'");
    assertThat(devicesInQemu(name))
        .contains("ctrl_vlan = false", "rx_queue_size = 512", "iommu_platform = true");
    host.braid("detach", name);
    assertThat(state()).isEqualTo(before);
  }

  @Test
  void severalInterfacesGetGuestsOfTheirOwnAndACloneLeavesThem() throws IOException {
    define(
        "vm1",
        "pc",
        "",
        """
        <interface type='network'>
          <mac address='52:54:00:00:00:0a'/><source network='lan'/><model type='virtio'/><vlan><tag id='20'/></vlan>
        </interface>
        <interface type='network'>
          <mac address='52:54:00:00:00:0b'/><source network='nat'/><model type='virtio'/>
        </interface>
        """);
    String before = state();
    refuses("Choose one with --mac: 52:54:00:00:00:0a (network lan)", "attach", "vm1");
    host.braid("attach", "vm1", "--mac", "52:54:00:00:00:0A");
    refuses("network 'nat', but bond all uses br0", "attach", "vm1", "--mac", "52:54:00:00:00:0b");
    host.braid("attach", "vm1", "--mac", "52:54:00:00:00:0b", "--force", "--anti-spoof", "on");
    host.shell("virt-clone --original vm1 --name copy --auto-clone");
    refuses("is a clone", "attach", "copy");
    host.braid("detach", "copy");
    assertThat(host.shell("virsh dumpxml copy; virsh undefine copy")).doesNotContain("braid");
    assertThat(savedGuests())
        .contains("vm1-00000a", "vlan:20", "vm1-00000b", "anti-spoof:off", "anti-spoof:on");
    host.braid("detach", "vm1");
    assertThat(state()).isEqualTo(before);
  }

  @Test
  void aRefusalChangesNothing() throws IOException {
    refuses("there is no domain 'absent'", "attach", "absent");
    define(
        "slow",
        "pc",
        "",
        "<interface type='network'><source network='lan' portgroup='slow'/>"
            + VIRTIO
            + "</interface>");
    refuses("would lose <bandwidth>", "attach", "slow");
    define("elsewhere", "pc", "", BRIDGED.replace("br0", "br1"));
    refuses("is on br1, but", "attach", "elsewhere");
    define("old", "pc", "", BRIDGED);
    refuses("only a q35 machine", "attach", "old", "--ssi");
    refuses("unicast MAC address", "attach", "old", "--allow", "nonsense");
    host.shell("virsh 'start old --paused; managedsave old'");
    refuses("has a saved state", "attach", "old");
    host.shell("virsh 'start old --paused; undefine old'");
    refuses("is transient", "attach", "old");
    host.shell("virsh destroy old");
  }

  @Test
  void aDefinitionThatLibvirtRejectsLeavesNoGuest() throws IOException {
    define(
        "twice",
        "pc",
        "",
        BRIDGED + "<memballoon model='virtio'><alias name='ua-twice'/></memballoon>");
    refuses("libvirt refuses the new definition", "attach", "twice");
  }

  @Test
  void thePackageIsNotRemovedWhileADomainIsAttached() throws IOException {
    define("kept $(id)", "pc", "", BRIDGED);
    host.braid("attach", "kept $(id)");
    assertRemovalRefused("  kept $(id)\nRun 'braid detach");
    host.braid("detach", "kept $(id)");
    assertThat(prerm("sh /run/prerm remove")).isEqualTo("goes on\n");
  }

  @Test
  void thePackageIsNotRemovedWhileADetachedOrTransientDomainRunsOnTheNode() throws IOException {
    define("running", "pc", "", BRIDGED);
    host.braid("attach", "running");
    host.run("virsh", "start", "running", "--paused");
    try {
      host.braid("detach", "running");
      assertRemovalRefused("  running\nShut each down");
      host.run("virsh", "undefine", "running");
      assertRemovalRefused("  running\nShut each down");
    } finally {
      host.run("virsh", "destroy", "running");
    }
    assertThat(prerm("sh /run/prerm remove")).isEqualTo("goes on\n");
    host.braid("guests", "remove", "running");
  }

  private static void assertRemovalRefused(String advice) {
    assertThatThrownBy(() -> prerm("sh /run/prerm remove"))
        .hasMessageContainingAll(advice, "BRAID_FORCE_REMOVE=1 dpkg");
    assertThat(prerm("BRAID_FORCE_REMOVE=1 sh /run/prerm remove")).isEqualTo("goes on\n");
    assertThat(prerm("sh /run/prerm upgrade 1.0")).isEmpty();
  }

  /// Runs a command with a copy of the script, which ends where it would make its first change.
  private static String prerm(String command) {
    return host.shell(
        "sed 's|/usr/lib/braid/bin/guest-network.*|echo goes on; exit|' '%s' >/run/prerm\n%s"
            .formatted(BraidProgram.source("packaging/debian/prerm").toAbsolutePath(), command));
  }

  private static void define(String name, String machine, String elements, String devices)
      throws IOException {
    host.define(
        """
        <domain type='qemu'>
          <name>%s</name><memory unit='MiB'>128</memory>
          <os><type arch='x86_64' machine='%s'>hvm</type></os><features><acpi/></features>
          %s<devices>%s</devices>
        </domain>
        """
            .formatted(name, machine, elements, devices));
  }

  private static String devicesInQemu(String domain) {
    host.run("virsh", "start", "--paused", domain);
    String tree = host.run("virsh", "qemu-monitor-command", domain, "--hmp", "info qtree");
    host.run("virsh", "destroy", domain);
    return tree;
  }

  private static void refuses(String reason, String... arguments) {
    String before = state();
    assertThatThrownBy(() -> host.braid(arguments)).hasMessageContaining(reason);
    assertThat(state()).isEqualTo(before);
  }

  private static String savedGuests() {
    return host.shell("cat /var/lib/braid/*.json").replaceAll("[\" ]", "");
  }

  /// All definitions, their copies, and the guests' sockets.
  private static String state() {
    return host.shell(
        """
        virsh "uri; $(virsh list --all --uuid | sed -n 's/..*/dumpxml --inactive --security-info &;/p')"
        find /run/braid /var/lib -path '/run/*.sock' -o -path '*/braid-attach/*' | sort
        """);
  }
}
