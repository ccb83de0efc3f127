package braid.daemon.datapath;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import java.util.function.BooleanSupplier;

/// Tells the lender of a NIC that a session's bond is a link aggregation group. The LAN's switch
/// then sends a station's frames to any member, also to one by which the station never sent, so the
/// lender must not limit unknown unicast.
///
/// The notice is a frame from the member's address to itself. A lender that does not know it drops
/// it as a frame for the port that it came from, so it never reaches the LAN.
///
/// **Thread**: the worker.
public final class LagNotice {
  /// IEEE 802 Local Experimental EtherType 2.
  private static final int TYPE = 0x88b6;

  private static final long INTERVAL_NANOS = 1_000_000_000;
  private static final long VALID_NANOS = 10 * INTERVAL_NANOS;

  private LagNotice() {}

  /// The borrower's end: sends the notice once a second while frames arrive.
  public static final class Sender extends ThroughPort {
    private final long mac;
    private final BooleanSupplier aggregated;
    private final FramePool pool;
    private final Clock clock;
    private final Frame[] one = new Frame[1];
    private long due;

    /// Wraps `session`.
    ///
    /// @param mac        the member's own address
    /// @param aggregated whether the bond is a link aggregation group now
    public Sender(Port session, long mac, BooleanSupplier aggregated, FramePool pool, Clock clock) {
      super(session);
      this.mac = mac;
      this.aggregated = aggregated;
      this.pool = pool;
      this.clock = clock;
      this.due = clock.nanos();
    }

    @Override
    public int receive(Frame[] into, int max) {
      int got = super.receive(into, max);
      if (got > 0 && aggregated.getAsBoolean() && clock.nanos() - due >= 0 && room() > 0) {
        Frame notice = pool.take();
        if (notice != null) {
          due = clock.nanos() + INTERVAL_NANOS;
          Ethernet.write(notice, Ethernet.SHORTEST_BYTES, mac, mac, TYPE);
          one[0] = notice;
          super.send(one, 1);
        }
      }
      return got;
    }
  }

  /// The lender's end: takes notices out of the session's frames.
  public static final class Listener extends ThroughPort {
    private final Clock clock;
    private long validUntil;

    /// Wraps `session`.
    public Listener(Port session, Clock clock) {
      super(session);
      this.clock = clock;
      this.validUntil = clock.nanos();
    }

    /// A notice came in the last ten seconds.
    public boolean aggregated() {
      return clock.nanos() - validUntil < 0;
    }

    @Override
    public int receive(Frame[] into, int max) {
      int got = super.receive(into, max);
      int kept = 0;
      for (int i = 0; i < got; i++) {
        Frame frame = into[i];
        if (Ethernet.type(frame) == TYPE
            && frame.mac(Ethernet.SOURCE) == frame.mac(Ethernet.DESTINATION)) {
          validUntil = clock.nanos() + VALID_NANOS;
          frame.release();
        } else {
          into[kept++] = frame;
        }
      }
      return kept;
    }
  }
}
