package braid.vm;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import java.nio.file.Path;
import java.time.Duration;

/// A program that makes a TAP of a node's socket, with the device's address. Unlike `braid guest`,
/// it passes the frames of the continuity check too, as a kernel's driver does.
final class SocketInterface {
  private SocketInterface() {}

  /// @param args the socket, and the name of the TAP
  public static void main(String[] args) throws InterruptedException {
    IoUring ring = new IoUring(1024);
    Worker worker = new Worker("driver", Clock.SYSTEM, ring, 0);
    DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
    var transport =
        VhostUserTransport.connect(
            Path.of(args[0]), memory, 0, worker::submit, Duration.ofMinutes(1));
    var device =
        new VirtioNetPort(
                "device", transport, memory, worker.clock(), VirtioNetPort.Options.DEFAULT)
            .withOffloads();
    device.open();
    Tap tap = Tap.open(args[1]);
    try (Netlink netlink = new Netlink()) {
      int index = netlink.requireLink(args[1]).index();
      netlink.setMac(index, device.config().mac());
      netlink.setUp(index, true);
    }
    var frames = memory.take(KernelPort.memoryFor(96), 4096);
    worker.add(new Cable(new KernelPort(args[1], tap, ring, worker.clock(), frames), device));
    worker.submit(() -> device.watch(ring));
    worker.start();
    System.out.println("ready");
    Thread.currentThread().join();
  }
}
