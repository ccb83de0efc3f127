package braid.daemon.nic.load;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.pool.LatestReport;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;

/// The borrower's end of a [LoadMessage]: wraps a session, and asks for the load of its NIC.
///
/// **Thread**: the worker.
public final class RemoteLoad extends ThroughPort implements LoadSource {
  private final long mac;
  private final PathLoad path;
  private final FramePool pool;
  private final Clock clock;
  private final Frame[] one = new Frame[1];
  private final LatestReport report = new LatestReport();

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
      report.requested();
      LoadMessage.request(frame, mac, active);
      one[0] = frame;
      super.send(one, 1);
      super.flush();
    }
  }

  @Override
  public PortLoad load() {
    return path.limit(report.load(clock.nanos()));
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
        report.received(LoadMessage.load(frame), clock.nanos());
      }
      frame.release();
    }
    return kept;
  }
}
