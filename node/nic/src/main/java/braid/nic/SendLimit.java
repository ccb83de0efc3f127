package braid.nic;

import braid.kernel.Fd;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;

/// Keeps what a [KernelPort] has in the kernel's queues short, as byte queue limits do for a NIC.
///
/// The file is writable while less than the limit waits, and takes twice as much
/// ([FrameFile#limitSending]). So each time that a poll has found it writable, the limit may be
/// written once more, and no write has to wait or is overtaken. The poll goes with the last write
/// and costs no system call.
///
/// **Thread**: the worker's.
public final class SendLimit {
  private static final int POLLOUT = 4;

  /// More than the longest frame takes at 10 Mbit/s, twice.
  private static final long STALL_NANOS = 200_000_000;

  private final IoUring ring;
  private final Clock clock;
  private final Counter blocked;
  private final IoUring.Completion onWritable = (_, _) -> writable();
  private Runnable stalled = () -> {};
  private int limit;
  private int room = Integer.MAX_VALUE;
  private boolean paused;
  private long poll = IoUring.NONE;

  /// The poll is of an earlier limit or file.
  private boolean obsolete;

  private long polledAt;
  private long stallsAt = Long.MAX_VALUE;
  private long waits;
  private long waitedNanos;

  SendLimit(IoUring ring, Clock clock, Counter blocked) {
    this.ring = ring;
    this.clock = clock;
    this.blocked = blocked;
  }

  /// Leaves no room until [#resume], so that another thread can change the file's limit.
  public void pause() {
    paused = true;
    room = 0;
    cancel();
    ring.submit();
  }

  /// Goes on with the file's limit.
  ///
  /// @param bytes 0 for none
  /// @param onStall called when the file has not been writable for 200 ms
  public void resume(int bytes, Runnable onStall) {
    paused = false;
    limit = bytes;
    room = bytes == 0 ? Integer.MAX_VALUE : 0;
    stalled = onStall;
  }

  /// The mean wait for room since the last call, in nanoseconds; 0 if there were hardly any waits.
  public long takeMeanWait() {
    long mean = waits < 4 ? 0 : waitedNanos / waits;
    waits = 0;
    waitedNanos = 0;
    return mean;
  }

  int room() {
    return room;
  }

  void sent(Frame frame) {
    room -= limit == 0 ? 0 : frame.footprint();
  }

  /// After the writes of a batch.
  void flush(Fd file) {
    if (room > 0 || paused) {
      return;
    }
    if (poll == IoUring.NONE) {
      poll = ring.poll(file, POLLOUT, false, onWritable);
      obsolete = false;
      polledAt = clock.nanos();
      stallsAt = polledAt + STALL_NANOS;
    } else if (clock.nanos() >= stallsAt) {
      stallsAt = Long.MAX_VALUE;
      stalled.run();
    }
  }

  long deadline() {
    return stallsAt;
  }

  void cancel() {
    obsolete = true;
    stallsAt = Long.MAX_VALUE;
    ring.cancel(poll);
  }

  /// A poll keeps the file open.
  boolean polling() {
    return poll != IoUring.NONE;
  }

  /// Also after an error, which the next write counts.
  private void writable() {
    poll = IoUring.NONE;
    stallsAt = Long.MAX_VALUE;
    if (!obsolete) {
      room = limit;
      if (clock.nanos() != polledAt) {
        blocked.add(1);
        waits++;
        // The worker's time is that of the turn before its sleep.
        waitedNanos += Clock.SYSTEM.nanos() - polledAt;
      }
    }
  }
}
