package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node without the package, with libvirt: the command in docs/operating.md starts the node, and
/// a domain has the XML that `braid guest-config` prints, unchanged. QEMU is run by libvirt's own
/// user, without KVM.
@Tag("real")
@Tag("long")
class LibvirtTest {
  private static final Pattern COMMAND = Pattern.compile("(?m)^target/app/bin/braid (node .*)$");
  private static final Pattern PIECE =
      Pattern.compile("(?s)<!-- In <(domain|devices|os|features)>: .*?(?=<!-- In|\\nbraid: |$)");
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String PEER = "10.77.0.1";
  private static final String GUEST = "10.77.0.2";

  /// Without KVM, QEMU 7.2 crashes when a vhost-user device uses MSI-X.
  private static final String NO_VECTORS =
      """
      <commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
        <arg value='-global'/><arg value='virtio-net-pci.vectors=0'/>
      </commandline>
      """;

  private static final String OLD_MAC = "52:54:00:12:34:56";
  private static final String ORDINARY_INTERFACE =
      "<interface type='user'><mac address='%s'/><model type='virtio'/></interface>"
          .formatted(OLD_MAC);

  private static final String HOT_PLUGGED =
      """
      <interface type='vhostuser'>
        <source type='unix' path='/run/braid/hotplug/web2.sock' mode='server'/>
        <model type='virtio'/>
      </interface>
      """;

  @Test
  void aDomainWithThePrintedXmlStartsAndOutlivesTheNode() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "operating.md"));
    Matcher command = COMMAND.matcher(page);
    assertThat(command.find()).as("the command in the docs").isTrue();
    // With an MTU that the guest has to be told.
    List<String> node = BraidProgram.command((command.group(1) + ",mtu=1400").split(" "));

    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "libvirt"))) {
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      Namespace space = testbed.namespace("host");
      lan.attach("to-host", space, "eth0");
      LibvirtHost host = new LibvirtHost(testbed, space);
      Child first = host.start("node", node);
      first.console().await(READY, WAIT);

      String printed =
          host.run(BraidProgram.command("guest-config", "vm1", "--no-kvm").toArray(String[]::new));
      host.define(domain(printed));
      host.run("virsh", "start", "vm1");
      pings(lan);
      assertThat(host.run("virsh", "qemu-monitor-command", "vm1", "--hmp", "info qtree"))
          .contains("host_mtu = 1400");
      assertThat(host.run(BraidProgram.command("status").toArray(String[]::new)))
          .containsPattern("vm1 .*attached");
      assertThat(asQemu(host, "test -w /run/braid/vm1.sock && id -un")).contains("libvirt-qemu");
      assertThatThrownBy(() -> asQemu(host, "ls /run/braid/control"))
          .hasMessageContaining("Permission denied");

      first.signal("TERM");
      assertThat(first.awaitExit(WAIT)).isZero();
      Child second = host.start("node-again", node);
      second.console().await(READY, WAIT);
      pings(lan);

      host.run("virsh", "destroy", "vm1");
      assertThat(host.run("virsh", "domstate", "vm1")).contains("shut off");
      second.console().await(Pattern.compile("vm1: front-end gone"), WAIT);
      assertThat(second.alive()).isTrue();
    }
  }

  @Test
  void aDomainGetsItsPortsAtStartHotPlugAndMigrationAndLosesThemAtItsEnd() throws Exception {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "libvirt-migration"))) {
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      LibvirtHost source = packagedHost(testbed, lan, 11);
      LibvirtHost target = packagedHost(testbed, lan, 12);
      String printed =
          braid(source, "guest-config", "vm1", "--no-kvm")
              .replace("vm1.sock", "web.sock")
              .replaceFirst("mac address='[^']*'", "mac address='52:54:00:00:00:07'");
      source.define(domain(printed).replace("</domain>", NO_VECTORS + "</domain>"));

      source.run("virsh", "start", "vm1");
      pings(lan);
      source.run(
          "sh",
          "-c",
          "echo \"$0\" >/run/nic.xml; virsh attach-device vm1 /run/nic.xml",
          HOT_PLUGGED);
      assertThat(braid(source, "guests", "list"))
          .as(() ->
              source.run(
                  "sh",
                  "-c",
                  "virsh domstate vm1 --reason; tail /var/log/vm1.log /var/log/libvirt/qemu/vm1.log"))
          .containsPattern("web +attached")
          .contains("hotplug-web2");

      source.run(
          "virsh", "migrate", "--live", "vm1", "qemu+tcp://10.77.0.12/system", "tcp://10.77.0.12");
      pings(lan);
      assertThat(braid(target, "guests", "list"))
          .containsPattern("web +attached")
          .contains("hotplug-web2");
      await().until(() -> !braid(source, "guests", "list").contains("web"));

      target.run("virsh", "destroy", "vm1");
      await().until(() -> !braid(target, "guests", "list").contains("web"));
    }
  }

  @Test
  void aDomainChangedForTheFrontEndKeepsItsMacAndHasItsDeviceInAnIommuGroupOfItsOwn()
      throws Exception {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "libvirt-ssi"))) {
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      LibvirtHost host = packagedHost(testbed, lan, 11);
      String printed = braid(host, "guest-config", "vm1", "--ssi", "--no-kvm");
      host.define(
          domain(ORDINARY_INTERFACE, "")
              .replace("</cmdline>", " intel_iommu=on iommu=pt loglevel=7</cmdline>"));
      host.define(withFrontEndParts(host.run("virsh", "dumpxml", "vm1"), printed));

      host.run("virsh", "start", "vm1");
      pings(lan);

      assertThat(lan.namespace().ip("neigh", "show", GUEST)).contains(OLD_MAC);
      // Devices behind root ports are on other buses than 00.
      String log = host.run("cat", "/var/log/vm1.log");
      List<String> groups =
          Pattern.compile("pci 0000:(?!00)\\S+ (Adding to iommu group \\d+)")
              .matcher(log)
              .results()
              .map(found -> found.group(1))
              .toList();
      assertThat(groups)
          .isNotEmpty()
          .allSatisfy(
              group -> assertThat(log.lines()).filteredOn(line -> line.endsWith(group)).hasSize(1));
      assertThat(host.run("virsh", "qemu-monitor-command", "vm1", "--hmp", "info qtree"))
          .contains("iommu_platform = true", "ats = true");
      host.run("virsh", "destroy", "vm1");
    }
  }

  private static LibvirtHost packagedHost(Testbed testbed, Lan lan, int number) throws IOException {
    Namespace space = testbed.namespace("h" + number);
    lan.attach("to-" + number, space, "eth0");
    space.address("eth0", "10.77.0." + number + "/24");
    space.ip("route", "add", "default", "via", PEER);
    LibvirtHost host = new LibvirtHost(testbed, space);
    Path packaged = Path.of("..", "packaging", "debian", "braid.yaml").toAbsolutePath();
    host.start("node-" + number, BraidProgram.command("node", "--config", packaged.toString()))
        .console()
        .await(READY, WAIT);
    return host;
  }

  private static String braid(LibvirtHost host, String... arguments) {
    return host.run(BraidProgram.command(arguments).toArray(String[]::new));
  }

  /// A whole domain: each printed piece where its comment says, and a kernel to boot.
  private static String domain(String printed) {
    return domain(pieces(printed, "devices"), pieces(printed, "domain"));
  }

  private static String domain(String devices, String others) {
    return """
    <domain type='qemu'>
      <name>vm1</name>
      <memory unit='MiB'>256</memory>
      <os>
        <type arch='x86_64' machine='q35'>hvm</type>
        %s
      </os>
      <features><acpi/></features>
      <cpu mode='maximum'/>
      <devices>
        <emulator>/usr/bin/qemu-system-x86_64</emulator>
        <serial type='file'><source path='/var/log/vm1.log'/></serial>
        %s
      </devices>
      %s
    </domain>
    """
        .formatted(LibvirtHost.kernel("braid.ip=" + GUEST + "/24"), devices, others);
  }

  /// An existing q35 domain after the edits of docs/front-end.md.
  private static String withFrontEndParts(String existing, String printed) {
    String old = first("(?s)<interface .*</interface>", existing);
    String devices = pieces(printed, "devices");
    String kept = first("<mac [^>]*>", old) + first("<address [^>]*>", old);
    return existing
        .replace(old, devices.replace(first("<mac [^>]*>", devices), kept))
        .replace(first("<type .*</type>", existing), pieces(printed, "os"))
        .replace("</features>", pieces(printed, "features") + "</features>")
        .replace("</domain>", pieces(printed, "domain") + "</domain>");
  }

  private static String first(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group();
  }

  private static String pieces(String printed, String place) {
    String pieces =
        PIECE
            .matcher(printed)
            .results()
            .filter(piece -> piece.group(1).equals(place))
            .map(MatchResult::group)
            .collect(Collectors.joining());
    assertThat(pieces).as("what to paste into <%s>, in:%n%s", place, printed).isNotEmpty();
    return pieces;
  }

  private static String asQemu(LibvirtHost host, String command) {
    return host.run(
        "setpriv",
        "--reuid=libvirt-qemu",
        "--regid=libvirt-qemu",
        "--init-groups",
        "sh",
        "-c",
        command);
  }

  private static void pings(Lan lan) {
    await()
        .atMost(WAIT)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(lan.namespace().run("ping", "-c", "3", "-i", "0.2", "-W", "1", GUEST))
                .contains(" 0% packet loss"));
  }
}
