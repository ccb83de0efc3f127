package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.cli.RunningHost.Typed;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Which guests reach the host whose interface a `packet` NIC shares.
@Tag("real")
@Tag("extended")
class HostAccessTest {
  private static final String FILE = "/etc/braid/braid.yaml";
  private static final String HOST = "10.0.0.3";
  private static final String GUEST = "10.0.0.50";
  private static final String GATEWAY = "10.0.0.9";
  private static final String IN_GUEST = "ip netns exec vm ";

  /// With the capabilities of the packaged service.
  private static final String NODE =
      "setpriv --bounding-set -all,+net_admin,+net_raw,+chown braid node --config " + FILE;

  private RunningHost host;
  private String packaged;

  @BeforeEach
  void install(TestInfo test) throws Exception {
    host = new RunningHost(Path.of("target", "logs", test.getTestMethod().orElseThrow().getName()));
    packaged = Files.readString(Checkout.file("packaging/debian/braid.yaml"));
    Files.writeString(host.file(FILE), packaged);
  }

  @AfterEach
  void end() throws IOException {
    host.close();
  }

  private void address(String link) throws Exception {
    host.run(
        "ip address add %s/24 dev %s && ip route add default via %s"
            .formatted(HOST, link, GATEWAY));
  }

  private Typed node(String command) throws IOException {
    Typed node = host.type(command);
    node.awaitText(": ready");
    return node;
  }

  private void until(String condition) throws Exception {
    host.run("until " + condition + " >/dev/null 2>&1; do sleep 0.1; done");
  }

  private void startGuest() throws Exception {
    host.run("ip netns add vm");
    host.type(IN_GUEST + "braid guest --socket /run/braid/vm1.sock");
    until("ip -n vm address add " + GUEST + "/24 dev ssi0");
    until(IN_GUEST + "ping -c1 -W1 " + GATEWAY);
  }

  private void reachEachOther() throws Exception {
    until(IN_GUEST + "ping -c1 -W1 " + HOST);
    until("ping -c1 -W1 " + GUEST);
    assertThat(host.run(IN_GUEST + "ping -c3 -i0.2 -s3000 " + HOST)).doesNotContain("DUP");
  }

  private void areSeparate() throws Exception {
    until("! " + IN_GUEST + "ping -c1 -W1 " + HOST);
    assertThat(host.type("ping -c3 -i0.2 -W1 " + GUEST).end()).isEqualTo(1);
    until(IN_GUEST + "ping -c1 -W1 " + GATEWAY);
  }

  private void removeTheKey() throws Exception {
    Files.writeString(host.file(FILE), packaged.replace(", host-access: true", ""));
    host.run("braid reload");
  }

  @Test
  void localGuestsReachTheHostWithTheKeyOnlyAndThroughATakeover() throws Exception {
    address("eth0");
    String look = "ip -4 -o address; ip route; tc qdisc show dev eth0";
    String before = host.run(look);
    Typed first = node(NODE);
    startGuest();
    reachEachOther();

    // Neither ARP nor the guest may remind the successor of the guest.
    host.run("ip neighbour change " + GUEST + " dev eth0 nud permanent");
    node("echo $$ >/run/pid; exec " + NODE + " --takeover");
    assertThat(first.end()).isZero();
    until("ping -c1 -W1 " + GUEST);

    removeTheKey();
    areSeparate();
    Files.writeString(host.file(FILE), packaged);
    host.run("braid reload");
    reachEachOther();

    host.run("kill -9 $(cat /run/pid)");
    until("! ip link | grep brd-host");
    assertThat(host.run(look)).isEqualTo(before);
    until("ping -c1 -W1 " + GATEWAY);
  }

  @Test
  void aGuestGetsUnknownUnicastButNotThatOfTheHostsContainers() throws Exception {
    address("eth0");
    container("early", "10.0.0.61");
    node(NODE);
    host.run("braid guests add listener tap=braid0 && ip link set braid0 up");
    container("late", "10.0.0.62");
    host.run("ip netns exec lan ping -c3 -i0.5 10.0.0.62");

    assertThat(overheardPings("10.0.0.61")).isZero();
    assertThat(overheardPings("10.0.0.62")).isZero();
    host.run("ip -n early link delete mv0");
    await().until(() -> overheardPings("10.0.0.61") > 0);
  }

  /// A macvlan that is made in its namespace, so that the host gets no event.
  private void container(String name, String address) throws Exception {
    host.run(
        """
        ip netns add %1$s && ip link add link eth0 name mv0 netns %1$s type macvlan mode bridge \
        && ip -n %1$s address add %2$s/24 dev mv0 && ip -n %1$s link set mv0 up\
        """
            .formatted(name, address));
  }

  /// How many of five pings from the LAN arrive at `braid0`. They are longer than all its other
  /// frames together.
  private long overheardPings(String address) throws Exception {
    String bytes = "awk '/braid0:/ {print $2}' /proc/net/dev";
    long before = Long.parseLong(host.run(bytes).strip());
    host.run("ip netns exec lan ping -c5 -i0.05 -W0.1 -s5000 " + address + " || true");
    return (Long.parseLong(host.run(bytes).strip()) - before) / 5000;
  }

  @Test
  void theKeyDecidesOnABridgeToo() throws Exception {
    host.run("ip link add br0 up type bridge && ip link set eth0 master br0");
    address("br0");
    node(NODE);
    startGuest();
    reachEachOther();
    removeTheKey();
    areSeparate();
  }

  @Test
  void aBorrowersGuestReachesTheLenderWithoutTheKey() throws Exception {
    address("eth0");
    host.run(
        "braid certs init --out pki && for n in alpha beta; do braid certs issue --ca pki --node $n --out pki; done");
    String cluster =
        " --directory file:/run/map --node %1$s --control /run/%1$s.sock"
            + " --fabric 127.0.0.1:0,ca=pki/ca.pem,cert=pki/%1$s.pem,key=pki/%1$s.key";
    node("braid node --nic lan=packet:eth0" + cluster.formatted("beta"));
    node(
        "braid node --bond b=beta/lan --guest vm1=/run/braid/vm1.sock,bond=b"
            + cluster.formatted("alpha"));
    startGuest();
    reachEachOther();
  }
}
