package braid.vm.conformance;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Pump;
import braid.port.Worker;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Our driver in this process, below a guest that answers only ARP and ping. It stands in for
/// `braid guest` where there is no TAP. A worker thread of its own runs the driver.
final class InProcessGuest implements Pump, AutoCloseable {
  private static final int BATCH = 32;
  private static final int FRAME_BYTES = 2048;

  private final DmaMemory memory = DmaMemory.shared(16 << 20);
  private final IoUring ring = IoUring.withFallback(64);
  private final Worker worker = new Worker("driver", Clock.SYSTEM, ring, 20_000);
  private final int address;
  private final VirtioNetPort driver;
  private final FramePool pool;

  private InProcessGuest(Path socket, int address) {
    this.address = address;
    VhostUserTransport transport =
        VhostUserTransport.connect(socket, memory, 1, worker::submit, Duration.ofMinutes(1));
    driver =
        new VirtioNetPort(
                "driver",
                transport,
                memory,
                worker.clock(),
                new VirtioNetPort.Options(256, 128, 0),
                2)
            .withOffloads();
    pool = new FramePool(memory.take(1 << 20, 64), FRAME_BYTES, 0);
  }

  /// Connects to the kit's device, with two queue pairs.
  ///
  /// @param address the guest's IPv4 address
  static InProcessGuest start(Path socket, int address) {
    InProcessGuest guest = new InProcessGuest(socket, address);
    guest.driver.open();
    guest.driver.onAnnounce(guest::announce);
    guest.worker.add(guest);
    guest.worker.start();
    guest.worker.submit(() -> guest.driver.watch(guest.ring));
    return guest;
  }

  @Override
  public int pump() {
    Frame[] batch = new Frame[BATCH];
    int count = driver.receive(batch, Math.min(BATCH, driver.room()));
    for (int i = 0; i < count; i++) {
      byte[] reply = reply(batch[i].toBytes());
      batch[i].release();
      if (reply != null) {
        send(reply);
      }
    }
    driver.flush();
    return count;
  }

  private void send(byte[] bytes) {
    Frame frame = pool.take();
    if (frame != null) {
      frame.write(bytes);
      driver.send(new Frame[] {frame}, 1);
    }
  }

  private void announce() {
    send(arp(-1, 1, address));
    driver.flush();
  }

  private byte @Nullable [] reply(byte[] request) {
    if (request.length < 42 || request.length > 1514) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(request);
    long sender = in.getLong(6) >>> 16;
    if (in.getShort(12) == 0x0806 && in.getShort(20) == 1 && in.getInt(38) == address) {
      return arp(sender, 2, in.getInt(28));
    }
    int end = 14 + in.getChar(16);
    if (in.getShort(12) != 0x0800
        || request[23] != 1
        || request[34] != 8
        || end < 42
        || end > request.length) {
      return null;
    }
    byte[] reply = Arrays.copyOf(request, end);
    ByteBuffer out = putMac(putMac(ByteBuffer.wrap(reply), sender), driver.config().mac());
    // The type changes from 8 to 0, and the checksum with it (RFC 1624).
    int sum = in.getChar(36) + 0x0800;
    out.putInt(26, address).putInt(30, in.getInt(26)).put(34, (byte) 0);
    out.putShort(36, (short) (sum + (sum >>> 16)));
    return reply;
  }

  private byte[] arp(long to, int operation, int target) {
    byte[] frame = new byte[60];
    long own = driver.config().mac();
    ByteBuffer out = putMac(putMac(ByteBuffer.wrap(frame), to), own);
    out.putLong(0x0806_0001_0800_0604L).putShort((short) operation);
    putMac(putMac(out, own).putInt(address), to).putInt(target);
    return frame;
  }

  private static ByteBuffer putMac(ByteBuffer out, long mac) {
    return out.putShort((short) (mac >>> 32)).putInt((int) mac);
  }

  @Override
  public boolean arm() {
    return driver.arm();
  }

  @Override
  public long deadline() {
    return driver.deadline();
  }

  @Override
  public void close() {
    worker.call(() -> {
      driver.close();
      return 0;
    });
    worker.close();
    memory.close();
  }
}
