package braid.daemon.datapath;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// Keeps the fabric's own TCP segments out of a fabric session. Each one that entered would cause
/// another, without end. They get here when a switch or bridge floods them, or when a host routes
/// its fabric through a guest.
///
/// **Thread**: the worker.
public final class FabricLoopGuard extends ThroughPort {
  private final FabricEndpoints endpoints;
  private final Counter dropped;

  /// Wraps either end of a session.
  public FabricLoopGuard(Port session, FabricEndpoints endpoints) {
    super(session);
    this.endpoints = endpoints;
    this.dropped = session.counters().counter("tx_drop_fabric_loop");
  }

  @Override
  public void send(Frame[] frames, int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (endpoints.matches(frame)) {
        dropped.add(1);
        frame.release();
      } else {
        frames[kept++] = frame;
      }
    }
    if (kept > 0) {
      super.send(frames, kept);
    }
  }
}
