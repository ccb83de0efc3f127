package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The events in the life of an attached domain, its node and the package, with a real libvirt.
/// After each a start works, or fails with its remedy. Only one test boots a guest.
///
/// | of | events |
/// |---|---|
/// | the domain | start, managed save, restore, migration, clone, edit, detach |
/// | the node | stop, kill, freeze, first start, takeover, loss of all uplinks, changed guests |
/// | the package | upgrade from the last release; [AttachTest] has its removal |
@Tag("real")
@Tag("long")
class AttachedLifeTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final String BRIDGED = "<interface type='network'><source network='lan'/>";
  private static final String VLAN = "<vlan><tag id='20'/></vlan>";

  private Testbed testbed;
  private Lan lan;
  private int nodes;

  @BeforeEach
  void open() {
    testbed = Testbed.open(Path.of("target", "logs", "attached-life"));
    lan = Lan.create(testbed, "lan");
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  @Test
  void theEventsOfTheNode() throws IOException {
    LibvirtHost host = host(11);
    Child node = node(host, BraidProgram.command());
    define(host, "web", "");
    host.braid("attach", "web");
    host.shell("virsh 'start web --paused; managedsave web'");

    node.signal("STOP");
    refused(host, "virsh start web", "does not answer");
    node.kill();
    host.shell("test -S /run/braid/web.sock");
    refused(host, "virsh start web", "does not run", "systemctl start braid");
    assertThatThrownBy(() -> host.braid("detach", "web"))
        .hasMessageContaining("managedsave-remove");

    host.program(
        "systemctl",
        """
        touch /run/asked
        printf '%s\\n' ActiveState=activating SubState=start NRestarts=0 TimeoutStartUSec=5min \\
          InactiveExitTimestampMonotonic=$(cut -d. -f1 /proc/uptime)000000
        """);
    Child start = host.start("start", List.of("virsh", "start", "web"));
    host.shell("until [ -e /run/asked ]; do sleep 0.1; done");
    node = node(host, BraidProgram.command());
    assertThat(start.awaitExit(WAIT)).isZero();
    assertThat(host.shell("rm /run/bin/systemctl; virsh 'domstate web --reason; destroy web'"))
        .doesNotContain("booted");

    Child next = host.start("successor", nodeCommand(BraidProgram.command(), "--takeover"));
    do {
      starts(host, "web");
    } while (node.alive());
    next.console().await(READY, WAIT);
    lan.unplug("to-11");
    starts(host, "web");

    host.shell("virsh start web --paused");
    next.stop();
    host.shell("virsh dumpxml web | /etc/libvirt/hooks/qemu.d/braid web reconnect begin -");
    host.shell("virsh destroy web");
    assertThat(host.braid("detach", "web")).contains("is detached");
    assertThat(host.definition("web")).doesNotContain("braid");
  }

  @Test
  void theEventsOfADomainThatTheLastReleaseHasAttached() throws IOException {
    String released = System.getenv("BRAID_RELEASED");
    assertThat(released).as("BRAID_RELEASED, which ./dev test --all sets").isNotNull();
    LibvirtHost source = host(11);
    LibvirtHost target = host(12);
    node(source, List.of(released));
    node(target, BraidProgram.command());
    define(source, "plain", "");
    define(source, "tagged", VLAN);
    String before = source.definition("tagged");
    source.run(released, "attach", "plain");
    String told = source.run(released, "attach", "tagged");
    source.shell("virsh 'start plain --paused; start tagged --paused'");

    String migrate = "virsh migrate %s qemu+tcp://10.77.0.12/system tcp://10.77.0.12";
    source.shell(migrate.formatted("plain"));
    refused(source, migrate.formatted("tagged"), "instead of VLAN 20", "braid guests add tagged");
    target.braid("guests", "add", "tagged", "vlan=30");
    refused(source, migrate.formatted("tagged"), "is in VLAN 30");
    target.braid("guests", "remove", "tagged");
    String add = told.lines().filter(line -> line.contains("guests add")).findFirst().orElseThrow();
    target.shell("/run/bin/" + add.strip());
    source.shell(migrate.formatted("tagged"));
    target.shell("virsh destroy tagged");

    source.run(released, "guests", "set", "tagged", "vlan=30");
    node(source, BraidProgram.command(), "--takeover");
    starts(source, "tagged");
    source.braid("guests", "set", "tagged", "vlan=40", "rate=10");
    starts(source, "tagged");

    source.shell("virt-clone --original tagged --name copy --auto-clone");
    refused(source, "virsh start copy", "is a clone", "braid detach copy");
    source.shell("virsh dumpxml copy | sed s/attach:1/attach:2/ | virsh define /dev/stdin");
    refused(source, "virsh start copy", "Upgrade Braid");
    source.braid("detach", "tagged");
    assertThat(source.definition("tagged")).isEqualTo(before);
  }

  @Test
  void withoutAnyUplinkTheMachineStillReachesItsHost() throws IOException {
    lan.address("10.77.0.1/24");
    LibvirtHost host = host(11);
    Child node = node(host, BraidProgram.command());
    define(host, "web", "");
    host.define(
        host.definition("web")
            .replace(">32768<", ">262144<")
            .replace("</os>", LibvirtHost.kernel("braid.ip=10.77.0.2/24") + "</os>"));
    host.braid("attach", "web");
    host.shell("virsh start web");
    String ping = "ping -c3 -i0.2 -W1 10.77.0.2";
    awaitAnswers(() -> host.shell(ping));

    lan.unplug("to-11");
    await().atMost(WAIT).until(() -> host.braid("status", "-o", "json").contains("bond-down"));
    awaitAnswers(() -> host.shell(ping));
    node.kill();
    node(host, BraidProgram.command());
    awaitAnswers(() -> host.shell(ping));
    lan.plug("to-11");
    awaitAnswers(() -> lan.namespace().run(ping.split(" ")));

    assertThat(host.shell("virsh -q destroy web; ls -A /run/braid-libvirt")).isBlank();
  }

  private static void awaitAnswers(Supplier<String> ping) {
    await()
        .atMost(WAIT)
        .ignoreExceptions()
        .untilAsserted(
            () -> assertThat(ping.get()).contains(" 0% packet loss").doesNotContain("DUP"));
  }

  private LibvirtHost host(int number) throws IOException {
    Namespace space = testbed.namespace("h" + number);
    lan.attach("to-" + number, space, "eth0");
    LibvirtHost host = new LibvirtHost(testbed, space);
    host.shell(
        """
        ip link add br0 up type bridge
        ip link set eth0 master br0
        ip address add 10.77.0.%d/24 dev br0
        ip route add default via 10.77.0.1
        echo "<network><name>lan</name><forward mode='bridge'/><bridge name='br0'/></network>" |
          virsh net-define /dev/stdin
        """
            .formatted(number));
    return host;
  }

  private static List<String> nodeCommand(List<String> launcher, String... options) {
    String packaged =
        BraidProgram.source("packaging/debian/braid.yaml").toAbsolutePath().toString();
    return Stream.of(launcher, List.of("node", "--config", packaged), List.of(options))
        .flatMap(List::stream)
        .toList();
  }

  private Child node(LibvirtHost host, List<String> launcher, String... options) {
    Child node = host.start("node-" + ++nodes, nodeCommand(launcher, options));
    node.console().await(READY, WAIT);
    return node;
  }

  private static void define(LibvirtHost host, String name, String nic) throws IOException {
    host.define(
        """
        <domain type='qemu'>
          <name>%s</name><memory unit='MiB'>32</memory>
          <os><type arch='x86_64' machine='pc'>hvm</type></os>
          <devices>%s<model type='virtio'/>%s</interface></devices>
        </domain>
        """
            .formatted(name, BRIDGED, nic));
  }

  private static void starts(LibvirtHost host, String domain) {
    host.shell("virsh start %1$s --paused; virsh destroy %1$s".formatted(domain));
  }

  private static void refused(LibvirtHost host, String command, String... words) {
    assertThatThrownBy(() -> host.shell(command)).hasMessageContainingAll(words);
    assertThat(host.shell("virsh list --all")).doesNotContain("starting");
  }
}
