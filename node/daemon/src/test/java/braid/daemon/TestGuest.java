package braid.daemon;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Worker;
import braid.port.pipe.PipePort;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A guest in this process: our own driver at a node's socket.
public final class TestGuest implements AutoCloseable {
  private static final int QUEUE = 64;
  private static final int FRAME_BYTES = 2048;

  private final DmaMemory memory = DmaMemory.shared(8 << 20);
  private final IoUring ring = new IoUring(QUEUE);
  private final Worker worker = new Worker("test-guest", Clock.SYSTEM, ring, 0);
  private final PipePort host = new PipePort("test-host", "test-stack", 2 * QUEUE);
  private final FramePool frames =
      new FramePool(memory.take(FramePool.bytesFor(QUEUE, FRAME_BYTES), 64), FRAME_BYTES, 0);
  private final VirtioNetPort driver;

  public TestGuest(Path socket) {
    VhostUserTransport transport =
        VhostUserTransport.connect(
            socket, memory, 0x02L << 40, worker::submit, Duration.ofSeconds(10));
    driver =
        new VirtioNetPort(
                "test-driver",
                transport,
                memory,
                worker.clock(),
                new VirtioNetPort.Options(QUEUE, QUEUE / 2, 0))
            .withOffloads();
    driver.open();
    worker.add(new Cable(host, driver));
    worker.start();
    worker.submit(() -> driver.watch(ring));
  }

  /// The address that the device offers.
  public long offered() {
    return driver.config().mac();
  }

  /// The device's link, as the driver sees it.
  public boolean up() {
    return worker.call(() -> driver.link().up());
  }

  /// Runs an action while the driver reacts to nothing.
  public void pauseDuring(Runnable action) {
    CompletableFuture<Void> paused = new CompletableFuture<>();
    CompletableFuture<Void> over = new CompletableFuture<>();
    worker.submit(() -> {
      paused.complete(null);
      over.join();
    });
    paused.join();
    try {
      action.run();
    } finally {
      over.complete(null);
    }
  }

  /// Sends a broadcast from this address.
  public void send(long mac) {
    send(
        ByteBuffer.allocate(60)
            .putShort((short) 0xffff)
            .putInt(-1)
            .putShort((short) (mac >>> 32))
            .putInt((int) mac)
            .putShort((short) 0x88b5)
            .array());
  }

  /// Sends a frame.
  public void send(byte[] bytes) {
    worker.submit(() -> {
      Frame frame = frames.take();
      if (frame == null) {
        return; // the link is down, and what was sent before still waits
      }
      frame.plainHeader();
      frame.write(bytes);
      host.far().send(new Frame[] {frame}, 1);
    });
  }

  /// Takes the frames that came since the last call.
  ///
  /// @param mac whose are counted
  public int received(long mac) {
    return worker.call(() -> {
      Frame[] batch = new Frame[2 * QUEUE];
      int count = host.far().receive(batch, batch.length);
      int fitting = 0;
      for (int i = 0; i < count; i++) {
        fitting += batch[i].mac(Ethernet.SOURCE) == mac ? 1 : 0;
        batch[i].release();
      }
      return fitting;
    });
  }

  @Override
  public void close() {
    worker.run(() -> driver.close());
    worker.close();
    host.drain();
    memory.close();
  }
}
