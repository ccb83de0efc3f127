package braid.tck.device;

import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.tck.peer.WireHost;
import braid.tck.program.EchoServer;
import braid.tck.wire.FlowFrames;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// The reference device with the kit's host behind it, which leases 10.9.9.2 and answers for
/// 10.9.9.1. It also plays the echo server.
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
    return TestFrames.known(frame) && frame[12] == 8 && frame[23] == 6
        ? Packet.of(TestFrames.partial(frame))
            .sum(Packet.NEEDS_CSUM, TestFrames.TRANSPORT, TestFrames.sumOffset(frame))
        : reply;
  }

  private static boolean isForServer(byte[] frame) {
    return TestFrames.known(frame)
        && ByteBuffer.wrap(frame).getChar(TestFrames.transport(frame) + 2) == EchoServer.PORT;
  }

  /// The server's sequence numbers are the guest's, so that it needs no state.
  private static void echo(byte[] request, Consumer<Packet> toGuest) {
    int transport = TestFrames.transport(request);
    boolean ipv4 = transport == TestFrames.TRANSPORT;
    int address = ipv4 ? 4 : 16;
    ByteBuffer reply = ByteBuffer.wrap(request.clone());
    for (int[] pair : new int[][] {{0, 6}, {transport - 2 * address, address}, {transport, 2}}) {
      reply.put(pair[0], request, pair[0] + pair[1], pair[1]);
      reply.put(pair[0] + pair[1], request, pair[0], pair[1]);
    }
    if (request[ipv4 ? 23 : 20] == 6) {
      int flags = request[transport + 13];
      int end = ipv4 ? TestFrames.ETHERNET + reply.getChar(16) : request.length;
      int length = end - TestFrames.realHeaders(request) + (flags == FlowFrames.ACK ? 0 : 1);
      if (length == 0) {
        return;
      }
      reply.putInt(transport + 8, reply.getInt(transport + 4) + length);
      reply.put(transport + 13, (byte) (flags | FlowFrames.ACK));
    }
    TestFrames.complete(reply.array());
    toGuest.accept(Packet.of(reply.array()));
  }

  private static void serve(UnixListener listener) {
    for (UnixSocket next = listener.accept(); next != null; next = listener.accept()) {
      Queue<Packet> replies = new ConcurrentLinkedQueue<>();
      WireHost host = new WireHost(0x0a09_0902, reply -> replies.add(offloaded(reply)));
      Consumer<Packet> wire =
          packet -> {
            if (isForServer(packet.frame())) {
              echo(packet.frame(), reply -> replies.add(offloaded(reply)));
            } else {
              host.gets(packet);
            }
          };
      BackEnd.Around around = new BackEnd.Around(wire, replies, new Watch(), new Conduct());
      try (BackEnd session = new BackEnd(next, new NetCard(0x0200_0000_0101L), around)) {
        session.run();
      }
    }
  }
}
