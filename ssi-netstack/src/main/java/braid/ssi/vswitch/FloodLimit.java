package braid.ssi.vswitch;

import java.util.function.LongPredicate;

/// Limits the unknown unicast that a [Switch] floods to one port ([Switch#limitFlooding]).
/// Multicast, broadcast and frames for known addresses are never limited.
///
/// **Thread**: the worker's.
public final class FloodLimit {
  /// 1 Mbit/s with a burst of 256 KiB: enough to reach a silent station until it answers.
  public static final RateLimit DEFAULT = new RateLimit(1_000_000, 256 * 1024);

  private static final long RECENT_NANOS = 10_000_000_000L;

  private final TokenBucket bucket;
  private final LongPredicate exempt;
  private long exceededUntil;

  /// A limit whose burst is unused.
  ///
  /// @param exempt whether a destination address is expected behind the port; must not allocate
  /// @param now    nanoseconds on the switch's clock
  public FloodLimit(RateLimit rate, LongPredicate exempt, long now) {
    this.bucket = new TokenBucket(rate, now);
    this.exempt = exempt;
    this.exceededUntil = now;
  }

  /// Charges a frame of `bytes` to the limit, or refuses it.
  boolean admits(long destination, int bytes, long now) {
    if (exempt.test(destination)) {
      return true;
    }
    if (!bucket.open(now)) {
      exceededUntil = now + RECENT_NANOS;
      return false;
    }
    bucket.take(bytes, now);
    return true;
  }

  /// A frame was refused in the last ten seconds.
  public boolean exceeded(long now) {
    return now - exceededUntil < 0;
  }
}
