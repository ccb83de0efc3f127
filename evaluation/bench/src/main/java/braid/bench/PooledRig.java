package braid.bench;

import braid.vm.Guest;
import braid.vm.Testbed;
import braid.vm.demo.FaultKind;
import braid.vm.measure.Iperf;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.util.EnumSet;
import java.util.Set;

/// A [DefaultsRig] after the quick start's command for pooling. The guest's uploads fill three slow
/// ports, and each fault hits alpha's own while the bond borrows the other two.
final class PooledRig implements FaultRig {
  static final Set<FaultKind> FAULTS = EnumSet.of(FaultKind.CARRIER, FaultKind.SILENT);

  private static final int PORT_MBPS = 20;
  private static final int UPLOADS = 6;

  private final DefaultCluster cluster;
  private final DefaultsRig faults;
  private final Guest vm;

  /// Starts the uploads of a guest on alpha.
  PooledRig(Testbed testbed, DefaultCluster cluster, Guest vm) {
    this.cluster = cluster;
    this.faults = new DefaultsRig(cluster);
    this.vm = vm;
    ShapedLink.lanCables(cluster, PORT_MBPS);
    cluster.alpha().run("braid bond set all mode=balance-alb --save");
    Iperf.serve(testbed, cluster.lan().namespace());
    vm.check(
        "iperf3 -t 0 -i 0 -C cubic -P %d -c %s </dev/null >/dev/null 2>&1 & echo $! >/run/uploads"
            .formatted(UPLOADS, Topology.GATEWAY));
  }

  @Override
  public void prepare(FaultKind kind) {
    faults.prepare(kind);
    cluster.await("busy traffic on both lenders' NICs", () -> borrowed() == 2);
  }

  private long borrowed() {
    return DefaultCluster.bond(cluster.alpha()).findValuesAsString("pooling").stream()
        .filter(usage -> usage.contains("carries busy traffic"))
        .count();
  }

  @Override
  public void set(FaultKind kind, boolean broken) {
    faults.set(kind, broken);
  }

  @Override
  public int path() {
    return faults.path();
  }

  @Override
  public boolean bondInNode() {
    return true;
  }

  @Override
  public void pause() {
    vm.check("kill -STOP $(cat /run/uploads)");
  }

  @Override
  public void resume() {
    vm.check("kill -CONT $(cat /run/uploads)");
  }
}
