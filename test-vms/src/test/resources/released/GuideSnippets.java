package example;

import braid.guest.ssi.SsiStack;
import braid.host.NetDevice;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import braid.ssi.BondMode;
import braid.virtio.Feature;
import braid.virtio.Features;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// The Java blocks of the release's docs/library.md, with what they leave to the reader.
public final class GuideSnippets {
  private static final long MAC = 0x02_00_00_00_00_01L;
  private static final int MTU = 1500;
  private static final CountDownLatch finished = new CountDownLatch(1);

  private record MyPump(Port port, FramePool pool, long mac) implements Pump {
    @Override
    public int pump() {
      finished.countDown();
      return 0;
    }

    @Override
    public boolean arm() {
      return false;
    }

    @Override
    public long deadline() {
      return Long.MAX_VALUE;
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    List<Path> paths = List.of(Path.of(arguments[0]));

    MemorySegment memory = Arena.global().allocate(FramePool.bytesFor(256, 2048), /* alignment= */ 64);
    FramePool pool = new FramePool(memory, /* frameBytes= */ 2048, /* piecesMax= */ 0);

    long features = Features.reduce(NetDevice.of(MAC, MTU).features() & ~Feature.CSUM.mask());
    NetDevice nic = new NetDevice(MAC, MTU, /* pairs= */ 1, features);

    try (Worker worker = new Worker("guest", Clock.SYSTEM, IoUring.withFallback(256), 0).start();
        SsiStack ssi = SsiStack.builder().sockets(paths).mode(BondMode.BALANCE_ALB).open(worker)) {
      ssi.onChange(System.out::println);  // [alpha/lan active, beta/lan standby]
      worker.run(() -> worker.add(new MyPump(ssi.port(), ssi.pool(), ssi.mac())));
      finished.await();
    }

    System.out.println("room " + pool.take().headCapacity() + ", checksums " + (nic.features() & Feature.CSUM.mask()));
  }
}
