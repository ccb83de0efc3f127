package braid.bench;

import braid.vm.Guest;
import braid.vm.HugePages;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.demo.ClusterScene;
import braid.vm.demo.FailoverRig;
import braid.vm.demo.FailoverScene;
import braid.vm.demo.FaultKind;
import braid.vm.demo.Scene;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Starts contenders of `bench failover`, each with a LAN, nodes and names of its own.
final class Contenders {
  private static final int NODE_A = 0;
  private static final int NODE_B = 1;
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);
  private static final Set<FaultKind> WITHOUT_CLUSTER =
      EnumSet.of(FaultKind.CARRIER, FaultKind.KILL, FaultKind.SILENT, FaultKind.LATE_CARRIER);

  private Contenders() {}

  /// Braid's bond below an unmodified user-mode Linux guest on node A.
  static Contender belowGuest(Testbed testbed, String name) {
    ClusterScene scene = cluster(testbed, "nb-");
    End user = GuestEnd.start(testbed, "nb-", scene.lan(), scene.guest(), 5000);
    return new Contender(name, ALL, new SceneRig(scene, NODE_B), user);
  }

  /// The same with no setting at all: the packaged configuration on three hosts.
  static Contender defaults(Testbed testbed, String name) {
    DefaultCluster cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    Guest vm = cluster.boot(cluster.alpha(), Scene.GUEST);
    End user = GuestEnd.start(testbed, "default-", cluster.lan(), vm, 5600);
    return new Contender(name, DefaultsRig.FAULTS, new DefaultsRig(cluster), user);
  }

  /// The packaged configuration with pooling, below a guest that fills all ports.
  static Contender pooled(Testbed shared, String name) {
    // A testbed has room for one default cluster, because its namespaces have fixed names.
    Testbed testbed = shared.own(Testbed.open(shared.logs().resolve("pooled")));
    DefaultCluster cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    Guest vm = cluster.boot(cluster.alpha(), Scene.GUEST);
    End user = GuestEnd.start(testbed, "pooled-", cluster.lan(), vm, 5700);
    return new Contender(name, PooledRig.FAULTS, new PooledRig(testbed, cluster, vm), user);
  }

  /// Braid's bond below a DPDK application on node A, to compare with net_bonding in such a one.
  static Contender belowDpdk(Testbed testbed, String name) {
    ClusterScene scene = cluster(testbed, "nd-");
    DpdkApplication.Setup setup = DpdkApplication.Setup.over(scene.socket());
    End user = new DpdkApplication(testbed, "nd-", scene.lan().namespace(), 5500, setup);
    return new Contender(name, ALL, new SceneRig(scene, NODE_B), user);
  }

  /// A bond on node A that prefers the NIC of node B, reached over the fabric, so that all
  /// faults hit a path through another process on another node; node A's own NIC takes over.
  /// Defaults and an ARP target, except that the hold time does not grow, because faults are more
  /// frequent here than in practice.
  private static ClusterScene cluster(Testbed testbed, String prefix) {
    String primary = ClusterScene.uplink(NODE_B);
    String bond =
        "primary: " + primary + ", hold-max: 500ms, arp-interval: 10ms, arp-target: " + Scene.PEER;
    return ClusterScene.start(testbed, new ClusterScene.Settings(prefix, 2, 0, bond, false, false));
  }

  /// Braid's bond inside an emulated guest: `braid guest` over two virtio functions, defaults and
  /// an ARP target.
  static Contender inGuest(Testbed testbed, String name) {
    FailoverRig rig = FailoverRig.start(testbed, "gb-", List.of());
    End user = GuestEnd.start(testbed, "gb-", rig.scene().lan(), rig.vm(), 5100);
    return new Contender(name, WITHOUT_CLUSTER, new SceneRig(rig.scene(), NODE_A), user);
  }

  /// The kernel's bonding driver with a look at the carrier every so many milliseconds.
  static Contender miimon(Testbed testbed, String name, int millis) {
    Set<FaultKind> catches = EnumSet.of(FaultKind.CARRIER, FaultKind.KILL, FaultKind.LATE_CARRIER);
    return kernel(testbed, name, "kbm" + millis + "-", catches, "echo " + millis + " > miimon");
  }

  /// The kernel's bonding driver with an ARP probe every so many milliseconds.
  static Contender arp(Testbed testbed, String name, int millis) {
    String monitor =
        "echo %d > arp_interval; echo +%s > arp_ip_target; echo all > arp_validate"
            .formatted(millis, Scene.PEER);
    return kernel(testbed, name, "kba" + millis + "-", WITHOUT_CLUSTER, monitor);
  }

  /// The kernel's bonding driver, active-backup with a primary, in an emulated guest with its stock
  /// virtio_net over two nodes.
  private static Contender kernel(
      Testbed testbed, String name, String prefix, Set<FaultKind> catches, String monitor) {
    FailoverScene scene = FailoverScene.start(testbed, prefix, "");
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
            .formatted(monitor, Scene.GUEST));
    End user = GuestEnd.start(testbed, prefix, scene.lan(), vm, 5200);
    return new Contender(name, catches, new SceneRig(scene, NODE_A), user);
  }

  /// DPDK's net_bonding with Open vSwitch as back-ends, without any part of ours.
  static Contender dpdkOverOpenVswitch(Testbed testbed, String name) {
    testbed.own(new HugePages(FailoverScene.OPEN_VSWITCH_PAGES));
    return dpdk(testbed, name, "do-", 5300, FailoverScene.overOpenVswitch(testbed, "do-"));
  }

  /// DPDK's net_bonding over our nodes, which hang up within a millisecond or two of a SIGKILL.
  static Contender dpdkOverBraid(Testbed testbed, String name) {
    FailoverScene scene = FailoverScene.start(testbed, "db-", ",mode=client");
    return dpdk(testbed, name, "db-", 5400, scene);
  }

  /// net_bonding over two virtio-user ports of one application, each to a node of its own. It
  /// notices only a closed socket: it has neither carrier nor probes.
  private static Contender dpdk(
      Testbed testbed, String name, String prefix, int port, FailoverScene scene) {
    DpdkApplication.Setup setup =
        DpdkApplication.Setup.bonding(scene.socket(NODE_A), scene.socket(NODE_B));
    End user = new DpdkApplication(testbed, prefix, scene.lan().namespace(), port, setup);
    return new Contender(name, EnumSet.of(FaultKind.KILL), new SceneRig(scene, NODE_A), user);
  }
}
