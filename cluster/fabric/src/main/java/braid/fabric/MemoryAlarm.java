package braid.fabric;

import braid.kernel.uring.IoUring;

/// Ends the worker's sleep when a peer on the same kernel changes a number in shared memory and
/// wakes those who wait for it. One wait at a time, which may outlast several sleeps. The worker's.
final class MemoryAlarm {
  private final IoUring ring;
  private final IoUring.Completion done = (_, _) -> set = false;
  private long operation = IoUring.NONE;
  private boolean set;

  MemoryAlarm(IoUring ring) {
    this.ring = ring;
  }

  /// Before the sleep.
  ///
  /// @param address of the number
  /// @param value   what it was before we said that we sleep
  /// @return false when the ring has no slot left: do not sleep
  boolean set(long address, int value) {
    if (!set) {
      operation = ring.waitForWake(address, value, done);
      set = operation != IoUring.NONE;
    }
    return set;
  }

  /// Ends the wait.
  void close() {
    if (set) {
      ring.cancel(operation);
    }
  }
}
