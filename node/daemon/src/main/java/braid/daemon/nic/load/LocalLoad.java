package braid.daemon.nic.load;

import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.port.PortCounters;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;

/// The load of a NIC of this node, for one bond.
///
/// **Thread**: the worker; the control thread measures.
public final class LocalLoad implements LoadSource {
  private final NodeThreads threads;
  private final NicMeter meter = new NicMeter();
  private final CoalescedTask measurement;
  private volatile PortLoad load = PortLoad.of(PortLoad.Basis.PENDING, 0);
  private volatile long measuredAt;

  /// Makes a source that has measured nothing yet.
  ///
  /// @param member the counters of the bond's port at the NIC's switch
  public LocalLoad(NodeThreads threads, NicUnit nic, PortCounters member) {
    this.threads = threads;
    this.measurement =
        new CoalescedTask(threads, () -> take(NicMeter.Reading.of(nic, Bytes.of(member), false)));
  }

  private void take(NicMeter.Reading reading) {
    load = meter.next(reading);
    measuredAt = reading.at();
  }

  @Override
  public void measure(boolean active) {
    measurement.run();
  }

  @Override
  public PortLoad load() {
    boolean old = threads.clock().nanos() - measuredAt > PortLoad.VALID_NANOS;
    PortLoad last = load;
    if (old && last.basis() == PortLoad.Basis.MEASURED) {
      last = PortLoad.of(PortLoad.Basis.PENDING, last.speedMbps());
      load = last;
    }
    return last;
  }
}
