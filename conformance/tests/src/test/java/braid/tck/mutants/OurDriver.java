package braid.tck.mutants;

import braid.guest.DmaMemory;
import braid.guest.RxFilter;
import braid.guest.TransportException;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Our driver in this process, with two pairs and a receive filter, and a guest behind it that
/// answers ARP and pings for 10.9.9.2, and resets TCP segments.
public final class OurDriver implements BiFunction<Path, Path, AutoCloseable> {
  private static final int GUEST = 0x0a09_0902;
  private static final int BATCH = 32;

  /// With the property `braid.slow`, the guest needs 5 ms for each frame.
  private static final boolean SLOW = Boolean.getBoolean("braid.slow");

  private static final RxFilter FILTER =
      new RxFilter(false, true, Set.of(0x0200_0000_0c01L, 0x0100_5e00_0001L), Set.of(300));

  @Override
  public AutoCloseable apply(Path socket, Path unused) {
    DmaMemory memory = DmaMemory.shared(16 << 20);
    IoUring ring = IoUring.withFallback(64);
    Worker worker = new Worker("driver", Clock.SYSTEM, ring, 20_000);
    VhostUserTransport transport =
        VhostUserTransport.connect(socket, memory, 1, worker::submit, Duration.ofSeconds(20));
    VirtioNetPort driver =
        new VirtioNetPort(
                "driver",
                transport,
                memory,
                worker.clock(),
                new VirtioNetPort.Options(256, 128, 0),
                2)
            .withOffloads();
    driver.filter(FILTER);
    try {
      driver.open();
    } catch (TransportException e) {
      driver.close();
      worker.close();
      memory.close();
      throw e;
    }
    FramePool pool = new FramePool(memory.take(1 << 20, 64), 2048, 0);
    Guest guest = new Guest(driver, pool, () -> driver.config().mac());
    driver.onAnnounce(guest::announce);
    worker.add(guest);
    worker.start();
    worker.submit(() -> driver.watch(ring));
    return () -> {
      worker.call(() -> {
        driver.close();
        return 0;
      });
      worker.close();
      memory.close();
    };
  }

  /// Its address.
  private interface Mac {
    long get();
  }

  /// Answers what is for it.
  private record Guest(Port port, FramePool pool, Mac mac) implements Pump {
    @Override
    public int pump() {
      Frame[] batch = new Frame[BATCH];
      int count = port.receive(batch, Math.min(BATCH, port.room()));
      int answers = 0;
      for (int i = 0; i < count; i++) {
        byte[] answer = answer(batch[i].toBytes());
        if (SLOW) {
          LockSupport.parkNanos(5_000_000);
        }
        batch[i].release();
        if (answer != null) {
          Frame frame = pool.take();
          frame.write(answer);
          batch[answers++] = frame;
        }
      }
      if (answers > 0) {
        port.send(batch, answers);
      }
      port.flush();
      return count;
    }

    @Override
    public boolean arm() {
      return port.arm();
    }

    @Override
    public long deadline() {
      return port.deadline();
    }

    /// Sends a gratuitous ARP request.
    void announce() {
      ByteBuffer arp = ByteBuffer.wrap(new byte[60]);
      arp.putShort((short) -1).putInt(-1);
      arp.putShort((short) (mac.get() >>> 32)).putInt((int) mac.get()).putShort((short) 0x0806);
      arp.putLong(0x0001_0800_0604_0001L);
      arp.putShort((short) (mac.get() >>> 32)).putInt((int) mac.get()).putInt(GUEST);
      Frame frame = pool.take();
      frame.write(arp.putInt(38, GUEST).array());
      port.send(new Frame[] {frame}, 1);
      port.flush();
    }

    private byte @Nullable [] answer(byte[] frame) {
      ByteBuffer in = ByteBuffer.wrap(frame);
      boolean arp = in.getShort(12) == 0x0806 && in.getShort(20) == 1 && in.getInt(38) == GUEST;
      boolean ping = in.getShort(12) == 0x0800 && frame[23] == 1 && frame[34] == 8;
      boolean tcp = in.getShort(12) == 0x0800 && frame[23] == 6;
      int end = arp ? 42 : 14 + in.getChar(16);
      if (!(arp || ping || tcp) || end > frame.length) {
        return null;
      }
      byte[] reply = Arrays.copyOf(frame, tcp ? TestFrames.TCP_HEADERS : end);
      ByteBuffer out = ByteBuffer.wrap(reply);
      System.arraycopy(frame, 6, reply, 0, 6);
      out.putShort(6, (short) (mac.get() >>> 32)).putInt(8, (int) mac.get());
      if (arp) {
        out.putShort(20, (short) 2);
        System.arraycopy(frame, 22, reply, 32, 10);
        out.putShort(22, (short) (mac.get() >>> 32)).putInt(24, (int) mac.get()).putInt(28, GUEST);
        return reply;
      }
      out.putInt(26, in.getInt(30)).putInt(30, in.getInt(26));
      if (tcp) {
        out.putShort(16, (short) 40).putShort(34, in.getShort(36)).putShort(36, in.getShort(34));
        out.putInt(42, in.getInt(38) + end - reply.length).put(47, (byte) 0x14);
        TestFrames.complete(reply);
      } else {
        out.putInt(34, 0).putShort(36, (short) ~TestFrames.sum(reply, 34, end, 0));
      }
      return reply;
    }
  }
}
