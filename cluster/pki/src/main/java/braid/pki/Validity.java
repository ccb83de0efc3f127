package braid.pki;

import java.time.Duration;
import java.time.Instant;

/// The time in which a certificate is valid.
///
/// @param from  first moment
/// @param until last moment, later than `from`
public record Validity(Instant from, Instant until) {
  /// Nodes' clocks differ: a new certificate must be valid at once on a node whose clock is slow.
  public static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);

  /// Checks the order.
  public Validity {
    if (!until.isAfter(from)) {
      throw new IllegalArgumentException("validity ends at " + until + ", starts at " + from);
    }
  }

  /// Valid from an hour before `now` until `days` days after it.
  ///
  /// @param now  the present
  /// @param days 1 or more
  public static Validity days(Instant now, int days) {
    return new Validity(now.minus(CLOCK_DIFFERENCE), now.plus(Duration.ofDays(days)));
  }
}
