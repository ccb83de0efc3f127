package braid.bench;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.port.pipe.Echo;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.LongSupplier;

/// Our device as a process: a vhost-user server that returns all frames, on one worker.
///
/// Driven over standard input, as testpmd is: `stop` parks the worker, so that the other side of
/// the comparison has the processor; `start` lets it go on; `note` prints frames, and bytes that
/// the worker's thread allocated while they were moved.
final class LoopBackend {
  /// The worker's thread, as the kernel shows it.
  static final String WORKER = "bench-loop";

  private static final long MAC = 0x020000000001L;
  private static final int MTU = 1500;
  private static final int URING_OPERATIONS = 64;

  /// Starts before frames and bytes are counted, so that classes are loaded and code is compiled.
  private static final int WARM_STARTS = 4;

  private final LongSupplier allFrames;
  private final LongSupplier allBatches;
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Brake brake;
  private int starts;
  private Mark begin = new Mark(0, 0, 0);
  private long frames;
  private long batches;
  private long bytes;

  /// What the worker had done at a moment.
  private record Mark(long frames, long batches, long bytes) {}

  private LoopBackend(Worker worker, LongSupplier frames, LongSupplier batches) {
    this.allFrames = frames;
    this.allBatches = batches;
    this.brake = new Brake(worker);
  }

  /// See the class.
  ///
  /// @param args the socket's path; how many ns the worker looks for frames before it sleeps
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(URING_OPERATIONS);
    try (Worker worker = new Worker(WORKER, Clock.SYSTEM, ring, Long.parseLong(args[1]))) {
      VhostNetDevice device = new VhostNetDevice("loop", worker.clock(), ring);
      Echo echo = new Echo(device.pair(0));
      worker.add(echo);
      worker.start();
      VhostUserEndpoint.Settings settings =
          new VhostUserEndpoint.Settings(
              "loop", Path.of(args[0]), false, NetDevice.of(MAC, MTU).withOffloads());
      try (VhostUserEndpoint server =
          new VhostUserEndpoint(settings, device, worker, Clock.SYSTEM, () -> false)) {
        server.start();
        serve(worker, echo::frames, echo::batches);
      }
    }
  }

  /// Answers the commands until the input ends, for any worker that returns frames.
  static void serve(Worker worker, LongSupplier frames, LongSupplier batches) {
    LoopBackend backend = new LoopBackend(worker, frames, batches);
    IO.println("ready");
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      IO.println(backend.answer(line));
    }
    backend.start();
  }

  private String answer(String command) {
    switch (command) {
      case "start" -> start();
      case "stop" -> stop();
      case "note" -> {
        return String.format(
            Locale.ROOT,
            "note %d frames in batches of %.1f, %d bytes allocated, %.6f bytes per frame",
            frames,
            (double) frames / Math.max(1, batches),
            bytes,
            (double) bytes / Math.max(1, frames));
      }
      default -> {
        return "unknown command " + command;
      }
    }
    return "done " + command;
  }

  private void start() {
    brake.release();
    begin = mark();
  }

  private void stop() {
    if (brake.on()) {
      return;
    }
    Mark end = mark();
    if (++starts > WARM_STARTS) {
      frames += end.frames - begin.frames;
      batches += end.batches - begin.batches;
      bytes += end.bytes - begin.bytes;
    }
    brake.pull();
  }

  private Mark mark() {
    return new Mark(
        allFrames.getAsLong(),
        allBatches.getAsLong(),
        threads.getThreadAllocatedBytes(brake.thread().threadId()));
  }
}
