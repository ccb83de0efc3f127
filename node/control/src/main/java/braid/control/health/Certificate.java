package braid.control.health;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// A certificate and its validity.
///
/// @param file  where it is
/// @param from  first moment
/// @param until last moment
/// @param remedy how to get another, one sentence without full stop
public record Certificate(String file, Instant from, Instant until, String remedy) {
  private static final Duration SOON = Duration.ofDays(30);

  /// Warns in the last third of its life at the earliest, so that a certificate for a few days does
  /// not always warn.
  private static final int PART = 3;

  /// Its condition, if there is one.
  public Optional<Condition> judge(Instant now) {
    Duration left = Duration.between(now, until);
    Duration part = Duration.between(from, until).dividedBy(PART);
    Duration soon = part.compareTo(SOON) < 0 ? part : SOON;
    if (left.isNegative()) {
      return Optional.of(
          Condition.of(
              Kind.CERTIFICATE,
              file,
              Level.FAULT,
              "certificate " + file + " expired at " + until + ": other nodes refuse this one",
              remedy));
    }
    if (now.isBefore(from)) {
      return Optional.of(
          Condition.of(
              Kind.CERTIFICATE,
              file,
              Level.FAULT,
              "certificate "
                  + file
                  + " is valid only from "
                  + from
                  + ": other nodes refuse this one",
              "Set this machine's clock; it shows " + now));
    }
    return left.compareTo(soon) > 0
        ? Optional.empty()
        : Optional.of(
            Condition.of(
                Kind.CERTIFICATE,
                file,
                Level.WARNING,
                "certificate " + file + " expires at " + until + ", other nodes refuse it then",
                remedy));
  }
}
