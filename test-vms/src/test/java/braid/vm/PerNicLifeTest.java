package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.NamespaceGuest;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/// The rule for a guest with a device for each NIC: while its front-end runs, it has its network
/// whenever a guest with one device on the same host has it.
///
/// Alpha has three guests: that oracle, and a per-NIC guest in each of `active-backup` and
/// `balance-alb`. After each event in the life of the guests, their node and the cluster, all must
/// reach the LAN, and each broadcast must arrive exactly once.
@Tag("real")
@Tag("long")
@Tag("clusters")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PerNicLifeTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int BROADCASTS = 3;
  private static final Pattern NUMBER = Pattern.compile("packets (\\d+)");

  private final List<Runnable> repairs = new ArrayList<>();
  private Testbed testbed;
  private DefaultCluster cluster;
  private Machine alpha;
  private Machine beta;
  private Machine gamma;
  private NamespaceGuest.Host host;
  private NamespaceGuest oracle;
  private NamespaceGuest pooling;
  private List<NamespaceGuest> perNic;
  private boolean joined;

  @BeforeAll
  void bootOnOneHost() {
    testbed = Testbed.open(Path.of("target", "logs", "per-nic-life"));
    cluster = DefaultCluster.startFirstHost(testbed, Topology.CLUSTER_SWITCH);
    alpha = cluster.alpha();
    beta = cluster.beta();
    gamma = cluster.hosts().getLast();
    host = NamespaceGuest.Host.of(alpha);
    oracle = NamespaceGuest.oneDevice(testbed, host, 101, Map.of());
    pooling = NamespaceGuest.perNic(testbed, host, 103, "balance-alb", Map.of());
    perNic = List.of(NamespaceGuest.perNic(testbed, host, 102, "active-backup", Map.of()), pooling);
    cluster.joinOthers();
  }

  @AfterEach
  void repair() {
    while (!repairs.isEmpty()) {
      repairs.removeLast().run();
    }
  }

  @AfterAll
  void end() {
    testbed.close();
  }

  @Test
  @Order(1)
  void hostsJoinWhileTheGuestsRun() {
    eventually("the note", () -> alpha.ask("status").path("notes").size() >= 3);
    assertThat(alpha.run("braid status").replaceAll("\\s+", " "))
        .contains("guest vm102 has no device for beta/lan, gamma/lan")
        .contains("braid guest-config vm102 --hot-plug beta/lan");
    assertThat(alpha.run("braid guest-config vm102 --hot-plug beta/lan")).contains("vm102@");
    awaitReason("beta/lan", "no device");

    unplug(alpha);
    online("only NICs without a device are left");
    awaitReason("alpha/lan", "no carrier");
    unplug(beta);
    awaitNic("gamma/lan");
    online("the substitute fails");
    alpha.upgradeNode();
    online("the node is upgraded during a substitution");
    perNic.forEach(NamespaceGuest::powerOff);
    perNic.forEach(NamespaceGuest::boot);
    online("the guests are reset during a substitution");
    repair();
    awaitNic("alpha/lan");
    online("their own NIC is back");

    unplug(alpha);
    online("their own NIC fails again");
    plugAllDevices();
    awaitReason("alpha/lan", "no carrier");
    online("the other NICs' devices are plugged in");
  }

  @Test
  void portsFail() {
    rest();
    unplug(alpha);
    online("their host's cable is pulled");
    silence(beta);
    awaitNic("gamma/lan");
    awaitReason("beta/lan", "the LAN does not answer");
    online("a lender's port is silent too");
    assertThat(alpha.ask("status").path("notes").toString()).doesNotContain("no device");
    unplug(gamma);
    repair();
    online("all ports have failed, and are back");
  }

  /// As docs/front-end.md teaches.
  @Test
  void aDrainMovesTheGuestsThatADrillDoesNot() {
    rest();
    assertThat(alpha.run("braid drill all"))
        .contains("not tested: guest vm102", "not tested: guest vm103")
        .doesNotContain("vm101");
    alpha.run("braid nic drain lan");
    awaitReason("alpha/lan", "drained");
    online("their NIC is drained");
    for (NamespaceGuest guest : perNic) {
      assertThat(guest.activeNics()).isNotEmpty().doesNotContain("alpha/lan");
      assertThat(cluster.lan().portOf(mac(guest))).isIn("to-beta", "to-gamma");
    }
    alpha.run("braid nic drain lan --undo");
    awaitNic("alpha/lan");
  }

  @Test
  void nodesEndWhileTheGuestsBorrow() {
    rest();
    unplug(alpha);
    gamma.stopNode();
    awaitReason("gamma/lan", "its node is stopped");
    online("a lender is stopped");
    beta.upgradeNode();
    online("the last lender is upgraded");
    List<String> losses = carrierLosses();
    alpha.upgradeNode();
    online("their node is upgraded");
    assertThat(carrierLosses()).as("Linux would forget its neighbours").isEqualTo(losses);
    gamma.startNode();
    gamma.awaitNode();
    beta.node().kill();
    repairs.add(beta::powerOn);
    online("the lender is killed");
    alpha.node().kill();
    alpha.powerOn();
    online("their node is killed and started");
  }

  private List<String> carrierLosses() {
    return perNic.stream()
        .map(guest -> guest.network().run("cat", "/sys/class/net/ssi0/carrier_down_count"))
        .toList();
  }

  @Test
  void nicsAreRenamed() {
    rest();
    rename("lan", "uplink");
    repairs.add(() -> rename("uplink", "lan"));
    awaitReason("beta/lan", "removed or renamed");
    awaitReason("gamma/uplink", "no device");
    eventually(
        "no warning",
        () ->
            Stream.concat(Stream.of(alpha), perNic.stream().map(NamespaceGuest::machine))
                .allMatch(machine -> machine.ask("status").path("conditions").isEmpty()));
    unplug(alpha);
    online("only renamed NICs are left");
  }

  private void rename(String from, String to) {
    for (Machine lender : cluster.others()) {
      lender.shell("sed -i 's/^  %s: /  %s: /' %s".formatted(from, to, Machine.CONFIGURATION));
      lender.ask("reload");
    }
  }

  @Test
  void aLenderLacksAVlanOfOneGuest() {
    rest();
    NamespaceGuest tagging = perNic.getFirst();
    nft(
        """
        add table bridge vlans
        add chain bridge vlans in { type filter hook prerouting priority 0; }
        add chain bridge vlans out { type filter hook postrouting priority 0; }
        add rule bridge vlans in iifname to-beta vlan id 20 drop
        add rule bridge vlans out oifname to-beta vlan id 20 drop
        add rule bridge vlans in ether saddr %s vlan id 20 counter
        """
            .formatted(mac(tagging)));
    repairs.add(() -> nft("delete table bridge vlans"));
    List<String> line = JavaProcess.line(TaggedSender.class, List.of(), "ssi0", "20");
    repairs.add(testbed.start("tagged", tagging.network(), line)::kill);
    eventually(
        "the warning",
        () ->
            alpha
                .ask("status")
                .path("warnings")
                .toString()
                .contains(
                    "beta/lan of all reaches no other NIC in VLAN 20, so it is used last by vm102"));
    assertThat(reason(pooling, "beta/lan")).as("another guest's device").isEmpty();
    assertThat(DefaultCluster.bond(alpha).toString()).doesNotContain("VLAN");

    unplug(alpha);
    eventually("gamma's NIC", () -> tagging.activeNics().equals(List.of("gamma/lan")));
    long before = taggedFrames();
    eventually("tagged frames on the LAN", () -> taggedFrames() > before);
    unplug(gamma);
    online("only the NIC without the VLAN is left");
  }

  private long taggedFrames() {
    return NUMBER
        .matcher(nft("list table bridge vlans"))
        .results()
        .mapToLong(count -> Long.parseLong(count.group(1)))
        .sum();
  }

  @Test
  void aClientWithAnAliasReachesAGuestThatWasReset() {
    rest();
    for (Machine each : cluster.hosts()) {
      String port = "dev " + Topology.port(each) + " root";
      onSwitch("tc qdisc add " + port + " tbf rate 10mbit burst 70kb latency 25ms");
      repairs.add(() -> onSwitch("tc qdisc del " + port));
    }
    List<Child> load = new ArrayList<>();
    List<Namespace> clients = Stream.of(1, 2, 3).map(number -> client(number, load)).toList();
    eventually("a client with an alias", () -> clients.stream().anyMatch(this::hasAlias));
    Namespace client = clients.stream().filter(this::hasAlias).findAny().orElseThrow();
    String alias = neighbour(client);
    pooling.powerOff();
    load.forEach(Child::kill);
    // Otherwise its cache would recover by itself in less than a minute.
    for (String address : List.of(pooling.address(), pooling.address6())) {
      client.ip("neighbour", "replace", address, "lladdr", alias, "dev", "eth0");
    }
    // The alias must not depend on the NIC at which the switch has last seen it.
    unplug(cluster.hosts().stream().filter(it -> at(alias, it)).findAny().orElseThrow());
    pooling.boot();
    online("a guest is reset while it pools");
    for (String address : List.of(pooling.address(), pooling.address6())) {
      eventually("an answer from " + address, () -> answers(client, address));
    }
  }

  /// A new client that sends to the pooling guest as fast as it can.
  private Namespace client(int number, List<Child> load) {
    Namespace client = testbed.namespace("pc" + number);
    cluster.lan().attach("to-pc" + number, client, "eth0");
    client.address("eth0", "10.77.0.2" + number + "/24");
    client.ip("address", "add", "fd77::2" + number + "/64", "dev", "eth0", "nodad");
    String traffic = GuestFiles.here().traffic().toString();
    String port = "610" + number;
    load.add(
        testbed.start("sink" + port, pooling.network(), List.of(traffic, "tcp-receive", port)));
    load.getLast().console().await(Pattern.compile("^listening"), PATIENCE);
    List<String> send =
        List.of(traffic, "tcp-send", pooling.address(), port, "9999999999", "0", "1");
    load.add(testbed.start("source" + port, client, send));
    return client;
  }

  private boolean at(String mac, Machine host) {
    return cluster.lan().portOf(mac).equals(Topology.port(host));
  }

  private boolean hasAlias(Namespace client) {
    return !List.of("", mac(pooling)).contains(neighbour(client));
  }

  private String neighbour(Namespace client) {
    String entry = client.ip("neighbour", "show", pooling.address());
    return entry.contains("lladdr") ? entry.replaceAll("(?s).*lladdr (\\S+).*", "$1") : "";
  }

  @Test
  void theFrontEndsRestartAndTheHostsBondChanges() {
    rest();
    unplug(alpha);
    for (NamespaceGuest guest : perNic) {
      guest.machine().stopNode();
      guest.machine().startNode();
    }
    online("the front-ends restart");
    for (String mode : List.of("balance-alb", "flowlet", "active-backup")) {
      var arguments = Json.object().put("bond", "all");
      arguments.putObject("options").put("mode", mode);
      alpha.ask("bond.set-options", arguments);
      online("the host's bond has the mode " + mode);
    }
  }

  /// The settings that do not change which frames may pass are given to one guest together.
  @Test
  void guestsWithOtherSettingsFailOver() {
    rest();
    Map<String, String> many =
        Map.of(
            "mtu",
            "1400",
            "queues",
            "2",
            "rate",
            "50",
            "allow",
            "52:54:00:00:02:01",
            "receive-offloads",
            "off",
            "fixed-memory",
            "on");
    List<NamespaceGuest> guests =
        List.of(
            NamespaceGuest.perNic(testbed, host, 104, "balance-alb", many),
            NamespaceGuest.perNic(testbed, host, 105, "balance-alb", Map.of("view", "off")),
            NamespaceGuest.perNic(testbed, host, 106, "balance-alb", Map.of("vlan", "30")));
    NamespaceGuest inVlan =
        NamespaceGuest.oneDevice(testbed, NamespaceGuest.Host.of(gamma), 107, Map.of("vlan", "30"));
    repairs.add(inVlan::powerOff);
    assertThat(guests.get(1).frontEnd().toString())
        .contains("host/device1", "lender/device3")
        .doesNotContain("alpha", "beta", "gamma");
    guests.forEach(guest -> repairs.add(guest::powerOff));
    for (Machine failing : List.of(alpha, beta)) {
      unplug(failing);
      for (NamespaceGuest guest : guests) {
        Namespace peer = guest == guests.getLast() ? inVlan.network() : cluster.lan().namespace();
        eventually(guest + " online", () -> answers(peer, guest.address()));
      }
    }
  }

  // Steps

  private void plugAllDevices() {
    if (!joined) {
      joined = true;
      eventually(
          "the node's new devices", () -> alpha.ask("status").toString().contains("vm103:3"));
      perNic.forEach(NamespaceGuest::plugNewDevices);
    }
  }

  /// Waits until all is well, and the guests are on their own host's NIC.
  private void rest() {
    cluster.awaitAllMembers();
    plugAllDevices();
    awaitNic("alpha/lan");
  }

  private void unplug(Machine each) {
    cluster.lan().unplug(Topology.port(each));
    repairs.add(() -> cluster.lan().plug(Topology.port(each)));
  }

  private void silence(Machine each) {
    cluster.lan().block(Topology.port(each));
    repairs.add(() -> cluster.lan().unblock(Topology.port(each)));
  }

  private String nft(String commands) {
    return cluster.lan().namespace().run("nft", commands);
  }

  private void onSwitch(String command) {
    cluster.lan().namespace().run(command.split(" ", -1));
  }

  // Checks

  private void eventually(String what, Callable<Boolean> reached) {
    await(what).atMost(PATIENCE).pollInSameThread().pollDelay(Duration.ZERO).until(reached);
  }

  private void awaitNic(String nic) {
    for (NamespaceGuest guest : perNic) {
      eventually(guest + " on " + nic, () -> activeMember(guest).equals(nic));
    }
  }

  /// In `balance-alb` the guest lists all NICs that it may borrow as active.
  private static String activeMember(NamespaceGuest guest) {
    return DefaultCluster.bond(guest.machine()).path("active").stringValue("");
  }

  private void awaitReason(String nic, String reason) {
    for (NamespaceGuest guest : perNic) {
      await(guest + " on " + nic)
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(reason(guest, nic)).contains(reason));
    }
  }

  private static String reason(NamespaceGuest guest, String nic) {
    for (JsonNode row : guest.frontEnd().required("nics")) {
      if (row.required("name").stringValue().equals(nic)) {
        return row.required("reason").stringValue();
      }
    }
    return "not listed";
  }

  private static String mac(NamespaceGuest guest) {
    return guest.frontEnd().required("mac").stringValue();
  }

  private static boolean answers(Namespace from, String address) {
    return from.run("sh", "-c", "ping -c1 -W0.2 " + address + " || :").contains("1 received");
  }

  /// The gateway asks, so that a guest is found without sending first.
  private void online(String event) {
    List<Namespace> stations = new ArrayList<>(List.of(cluster.lan().namespace()));
    for (NamespaceGuest guest : Stream.concat(Stream.of(oracle), perNic.stream()).toList()) {
      eventually(event + ": " + guest, () -> answers(stations.getFirst(), guest.address()));
      stations.add(guest.network());
    }
    // A return to a better NIC may be under way, in which a round can lose a broadcast.
    eventually(event + ": all broadcasts", () -> allBroadcastsArrive(event, stations));
  }

  private static boolean allBroadcastsArrive(String event, List<Namespace> stations) {
    List<Long> before = stations.stream().map(PerNicLifeTest::echoRequests).toList();
    String ping = "ping -b -c" + BROADCASTS + " -i0.01 -W0.05 10.77.0.255 || :";
    stations.forEach(station -> station.run("sh", "-c", ping));
    long sent = (long) BROADCASTS * stations.size();
    boolean all = true;
    for (int i = 0; i < stations.size(); i++) {
      long got = echoRequests(stations.get(i)) - before.get(i);
      assertThat(got).as(event + ": broadcasts at " + stations.get(i)).isLessThanOrEqualTo(sent);
      all &= got == sent;
    }
    return all;
  }

  /// Linux counts a broadcast that it does not answer, and also its own.
  private static long echoRequests(Namespace station) {
    List<List<String>> table =
        station
            .run("grep", "^Icmp:", "/proc/net/snmp")
            .lines()
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return Long.parseLong(table.getLast().get(table.getFirst().indexOf("InEchos")));
  }
}
