package braid.vm;

import braid.guest.DmaMemory;
import braid.guest.VfioNics;
import braid.guest.VirtioNetPort;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.PciFunction;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/// Runs in the guest of [MultiqueueDriverTest]. It drives every virtio NIC with two pairs at most,
/// and connects NIC `n` to the TAP `tapN`. It reads requests from a named pipe: "report" prints the
/// state of every NIC, and "end" gives them all back.
///
/// This class is copied to the guest alone, so it must have no nested classes.
final class DriverProgram {
  private static final int PAIRS = 2;
  private static final int TAP_FRAMES = 96;

  private DriverProgram() {}

  /// @param args the named pipe
  public static void main(String[] args) throws IOException {
    List<PciFunction> functions = PciFunction.virtioNet();
    long bytes =
        VirtioNetPort.memoryBytes(VirtioNetPort.Options.DEFAULT, PAIRS)
            + KernelPort.memoryFor(TAP_FRAMES);
    IoUring ring = new IoUring(1024);
    Worker worker = new Worker("driver", Clock.SYSTEM, ring, 0);
    List<VirtioNetPort> ports = new ArrayList<>();
    try (DmaMemory memory = DmaMemory.pinned(functions.size() * (bytes + 4096));
        VfioNics nics = VfioNics.open(functions, memory)) {
      for (int i = 0; i < functions.size(); i++) {
        VirtioNetPort port =
            nics.driveVirtio(i, "n" + i, worker.clock(), VirtioNetPort.Options.DEFAULT, PAIRS);
        ports.add(port);
        port.onAnnounce(() -> System.out.println(port.name() + " is asked to announce"));
        var frames = memory.take(KernelPort.memoryFor(TAP_FRAMES), 4096);
        Tap tap = Tap.open("tap" + i);
        worker.add(new Cable(new KernelPort("tap" + i, tap, ring, worker.clock(), frames), port));
        int number = i;
        worker.submit(() -> watch(nics, number, port, ring));
      }
      worker.start();
      System.out.println("driver is ready");
      while (Files.readString(Path.of(args[0])).strip().equals("report")) {
        worker.run(() -> ports.forEach(DriverProgram::report));
      }
      worker.close();
      ports.forEach(VirtioNetPort::close);
    }
    System.out.println("driver has ended");
  }

  private static void watch(VfioNics nics, int number, VirtioNetPort port, IoUring ring) {
    port.watch(ring);
    AtomicReference<IoUring.Watch> request = new AtomicReference<>();
    request.set(
        nics.watchRequest(
            number,
            ring,
            () -> {
              request.get().close();
              port.close();
            }));
  }

  private static void report(VirtioNetPort port) {
    StringBuilder line = new StringBuilder("report " + port.name());
    line.append(" up=" + (port.link().up() ? 1 : 0)).append(" speed=" + port.link().speedMbps());
    line.append(" pairs=" + port.pairs()).append(" duplex=" + port.config().duplex());
    port.counters().all().forEach(each -> line.append(" " + each.name() + "=" + each.get()));
    System.out.println(line);
  }
}
