package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import braid.control.NodeView;
import braid.vm.wiring.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The front-end over kernel interfaces, without a virtual machine: its devices are the TAPs of a
/// node's guests, moved into the network namespace of the front-end.
@Tag("real")
class FrontEndTest {
  private static final String GATEWAY = "10.77.0.1";
  private static final String MAC = "02:00:00:00:77:01";

  private static final String HOST =
      """
      nics:
        a: {packet: eth0, speed: 10000, beacons: off}
        b: {packet: eth1, speed: 1000, beacons: off}
      bonds:
        all: {members: ["*"], primary: a}
      guests:
        vm1: {tap: dev0, bond: all, mac: %s, anti-spoof: off, view: on}
        vm2: {tap: dev1, bond: all}
      """
          .formatted(MAC);

  private static final String GUEST =
      """
      front-end: {bond: ssi, devices: [dev0, dev1]}
      bonds:
        ssi: {members: ["*"]}
      guests:
        ssi0: {tap: ssi0, bond: ssi, mac: %s}
      """
          .formatted(MAC);

  private Namespace lan;
  private Machine host;
  private Machine guest;

  @Test
  void theInterfaceFollowsTheHostsNicsAndOutlivesItsProcessAndItsDevices() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "front-end"))) {
      start(testbed);
      awaitNics("alpha/a active", "alpha/b standby");
      awaitSpeed("10000");
      pingWithoutDuplicates();

      followsCables();
      survivesAKill();
      undoesARenaming();
      followsHotPlug();

      guest.stopNode();
      assertThat(guest.run("ip address show ssi0")).contains("NO-CARRIER", "10.77.0.2/24");
      assertThat(guest.run("ip link show dev1")).doesNotContain("braid.member");
      assertThat(guest.run("tc filter show dev dev1 ingress")).isBlank();
    }
  }

  private void start(Testbed testbed) throws IOException {
    lan = testbed.namespace("lan");
    host = new Machine(testbed, "alpha");
    guest = new Machine(testbed, "guest");
    lan.ip("link", "add", "br0", "up", "type", "bridge");
    lan.address("br0", GATEWAY + "/24");
    for (int i = 0; i < 2; i++) {
      host.network().veth("eth" + i, lan, "p" + i);
      host.network().ip("link", "set", "eth" + i, "up");
      lan.ip("link", "set", "p" + i, "master", "br0", "up");
    }
    host.install(Files.writeString(testbed.directory().resolve("host.yaml"), HOST));
    guest.install(Files.writeString(testbed.directory().resolve("guest.yaml"), GUEST));
    host.startNode();
    host.awaitNode();
    plug("dev0");
    guest.startNode();
    guest.awaitNode();
    guest.network().address("ssi0", "10.77.0.2/24");
  }

  private void plug(String device) {
    host.network().ip("link", "set", device, "netns", guest.network().name());
  }

  private void followsCables() {
    lan.ip("link", "set", "p0", "down");
    awaitNics("alpha/a down no carrier", "alpha/b active");
    guest
        .node()
        .console()
        .await(Pattern.compile("ssi0: alpha/a -> alpha/b \\(no carrier\\)"), Duration.ofMinutes(1));
    awaitSpeed("1000");
    assertThat(guest.run("braid status"))
        .containsPattern("alpha/a +down +- +no carrier")
        .containsPattern("alpha/b +active +1G")
        .containsPattern("n0 +active +kernel +dev0");
    pingWithoutDuplicates();

    lan.ip("link", "set", "p1", "down");
    await().until(() -> guest.run("ip link show ssi0").contains("NO-CARRIER"));
    lan.ip("link", "set", "p0", "up");
    lan.ip("link", "set", "p1", "up");
    awaitNics("alpha/a active", "alpha/b standby");
  }

  private void survivesAKill() {
    guest.run("ip link set ssi0 mtu 1400");
    guest.run("ip route add 10.99.0.0/24 via " + GATEWAY);
    guest.node().kill();
    guest.startNode();
    guest.awaitNode();

    assertThat(guest.run("ip address show ssi0")).contains("mtu 1400", MAC, "10.77.0.2/24");
    assertThat(guest.run("ip route")).contains("10.99.0.0/24");
    pingWithoutDuplicates();
  }

  /// netplan and cloud-init rename the interface that has the NIC's MAC address.
  private void undoesARenaming() {
    String rename = "ip link set ssi0 down; ip link set ssi0 name lan0";
    guest.shell(rename);
    guest.node().console().await(Pattern.compile("renamed ssi0 to lan0"), Duration.ofMinutes(1));
    pingWithoutDuplicates();

    guest.stopNode();
    guest.shell(rename);
    guest.startNode();
    guest.awaitNode();
    assertThat(guest.run("ip address show ssi0")).contains("10.77.0.2/24");
    pingWithoutDuplicates();
  }

  private void followsHotPlug() {
    plug("dev1");
    guest.network().address("dev1", "10.77.0.3/24");
    await().until(this::devices, List.of("dev0 active", "dev1 standby")::equals);
    await().until(() -> !guest.run("ip address show dev1").contains("inet"));

    guest.run("ip link delete dev0");
    await().until(this::devices, List.of("dev1 active")::equals);
    pingWithoutDuplicates();
    awaitNics("host/nic1 active", "host/nic2 standby");
    awaitSpeed("10000");
    host.run("braid guests set vm2 view=off");
    awaitNics();
  }

  private NodeView.FrontEnd frontEnd() {
    return Json.read(NodeView.Status.class, guest.ask("status")).frontEnd();
  }

  private List<String> devices() {
    return frontEnd().devices().stream().map(it -> it.address() + " " + it.state()).toList();
  }

  private void awaitNics(String... rows) {
    await()
        .untilAsserted(() ->
            assertThat(frontEnd().nics())
                .extracting(nic -> (nic.name() + " " + nic.state() + " " + nic.reason()).strip())
                .containsExactly(rows));
  }

  private void awaitSpeed(String mbps) {
    await()
        .untilAsserted(() -> assertThat(guest.run("ethtool ssi0")).contains(" " + mbps + "Mb/s"));
  }

  /// A few frames may arrive twice while the kernel takes the forwarding over, so that is awaited.
  private void pingWithoutDuplicates() {
    await()
        .until(() ->
            Json.read(NodeView.Status.class, guest.ask("status")).guests().getFirst().offloaded());
    assertThat(guest.run("ping -c5 -i0.01 -w30 -s1300 " + GATEWAY)).doesNotContain("DUP");
  }
}
