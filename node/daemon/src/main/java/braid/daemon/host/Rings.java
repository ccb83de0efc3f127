package braid.daemon.host;

import braid.kernel.uring.IoUring;

/// Opens the rings of a node's workers. They are real io_uring instances, unless the operator has
/// allowed the fallback on `ppoll`, which a hostile VMM can stall. The permission holds for the
/// whole process, as the kernel's refusal does.
///
/// **Thread**: any.
public final class Rings {
  private static final int OPERATIONS_MIN = 16;

  private static volatile boolean fallback;

  private Rings() {}

  /// Lets all later rings use the fallback, if this machine forbids or lacks io_uring.
  public static void allowFallback() {
    try (IoUring probe = IoUring.withFallback(OPERATIONS_MIN)) {
      fallback = probe.isFallback();
    }
  }

  /// Whether the fallback is allowed, and this machine needs it.
  public static boolean usesFallback() {
    return fallback;
  }

  /// Returns a ring that has not started, which the caller owns.
  ///
  /// @param operations the most operations in flight
  /// @throws braid.kernel.LinuxException if io_uring is refused, and the fallback is not allowed
  public static IoUring open(int operations) {
    return fallback ? IoUring.withFallback(operations) : new IoUring(operations);
  }
}
