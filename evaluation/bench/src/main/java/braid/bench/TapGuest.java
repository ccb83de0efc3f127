package braid.bench;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/// A guest without a virtual machine, as a process: a TAP of this kernel, joined to our driver of a
/// device behind a vhost-user socket. What testpmd is with virtio-user and net_tap, except that
/// frames keep their virtio_net_hdr on the whole way, so that TCP is not cut into packets.
final class TapGuest {
  /// What it prints when its interface is there.
  static final Pattern READY = Pattern.compile("ready\n");

  /// How long that may take.
  static final int PATIENCE_SECONDS = 60;

  private static final int TAP_FRAMES = 192;
  private static final int RING_OPERATIONS = 1024;

  private TapGuest() {}

  /// See the class; ends with its standard input.
  ///
  /// @param args the socket, the TAP's name
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(RING_OPERATIONS);
    try (DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
        Tap tap = Tap.open(args[1]);
        KernelPort kernel =
            new KernelPort(
                args[1],
                tap,
                ring,
                Clock.SYSTEM,
                memory.take(KernelPort.memoryFor(TAP_FRAMES), 4096));
        Worker worker = new Worker("bench-guest", Clock.SYSTEM, ring, Bench.NODE_SPIN_NANOS)) {
      VhostUserTransport transport =
          VhostUserTransport.connect(
              Path.of(args[0]), memory, 0, worker::submit, Duration.ofSeconds(30));
      VirtioNetPort driver =
          new VirtioNetPort(
                  "driver", transport, memory, worker.clock(), VirtioNetPort.Options.DEFAULT)
              .withOffloads();
      driver.open();
      worker.add(new Cable(kernel, driver));
      worker.start();
      worker.submit(() -> driver.watch(ring));
      System.out.println("ready");
      while (System.in.read() >= 0) {
        // nobody says anything
      }
      worker.run(driver::close);
    }
  }
}
