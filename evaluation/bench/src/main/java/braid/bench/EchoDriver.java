package braid.bench;

import braid.guest.DmaMemory;
import braid.guest.VirtioNetPort;
import braid.guest.ssi.SsiStack;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.ssi.BondMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Our driver as a process that returns all frames: alone, or as the port of an [SsiStack] with its
/// default settings. It answers the commands of a [LoopBackend].
final class EchoDriver {
  private static final int RING = 256;
  private static final int URING_OPERATIONS = 256;

  private EchoDriver() {}

  /// See the class.
  ///
  /// @param args one socket; or the mode of a bond, and its sockets
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(URING_OPERATIONS);
    try (Worker worker = new Worker(LoopBackend.WORKER, Clock.SYSTEM, ring, Long.MAX_VALUE)) {
      if (args.length == 1) {
        alone(worker, ring, Path.of(args[0]));
      } else {
        bonded(worker, BondMode.of(args[0]), Stream.of(args).skip(1).map(Path::of).toList());
      }
    }
  }

  private static void alone(Worker worker, IoUring ring, Path socket) throws IOException {
    try (DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT)) {
      VirtioNetPort port = BenchDriver.open(socket, memory, worker, RING);
      Echo echo = new Echo(port);
      worker.add(echo);
      worker.start().run(() -> port.watch(ring));
      LoopBackend.serve(worker, echo::frames, echo::batches);
      worker.run(port::close);
    }
  }

  private static void bonded(Worker worker, BondMode mode, List<Path> sockets) {
    SsiStack.Builder settings = SsiStack.builder().sockets(sockets).mode(mode);
    try (SsiStack stack = settings.mac(Testpmd.address(0)).open(worker.start())) {
      SwappingEcho echo = new SwappingEcho(stack.port());
      worker.run(() -> worker.add(echo));
      LoopBackend.serve(worker, echo.frames::get, echo.batches::get);
    }
  }

  /// Does what testpmd's `macswap` does, because a bond sends from its own address. It is no
  /// wrapper around the port, whose class would be one more target of the calls in the stack's own
  /// wrappers. Its worker never sleeps.
  static final class SwappingEcho implements Pump {
    private final Port port;
    private final Frame[] batch = new Frame[Cable.BATCH];
    private final Counter frames = new Counter("frames");
    private final Counter batches = new Counter("batches");

    SwappingEcho(Port port) {
      this.port = port;
    }

    @Override
    public int pump() {
      int count = port.receive(batch, Math.min(Cable.BATCH, port.room()));
      if (count > 0) {
        for (int i = 0; i < count; i++) {
          swapAddresses(batch[i]);
        }
        port.send(batch, count);
        frames.add(count);
        batches.add(1);
      }
      port.flush();
      return count;
    }

    static void swapAddresses(Frame frame) {
      long first = frame.i64(0);
      long rest = Integer.toUnsignedLong(frame.i32(8));
      frame.put64(0, (first << 48) | (rest << 16) | (first >>> 48));
      frame.put32(8, (int) (first >>> 16));
    }

    @Override
    public boolean arm() {
      return true;
    }

    @Override
    public long deadline() {
      return port.deadline();
    }
  }
}
