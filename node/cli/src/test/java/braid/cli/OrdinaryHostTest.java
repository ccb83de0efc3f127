package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.cli.RunningHost.Typed;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// The packaged configuration on hosts as people have them.
@Tag("real")
@Tag("extended")
class OrdinaryHostTest {
  private static final String FILE = "/etc/braid/braid.yaml";
  private static final String NODE = "braid node --config " + FILE;
  private static final String READY = "node alpha: ready";
  private static final Duration IDLE = Duration.ofSeconds(3);

  /// Less than the smaller routing table of the router below has in /proc.
  private static final long TABLE_BYTES = 5_000_000;

  private RunningHost host;

  @BeforeEach
  void install(TestInfo test) throws IOException {
    host = new RunningHost(Path.of("target", "logs", test.getTestMethod().orElseThrow().getName()));
    Files.copy(Checkout.file("packaging/debian/braid.yaml"), host.file(FILE));
  }

  @AfterEach
  void end() throws IOException {
    host.close();
  }

  private String refusal() throws Exception {
    Typed check = host.type("braid config check " + FILE);
    assertThat(check.end()).as(check.text()).isEqualTo(2);
    return check.text();
  }

  private void until(String condition) throws Exception {
    host.run("until " + condition + "; do sleep 0.1; done");
  }

  private void guestReaches(String address) throws Exception {
    until("ip netns exec vm ping -c1 -W1 " + address + " >/dev/null");
  }

  private void startGuest() throws Exception {
    host.run("ip netns add vm");
    host.type("ip netns exec vm braid guest --socket /run/braid/vm1.sock");
    until("ip -n vm address add 10.0.0.50/24 dev ssi0 2>/dev/null");
  }

  private void isRestoredAfterEachStepOfIfreload(String tap, String bridge) throws Exception {
    for (String step : List.of("nomaster", "down")) {
      host.run("ip link set " + tap + " " + step);
      until("ip link show up master " + bridge + " | grep -q " + tap);
    }
  }

  @Test
  void configuredTapsAndMacvtapsAreRestoredButABareTapStaysDown() throws Exception {
    Files.writeString(
        host.file(FILE),
        """
        nics:
          a0: {tap: brd-a0, bridge: br0, uplink: eth0}
          a1: {macvtap: eth1}
          a2: {tap: brd-a2}
        guests:
          vm1: {socket: /run/braid/vm1.sock, nic: a0}
        """);
    host.type(NODE).awaitText(READY);

    host.run("ip link set brd-a2 down && ip link set brd-eth1 down");

    until("ip link show up | grep -q brd-eth1");
    isRestoredAfterEachStepOfIfreload("brd-a0", "br0");
    assertThat(host.run("ip link show up")).doesNotContain("brd-a2");
  }

  @Test
  void aNodeWaitsForTheDefaultRouteAndFollowsItOntoABridge() throws Exception {
    assertThat(refusal()).contains("default route, and there is none");
    Typed node = host.type(NODE);
    node.awaitText(READY);
    node.awaitText("default route, and there is none");
    startGuest();
    host.run("ip address add 10.0.0.3/24 dev eth0 && ip route add default via 10.0.0.9");
    guestReaches("10.0.0.9");

    host.run(
        "ip address flush eth0 && ip link add vmbr0 type bridge && ip link set eth0 mtu 9000 master vmbr0"
            + " && ip link set vmbr0 up && ip address add 10.0.0.3/24 dev vmbr0"
            + " && ip route add default via 10.0.0.9");
    until("ip link show master vmbr0 | grep -q brd-lan");
    guestReaches("10.0.0.9");
    assertThat(host.run("ip link show vmbr0")).contains("mtu 9000");
    isRestoredAfterEachStepOfIfreload("brd-lan", "vmbr0");
    guestReaches("10.0.0.9");

    Typed next = host.type(NODE + " --takeover");
    next.awaitText(READY);
    assertThat(node.end()).isZero();
    guestReaches("10.0.0.9");
    host.run("ip -n lan link set p0 down");
    next.awaitText("no carrier at eth0");
    host.run("ip link del eth0");
    next.awaitText("has no port to the LAN");
    next.interrupt();
    assertThat(next.end()).isZero();
    assertThat(host.run("ip link; ip route"))
        .contains("default via 10.0.0.9 dev vmbr0")
        .doesNotContain("brd-", "braid.");
  }

  @Test
  void aNicMovesToTheInterfaceThatGetsItsName() throws Exception {
    Files.writeString(
        host.file(FILE), Files.readString(host.file(FILE)).replace("packet: auto", "packet: eth0"));
    Typed node = host.type(NODE);
    node.awaitText(READY);
    startGuest();
    guestReaches("10.0.0.9");

    host.run(
        "ip link set eth0 down && ip link set eth0 name old0 && ip link set eth1 down"
            + " && ip link set eth1 name eth0 && ip link set eth0 up");
    guestReaches("10.0.0.9");
    node.interrupt();
    assertThat(node.end()).isZero();
    assertThat(node.text()).as("an orderly end is no failover").doesNotContain("(removed)");
  }

  @Test
  void theCheckRefusesATunnelAndAggregationOfTheHostsInterface() throws Exception {
    host.run("ip tuntap add vpn mode tun && ip link set vpn up && ip route add default dev vpn");
    assertThat(refusal()).contains("vpn, which is not an Ethernet interface");
    Files.writeString(host.file(FILE), "nics: {a0: {packet: vpn}}");
    assertThat(refusal()).contains("vpn, which is not an Ethernet interface");
    Files.writeString(
        host.file(FILE),
        "nics: {a0: {packet: eth0}, a1: {packet: eth1}}\nbonds: {b: {members: [a0, a1], mode: 802.3ad}}");
    host.run("ip address add 10.0.0.3/24 dev eth0");
    assertThat(refusal()).contains("bond b aggregates nic a0", "10.0.0.3/24");
  }

  /// The default route is IPv6's, which the kernel lists last.
  @Test
  void aClusteredNodeOnARouterStartsAndDoesNotReadTheTableWhenIdle() throws Exception {
    host.run(
        """
        ip address add 10.0.0.3/24 dev eth0 && ip address add fd00::3/64 dev eth0 nodad \
        && ip route add default via fd00::9 && seq 0 399999 | awk '{print "route add " \
        ($1 % 8 ? "11." int($1/65536) "." int($1/256)%256 "." $1%256 \
        : "fd11:" int($1/1000) ":" $1%1000 "::/48") " dev eth0"}' | ip -batch -\
        """);
    host.run("braid cluster init");
    assertThat(host.run("braid config check " + FILE)).contains("good");
    Typed node = host.type(NODE);
    node.awaitText(READY);
    startGuest();
    guestReaches("10.0.0.9");

    String read = "awk '/^rchar/ {print $2}' /proc/$(pgrep -f 'Braid nod[e]' | tail -1)/io";
    long before = Long.parseLong(host.run(read).strip());
    Thread.sleep(IDLE);
    assertThat(Long.parseLong(host.run(read).strip()) - before).isLessThan(TABLE_BYTES);
    assertThat(node.text()).doesNotContain("OutOfMemoryError");
  }
}
