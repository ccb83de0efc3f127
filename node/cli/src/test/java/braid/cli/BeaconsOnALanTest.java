package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.cli.RunningHost.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// A node with default monitors, whose three interfaces lead to a Linux bridge. A port outside the
/// bridge keeps its carrier and forwards nothing.
@Tag("real")
@Tag("long")
class BeaconsOnALanTest {
  private static final String FILE = "/etc/braid/braid.yaml";

  private RunningHost host;

  @BeforeEach
  void begin(TestInfo test) throws IOException {
    host = new RunningHost(Path.of("target", "logs", test.getTestMethod().orElseThrow().getName()));
  }

  @AfterEach
  void end() throws IOException {
    host.close();
  }

  private Typed start(String config) throws IOException {
    Files.writeString(host.file(FILE), config);
    Typed node = host.type("braid node --config " + FILE);
    node.awaitText("node alpha: ready");
    return node;
  }

  @Test
  void aSilentPortIsLeftForTheSameLanAndNotUsedAgainUntilItForwards() throws Exception {
    host.run(
        "ip address add 10.0.0.3/24 dev eth0 && ip route add default via 10.0.0.9"
            + " && ip -n lan link set p1 nomaster"
            + " && ip netns exec lan sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore'");
    Typed node =
        start(
            """
            nics:
              a0: {packet: eth0}
              a1: {packet: eth1}
              a2: {tap: brd-a2, bridge: br2, uplink: eth2}
            bonds:
              all: {members: ["*"], primary: a0}
            guests:
              vm1: {socket: /run/braid/vm1.sock, bond: all}
            """);
    node.awaitText("member a1 of all exchanges no beacons with the LAN of a0, so it is used last");
    assertThat(host.run("braid nics")).containsPattern("\n[0-9a-f]{8} +alpha/a0 alpha/a2\\s*$");

    host.run("ip -n lan link set p0 nomaster");
    node.awaitText("all: a0 -> a2 (beacons)");
    host.run("ip -n lan link set p0 down");
    node.awaitText("no carrier at eth0");
    host.run("ip -n lan link set p0 up");
    node.awaitText("member a0 of all is down: no answer comes through it");
    assertThat(host.run("braid status --wide"))
        .contains("note: a0 of all: gets no reply to its beacons");
    assertThat(node.text()).doesNotContain("a2 -> a");

    host.run("ip -n lan link set p0 master lan");
    node.awaitText("all: a2 -> a0 (fail back)");

    String check = "braid status --check >/dev/null; echo ends with $?";
    assertThat(host.run(check)).contains("ends with 0");
    host.run("for n in 0 2; do ip -n lan link set p$n nomaster; done");
    node.awaitText("does not reach the LAN through any member");
    assertThat(host.run(check)).contains("ends with 1");
  }

  @Test
  void aSmallMtuOfAnInterfaceOrOfASwitchPortIsReportedAndAvoided() throws Exception {
    host.run(
        "for n in 3 4; do ip link add eth$n up type veth peer name p$n netns lan;"
            + " ip -n lan link set p$n master lan up; done"
            + " && for n in 0 2 3 4; do ip link set eth$n mtu 9000; done"
            + " && for n in 0 1 3 4; do ip -n lan link set p$n mtu 9000; done");
    Typed node =
        start(
            """
            nics:
              a0: {packet: eth0}
              a1: {packet: eth1}
              a2: {packet: eth2}
              a3: {packet: eth3}
              a4: {packet: eth4, beacons: off}
            bonds:
              all: {members: ["*"]}
            guests:
              vm1: {socket: /run/braid/vm1.sock, bond: all, mtu: 9000, vlan: 10}
            """);
    node.awaitText("member a1 of all carries an MTU of 1500, but its guests have 9000");
    node.awaitText("member a2 of all carries an MTU of 1500, but its guests have 9000");
    assertThat(host.run("braid status --wide"))
        .doesNotContain("VLAN")
        .contains("note: a4 of all: is not checked by beacons");

    host.run("ip -n lan link set p0 down");
    node.awaitText("all: a0 -> a3 (carrier)");
  }
}
