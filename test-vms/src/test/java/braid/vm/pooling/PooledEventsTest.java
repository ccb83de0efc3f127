package braid.vm.pooling;

import static braid.vm.pooling.PoolingRig.PLAIN;
import static braid.vm.pooling.PoolingRig.POOLED;
import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.MovableVm;
import braid.vm.Namespace;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the same events under a loaded guest without pooling and with it, and compares which
/// clients reach the guest after each. With pooling, clients hold aliases when an event begins.
@Tag("real")
@Tag("long")
@Tag("clusters")
class PooledEventsTest {
  private static final String VM = "10.77.0.2";
  private static final String VM_MAC = PoolingRig.mac(2);
  private static final List<Integer> ALL = List.of(0, 1, 2);

  private static PoolingRig rig;
  private static DefaultCluster cluster;

  private final Map<String, List<Integer>> reached = new LinkedHashMap<>();
  private MovableVm vm;

  @BeforeAll
  static void start() {
    rig = new PoolingRig("pooled-events");
    cluster = rig.cluster;
  }

  @AfterAll
  static void stop() {
    rig.close();
  }

  @Test
  void faultsAndRestartsCutOffNoClient() {
    compareModes("vm", this::faultsAndRestarts);
  }

  @Test
  void aMigrationCutsOffNoClient() {
    compareModes("migrant", this::migration);
  }

  /// @param events gets the mode that alpha has
  private void compareModes(String guest, Consumer<String> events) {
    ignoreGratuitousArp(1);
    vm = rig.testbed.own(new MovableVm(rig.testbed, guest, on(cluster.alpha())));
    try {
      vm.awaitReady(Guest.BOOT);
      vm.pingUntilAnswered(Topology.GATEWAY);
      Map<String, List<Integer>> without = reachedAfter(events, PLAIN);
      assertThat(without.values()).containsOnly(ALL);
      assertThat(reachedAfter(events, POOLED)).isEqualTo(without);
    } finally {
      vm.close();
    }
  }

  private Map<String, List<Integer>> reachedAfter(Consumer<String> events, String mode) {
    reached.clear();
    PoolingRig.setMode(cluster.alpha(), mode);
    events.accept(mode);
    return new LinkedHashMap<>(reached);
  }

  private static void ignoreGratuitousArp(int on) {
    for (Namespace client : rig.clients) {
      client.run("sysctl", "-qw", "net.ipv4.conf.eth0.drop_gratuitous_arp=" + on);
    }
  }

  private static Function<String, QemuVm.Builder> on(Machine host) {
    Nic nic = new Nic.VhostUser(host.file("/run/braid/vm1.sock"), VM_MAC);
    return name -> QemuVm.builder(name).nic(nic).address(VM + "/24");
  }

  private void faultsAndRestarts(String mode) {
    Machine alpha = cluster.alpha();
    String own = Topology.port(alpha);
    String lenders = Topology.port(cluster.beta());
    event("own cable pulled", mode, () -> cluster.lan().unplug(own));
    cluster.lan().plug(own);
    event("lender's port silent", mode, () -> cluster.lan().block(lenders));
    cluster.lan().unblock(lenders);
    event("second link lost", mode, () -> loseSecondLink(mode));
    alpha.network().ip("link", "set", cluster.topology().clusterNic(), "up");
    event("lender loses power", mode, () -> cluster.powerOff(cluster.beta()));
    cluster.powerOn(cluster.beta());
    event("takeover", mode, alpha::upgradeNode);
    event("crash", mode, () -> restart(alpha));
    event("change of mode", mode, () -> PoolingRig.setMode(alpha, PLAIN));
  }

  private void migration(String mode) {
    event("migration to a host that does not pool", mode, () -> vm.moveTo(on(cluster.beta())));
    vm.moveTo(on(cluster.alpha()));
  }

  private static void loseSecondLink(String mode) {
    cluster.alpha().network().ip("link", "set", cluster.topology().clusterNic(), "down");
    if (mode.equals(POOLED)) {
      cluster.await(
          "the reason why beta is not borrowed",
          () -> rig.pooling("beta/lan").contains("this host's own LAN port"));
    }
  }

  private static void restart(Machine host) {
    host.node().kill();
    host.startNode();
    host.awaitNode();
  }

  private static void awaitNoFailover() {
    cluster.awaitAllMembers();
    cluster.await("no active lender", () -> !List.of("beta", "gamma").contains(cluster.lender()));
  }

  private void event(String name, String mode, Runnable event) {
    awaitNoFailover();
    // A new process learns the guest's IP address from its next ARP frame.
    vm.check("ip neigh flush dev eth0");
    vm.pingUntilAnswered(Topology.GATEWAY);
    for (String port : PoolingRig.ports()) {
      vm.check("iperf3 -s -p %s >/dev/null 2>&1 & echo $! >>/tmp/servers".formatted(port));
    }
    vm.check("until [ $(netstat -ltn | grep -c ':530[123] ') -ge 3 ]; do sleep 0.1; done");
    rig.load(VM, VM_MAC, mode);
    event.run();
    rig.endLoad();
    reached.put(name, rig.reaching(VM));
    System.out.println(mode + ", " + name + ": " + reached.get(name));
    vm.check("kill -9 $(cat /tmp/servers); rm /tmp/servers");
  }

  /// On a lender it could meet a slower port, or that host's own traffic.
  @Test
  void aLoneTransferStaysOnItsHostsOwnPort() {
    awaitNoFailover();
    PoolingRig.setMode(cluster.alpha(), POOLED);
    rig.serve(rig.tapGuest(103));
    for (int i = 0; i < rig.clients.size(); i++) {
      long own = carried(List.of(cluster.alpha()));
      long borrowed = carried(cluster.others());
      // Unpaced, it would fill the switch's queue of 136 ms in an instant, which beacons can take
      // for a silent port in any mode. At this rate it still fills the port.
      String iperf =
          "iperf3 -c 10.77.0.103 -n 1M -b 7M -l 1400 -i 0 -p " + PoolingRig.ports().get(i);
      rig.clients.get(i).run(iperf.split(" "));
      assertThat(carried(cluster.others()) - borrowed)
          .as("the lenders' bytes during the transfer of client %d", i)
          .isLessThan((carried(List.of(cluster.alpha())) - own) / 2);
    }
    rig.endLoad();
    cluster.alpha().run("braid guests remove ct103");
  }

  private static long carried(List<Machine> hosts) {
    return hosts.stream().mapToLong(host -> host.receivedBytes(cluster.topology().lanNic())).sum();
  }

  @Test
  void keepalivedMovesAnAddressBetweenTwoGuestsOfOneHost() throws IOException {
    ignoreGratuitousArp(0);
    cluster.awaitAllMembers();
    Namespace master = rig.tapGuest(101);
    Namespace backup = rig.tapGuest(102);
    int router = 110;
    for (String mode : List.of(PLAIN, POOLED)) {
      PoolingRig.setMode(cluster.alpha(), mode);
      for (String prefix : List.of("10.77.0.", "fd77::")) {
        String address = prefix + ++router;
        Child first = keepalived(master, router, 150, address);
        awaitAddress(master, address);
        Child second = keepalived(backup, router, 100, address);
        rig.serve(master);
        rig.load(address, PoolingRig.mac(101), mode);
        first.stop();
        awaitAddress(backup, address);
        assertThat(rig.reaching(address)).as("%s, %s", mode, address).isEqualTo(ALL);
        rig.endLoad();
        cluster.await(
            "no borrowed NIC", () -> !rig.pooling("beta/lan").matches(".*(carries|trial).*"));
        assertThat(rig.cached(address)).containsOnly(PoolingRig.mac(102));
        second.stop();
      }
    }
    for (String guest : List.of("ct101", "ct102")) {
      cluster.alpha().run("braid guests remove " + guest);
    }
  }

  private static void awaitAddress(Namespace guest, String address) {
    cluster.await(address + " in " + guest, () -> guest.ip("address").contains(address + "/"));
  }

  private static Child keepalived(Namespace guest, int router, int priority, String address)
      throws IOException {
    Path file = rig.testbed.directory().resolve("keepalived-" + router + "-" + priority);
    Files.writeString(
        file,
        """
        vrrp_instance router {
          virtual_router_id %d
          interface eth0
          priority %d
          virtual_ipaddress {
            %s
          }
        }
        """
            .formatted(router, priority, address + (address.contains(":") ? "/64" : "/24")));
    return rig.start(
        guest,
        "keepalived",
        "--dont-fork",
        "--vrrp",
        "--log-console",
        "--no-syslog",
        "--use-file=" + file,
        "--pid=" + file + ".pid",
        "--vrrp_pid=" + file + ".vrrp");
  }
}
