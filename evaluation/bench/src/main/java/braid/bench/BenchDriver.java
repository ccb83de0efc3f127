package braid.bench;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.port.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Connects the driver of a benchmark's guest to its device.
final class BenchDriver {
  private BenchDriver() {}

  /// Returns the open port. It is for `worker`, which must not have started yet.
  ///
  /// @param ring entries of each queue
  static VirtioNetPort open(Path socket, DmaMemory memory, Worker worker, int ring)
      throws IOException {
    VirtioNetPort port =
        new VirtioNetPort(
                "driver",
                VhostUserTransport.connect(
                    socket, memory, 0, worker::submit, Duration.ofSeconds(30)),
                memory,
                worker.clock(),
                new VirtioNetPort.Options(ring, ring, 0))
            .withOffloads();
    port.open();
    return port;
  }
}
