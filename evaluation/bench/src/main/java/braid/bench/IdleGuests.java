package braid.bench;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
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
import java.time.Duration;

/// Guests that are attached and silent, all in one process: our driver on a device of each. They
/// take the broadcasts of others, as a guest's kernel does; otherwise the node would have to wait
/// for them.
///
/// Each line on standard input is the socket of one more.
final class IdleGuests {
  private static final int QUEUE = 64;
  private static final long BYTES_EACH = 1 << 20;
  static final int GUESTS_MAX = 1_000;

  private IdleGuests() {}

  /// See the class.
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(4 * GUESTS_MAX);
    try (DmaMemory memory = DmaMemory.shared(GUESTS_MAX * BYTES_EACH);
        Worker worker = new Worker("bench-idle", Clock.SYSTEM, ring, 0)) {
      FramePool none = new FramePool(memory.take(FramePool.bytesFor(1, 64), 64), 64, 0);
      worker.start();
      System.out.println("ready");
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String socket = in.readLine(); socket != null; socket = in.readLine()) {
        VirtioNetPort port =
            new VirtioNetPort(
                    socket,
                    VhostUserTransport.connect(
                        Path.of(socket), memory, 0, worker::submit, Duration.ofSeconds(30)),
                    memory,
                    worker.clock(),
                    new VirtioNetPort.Options(QUEUE, QUEUE, 0))
                .withOffloads();
        port.open();
        worker.submit(() -> {
          worker.add(new Circulation(port, none));
          port.watch(ring);
        });
        System.out.println("attached");
      }
    }
  }
}
