package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The host survives a node: one with `uplink=eth0` where eth0 is how the host is reached, one that
/// is killed, and one whose uplinks meet in the LAN. The host is a namespace with two interfaces on
/// one LAN.
@Tag("real")
@Tag("extended")
class HostTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Pattern READY = Pattern.compile("node .*: ready");
  private static final String NIC = "a0=tap:brd-a0,bridge=br0,uplink=";

  private Testbed testbed;
  private Namespace host;
  private Lan lan;

  @BeforeEach
  void makeHost() {
    testbed = Testbed.open(Path.of("target", "logs", "host"));
    lan = Lan.create(testbed, "lan");
    lan.address("10.0.0.1/24");
    lan.namespace().ip("address", "add", "fd00::1/64", "dev", "br0", "nodad");
    host = testbed.namespace("host");
    lan.attach("p0", host, "eth0");
    lan.attach("p1", host, "eth1");
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  private void address() {
    host.address("eth0", "10.0.0.5/24");
    host.address("eth0", "10.0.0.6/24");
    host.ip("address", "add", "fd00::5/64", "dev", "eth0", "nodad");
    host.ip("route", "add", "default", "via", "10.0.0.1", "metric", "50");
    host.ip("route", "add", "192.168.7.0/24", "via", "10.0.0.1", "src", "10.0.0.6");
    host.ip("-6", "route", "add", "default", "via", "fd00::1");
  }

  /// The output of `ip` about the host, once its link-local addresses are checked.
  private List<String> state() {
    await().atMost(WAIT).until(() -> !host.ip("address").contains("tentative"));
    return List.of(
        host.ip("-j", "link"),
        host.ip("-j", "address"),
        host.ip("-j", "route", "show", "table", "all"),
        host.ip("-j", "-6", "route", "show", "table", "all"));
  }

  private List<String> node(String... nics) {
    List<String> command = new ArrayList<>(List.of("--node", "alpha"));
    for (String nic : nics) {
      command.addAll(List.of("--nic", nic));
    }
    command.addAll(
        List.of("--guest", "vm1=" + testbed.directory().resolve("vm1.sock") + ",nic=a0"));
    return BraidProgram.nodeCommand(testbed, "node", command.toArray(String[]::new));
  }

  private Child start(String... nics) {
    Child node = testbed.start("node", host, node(nics));
    node.console().await(READY, WAIT);
    return node;
  }

  private void reachable() {
    for (String address : List.of("10.0.0.5", "10.0.0.6", "fd00::5")) {
      lan.namespace().run("ping", "-c", "3", "-i", "0.2", "-W", "1", address);
    }
    host.run("ping", "-c", "1", "-W", "1", "10.0.0.1");
  }

  private String braid(String... arguments) {
    return host.run(BraidProgram.command(arguments).toArray(String[]::new));
  }

  private long received(String networkDevice) {
    return Long.parseLong(
        host.run("cat", "/sys/class/net/" + networkDevice + "/statistics/rx_packets").strip());
  }

  /// Of a broadcast that goes round there would be tens of thousands a second.
  private void quiet() throws InterruptedException {
    long before = received("eth0") + received("eth1");
    Thread.sleep(1_000);
    assertThat(received("eth0") + received("eth1") - before).isLessThan(200);
  }

  @Test
  void anUplinkWithTheHostsAddressIsRefusedWithTheWaysOut() {
    address();
    List<String> before = state();
    Child node = testbed.start("refused", host, node(NIC + "eth0"));
    node.console().await(Pattern.compile("node is ready"), WAIT);
    assertThat(state()).isEqualTo(before);
    assertThat(node.stop(WAIT)).isZero();
    assertThat(String.join("\n", node.console().lines()))
        .contains(
            "uplink of nic 'a0' is eth0, which has this host's addresses 10.0.0.5/24, 10.0.0.6/24,"
                + " fd00::5/64 and default route",
            "'addresses: move'",
            "'packet: eth0'",
            "without an address");
    assertThat(state()).isEqualTo(before);
  }

  @Test
  void theHostIsReachedAtTheBridgeWhileANodeRunsAndAsBeforeWhenItHasEndedOrWasKilled() {
    address();
    List<String> before = state();
    Child node = start(NIC + "eth0,addresses=move");
    assertThat(host.ip("address", "show", "dev", "br0")).contains("10.0.0.5/24", "fd00::5/64");
    reachable();
    // A DHCP client that renews its lease puts the address back where it knows it.
    host.address("eth0", "10.0.0.7/24");
    await()
        .atMost(WAIT)
        .untilAsserted(
            () -> assertThat(host.ip("address", "show", "dev", "br0")).contains("10.0.0.7/24"));
    host.ip("address", "del", "10.0.0.7/24", "dev", "br0");
    assertThat(node.stop(WAIT)).isZero();
    assertThat(state()).isEqualTo(before);
    reachable();

    start(NIC + "eth0,addresses=move").kill();
    reachable();
    List<String> left = state();
    assertThat(braid("clean", "--dry-run")).contains("eth0", "br0", "of node alpha: would be");
    assertThat(state()).isEqualTo(left);
    assertThat(braid("clean", "-o", "json"))
        .contains("\"interface\":\"eth0\"", "\"interface\":\"br0\"", "\"failed\":[],\"kept\":[]");
    assertThat(state()).isEqualTo(before);
    reachable();
    assertThat(braid("clean")).contains("nothing to clean");
  }

  @Test
  void whatAKilledNodeLeftIsTakenBackAtTheNextStart() throws InterruptedException {
    host.ip("link", "set", "eth1", "down");
    List<String> before = state();
    start(NIC + "eth0").kill();
    assertThat(host.ip("link", "show", "dev", "eth0")).contains("master br0");
    Child node = start(NIC + "eth1");
    assertThat(host.ip("link", "show", "dev", "eth0")).doesNotContain("master", "altname");
    assertThat(host.ip("link", "show", "dev", "eth1")).contains("master br0");
    quiet();
    assertThat(braid("clean")).contains("br0", "stays: in use").doesNotContain("removed");
    assertThat(host.ip("link", "show", "dev", "eth1")).contains("master br0");
    assertThat(node.stop(WAIT)).isZero();
    assertThat(state()).isEqualTo(before);
  }

  @Test
  void twoUplinksOnOneLanMakeNoLoop() throws InterruptedException {
    Child node = start(NIC + "eth0", "a1=tap:brd-a1,bridge=br0,uplink=eth1");
    assertThat(received("eth0") + received("eth1")).as("before it was known").isLessThan(200);
    node.console().await(Pattern.compile("nic a1: frames of eth1 come back .* a loop"), WAIT);
    quiet();
    assertThat(host.ip("link", "show", "dev", "eth0")).contains("master br0");
    assertThat(host.ip("link", "show", "dev", "eth1")).doesNotContain("master");
    assertThat(node.stop(WAIT)).isZero();
  }

  @Test
  void aReloadLetsGoOfTheOldUplinkAndRefusesTheHosts() throws IOException {
    Path file = testbed.directory().resolve("braid.yaml");
    String text =
        """
        node: alpha
        nics:
          a0: {tap: brd-a0, bridge: br0, uplink: eth1}
        guests:
          vm1: {socket: vm1.sock, nic: a0}
        control: node.sock
        """;
    Files.writeString(file, text);
    Child node =
        testbed.start("reload", host, BraidProgram.command("node", "--config", file.toString()));
    node.console().await(READY, WAIT);
    host.address("eth1", "10.0.0.9/24");
    node.console().await(Pattern.compile("eth1 has this host's address 10.0.0.9/24 while"), WAIT);
    host.ip("address", "del", "10.0.0.9/24", "dev", "eth1");
    host.address("eth0", "10.0.0.5/24");
    Files.writeString(file, text.replace("eth1", "eth0"));
    String socket = testbed.directory().resolve("node.sock").toString();
    assertThatThrownBy(() -> braid("reload", "--socket", socket))
        .hasMessageContaining("failed with 2")
        .hasMessageContaining(
            "braid.yaml:3: the uplink of nic 'a0' is eth0, which has this host's");
    assertThatThrownBy(() -> braid("config", "check", file.toString()))
        .hasMessageContaining("failed with 2")
        .hasMessageContaining("'addresses: move'");
    assertThat(host.ip("link", "show", "dev", "eth1")).contains("master br0");

    Files.writeString(file, text.replace("eth1", "eth0, addresses: move"));
    assertThat(braid("reload", "--socket", socket)).contains("nic a0 changed");
    assertThat(host.ip("link", "show", "dev", "eth1")).doesNotContain("master", "altname");
    assertThat(host.ip("address", "show", "dev", "br0")).contains("10.0.0.5/24");
    lan.namespace().run("ping", "-c", "1", "-W", "1", "10.0.0.5");
    Files.writeString(file, text.replace("eth1", "eth0"));
    assertThatThrownBy(() -> braid("reload", "--socket", socket))
        .hasMessageContaining("whose addresses this node has moved to br0");
    assertThatThrownBy(() -> braid("config", "check", file.toString()))
        .hasMessageContaining("whose addresses this node has moved to br0");
    Files.writeString(file, text);
    assertThat(braid("reload", "--socket", socket)).contains("nic a0 changed");
    assertThat(host.ip("address", "show", "dev", "eth0")).contains("10.0.0.5/24");
    assertThat(host.ip("link", "show", "dev", "eth1")).contains("master br0");
    lan.namespace().run("ping", "-c", "1", "-W", "1", "10.0.0.5");
    assertThat(node.stop(WAIT)).isZero();
  }

  @Test
  void aLoopThatSomebodyMakesLaterIsBroken() throws InterruptedException {
    Child node = start(NIC + "eth0");
    quiet();
    host.ip("link", "set", "eth1", "master", "br0");
    node.console().await(Pattern.compile("nic a0: frames of eth0 come back .* a loop"), WAIT);
    quiet();
    assertThat(host.ip("link", "show", "dev", "eth1")).as("not ours").contains("master br0");
    assertThat(node.stop(WAIT)).isZero();
    assertThat(host.ip("link", "show", "dev", "br0")).as("eth1 is in it").contains("br0");
  }
}
