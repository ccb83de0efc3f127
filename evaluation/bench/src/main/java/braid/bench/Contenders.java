package braid.bench;

import braid.vm.Guest;
import braid.vm.HugePages;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.demo.FailoverRig;
import braid.vm.demo.FailoverScene;
import braid.vm.demo.FaultKind;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Starts contenders of `bench failover`, each with a LAN, nodes and names of its own.
final class Contenders {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);
  private static final Set<FaultKind> WITHOUT_CLUSTER =
      EnumSet.of(FaultKind.CARRIER, FaultKind.KILL, FaultKind.SILENT, FaultKind.LATE_CARRIER);

  private Contenders() {}

  /// A testbed has room for one cluster, because its namespaces have fixed names.
  private static Testbed own(Testbed shared, String name) {
    Testbed testbed = shared.own(Testbed.open(shared.logs().resolve(name)));
    testbed.endsFirst();
    return testbed;
  }

  /// Braid's bond below an unmodified user-mode Linux guest on alpha.
  static Contender belowGuest(Testbed shared, String name) {
    DefaultCluster cluster = borrowing(own(shared, "node"));
    Guest vm = cluster.boot(cluster.alpha(), Topology.GUEST);
    End user = GuestEnd.start(cluster.testbed(), "nb-", cluster.lan(), vm, 5000);
    return new Contender(name, ALL, new TwoHostsRig(cluster, cluster.beta(), true), user);
  }

  /// The same with no setting at all: the packaged configuration on three hosts.
  static Contender defaults(Testbed shared, String name) {
    Testbed testbed = own(shared, "defaults");
    DefaultCluster cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    Guest vm = cluster.boot(cluster.alpha(), Topology.GUEST);
    End user = GuestEnd.start(testbed, "default-", cluster.lan(), vm, 5600);
    return new Contender(name, DefaultsRig.FAULTS, new DefaultsRig(cluster), user);
  }

  /// The packaged configuration with pooling, below a guest that fills all ports.
  static Contender pooled(Testbed shared, String name) {
    // Its guest is busy, and would starve the nodes at a raised priority.
    Testbed testbed = shared.own(Testbed.open(shared.logs().resolve("pooled")));
    DefaultCluster cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    Guest vm = cluster.boot(cluster.alpha(), Topology.GUEST);
    End user = GuestEnd.start(testbed, "pooled-", cluster.lan(), vm, 5700);
    return new Contender(name, PooledRig.FAULTS, new PooledRig(testbed, cluster, vm), user);
  }

  /// Braid's bond below a DPDK application on alpha, to compare with net_bonding in such a one.
  static Contender belowDpdk(Testbed shared, String name) {
    DefaultCluster cluster = borrowing(own(shared, "below-dpdk"));
    DpdkApplication.Setup setup =
        DpdkApplication.Setup.over(cluster.alpha().file("/run/braid/vm1.sock"));
    End user =
        new DpdkApplication(cluster.testbed(), "nd-", cluster.lan().namespace(), 5500, setup);
    return new Contender(name, ALL, new TwoHostsRig(cluster, cluster.beta(), true), user);
  }

  /// Alpha's bond prefers beta's NIC, so that all faults hit a path through another node, and its
  /// own NIC takes over. It has an ARP target, and a hold time that does not grow, because faults
  /// are more frequent here than in practice.
  private static DefaultCluster borrowing(Testbed testbed) {
    DefaultCluster cluster = DefaultCluster.start(testbed, Topology.TWO_HOSTS);
    Machine alpha = cluster.alpha();
    alpha.run("braid guests set vm1 mac=" + Topology.GUEST_MAC);
    alpha.run(
        "braid bond set all primary=beta/lan hold-max=500ms arp-interval=10ms arp-target="
            + Topology.GATEWAY);
    return cluster;
  }

  /// Braid's bond inside an emulated guest: `braid guest` over two virtio functions, defaults and
  /// an ARP target.
  static Contender inGuest(Testbed shared, String name) {
    Testbed testbed = own(shared, "guest");
    FailoverRig rig = new FailoverRig(testbed, List.of());
    End user = GuestEnd.start(testbed, "gb-", rig.hosts().lan(), rig.vm(), 5100);
    return new Contender(name, WITHOUT_CLUSTER, overAlpha(rig.hosts()), user);
  }

  private static FaultRig overAlpha(DefaultCluster hosts) {
    return new TwoHostsRig(hosts, hosts.alpha(), false);
  }

  /// The kernel's bonding driver with a look at the carrier every so many milliseconds.
  static Contender miimon(Testbed shared, String name, int millis) {
    Set<FaultKind> catches = EnumSet.of(FaultKind.CARRIER, FaultKind.KILL, FaultKind.LATE_CARRIER);
    return kernel(shared, name, "kbm" + millis + "-", catches, "echo " + millis + " > miimon");
  }

  /// The kernel's bonding driver with an ARP probe every so many milliseconds.
  static Contender arp(Testbed shared, String name, int millis) {
    String monitor =
        "echo %d > arp_interval; echo +%s > arp_ip_target; echo all > arp_validate"
            .formatted(millis, Topology.GATEWAY);
    return kernel(shared, name, "kba" + millis + "-", WITHOUT_CLUSTER, monitor);
  }

  /// The kernel's bonding driver, active-backup with a primary, in an emulated guest with its stock
  /// virtio_net over two nodes.
  private static Contender kernel(
      Testbed shared, String name, String prefix, Set<FaultKind> catches, String monitor) {
    Testbed testbed = own(shared, prefix + "bond");
    FailoverScene scene = new FailoverScene(testbed).withNodes("server");
    QemuVm vm = scene.stockMachine(prefix + "vm").start(testbed);
    vm.awaitReady(Guest.BOOT);
    vm.check(
        """
        modprobe bonding max_bonds=0
        echo +bond0 > /sys/class/net/bonding_masters
        cd /sys/class/net/bond0/bonding
        echo active-backup > mode
        %s
        ip link set eth0 down
        ip link set eth1 down
        echo +eth0 > slaves
        echo +eth1 > slaves
        echo eth0 > primary
        ip link set bond0 up
        ip address add %s/24 dev bond0
        """
            .formatted(monitor, Topology.GUEST));
    End user = GuestEnd.start(testbed, prefix, scene.hosts().lan(), vm, 5200);
    return new Contender(name, catches, overAlpha(scene.hosts()), user);
  }

  /// DPDK's net_bonding with Open vSwitch as back-ends, without any part of ours.
  static Contender dpdkOverOpenVswitch(Testbed shared, String name) {
    shared.own(new HugePages(OpenVswitchRig.HUGE_PAGES));
    FailoverScene scene = new FailoverScene(own(shared, "dpdk"));
    return dpdk(name, "do-", 5300, scene, new OpenVswitchRig(scene));
  }

  /// DPDK's net_bonding over our nodes, which hang up within a millisecond or two of a SIGKILL.
  static Contender dpdkOverBraid(Testbed shared, String name) {
    FailoverScene scene = new FailoverScene(own(shared, "dpdk-braid")).withNodes("client");
    return dpdk(name, "db-", 5400, scene, overAlpha(scene.hosts()));
  }

  /// net_bonding over two virtio-user ports of one application, each to a node of its own. It
  /// notices only a closed socket: it has neither carrier nor probes.
  private static Contender dpdk(
      String name, String prefix, int port, FailoverScene scene, FaultRig rig) {
    DefaultCluster hosts = scene.hosts();
    DpdkApplication.Setup setup =
        DpdkApplication.Setup.bonding(scene.socket(hosts.alpha()), scene.socket(hosts.beta()));
    End user = new DpdkApplication(hosts.testbed(), prefix, hosts.lan().namespace(), port, setup);
    return new Contender(name, EnumSet.of(FaultKind.KILL), rig, user);
  }
}
