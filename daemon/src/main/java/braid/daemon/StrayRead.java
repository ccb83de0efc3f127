package braid.daemon;

import braid.daemon.runtime.ClosingStack;
import braid.guest.DmaMemory;
import braid.guest.DriverPort;
import braid.guest.Lent;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.kernel.vfio.PciFunction;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Failures;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Points a PCI NIC to memory that was never lent to it, and looks whether the IOMMU stops it: the
/// proof that guests' and host's memory are safe from what a NIC's driver gets wrong.
///
/// **Thread**: any.
public final class StrayRead {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final Path KERNEL_LOG = Path.of("/dev/kmsg");
  private static final Path UPTIME = Path.of("/proc/uptime");

  /// I/O addresses at which nothing is mapped.
  private static final Lent NOTHING = new Lent(0x1000, 4096, 0x7ead_0000L);

  private static final int FRAME_BYTES = 128;
  private static final int HEAD_BYTES = 60;
  private static final int MICROS = 1_000_000;
  private static final long WAIT_SECONDS = 5;

  private StrayRead() {}

  /// Tries it. The NIC's driver has it again afterwards.
  ///
  /// @param address of the PCI function; nobody uses it
  /// @return what the kernel says of the fault; empty when it says nothing within seconds
  /// @throws TransportException                 when there is no driver for it here
  /// @throws braid.kernel.LinuxException with the remedy
  public static Optional<String> by(String address) {
    LinkedBlockingQueue<String> faults = new LinkedBlockingQueue<>();
    long since = uptimeMicros();
    Thread reader = Threads.daemon("kernel-log", () -> follow(since, faults));
    try (ClosingStack undo = new ClosingStack(LOG)) {
      DmaMemory memory = undo.own(DmaMemory.pinned(VfioNics.DRIVER_BYTES));
      PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, address);
      VfioNics nics = undo.own(VfioNics.open(List.of(function), memory));
      DriverPort port = undo.own(nics.drive(0, "stray", Clock.SYSTEM));
      reader.start();
      port.lend(List.of(NOTHING));
      port.send(new Frame[] {frame(memory)}, 1);
      port.flush();
      return Optional.ofNullable(faults.poll(WAIT_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      reader.interrupt();
    }
  }

  /// A frame to nobody, most of which lies where nothing is.
  private static Frame frame(DmaMemory memory) {
    FramePool pool =
        new FramePool(memory.take(FramePool.bytesFor(1, FRAME_BYTES), 64), FRAME_BYTES, 1);
    Frame frame = pool.take();
    if (frame == null) {
      throw new AssertionError("a pool of one frame is empty");
    }
    frame.write(new byte[HEAD_BYTES]);
    frame.putMac(Ethernet.DESTINATION, 1L << 41);
    frame.addPiece(NOTHING.address(), (int) NOTHING.bytes() / 4);
    return frame;
  }

  private static long uptimeMicros() {
    try {
      String text = Files.readString(UPTIME);
      return (long) (Double.parseDouble(text.substring(0, text.indexOf(' '))) * MICROS);
    } catch (IOException e) {
      throw new TransportException("cannot read " + UPTIME + ": " + Failures.words(e));
    }
  }

  /// Collects what the kernel says of our address. A line: `level,number,micros,flags;text`.
  private static void follow(long since, LinkedBlockingQueue<String> faults) {
    String wanted = Long.toHexString(NOTHING.iova());
    try (BufferedReader log = Files.newBufferedReader(KERNEL_LOG)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        int text = line.indexOf(';');
        String[] head = text < 0 ? new String[0] : line.substring(0, text).split(",", -1);
        if (head.length > 2 && Long.parseLong(head[2]) >= since && line.contains(wanted)) {
          faults.add(line.substring(text + 1));
        }
      }
    } catch (IOException e) {
      LOG.debug("the kernel's log ends: {}", e.toString());
    }
  }
}
