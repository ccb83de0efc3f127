package braid.daemon.frontend;

import braid.daemon.runtime.NodeThreads;
import braid.kernel.process.RealTimeClass;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// Writes a burst of frames into the TAP of a machine with one processor without being preempted,
/// as a kernel's driver does in a software interrupt.
///
/// Otherwise each frame wakes its receiver, which preempts the worker and acknowledges that frame
/// alone. A TCP sender then makes smaller frames for so slow a receiver, which slows it further.
///
/// **Thread**: the worker's. No allocation per frame.
final class BurstPort extends ThroughPort {
  /// Shorter frames are mostly acknowledgements, whose receiver should send again at once.
  private static final int DATA_BYTES = 1000;

  /// After each burst the worker stays in the usual class for this fraction of the burst's time. So
  /// it never reaches the share of 95 % at which the kernel stops real-time threads.
  private static final int PAUSE_DIVISOR = 4;

  private final Runnable submit;
  private final Clock clock;
  private int dataFrames;
  private long allowedAt;

  /// @param submit hands the queued writes to the kernel without being preempted
  /// @param clock  the present time, not that of the worker's turn
  BurstPort(Port tap, Runnable submit, Clock clock) {
    super(tap);
    this.submit = submit;
    this.clock = clock;
    this.allowedAt = clock.nanos();
  }

  /// Puts one between a port and the TAP inside it, if this machine gains by that and permits it.
  /// It waits for the worker.
  static void insert(NodeThreads threads, ThroughPort outer) {
    if (Runtime.getRuntime().availableProcessors() > 1 || !threads.oneWorker()) {
      return;
    }
    IoUring ring = threads.ring();
    Runnable submit = ring::submit;
    threads.run(() -> {
      if (RealTimeClass.usable()) {
        outer.inner(new BurstPort(outer.inner(), () -> RealTimeClass.run(submit), Clock.SYSTEM));
      }
    });
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      dataFrames += frames[i].length() > DATA_BYTES ? 1 : 0;
    }
    super.send(frames, count);
  }

  @Override
  public void flush() {
    super.flush();
    boolean burst = dataFrames > 1;
    dataFrames = 0;
    if (burst) {
      submitUnlessPaused();
    }
  }

  private void submitUnlessPaused() {
    long start = clock.nanos();
    if (start - allowedAt >= 0) {
      submit.run();
      long end = clock.nanos();
      allowedAt = end + (end - start) / PAUSE_DIVISOR;
    }
  }
}
