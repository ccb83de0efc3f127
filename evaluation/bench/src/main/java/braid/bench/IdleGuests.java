package braid.bench;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.FramePool;
import braid.port.Worker;
import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Guests that are attached and silent, all in one process: our driver on a device of each. They
/// take the broadcasts of others, as a guest's kernel does; otherwise the node would have to wait
/// for them.
///
/// Each line on standard input is the socket of one more.
final class IdleGuests {
  private static final int QUEUE = 64;
  private static final long BYTES_EACH = 1 << 20;
  static final int GUESTS_MAX = 1_000;
  private static final int SECONDS = 60;
  private static final Pattern ATTACHED = Pattern.compile("attached\n");

  private IdleGuests() {}

  /// Attaches a silent guest to each socket.
  ///
  /// @param processCount so many processes share them
  /// @return the seconds that it took
  static double attach(Testbed testbed, List<Path> sockets, int processCount) {
    List<String> line = JavaProcess.line(IdleGuests.class, List.of());
    List<PeerProcess> processes =
        IntStream.range(0, processCount)
            .mapToObj(_ -> testbed.own(PeerProcess.start("idle guests", line)))
            .toList();
    processes.forEach(process -> process.await(Pattern.compile("ready\n"), SECONDS));
    long began = System.nanoTime();
    // One call for each process, because a second one would discard the first answers.
    for (int i = 0; i < processCount; i++) {
      processes
          .get(i)
          .say(
              IntStream.iterate(i, n -> n < sockets.size(), n -> n + processCount)
                  .mapToObj(n -> sockets.get(n).toString())
                  .collect(Collectors.joining("\n")));
    }
    for (int i = 0; i < sockets.size(); i++) {
      processes.get(i % processCount).await(ATTACHED, SECONDS);
    }
    return (System.nanoTime() - began) / 1e9;
  }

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
