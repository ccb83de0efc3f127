package braid.vm.wiring;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.guest.VirtioTransport;
import braid.kernel.net.Tap;
import braid.kernel.process.ThreadPriority;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingAreas;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;

/// The program that stands for the VMM and the kernel's driver of a [NamespaceGuest]: it passes
/// frames between TAPs and a node's sockets, until its input ends. Each argument is `TAP=SOCKET`.
///
/// As with QEMU, the guest does not see the link of the node's device, and the connection is made
/// again when it was lost.
public final class DeviceRelay {
  /// The line that it prints when all drivers are ready.
  static final String READY = "relaying";

  private static final int FRAMES = 128;
  private static final Duration CONNECT = Duration.ofMinutes(1);

  private DeviceRelay() {}

  /// Runs it.
  public static void main(String[] devices) throws IOException {
    IoUring ring = new IoUring(4096);
    Worker worker = new Worker("relay", Clock.SYSTEM, ring, 0);
    worker.start();
    // No process preempts a kernel's driver. If the front-end's worker could run while this one
    // waits for a processor, its bond would see all NICs fall silent.
    worker.submit(ThreadPriority::raise);
    for (String device : devices) {
      String[] words = device.split("=", 2);
      relay(words[0], Path.of(words[1]), worker, ring);
    }
    System.out.println(READY);
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }

  private static void relay(String name, Path socket, Worker worker, IoUring ring) {
    long bytes = KernelPort.memoryFor(FRAMES);
    DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
    var transport = VhostUserTransport.connect(socket, memory, 0, worker::submit, CONNECT);
    var driver =
        new VirtioNetPort(
                name,
                new WithoutLink(transport),
                memory,
                worker.clock(),
                VirtioNetPort.Options.DEFAULT)
            .withOffloads();
    driver.open();
    Tap tap = Tap.open(name);
    tap.offload(false, false, false, false, false);
    worker.run(() -> {
      var kernel = new KernelPort(name, tap, ring, worker.clock(), memory.take(bytes, 4096));
      driver.watch(ring);
      worker.add(new Cable(kernel, driver));
    });
  }

  /// A device that does not offer its link status.
  private record WithoutLink(VirtioTransport device) implements VirtioTransport {
    @Override
    public long deviceFeatures() {
      return device.deviceFeatures() & ~Features.of(Feature.STATUS);
    }

    @Override
    public String name() {
      return device.name();
    }

    @Override
    public long requiredFeatures() {
      return device.requiredFeatures();
    }

    @Override
    public void driverFeatures(long features) {
      device.driverFeatures(features);
    }

    @Override
    public int status() {
      return device.status();
    }

    @Override
    public void status(int bits) {
      device.status(bits);
    }

    @Override
    public void reset() {
      device.reset();
    }

    @Override
    public boolean busy() {
      return device.busy();
    }

    @Override
    public void awaitIdle() {
      device.awaitIdle();
    }

    @Override
    public int queueSizeMax(int queue) {
      return device.queueSizeMax(queue);
    }

    @Override
    public void queue(int queue, RingAreas ring) {
      device.queue(queue, ring);
    }

    @Override
    public void notifyQueue(int queue) {
      device.notifyQueue(queue);
    }

    @Override
    public NetConfig config() {
      return device.config();
    }

    @Override
    public long deviceAddress(long address) {
      return device.deviceAddress(address);
    }

    @Override
    public void watch(IoUring ring, Events events) {
      device.watch(ring, events);
    }

    @Override
    public void close() {
      device.close();
    }
  }
}
