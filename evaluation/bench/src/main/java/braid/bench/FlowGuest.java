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

/// A guest as a process: a [FlowSource] on our driver.
///
/// For each line `STATIONS FLOWS MILLISECONDS` on standard input it sends, and then prints `done`.
final class FlowGuest {
  private static final int RING = 256;
  private static final int FRAME_BYTES = 128;
  private static final int URING_OPERATIONS = 64;

  private FlowGuest() {}

  /// See the class.
  ///
  /// @param args the device's socket
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(URING_OPERATIONS);
    try (DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
        Worker worker = new Worker("bench-flows", Clock.SYSTEM, ring, Bench.NODE_SPIN_NANOS)) {
      VirtioNetPort port = BenchDriver.open(Path.of(args[0]), memory, worker, RING);
      FramePool pool =
          new FramePool(memory.take(FramePool.bytesFor(RING, FRAME_BYTES), 64), FRAME_BYTES, 0);
      FlowSource source = new FlowSource(port, pool);
      worker.add(source);
      worker.start();
      worker.submit(() -> port.watch(ring));
      System.out.println("ready");
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ", -1);
        worker.run(() -> source.begin(Integer.parseInt(words[0]), Integer.parseInt(words[1])));
        Side.sleep(Integer.parseInt(words[2]));
        worker.run(source::end);
        System.out.println("done");
      }
      worker.run(port::close);
    }
  }
}
