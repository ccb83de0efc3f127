package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Debian's network daemons in a guest, across failovers and an upgrade.
///
/// ```
///   guest ── node ─┬─ eth0 ── left ──┬── core ─┬─ client
///                  └─ eth1 ── right ─┘         └─ peer
/// ```
/// The core switch does not see a cable of the node fail: it has to be told where the guest is.
@Tag("real")
@Tag("long")
class WitnessTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final String SERVICE = "10.9.0.100";

  private Path files;
  private Testbed testbed;
  private Lan core;
  private Lan left;
  private Namespace host;
  private Namespace client;
  private Child node;
  private Guest vm;

  @BeforeEach
  void wire(TestInfo test) {
    String name = test.getTestMethod().orElseThrow().getName() + test.getDisplayName().charAt(1);
    testbed = Testbed.open(Path.of("target", "logs", "witness-" + name));
    files = testbed.directory();
    host = testbed.namespace("host");
    core = Lan.create(testbed, "core");
    left = edge("left", "eth0");
    edge("right", "eth1");
    client = machine("client", "10.9.0.1/24");
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  private Lan edge(String name, String nic) {
    Lan edge = Lan.create(testbed, name);
    core.attach("to-" + name, edge.namespace(), "up0");
    edge.namespace().ip("link", "set", "up0", "master", Lan.BRIDGE);
    edge.attach("p", host, nic);
    return edge;
  }

  private Namespace machine(String name, String address) {
    Namespace machine = testbed.namespace(name);
    core.attach("to-" + name, machine, "eth0");
    machine.address("eth0", address);
    // BusyBox and user-mode Linux read frames before the kernel has finished their checksums.
    machine.run("ethtool", "-K", "eth0", "tx", "off");
    return machine;
  }

  private void boot(boolean antiSpoof) throws IOException {
    Files.writeString(
        files.resolve("braid.yaml"),
        """
        node: alpha
        nics: {a0: {packet: eth0}, a1: {packet: eth1}}
        bonds: {b: {members: [a0, a1], primary: a0}}
        guests: {vm: {socket: vm.sock, bond: b, anti-spoof: %s}}
        control: node.sock
        """
            .formatted(antiSpoof));
    node = BraidProgram.node(testbed, "node", host, "--config", config());
    vm =
        UmlVm.start(
            testbed,
            new UmlVm.Options("uml", 192, List.of(files.resolve("vm.sock")), "10.9.0.2/24"));
    vm.awaitReady(Guest.BOOT);
  }

  private String config() {
    return files.resolve("braid.yaml").toString();
  }

  private void inGuest(String path, String text) {
    vm.check("echo '" + text + "' >" + path);
  }

  private void module(String name) {
    vm.check("insmod $(find $UML_MODULES -name " + name + ".ko)");
  }

  /// `works` holds at first, after a failover, after an upgrade, and after a failover of the new
  /// process.
  private void acrossFailoversAndAnUpgrade(Runnable works) {
    works.run();
    failOverAndBack(works);
    Child next = BraidProgram.node(testbed, "next", host, "--config", config(), "--takeover");
    assertThat(node.awaitExit(WAIT)).isZero();
    node = next;
    works.run();
    failOverAndBack(works);
  }

  private void failOverAndBack(Runnable works) {
    String mac = vm.check("cat /sys/class/net/eth0/address").strip();
    left.unplug("p");
    await().atMost(WAIT).until(() -> core.portOf(mac).equals("to-right"));
    works.run();
    left.plug("p");
    await().atMost(WAIT).until(() -> core.portOf(mac).equals("to-left"));
  }

  private static String vrrp(int priority, boolean virtualMac) {
    return """
    vrrp_instance service {
      interface eth0
      virtual_router_id 7
      priority %d
      advert_int 2
      %s
      virtual_ipaddress {
        %s/24
      }
    }
    """
        .formatted(priority, virtualMac ? "use_vmac" : "", SERVICE);
  }

  private static List<String> keepalived(String folder) {
    String pids = " -p %1$s/keepalived.pid -r %1$s/vrrp.pid".formatted(folder);
    return List.of(("keepalived -n -l -P -f " + folder + "/keepalived.conf" + pids).split(" "));
  }

  /// With a virtual MAC that address moves too, and the guest must hear the new master.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepalivedHoldsAnAddressAndGivesItUp(boolean virtualMac) throws IOException {
    boot(!virtualMac);
    module("macvlan");
    inGuest("/tmp/keepalived.conf", vrrp(100, virtualMac));
    vm.agent().start(String.join(" ", keepalived("/tmp")));
    await().atMost(WAIT).until(() -> vm.check("ip address").contains(SERVICE));
    Namespace peer = machine("peer", "10.9.0.3/24");
    Files.writeString(files.resolve("keepalived.conf"), vrrp(50, virtualMac));
    Child backup = testbed.start("backup", peer, keepalived(files.toString()));

    acrossFailoversAndAnUpgrade(() -> {
      new Pings(5, 200, SERVICE).assertAnswered(client);
      assertThat(peer.ip("address")).doesNotContain(SERVICE);
    });
    assertThat(backup.console().lines())
        .anyMatch(line -> line.contains("BACKUP STATE"))
        .noneMatch(line -> line.contains("MASTER STATE"));

    backup.stop();
    Files.writeString(files.resolve("keepalived.conf"), vrrp(200, virtualMac));
    testbed.start("master", peer, keepalived(files.toString()));
    await().atMost(WAIT).until(() -> peer.ip("address").contains(SERVICE));
    await().atMost(WAIT).until(() -> !vm.check("ip address").contains(SERVICE));
    new Pings(1, 200, SERVICE).assertAnswered(client);
    String holder = client.ip("neigh", "show", SERVICE).split(" ")[4];
    failOverAndBack(() -> {
      new Pings(5, 200, SERVICE).assertAnswered(client);
      assertThat(client.ip("neigh", "show", SERVICE)).contains(holder);
      assertThat(core.portOf(holder)).isEqualTo("to-peer");
    });
  }

  private static String dnsmasq(String range) {
    return "dnsmasq -d -C /dev/null -p 0 -i eth0 -u root --no-ping --leasefile-ro -F " + range;
  }

  private static final String DHCP_CLIENT =
      "busybox udhcpc -i eth0 -f -q -n -t 20 -T 1 -s /bin/true";

  @Test
  void dnsmasqInTheGuestServesAClientOnTheLan() throws IOException {
    boot(true);
    vm.agent().start(dnsmasq("10.9.0.50,10.9.0.50"));
    acrossFailoversAndAnUpgrade(
        () -> assertThat(client.run(DHCP_CLIENT.split(" "))).contains("lease of 10.9.0.50"));
  }

  @Test
  void dnsmasqOnTheLanServesTheGuest() throws IOException {
    boot(true);
    testbed.start("dnsmasq", client, List.of(dnsmasq("10.9.0.60,10.9.0.60").split(" ")));
    acrossFailoversAndAnUpgrade(
        () -> assertThat(vm.check(DHCP_CLIENT + " 2>&1")).contains("lease of 10.9.0.60"));
  }

  /// The core switch snoops, so a neighbour solicitation reaches the guest only where the guest has
  /// reported that group; its querier asks once.
  @Test
  void radvdConfiguresAClientThatThenFindsItsRouter() throws IOException {
    String snooping = "mcast_snooping 1 mcast_mld_version 2 mcast_query_response_interval 100";
    String once = " mcast_startup_query_count 1 mcast_query_interval 60000 mcast_querier 1";
    core.namespace().ip("address", "add", "fe80::1/64", "dev", Lan.BRIDGE, "nodad");
    core.namespace().ip(("link set " + Lan.BRIDGE + " type bridge " + snooping + once).split(" "));
    boot(true);
    module("crc-ccitt");
    module("ipv6");
    vm.check("echo 1 >/proc/sys/net/ipv6/conf/all/forwarding");
    vm.check("ip address add fd00:9::2/64 dev eth0 nodad");
    inGuest(
        "/tmp/radvd.conf",
        """
        interface eth0 {
          AdvSendAdvert on;
          MinRtrAdvInterval 3;
          MaxRtrAdvInterval 4;
          AdvDefaultLifetime 600;
          prefix fd00:9::/64 {};
        };
        """);
    vm.agent().start("radvd -n -m stderr -C /tmp/radvd.conf -p /tmp/radvd.pid");

    acrossFailoversAndAnUpgrade(() -> {
      client.ip("-6", "address", "flush", "dev", "eth0", "scope", "global");
      await()
          .atMost(WAIT)
          .until(() -> client.ip("-6", "address", "show", "-tentative").contains("fd00:9:"));
      assertThat(client.ip("-6", "route")).contains("default via fe80:");
      client.ip("-6", "neigh", "flush", "all");
      new Pings(3, 200, "fd00:9::2").assertAnswered(client);
      assertThat(core.namespace().run("bridge", "mdb")).contains("ff02::1:ff00:2");
    });
  }
}
