package braid.tck.device;

import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.tck.peer.WireHost;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;

/// The reference device with the kit's host behind it, which leases 10.9.9.2 and answers for
/// 10.9.9.1.
public final class ReferenceGateway implements BiFunction<Path, Path, AutoCloseable> {
  @Override
  public AutoCloseable apply(Path socket, Path unused) {
    UnixListener listener = UnixListener.listen(socket);
    Thread thread = Thread.ofPlatform().start(() -> serve(listener));
    return () -> {
      listener.close();
      thread.join();
    };
  }

  /// The device completes the checksum for a driver without GUEST_CSUM.
  private static Packet offloaded(Packet reply) {
    byte[] frame = reply.frame();
    return TestFrames.known(frame) && frame[23] == 6
        ? Packet.of(TestFrames.partial(frame))
            .sum(Packet.NEEDS_CSUM, TestFrames.TRANSPORT, TestFrames.sumOffset(frame))
        : reply;
  }

  private static void serve(UnixListener listener) {
    for (UnixSocket next = listener.accept(); next != null; next = listener.accept()) {
      Queue<Packet> replies = new ConcurrentLinkedQueue<>();
      WireHost host = new WireHost(0x0a09_0902, reply -> replies.add(offloaded(reply)));
      BackEnd.Around around = new BackEnd.Around(host::gets, replies, new Watch(), new Conduct());
      try (BackEnd session = new BackEnd(next, new NetCard(0x0200_0000_0101L), around)) {
        session.run();
      }
    }
  }
}
