package braid.host;

import braid.kernel.Fd;
import braid.kernel.uring.IoUring;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/// Notifies the front-end: writes to an eventfd that it gave us (call, error).
///
/// The write goes through io_uring, with the batch, and never waits: a front-end can fill its
/// eventfd and clear its O_NONBLOCK without our knowledge; then the kernel keeps the operation and
/// the worker goes on. One write is in flight at a time; notifications that come meanwhile make one
/// more.
///
/// A write that waits when its descriptor is taken out is cancelled: otherwise it might never end,
/// and would keep the file and its place in the ring.
///
/// **Thread**: the worker's. The descriptor stays the session's, which may close it as soon as it
/// is replaced here.
final class EventFdNotifier implements IoUring.Completion {
  private static final MemorySegment ONE = Arena.global().allocateFrom(ValueLayout.JAVA_LONG, 1L);

  private final IoUring ring;
  private @Nullable Fd fd;
  private long flying = IoUring.NONE;
  private boolean again;

  EventFdNotifier(IoUring ring) {
    this.ring = ring;
  }

  /// Replaces the eventfd; null for none.
  void fd(@Nullable Fd next) {
    fd = next;
    again = false;
    // A write that can complete at once has done so before the kernel reads the cancel.
    ring.cancel(flying);
  }

  /// Notifies the front-end.
  void ring() {
    Fd to = fd;
    if (to == null) {
      return;
    }
    if (flying != IoUring.NONE) {
      again = true;
      return;
    }
    flying = ring.write(to, ONE.address(), Long.BYTES, this);
    // No slot in the ring: try at the next completion or the next batch.
    again = flying == IoUring.NONE;
  }

  /// Whether a notification is still to be written.
  boolean pending() {
    return again;
  }

  /// Repeats a notification that found no slot; called once a batch.
  void retry() {
    if (again && flying == IoUring.NONE) {
      again = false;
      ring();
    }
  }

  @Override
  public void complete(int result, int flags) {
    // -EAGAIN: the counter is full, so the front-end is notified. Other errors are its own fault.
    flying = IoUring.NONE;
    retry();
  }
}
