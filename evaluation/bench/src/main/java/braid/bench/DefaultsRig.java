package braid.bench;

import braid.vm.Deadline;
import braid.vm.Lan;
import braid.vm.demo.FaultKind;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/// A [DefaultCluster] with a cluster switch, and a guest on alpha.
///
/// Faults of the LAN hit alpha's own NIC, and another host's takes over. For a cut of the fabric
/// the guest uses beta's NIC: path 0 is then the cluster switch, and path 1 the same session over
/// the LAN.
final class DefaultsRig implements FaultRig {
  static final Set<FaultKind> FAULTS =
      EnumSet.of(FaultKind.CARRIER, FaultKind.SILENT, FaultKind.CUT, FaultKind.LATE_CARRIER);

  /// [#path] asks the node, which must not compete with the failover.
  private static final Duration UNDISTURBED = Duration.ofMillis(200);

  private final DefaultCluster cluster;
  private boolean borrowing;

  DefaultsRig(DefaultCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void prepare(FaultKind kind) {
    cluster.useOwnNic();
    borrowing = kind == FaultKind.CUT;
    if (borrowing) {
      // A session doubles a path's hold time with each failure, up to a minute.
      cluster.renewSessions(cluster.beta());
      cluster.use(cluster.beta());
    }
    cluster.await("a second path", () -> DefaultCluster.singleFailures(cluster.alpha()).isEmpty());
  }

  @Override
  public void set(FaultKind kind, boolean broken) {
    Lan network = borrowing ? cluster.clusterSwitch() : cluster.lan();
    kind.setAtPort(network, Topology.port(lender()), broken);
    Deadline.pause(UNDISTURBED);
  }

  private Machine lender() {
    return borrowing ? cluster.beta() : cluster.alpha();
  }

  @Override
  public int path() {
    String used = borrowing ? cluster.linkTo(lender()) : cluster.lender();
    String preferred = borrowing ? cluster.topology().clusterNic() : lender().name();
    return used.isEmpty() ? -1 : used.equals(preferred) ? 0 : 1;
  }

  @Override
  public boolean bondInNode() {
    return true;
  }
}
