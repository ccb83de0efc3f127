package braid.port.hold;

/// A guest's device that may be unable to take frames through no fault of the guest: it waits for
/// its VMM to translate an address, or to restart a queue. The queues before it do not count that
/// time, up to [#DELAY_NANOS_MAX], against the age of their frames.
///
/// **Thread**: any. Times are nanoseconds on the workers' clock.
@FunctionalInterface
public interface DelayedReceiver {
  /// The longest delay that is not counted for a frame.
  long DELAY_NANOS_MAX = 1_000_000_000;

  /// The result of [#delayedUntil] while the receiver is delayed.
  long STILL = Long.MAX_VALUE;

  /// The result of [#delayedUntil] for a receiver that has never been delayed.
  long NEVER = Long.MIN_VALUE;

  /// Returns the receiver behind a port. Most kinds of port are never delayed.
  static DelayedReceiver of(Object port) {
    return port instanceof DelayedReceiver receiver ? receiver : () -> NEVER;
  }

  /// Returns when its last delay ended, or [#STILL] or [#NEVER].
  long delayedUntil();

  /// Returns the time from which to count the age of a frame that has waited since `since`.
  default long ageCountsFrom(long since) {
    return Math.clamp(delayedUntil(), since, since + DELAY_NANOS_MAX);
  }
}
