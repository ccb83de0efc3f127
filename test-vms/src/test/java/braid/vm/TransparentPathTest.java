package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.vm.wiring.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The change between a transparent guest's two paths, without a virtual machine. Each of the
/// node's sockets becomes an interface in the guest's network namespace, by [SocketInterface].
@Tag("real")
class TransparentPathTest {
  private static final String GATEWAY = "10.77.0.1";
  private static final String ADDRESS = "10.77.0.2";
  private static final String HOST =
      """
      nics:
        lan: {packet: eth0, beacons: off}
      bonds:
        all: {members: ["*"]}
      guests:
        vm1: {socket: /run/braid/vm1.sock, bond: all, view: on, transparent: on,
              mac: "02:00:00:00:77:01", allow: ["02:00:00:00:77:02"]}
        vm2: {socket: /run/braid/vm2.sock, bond: all, view: on, transparent: on}
      """;
  private static final String GUEST =
      """
      front-end: {bond: ssi, transparent: on, driver: kernel,
                  devices: [eth0, lan0, added, eth1, added1]}
      bonds:
        ssi: {members: ["*"]}
      guests:
        ssi0: {tap: braid-tap, bond: ssi, offload: off}
      """;

  private Namespace lan;
  private Machine host;
  private Machine guest;

  @Test
  void trafficTakesTheFrontEndOnlyWhileThatWorks() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-path"))) {
      start(testbed);
      assertKernelCarries("leaves failover to its host");
      await().until(() -> frontEnd().nics().size() == 1);
      assertThat(guest.run("ip address show ssi0")).contains("eth0", ADDRESS);
      assertThat(status().conditions()).isEmpty();

      assertThat(Path.of("/proc/" + guest.node().pid() + "/smaps"))
          .content()
          .as("the JVM's code is locked in memory")
          .containsPattern("r-xp .*/libjvm.so\\n(?:\\w+:.*\\n)*?VmFlags:.* lo ");

      plug(testbed, "vm1@2.sock", "added");
      assertFrontEndCarries();

      guest.node().signal("STOP");
      assertReachable();
      guest.node().kill();
      assertReachable();
      guest.startNode();
      guest.awaitNode();
      assertFrontEndCarries();

      guest.stopNode();
      assertReachable();
      assertThat(guest.run("tc qdisc show dev eth0")).doesNotContain("clsact");
      assertThat(guest.run("ip link")).doesNotContain("braid-tap");
    }
  }

  @Test
  @Tag("extended")
  void theKernelCarriesTheTrafficWhileAnotherProgramInterferes() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-fail-open"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      assertFrontEndCarries();

      for (String hook : List.of("braid-tap ingress", "braid-tap egress", "eth0 egress")) {
        guest.run(
            "tc filter add dev " + hook + " pref 5 protocol ip u32 match u32 0 0 classid 1:1");
        assertKernelCarries("another program's tc filter");
        guest.run("tc filter del dev " + hook + " pref 5");
        assertFrontEndCarries();
      }
      guest.run("tc qdisc add dev eth0 root tbf rate 1gbit burst 64kb latency 25ms");
      assertKernelCarries("root qdisc");
      guest.run("tc qdisc del dev eth0 root");
      assertFrontEndCarries();

      guest.run("tc qdisc replace dev braid-tap root handle 1: pfifo limit 0");
      assertKernelCarries("root qdisc");
      guest.run("tc qdisc del dev braid-tap root");
      assertFrontEndCarries();
      assertThat(guest.run("tc qdisc show dev braid-tap")).contains("noqueue");

      // Only the probes notice these two, one in each direction.
      guest.run("ip link set braid-tap address 02:00:00:00:77:01");
      assertKernelCarries("probes");
      guest.run("ip link set braid-tap address 02:00:00:00:77:09");
      assertFrontEndCarries();
      guest.shell(
          "tc filter replace dev braid-tap ingress pref 65073 handle 1 bpf da bytecode '1,6 0 0 2'");
      assertKernelCarries("probes");
      await().untilAsserted(() -> assertThat(conditions()).containsExactly("driver-unused"));
      guest.run("tc qdisc del dev braid-tap clsact");
      assertFrontEndCarries();
      await().untilAsserted(() -> assertThat(conditions()).isEmpty());
    }
  }

  @Test
  @Tag("extended")
  void firewallsApplyAtTheMachinesInterfaceOnly() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-firewall"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      assertFrontEndCarries();
      String drop =
          "nft 'table netdev t { chain c { type filter hook %s device %s priority 0;"
              + " ip protocol icmp drop; }; }'";
      for (String hook : List.of("ingress", "egress")) {
        guest.shell(drop.formatted(hook, "braid-tap"));
        assertFrontEndCarries();
        guest.run("nft delete table netdev t");
        guest.shell(drop.formatted(hook, "eth0"));
        assertUnreachable();
        guest.run("nft delete table netdev t");
        guest.shell("tc filter add dev eth0 " + hook + " pref 5 bpf da bytecode '1,6 0 0 2'");
        assertUnreachable();
        guest.run("tc filter del dev eth0 " + hook + " pref 5");
      }
    }
  }

  @Test
  @Tag("extended")
  void theAddedDeviceOfAnotherInterfaceCausesNoWarning() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-two-nics"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      assertFrontEndCarries();
      plug(testbed, "vm2.sock", "eth1");
      plug(testbed, "vm2@2.sock", "added1");
      await().until(() -> frontEnd().devices().size() == 2);
      // The node renews its conditions once a second.
      await().during(Duration.ofSeconds(3)).untilAsserted(() -> assertThat(conditions()).isEmpty());
      assertFrontEndCarries();
    }
  }

  @Test
  @Tag("extended")
  void withoutAnAddedDeviceTheInterfaceOnlyGainsItsNameAndTheList() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-plain"))) {
      start(testbed);
      host.run("braid guests set vm1 transparent=off");
      await().until(() -> frontEnd().nics().size() == 1);
      assertThat(guest.run("tc qdisc show dev ssi0")).doesNotContain("clsact");
      guest.run("tc qdisc add dev eth0 handle ffff: ingress");
      guest.run("tc filter add dev eth0 parent ffff: u32 match u32 0 0 classid 1:1");
      guest.run("tc qdisc add dev eth0 root tbf rate 1gbit burst 64kb latency 25ms");
      assertKernelCarries("leaves failover to its host");

      host.run("braid guests set vm1 view=off");
      await().untilAsserted(() -> assertThat(conditions()).containsExactly("nic-missing"));
      host.run("braid guests set vm1 view=on");
      await().untilAsserted(() -> assertThat(conditions()).isEmpty());
      assertThat(guest.run("braid status"))
          .containsPattern("health +ok")
          .contains("alpha/lan")
          .doesNotContainIgnoringCase("device", "driver");
      assertThat(host.ask("status").required("conditions")).isEmpty();

      guest.stopNode();
      assertThat(guest.run("tc filter show dev eth0 parent ffff:")).contains("u32");
    }
  }

  @Test
  @Tag("extended")
  void theKernelSendsWhatTheFrontEndHasNoRoomFor() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-overflow"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      guest.run("ip link set braid-tap txqueuelen 50");
      assertFrontEndCarries();
      long before = guest.sentBytes("eth0");
      guest.node().signal("STOP");
      guest.shell("ping -q -c500 -l500 -i0 -s1000 -w1 " + GATEWAY + " || true");
      await().until(() -> guest.sentBytes("eth0") - before > 400 * 1000);
      guest.node().kill();
    }
  }

  @Test
  @Tag("extended")
  void theInterfacesSettingsApplyOnTheFrontEndsPath() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-settings"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      assertFrontEndCarries();

      guest.run("ip link set eth0 down");
      assertUnreachable();
      guest.run("ip link set eth0 name lan0 up");
      await().until(() -> frontEnd().interfaceName().equals("lan0"));
      assertFrontEndCarries();

      // This is what the guest sees of 'virsh domif-setlink'.
      guest.run("ip link set lan0 carrier off");
      await().until(() -> frontEnd().path().equals("kernel"));
      assertUnreachable();
      guest.run("ip link set lan0 carrier on mtu 1400");
      await().until(() -> frontEnd().mtu() == 1400);
      assertFrontEndCarries();

      guest.run("ip link set lan0 address 02:00:00:00:77:03");
      lan.ip("neigh", "flush", "all");
      assertUnreachable();
      host.run("braid guests set vm1 anti-spoof=off");
      lan.ip("neigh", "flush", "all");
      assertFrontEndCarries();
    }
  }

  @Test
  @Tag("extended")
  void theHostsCommandsCoverTheAddedDevice() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-commands"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      for (String perNic : List.of("off", "on")) {
        host.run("braid guests set vm1 per-nic=" + perNic);
        await().untilAsserted(this::assertFrontEndCarries);
        for (String device : List.of("vm1", "vm1:2")) {
          assertThat(host.run("braid trace " + device + " --to 10.77.0.1:80 -o json"))
              .containsPattern("\"outcome\" ?: ?\"sent\"");
        }
      }
      assertThat(host.run("braid events --guest vm1 --type guest-attached")).contains("vm1:2");
      guest.start("ping", "ping -q -i0.01 " + GATEWAY);
      assertThat(host.run("braid capture vm1 --count 20")).contains("vm1:2", GATEWAY);
    }
  }

  @Test
  @Tag("extended")
  void withSeveralDevicesAFullTapDropsInstead() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-no-overflow"))) {
      start(testbed);
      plug(testbed, "vm1@2.sock", "added");
      plug(testbed, "vm2@2.sock", "added1");
      await().until(() -> frontEnd().devices().size() == 2);
      assertFrontEndCarries();
      guest.run("ip link set braid-tap txqueuelen 1");
      guest
          .network()
          .ip("neighbour", "add", "10.77.0.9", "lladdr", "02:00:00:00:77:09", "dev", "eth0");
      // The burst is repeated if it did not fill the TAP, or if a busy machine let the lease
      // expire.
      await()
          .until(() -> {
            long sent = guest.sentBytes("eth0");
            long dropped = tapDrops();
            guest.shell("ping -q -c50 -l50 -i0 -s60000 -w1 10.77.0.9 || true");
            return tapDrops() - dropped > 20 && guest.sentBytes("eth0") - sent < 10_000;
          });
    }
  }

  private long tapDrops() {
    return Long.parseLong(guest.run("cat /sys/class/net/braid-tap/statistics/tx_dropped").strip());
  }

  private void start(Testbed testbed) throws IOException {
    lan = testbed.namespace("lan");
    host = new Machine(testbed, "alpha");
    guest = new Machine(testbed, "guest");
    host.network().veth("eth0", lan, "p0");
    lan.address("p0", GATEWAY + "/24");
    host.install(Files.writeString(testbed.directory().resolve("host.yaml"), HOST));
    guest.install(Files.writeString(testbed.directory().resolve("guest.yaml"), GUEST));
    host.startNode();
    guest.startNode();
    host.awaitNode();
    plug(testbed, "vm1.sock", "eth0");
    guest.network().address("eth0", ADDRESS + "/24");
    guest.run("sysctl -w net.ipv4.icmp_echo_ignore_broadcasts=0 net.ipv4.conf.all.rp_filter=1");
    Namespace container = testbed.namespace("container");
    guest
        .network()
        .ip(
            "link",
            "add",
            "mv",
            "link",
            "eth0",
            "address",
            "02:00:00:00:77:02",
            "netns",
            container.name(),
            "type",
            "macvlan");
    container.ip("link", "set", "mv", "up");
    container.address("mv", "10.77.0.3/24");
    guest.awaitNode();
  }

  private void plug(Testbed testbed, String socket, String name) {
    String path = host.file("/run/braid/" + socket).toString();
    testbed
        .start(
            name, guest.network(), JavaProcess.line(SocketInterface.class, List.of(), path, name))
        .console()
        .await(Pattern.compile("^ready"), Duration.ofMinutes(1));
  }

  private NodeView.Status status() {
    return Json.read(NodeView.Status.class, guest.ask("status"));
  }

  private NodeView.FrontEnd frontEnd() {
    return status().frontEnd();
  }

  private List<String> conditions() {
    return status().conditions().stream().map(Condition::kind).toList();
  }

  private void assertUnreachable() {
    assertThat(lan.run("sh", "-c", "ping -c3 -i0.01 -W0.3 " + ADDRESS + " || true"))
        .contains(" 0 received");
  }

  private void assertKernelCarries(String reason) {
    await().untilAsserted(() -> assertThat(frontEnd().pathReason()).contains(reason));
    assertThat(frontEnd().path()).isEqualTo("kernel");
    long before = guest.sentBytes("braid-tap");
    assertReachable();
    assertThat(guest.sentBytes("braid-tap") - before).as("only probes").isLessThan(1300);
    assertThat(guest.ask("status").required("failures")).isEmpty();
  }

  private void assertFrontEndCarries() {
    await().untilAsserted(() -> assertThat(frontEnd().pathReason()).isEmpty());
    long before = guest.sentBytes("added");
    assertReachable();
    assertThat(guest.sentBytes("added") - before).isGreaterThan(15 * 1300);
  }

  /// The LAN reaches the machine and its container, and a broadcast arrives once.
  private void assertReachable() {
    for (String address : List.of(ADDRESS, "10.77.0.3", "10.77.0.255")) {
      assertThat(lan.run("ping", "-b", "-c5", "-i0.01", "-w20", "-s1300", address))
          .doesNotContain("DUP");
    }
  }
}
