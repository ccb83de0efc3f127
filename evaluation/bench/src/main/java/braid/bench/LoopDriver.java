package braid.bench;

import braid.guest.DmaMemory;
import braid.guest.VirtioNetPort;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.FramePool;
import braid.port.Worker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Our driver as a process: the front-end of a device that returns all frames ([Circulation]).
///
/// Driven over standard input: `start BYTES COUNT`, `stop`, `times`. Between measurements
/// it sleeps.
final class LoopDriver {
  /// The worker's thread, as the kernel shows it.
  static final String WORKER = "bench-driver";

  private static final int RING = 256;
  private static final int FRAME_BYTES = 2048;
  private static final int URING_OPERATIONS = 64;
  private static final int SETTLE_MILLIS = 20;
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private final Worker worker;
  private final Circulation circulation;
  private final Brake brake;

  private LoopDriver(Worker worker, Circulation circulation) {
    this.worker = worker;
    this.circulation = circulation;
    this.brake = new Brake(worker);
  }

  /// See the class.
  ///
  /// @param args the socket's path; how many ns the worker looks for frames before it sleeps
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(URING_OPERATIONS);
    try (DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
        Worker worker = new Worker(WORKER, Clock.SYSTEM, ring, Long.parseLong(args[1]))) {
      VirtioNetPort port = BenchDriver.open(Path.of(args[0]), memory, worker, RING);
      FramePool pool =
          new FramePool(memory.take(FramePool.bytesFor(RING, FRAME_BYTES), 64), FRAME_BYTES, 0);
      Circulation circulation = new Circulation(port, pool);
      worker.add(circulation);
      worker.start();
      worker.submit(() -> port.watch(ring));
      new LoopDriver(worker, circulation).serve();
      worker.run(port::close);
    }
  }

  private void serve() throws IOException {
    System.out.println("ready");
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      System.out.println(answer(line.split(" ", -1)));
    }
    brake.release();
  }

  private String answer(String... command) {
    return switch (command[0]) {
      case "start" -> start(Integer.parseInt(command[1]), Integer.parseInt(command[2]));
      case "stop" -> stop();
      case "times" -> RoundTrips.line(worker.call(() -> circulation.nanos().copy()));
      default -> "unknown command " + command[0];
    };
  }

  private String stop() {
    worker.run(circulation::end);
    Side.sleep(SETTLE_MILLIS); // all frames come back
    brake.pull();
    return "done";
  }

  /// A device may lose frames while it starts.
  private String start(int bytes, int count) {
    brake.release();
    long before = circulation.frames();
    long began = System.nanoTime();
    while (circulation.frames() == before) {
      if (System.nanoTime() - began > PATIENCE_NANOS) {
        throw new IllegalStateException("no frame comes back from the device");
      }
      worker.run(() -> circulation.begin(bytes, count));
      Side.sleep(SETTLE_MILLIS);
    }
    return "done";
  }
}
