package braid.ssi.bond;

/// The load of one member: bytes and flows over the last 0.1 to 0.2 s.
///
/// **Why flows and bytes.** A TCP flow starts slowly and then takes all it can get, so the present
/// bytes say little about the load to come; and a path's real speed may be lower than its nominal
/// one. The number of bulk flows, and of new ones that may become bulk, tells how many will share
/// the member.
///
/// A flow counts by its bytes in a period; with [#BULK_BYTES] or more it counts as one whole flow.
/// A flow that was just placed is *fresh*: in this period and the next it counts by its presumed
/// bytes.
final class Load {
  /// One period.
  static final long PERIOD_NANOS = 100_000_000;

  /// A flow of this many bytes in a period (5.2 Mbit/s) is bulk.
  static final int BULK_BYTES = 65_536;

  private long period;
  private long periodEnd = Long.MIN_VALUE;
  private long bytes;
  private long lastBytes;
  private long flowBytes;
  private long lastFlowBytes;
  private int bulk;
  private int lastBulk;
  private long fresh;
  private long lastFresh;

  /// The number of the period that `now` is in.
  static long period(long now) {
    return Math.floorDiv(now, PERIOD_NANOS);
  }

  private void roll(long now) {
    if (now < periodEnd) {
      return;
    }
    long next = period(now);
    boolean adjacent = next == period + 1;
    lastBytes = adjacent ? bytes : 0;
    lastFlowBytes = adjacent ? flowBytes : 0;
    lastBulk = adjacent ? bulk : 0;
    lastFresh = adjacent ? fresh : 0;
    bytes = 0;
    flowBytes = 0;
    bulk = 0;
    fresh = 0;
    period = next;
    periodEnd = (next + 1) * PERIOD_NANOS;
  }

  /// Frames go out.
  void sent(long frameBytes, long now) {
    roll(now);
    bytes += frameBytes;
  }

  /// A flow has sent more.
  ///
  /// @param counted    bytes of it that count: none beyond [#BULK_BYTES] in a period, nor the
  ///                   presumed bytes of a fresh one
  /// @param becameBulk it has reached that with them
  void flow(int counted, boolean becameBulk, long now) {
    roll(now);
    flowBytes += counted;
    bulk += becameBulk ? 1 : 0;
  }

  /// A flow was placed here.
  ///
  /// @param presumed 0 to [#BULK_BYTES]
  void place(int presumed, long now) {
    roll(now);
    fresh += presumed;
  }

  /// A fresh flow left or ended.
  ///
  /// @param since the period in which it was placed
  void unplace(int presumed, long since, long now) {
    roll(now);
    if (since == period) {
      fresh -= presumed;
    } else if (since == period - 1) {
      lastFresh -= presumed;
    }
  }

  /// Flows that share the member, each weighed by its bytes.
  double flows(long now) {
    roll(now);
    return (double) (Math.max(flowBytes, lastFlowBytes) + fresh + lastFresh) / BULK_BYTES;
  }

  /// Flows that are bulk or may become bulk.
  double bulkFlows(long now) {
    roll(now);
    return Math.max(bulk, lastBulk) + (double) (fresh + lastFresh) / BULK_BYTES;
  }

  /// Bits per second.
  long rate(long now) {
    roll(now);
    long rest = periodEnd - now;
    double window = bytes + (double) lastBytes * rest / PERIOD_NANOS;
    return (long) (window * 8 * 1e9 / PERIOD_NANOS);
  }
}
