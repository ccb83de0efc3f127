package example;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A virtio-net driver that sends numbered frames, each when the one before has come back.
public final class PingDriver implements Pump {
  private static final int FRAMES = 1000;
  private static final long MAC = 0x02_00_00_00_00_01L;
  private static final int LOCAL_EXPERIMENTAL = 0x88b5;
  private static final byte[] BLANK = new byte[60];
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Port device;
  private final FramePool pool;
  private final Frame[] batch = new Frame[32];
  private final CountDownLatch missing = new CountDownLatch(FRAMES);
  private int sent;

  private PingDriver(Port device, FramePool pool) {
    this.device = device;
    this.pool = pool;
  }

  /// The worker calls this in a loop.
  @Override
  public int pump() {
    int moved = device.receive(batch, batch.length);
    for (int i = 0; i < moved; i++) {
      Frame frame = batch[i];
      if (frame.headLength() >= BLANK.length && frame.i32(Ethernet.HEADER_BYTES) == sent) {
        missing.countDown();
      }
      frame.release();
    }
    if (maySend()) {
      batch[0] = numbered(pool.take(), ++sent);
      device.send(batch, 1);
      moved++;
    }
    device.flush();
    return moved;
  }

  private boolean maySend() {
    boolean due = sent < FRAMES && sent + missing.getCount() == FRAMES;
    return due && device.link().up() && device.room() > 0 && pool.available() > 0;
  }

  private static Frame numbered(Frame frame, int number) {
    frame.write(BLANK);
    frame.putMac(Ethernet.DESTINATION, MAC);
    frame.putMac(Ethernet.SOURCE, MAC);
    frame.put16(Ethernet.TYPE, LOCAL_EXPERIMENTAL);
    frame.put32(Ethernet.HEADER_BYTES, number);
    return frame;
  }

  @Override
  public boolean arm() {
    return device.arm() || maySend();
  }

  @Override
  public long deadline() {
    return device.deadline();
  }

  /// Connects to the socket that the argument names, and ends with 0 if all frames came back.
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 1) {
      System.err.println("usage: java -jar ping-driver.jar SOCKET");
      System.exit(2);
    }
    IoUring ring = IoUring.withFallback(64);
    long missing;
    try (DmaMemory memory = DmaMemory.shared(16 << 20);
        Worker worker = new Worker("ping", Clock.SYSTEM, ring, /* spinNanos= */ 0)) {
      var transport =
          VhostUserTransport.connect(Path.of(arguments[0]), memory, MAC, worker::submit, TIMEOUT);
      var port =
          new VirtioNetPort(
              "ping", transport, memory, worker.clock(), VirtioNetPort.Options.DEFAULT);
      port.open();
      // The device reads frames in place when they lie in the memory that it shares.
      var pool = new FramePool(memory.take(FramePool.bytesFor(256, 2048), 64), 2048, 0);
      var driver = new PingDriver(port, pool);
      worker.add(driver);
      worker.start().run(() -> port.watch(ring));

      missing =
          driver.missing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              ? 0
              : driver.missing.getCount();
      worker.run(
          () -> {
            worker.remove(driver);
            port.close();
          });
    }
    System.out.println(FRAMES - missing + " of " + FRAMES + " frames came back");
    System.exit(missing == 0 ? 0 : 1);
  }
}
