package braid.ssi.placement;

import static braid.ssi.placement.Placement.PATIENCE;

import org.jspecify.annotations.Nullable;

/// Traffic that moves between ports as a whole: one flow of a host, or all that one client sends to
/// a host. Objects are reused.
public class Flow {
  /// Null while it uses the active member.
  @Nullable PooledPort port;

  /// Its mean rate in the last two periods.
  long rate;

  /// How much it counts among the flows of its port, from 0 to 1.
  double weight;

  /// It has said that it sends no more.
  boolean finished;

  /// For how many periods in a row it has been large, silent, and better off on another port. After
  /// a return to the active member the last count begins below 0, so that it stays for a while.
  int large;

  int silent = Placement.LINGER;
  int misplaced;

  private long bytes;
  private long latest;
  private long pinnedUntil = Long.MIN_VALUE;

  /// Makes a flow without traffic, on the active member.
  public Flow() {}

  /// Makes it as it was at first.
  protected final void clear() {
    port = null;
    bytes = 0;
    latest = 0;
    rate = 0;
    weight = 0;
    large = 0;
    misplaced = 0;
    silent = 0;
    finished = false;
    pinnedUntil = Long.MIN_VALUE;
  }

  /// Counts its traffic.
  public final void count(long moreBytes) {
    bytes += moreBytes;
  }

  /// Returns the port that it is to use; null for the active member.
  public final @Nullable PooledPort port() {
    return port;
  }

  /// Whether it has sent nothing in this period and the last one.
  final boolean paused() {
    return bytes == 0 && silent > 0;
  }

  /// Whether it has been among the largest flows of its port for some time.
  public final boolean busy() {
    return large >= PATIENCE - 1;
  }

  /// Whether it is on the active member, and has no traffic that matters.
  public final boolean idle() {
    return port == null && bytes == 0 && !busy();
  }

  /// Returns it to the active member, and keeps it there until the given time.
  public final void pin(long until) {
    port = null;
    pinnedUntil = Math.max(pinnedUntil, until);
  }

  /// Ends a period.
  ///
  /// @param rateOfByte the rate that one byte in this period stands for
  final void measure(double rateOfByte) {
    long before = latest;
    latest = (long) (bytes * rateOfByte);
    rate = (before + latest) / 2;
    silent = bytes > 0 ? 0 : Math.min(silent + 1, Placement.LINGER);
    bytes = 0;
  }

  final boolean mayMove(long now) {
    return large >= PATIENCE && now >= pinnedUntil;
  }
}
