package braid.daemon.datapath;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.time.StallMeter;
import braid.port.wrap.ThroughPort;
import java.util.function.BooleanSupplier;

/// Wraps another node's session on a NIC, and drops its frames while they would harm the LAN.
///
/// | while | because |
/// |---|---|
/// | the NIC's bridge borrows a NIC itself | two bridges could form a loop |
/// | the backlog of a long stall is read | switches would learn stations that have moved since |
///
/// **Thread**: the worker.
public final class LendingGate extends ThroughPort {
  /// The maximum bridge transit delay that IEEE 802.1D recommends.
  private static final long STALL_NANOS = 1_000_000_000;

  private static final long BACKLOG_NANOS = 100_000_000;

  private final BooleanSupplier borrowing;
  private final Clock clock;
  private final Counter dropBorrowing;
  private final Counter dropStale;
  private final StallMeter stalls;
  private long staleUntil;

  /// Open at first.
  public LendingGate(Port session, BooleanSupplier borrowing, Clock clock) {
    super(session);
    this.borrowing = borrowing;
    this.clock = clock;
    this.dropBorrowing = session.counters().shared("rx_drop_borrowing");
    this.dropStale = session.counters().shared("rx_drop_stale");
    this.staleUntil = clock.nanos();
    this.stalls = new StallMeter(staleUntil);
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = clock.nanos();
    stalls.turn(now);
    if (stalls.beyond(STALL_NANOS) > STALL_NANOS) {
      staleUntil = now + BACKLOG_NANOS;
    }
    int got = super.receive(into, max);
    if (got == 0 || (now >= staleUntil && !borrowing.getAsBoolean())) {
      return got;
    }
    (now < staleUntil ? dropStale : dropBorrowing).add(got);
    Frame.release(into, 0, got);
    return 0;
  }

  /// Wakes an idle worker, so that a longer gap is a stall.
  @Override
  public long deadline() {
    return Math.min(super.deadline(), stalls.lastTurn() + STALL_NANOS);
  }
}
