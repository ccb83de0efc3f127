package braid.bench;

import braid.guest.ssi.SsiStack;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Worker;
import braid.port.wrap.ThroughPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// A [LoopDriver] on the port of an [SsiStack] with its default settings. A bond drops frames that
/// come back with its own source, so both ends swap the addresses.
final class BondedLoopDriver {
  private static final long MAC = 0x0200_0000_0001L;

  /// As a frame arrives, for us and from the device. It has UDP over IPv4, as testpmd's frames do.
  private static final String HEADER =
      "0200000000010200000000020800"
          + "450000320000000040110000c6120001c6120002"
          + "00090009001e0000";

  private BondedLoopDriver() {}

  /// Takes the sockets as its arguments.
  public static void main(String[] args) throws IOException {
    List<Path> sockets = Stream.of(args).map(Path::of).toList();
    try (Worker worker =
            new Worker(LoopDriver.WORKER, Clock.SYSTEM, new IoUring(64), Long.MAX_VALUE).start();
        SsiStack stack = SsiStack.builder().sockets(sockets).mac(MAC).open(worker)) {
      Port port = new AddressSwap(stack.port());
      var circulation = new Circulation(port, port, stack.pool(), HexFormat.of().parseHex(HEADER));
      worker.run(() -> worker.add(circulation));
      new LoopDriver(worker, List.of(circulation)).serve();
    }
  }

  /// Does what testpmd's `macswap` does.
  private static final class AddressSwap extends ThroughPort {
    AddressSwap(Port inner) {
      super(inner);
    }

    @Override
    public void send(Frame[] frames, int count) {
      for (int i = 0; i < count; i++) {
        long source = frames[i].mac(Ethernet.SOURCE);
        frames[i].putMac(Ethernet.SOURCE, frames[i].mac(Ethernet.DESTINATION));
        frames[i].putMac(Ethernet.DESTINATION, source);
      }
      inner().send(frames, count);
    }
  }
}
