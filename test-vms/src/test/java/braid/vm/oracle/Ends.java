package braid.vm.oracle;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.Port;
import braid.port.offload.Checksum;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.port.offload.Tunnel;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/// The guests and LAN hosts of a test, as places where frames are sent and collected. All run on
/// the test's thread, while it is in [#await].
final class Ends implements AutoCloseable {
  private static final int FRAMES = 64;
  private static final int FRAME_BYTES = 9216;
  private static final long TURN_NANOS = 1_000_000;

  private final IoUring ring = new IoUring(2048);
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final List<End> ends = new ArrayList<>();
  private final Frame[] batch = new Frame[FRAMES];
  private final Segmenter segmenter = new Segmenter(new SegmentMemory());
  private final Frame whole = new SegmentMemory().frame();
  private final Tunnel tunnel = new Tunnel();
  private int taps;

  /// One guest or host.
  final class End implements AutoCloseable {
    /// What it received, as frames on a wire: cut, and with their checksums.
    final List<byte[]> got = new ArrayList<>();

    private final Port port;
    private final FramePool pool;
    private final Runnable closer;

    private End(Port port, FramePool pool, Runnable closer) {
      this.port = port;
      this.pool = pool;
      this.closer = closer;
      ends.add(this);
    }

    /// Sends frames in one batch; those without room are lost, as on a link that is down.
    void send(List<byte[]> frames) {
      int count = Math.min(frames.size(), Math.min(port.room(), pool.available()));
      for (int i = 0; i < count; i++) {
        batch[i] = pool.take();
        batch[i].write(frames.get(i));
      }
      port.send(batch, count);
      port.flush();
    }

    private void collect() {
      int count = port.receive(batch, FRAMES);
      for (int i = 0; i < count; i++) {
        whole.copyOf(batch[i]);
        batch[i].release();
        finish();
      }
      port.flush();
    }

    private void finish() {
      long header = whole.base();
      if (whole.gsoType() == 0) {
        if (whole.needsChecksum()) {
          Checksum.complete(whole, Memory.getShort(header + 6), Memory.getShort(header + 8));
        }
        got.add(whole.toBytes());
      } else if (!tunnel.carries(whole) && segmenter.start(whole, Memory.getShort(header + 4))) {
        // A guest cannot cut a tunnel that its header calls plain TCP: such a frame is lost.
        for (; segmenter.more(); segmenter.advance()) {
          got.add(segmenter.build().toBytes());
        }
      }
    }

    @Override
    public void close() {
      ends.remove(this);
      closer.run();
    }
  }

  Ends() {
    ring.start();
  }

  /// A TAP without offloads in the bridge `br0` of a namespace.
  End tap(Namespace space) {
    return tap(space, "br0");
  }

  /// The same in another bridge.
  End tap(Namespace space, String bridge) {
    Tap tap = Tap.open("brd-or" + ProcessHandle.current().pid());
    tap.offload(false, false, false, false, false);
    String name = "t" + taps++;
    Testbed.run(List.of("ip", "link", "set", tap.name(), "netns", space.name(), "name", name));
    space.ip("link", "set", name, "mtu", "9000", "master", bridge, "up");
    Arena arena = Arena.ofAuto();
    KernelPort port =
        new KernelPort(
            name, tap, ring, Clock.SYSTEM, arena.allocate(KernelPort.memoryFor(FRAMES), 64));
    FramePool pool =
        new FramePool(arena.allocate(FramePool.bytesFor(FRAMES, FRAME_BYTES), 64), FRAME_BYTES, 0);
    return new End(port, pool, port::close);
  }

  /// Our own virtio driver at a node's socket.
  End guest(Path socket) {
    DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
    FramePool pool =
        new FramePool(memory.take(FramePool.bytesFor(FRAMES, FRAME_BYTES), 64), FRAME_BYTES, 0);
    VhostUserTransport transport =
        VhostUserTransport.connect(
            socket, memory, 0x02L << 40, commands::add, Duration.ofSeconds(60));
    VirtioNetPort driver =
        new VirtioNetPort("guest", transport, memory, Clock.SYSTEM, VirtioNetPort.Options.DEFAULT)
            .withOffloads();
    driver.open();
    driver.watch(ring);
    return new End(
        driver,
        pool,
        () -> {
          driver.close();
          memory.close();
        });
  }

  /// Moves frames until `done`, or until the time is over.
  boolean await(Duration most, BooleanSupplier done) {
    long end = System.nanoTime() + most.toNanos();
    do {
      for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
        command.run();
      }
      ring.await(TURN_NANOS);
      ends.forEach(End::collect);
      if (done.getAsBoolean()) {
        return true;
      }
    } while (System.nanoTime() - end < 0);
    return false;
  }

  @Override
  public void close() {
    List.copyOf(ends).forEach(End::close);
    ring.close();
  }
}
