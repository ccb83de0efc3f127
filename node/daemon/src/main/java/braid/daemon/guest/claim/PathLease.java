package braid.daemon.guest.claim;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Decides in the guest when frames take the added devices, and renews the kernel's deadline.
///
/// Round trips must first succeed for the hold time. The devices are then claimed, and each granted
/// claim moves the deadline to 1.2 s after its request was sent. The node counts from the request's
/// arrival, so it never stops accepting frames before the guest stops sending them.
///
/// The hold time is 1 s. After a missed deadline it is 5 s, and doubles with each further one up to
/// 320 s, so that a slow guest settles on the kernel's path. Ten minutes of service reset it.
///
/// **Thread**: the worker, except where a method says otherwise. Times are nanoseconds on its
/// clock.
public final class PathLease {
  static final long MILLISECOND = 1_000_000;

  /// It ends before TCP's third retransmission, which is due after 1.4 s.
  static final int LEASE_MILLIS = 1_200;

  static final long LEASE_NANOS = LEASE_MILLIS * MILLISECOND;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final long PENALTY_MIN_NANOS = 5 * SECOND;
  private static final long PENALTY_MAX_NANOS = 320 * SECOND;
  private static final long STABLE_NANOS = 600 * SECOND;

  private final BooleanSupplier bondUp;
  private final Runnable changed;
  private @Nullable LongConsumer deadline;
  private CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);
  private boolean claiming;
  private long expiresAt;
  private long healthySince;
  private long healthyUntil = Long.MIN_VALUE;
  private long activeSince;
  private long penalty;
  private volatile long hold = SECOND;
  private volatile boolean active;

  /// A lease that is stopped.
  ///
  /// @param bondUp whether the guest's bond can carry traffic
  /// @param changed runs when [#active] has changed
  public PathLease(BooleanSupplier bondUp, Runnable changed) {
    this.bondUp = bondUp;
    this.changed = changed;
  }

  /// Lets the traffic move once the path is proven.
  ///
  /// @param kernel takes each new deadline, or 0 for none, until [#stop]
  public void start(LongConsumer kernel) {
    deadline = kernel;
  }

  /// Returns the traffic to the kernel's NIC at once.
  ///
  /// @return completes when the node has confirmed it, which may be never
  public CompletableFuture<Boolean> stop() {
    if (claiming) {
      released = new CompletableFuture<>();
    }
    end();
    deadline = null;
    return released;
  }

  /// Whether the added devices carry the traffic; any thread.
  public boolean active() {
    return active;
  }

  /// What the lease waits for while it is started and not [#active]; any thread.
  public String reason() {
    long seconds = hold / SECOND;
    return seconds == 1
        ? "the path through Braid's driver is being tested"
        : "the path through Braid's driver missed a deadline, and must first work for "
            + seconds
            + " s";
  }

  /// Whether the devices are to be claimed now.
  boolean claiming(long now) {
    if (claiming && now >= expiresAt) {
      if (active) {
        long doubled = now - activeSince < STABLE_NANOS ? 2 * penalty : 0;
        penalty = Math.clamp(doubled, PENALTY_MIN_NANOS, PENALTY_MAX_NANOS);
        hold = penalty;
      }
      end();
    }
    return claiming;
  }

  private void end() {
    claiming = false;
    healthyUntil = Long.MIN_VALUE;
    if (active && deadline != null) {
      deadline.accept(0);
      active = false;
      changed.run();
    }
  }

  /// Takes the node's answer to a request that was sent less than a lease ago.
  void answered(long sentAt, boolean granted, long now) {
    if (!granted) {
      released.complete(true);
    }
    LongConsumer kernel = deadline;
    if (kernel == null || !bondUp.getAsBoolean()) {
      return;
    }
    if (!claiming(now)) {
      healthySince = now < healthyUntil ? healthySince : now;
      healthyUntil = Math.max(healthyUntil, sentAt + LEASE_NANOS);
      claiming = now - healthySince >= hold;
      expiresAt = healthyUntil;
    } else if (granted) {
      expiresAt = Math.max(expiresAt, sentAt + LEASE_NANOS);
      kernel.accept(expiresAt);
      if (!active) {
        activeSince = now;
        hold = SECOND;
        active = true;
        changed.run();
      }
    }
  }
}
