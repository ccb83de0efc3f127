package braid.ssi.clients;

import braid.ssi.monitor.TrialRequests;

/// Limits the requests to clients that one bond sends through one port.
///
/// A switch with ARP inspection drops ARP that states an alias, and shuts a port down at 15 ARP
/// frames a second. So until a client has lately followed an alias here, the port is tried with one
/// client at a time, ever more rarely, and carries at most two requests a second.
/// [TrialRequests] keeps the requests of all bonds on a port to the same rate.
///
/// **Thread**: the bond's. Times are nanoseconds.
public final class RequestLimit {
  /// The time that a client has to follow, which is enough for two requests.
  private static final long TRIAL_NANOS = 1_000_000_000;

  private static final int DOUBLINGS_MAX = 8;

  private long followedUntil = Long.MIN_VALUE;
  private long freeAt = Long.MIN_VALUE;
  private long trialEnd = Long.MIN_VALUE;
  private long retryAt = Long.MIN_VALUE;
  private int trials;

  /// Makes the limit of a port at which no client has followed an alias yet.
  public RequestLimit() {}

  /// Notes that a client has answered or sent to the alias that it was told on this port.
  public void followed(long now) {
    followedUntil = now + TrialRequests.LIFTED_NANOS;
    retryAt = Long.MIN_VALUE;
    trials = 0;
  }

  /// Whether a client has lately followed, which lifts the limit.
  public boolean lifted(long now) {
    return now < followedUntil;
  }

  /// Returns whether one more client may be told an alias on this port, and counts it if so.
  public boolean admit(long now) {
    if (lifted(now)) {
      return true;
    }
    if (now < retryAt || now < freeAt) {
      return false;
    }
    trials = Math.min(trials + 1, DOUBLINGS_MAX);
    trialEnd = now + TRIAL_NANOS;
    retryAt = trialEnd + (TRIAL_NANOS << trials);
    return true;
  }

  /// Whether the last client has not followed, and it is too early to try another one.
  public boolean ignored(long now) {
    return now >= trialEnd && now < retryAt;
  }

  /// Returns when the next request may be sent under the limit.
  public long freeAt() {
    return freeAt;
  }

  /// Counts a request that was sent under the limit.
  public void sent(long now) {
    freeAt = now + TrialRequests.GAP_NANOS;
  }
}
