package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.vm.measure.Iperf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// NICs without a bridge: a guest on an interface that the host uses too (`packet`), and on one
/// that it has for itself (`macvtap`, `xdp`). The host is a namespace with one interface on a LAN.
@Tag("real")
@Tag("long")
class DirectNicTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String LAN = "10.0.0.1";
  private static final String HOST = "10.0.0.5";
  private static final String GUEST = "10.0.0.9";

  private Testbed testbed;
  private Namespace host;
  private Lan lan;

  private void open(String name) {
    testbed = Testbed.open(Path.of("target", "logs", "direct-" + name));
    lan = Lan.create(testbed, "lan");
    lan.address(LAN + "/24");
    lan.checksums();
    host = testbed.namespace("host");
    attach();
  }

  /// AF_XDP loses tags that the driver tells apart from the frame.
  private void attach() {
    lan.attach("p0", host, "eth0");
    host.run("ethtool", "-K", "eth0", "rxvlan", "off");
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  private Path file(String name) {
    return testbed.directory().resolve(name);
  }

  private void configure(String nic) throws IOException {
    Files.writeString(
        file("braid.yaml"),
        """
        node: alpha
        nics:
          a0: {%s}
        guests:
          vm1: {socket: vm1.sock, nic: a0}
        control: node.sock
        """
            .formatted(nic));
  }

  private Child node() {
    String config = file("braid.yaml").toString();
    Child node = testbed.start("node", host, BraidProgram.command("node", "--config", config));
    node.console().await(Pattern.compile("node .*: ready|node is ready"), WAIT);
    return node;
  }

  private String braid(String... arguments) {
    return host.run(BraidProgram.command(arguments).toArray(String[]::new));
  }

  private String ask(String... arguments) {
    String[] all = Arrays.copyOf(arguments, arguments.length + 2);
    all[arguments.length] = "--socket";
    all[arguments.length + 1] = file("node.sock").toString();
    return braid(all);
  }

  private UmlVm guest() {
    UmlVm vm =
        UmlVm.start(
            testbed, new UmlVm.Options("uml", 192, List.of(file("vm1.sock")), GUEST + "/24"));
    vm.awaitReady(Guest.BOOT);
    return vm;
  }

  private static void carrier(UmlVm vm, int wanted) {
    String seen = "$(cat /sys/class/net/eth0/carrier)";
    assertThat(vm.check("until [ " + seen + " = " + wanted + " ]; do sleep 0.1; done; echo seen"))
        .isEqualTo("seen");
  }

  private static void reached(UmlVm vm) {
    carrier(vm, 1);
    vm.check("ping -c 1 -w 20 " + LAN);
    new Pings(20, 50, LAN).assertAnswered(vm);
  }

  /// The output of `ip` about the host, once its link-local addresses are checked.
  private List<String> state() {
    await().atMost(WAIT).until(() -> !host.ip("address").contains("tentative"));
    return List.of(
        host.ip("-j", "link"),
        host.ip("-j", "address"),
        host.ip("-j", "route", "show", "table", "all"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"packet", "macvtap", "xdp"})
  void aGuestIsOnTheLanAndNothingStaysOfAKilledNode(String kind) throws IOException {
    open(kind);
    host.ip("link", "set", "eth0", "addrgenmode", "none");
    host.ip("address", "flush", "dev", "eth0");
    if (kind.equals("packet")) {
      host.address("eth0", HOST + "/24");
    } else {
      host.ip("link", "set", "eth0", "down");
    }
    List<String> before = state();
    configure(kind + ": eth0");
    Child node = node();
    assertThat(ask("nics")).containsPattern("alpha +a0 +" + kind + " .* up");

    UmlVm vm = guest();
    new Pings(1000, 5, LAN).assertAnswered(vm);
    Child server =
        testbed.start("iperf3", lan.namespace(), List.of("iperf3", "-s", "--forceflush"));
    server.console().await(Pattern.compile("Server listening"), WAIT);
    for (String way : List.of("", " -R")) {
      assertThat(vm.agent().check("iperf3 -t 2 -c " + LAN + way, WAIT)).contains("receiver");
    }
    if (kind.equals("packet")) {
      lan.namespace().run("ping", "-c", "3", "-i", "0.2", "-W", "1", HOST);
      assertThat(vm.check("ping -c 1 -W 1 " + HOST + " || true")).contains("0 received");
    }

    lan.unplug("p0");
    carrier(vm, 0);
    lan.plug("p0");
    reached(vm);
    host.ip("link", "set", "eth0", "down");
    carrier(vm, 0);
    host.ip("link", "set", "eth0", "up");
    reached(vm);
    vm.close();

    assertThat(host.ip("link", "show", "dev", "eth0").contains("xdp"))
        .isEqualTo(kind.equals("xdp"));
    node.kill();
    assertThat(host.ip("link", "show", "dev", "eth0"))
        .contains("altname braid.used")
        .doesNotContain("xdp");
    configure("tap: brd-a0");
    assertThat(node().stop(WAIT)).isZero();
    assertThat(state()).as("after the next start").isEqualTo(before);
    configure(kind + ": eth0");
    node().kill();
    assertThat(braid("clean")).contains("eth0");
    assertThat(state()).as("after 'braid clean'").isEqualTo(before);
    assertThat(braid("clean")).contains("nothing to clean");
  }

  @ParameterizedTest
  @ValueSource(strings = {"packet", "macvtap", "xdp"})
  void aGuestIsBackOnTheLanWhenAnInterfaceThatVanishedIsThereAgain(String kind) throws IOException {
    open("vanish-" + kind);
    configure(kind + ": eth0");
    Child node = node();
    UmlVm vm = guest();
    reached(vm);
    for (int i = 0; i < 2; i++) {
      host.ip("link", "del", "eth0");
      carrier(vm, 0);
      attach();
      reached(vm);
    }
    assertThat(node.stop(WAIT)).isZero();
    assertThat(host.ip("link")).doesNotContain("altname", "brd-");
  }

  @Test
  void aNicChangesItsKindUnderAGuestThatStays() throws IOException {
    open("reload");
    List<String> before = state();
    configure("tap: brd-a0, bridge: br0, uplink: eth0");
    Child node = node();
    UmlVm vm = guest();
    Pings pings = new Pings(20, 100, LAN);
    pings.assertAnswered(vm);
    for (String nic :
        List.of(
            "packet: eth0",
            "macvtap: eth0",
            "tap: brd-a0, bridge: br0, uplink: eth0",
            "macvtap: eth0",
            "xdp: eth0",
            "packet: eth0",
            "xdp: eth0",
            "tap: brd-a0, bridge: br0, uplink: eth0",
            "xdp: eth0")) {
      configure(nic);
      assertThat(ask("reload")).contains("nic a0 changed");
      vm.check("ping -c 1 -w 20 " + LAN);
      assertThat(pings.unanswered(vm.check(pings.command()))).as(nic).isEmpty();
      String links = host.ip("link");
      assertThat(links.contains("br0")).as(links).isEqualTo(nic.startsWith("tap"));
      assertThat(links.contains("brd-eth0")).as(links).isEqualTo(nic.startsWith("macvtap"));
    }
    host.address("eth0", HOST + "/24");
    configure("macvtap: eth0");
    assertThatThrownBy(() -> ask("reload"))
        .hasMessageContaining("below a macvtap the host would be cut off");
    configure("packet: eth0");
    assertThat(ask("reload")).contains("nic a0 changed");
    configure("xdp: eth0");
    assertThatThrownBy(() -> ask("reload"))
        .hasMessageContaining("with AF_XDP the host would be cut off");
    host.ip("address", "del", HOST + "/24", "dev", "eth0");
    assertThat(node.stop(WAIT)).isZero();
    assertThat(node.console().lines()).noneMatch(line -> line.contains(" is gone"));
    assertThat(state()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "packet: eth0",
        "macvtap: eth0",
        "xdp: eth0",
        "tap: brd-a0, bridge: br0, uplink: eth0"
      })
  void eachWorkerHasAQueueAlsoAfterTheInterfaceWasGone(String nic) throws IOException {
    open("queues-" + nic.split(":", -1)[0]);
    host.ip("link", "del", "eth0");
    configure(nic);
    Files.writeString(file("braid.yaml"), "workers: 2\n", StandardOpenOption.APPEND);
    attachTwoQueues();
    Child node = node();
    UmlVm vm = guest();
    Iperf.serve(testbed, lan.namespace());

    for (int i = 0; i < 2; i++) {
      reached(vm);
      assertThat(vm.agent().check("iperf3 -t 1 -P 32 -b 500K -l 4K --bidir -c " + LAN, WAIT))
          .contains("receiver");
      assertThat(ask("status", "-o", "json")).containsPattern("tx_queue_1_frames\" *: *[1-9]");
      host.ip("link", "del", "eth0");
      carrier(vm, 0);
      attachTwoQueues();
    }

    assertThat(node.stop(WAIT)).isZero();
  }

  private void attachTwoQueues() {
    String queues = " numrxqueues 2 numtxqueues 2";
    String script =
        "ip link add p0 up master br0"
            + queues
            + " type veth peer name eth0"
            + queues
            + "; ethtool -K eth0 rxvlan off; ip link set eth0 netns $0 up";
    lan.namespace().run("sh", "-ec", script, host.name());
  }
}
