package braid.daemon.nic.load;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;

/// The borrower's end of a [LoadMessage]: wraps a session, and asks for the load of its NIC.
///
/// A lender that has never answered counts as one without reports after two requests. One that has
/// answered before is given eight, because it may only be late.
///
/// **Thread**: the worker.
public final class RemoteLoad extends ThroughPort implements LoadSource {
  private static final int REQUESTS_AT_FIRST = 2;
  private static final int REQUESTS_LATER = 8;

  private final long mac;
  private final PathLoad path;
  private final FramePool pool;
  private final Clock clock;
  private final Frame[] one = new Frame[1];
  private PortLoad report = PortLoad.of(Basis.PENDING, 0);
  private long reportedAt;
  private int patience = REQUESTS_AT_FIRST;

  /// Wraps `session`.
  ///
  /// @param mac  the member's own address
  /// @param pool has the frames for requests
  public RemoteLoad(Port session, long mac, PathLoad path, FramePool pool, Clock clock) {
    super(session);
    this.mac = mac;
    this.path = path;
    this.pool = pool;
    this.clock = clock;
  }

  @Override
  public void measure(boolean active) {
    path.measure();
    Frame frame = room() > 0 ? pool.take() : null;
    if (frame != null) {
      patience = Math.max(0, patience - 1);
      LoadMessage.request(frame, mac, active);
      one[0] = frame;
      super.send(one, 1);
    }
  }

  @Override
  public PortLoad load() {
    if (patience == 0) {
      report = PortLoad.UNREPORTED;
    } else if (report.basis() == Basis.MEASURED
        && clock.nanos() - reportedAt > NicMeter.VALID_NANOS) {
      report = PortLoad.of(Basis.PENDING, report.speedMbps());
    }
    return path.limit(report);
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (!LoadMessage.is(frame)) {
        into[kept++] = frame;
        continue;
      }
      if (LoadMessage.isReport(frame) && frame.mac(Ethernet.SOURCE) == mac) {
        report = LoadMessage.load(frame);
        reportedAt = clock.nanos();
        patience = REQUESTS_LATER;
      }
      frame.release();
    }
    return kept;
  }
}
