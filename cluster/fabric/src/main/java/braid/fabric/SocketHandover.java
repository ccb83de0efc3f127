package braid.fabric;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Takes the socket and the TLS engine of an established connection from Netty, and gives them to
/// the worker as a [SocketWire]. Handshakes, with their certificates and strangers, never get
/// there.
///
/// The channel stays open without an event loop, and stands for the connection: the wire closes it
/// when it ends, and who else closes it ends the wire. It is one of epoll, because an io_uring
/// always has a read under way that could take bytes with it.
///
/// **Thread**: the I/O threads.
final class SocketHandover {
  private final WorkerSide worker;
  private final RingPool memory;

  /// @param worker without an [#obstacle]
  /// @param memory gives the cipher its buffers
  SocketHandover(WorkerSide worker, RingPool memory) {
    this.worker = worker;
    this.memory = memory;
  }

  /// Why this worker cannot carry the bytes of sockets; null when it can.
  static @Nullable String obstacle(WorkerSide worker) {
    if (!OpenSsl.isAvailable()) {
      return "BoringSSL does not load";
    }
    if (!Epoll.isAvailable()) {
      return "Netty's library for epoll does not load";
    }
    return worker.ring() == null ? "the worker has no io_uring" : null;
  }

  /// From now on the connection's bytes are the worker's business.
  ///
  /// @param channel has nothing left to write, and nothing decrypted to deliver
  /// @return null when the process has no descriptor left: then nothing has changed
  @Nullable WorkerWire take(Channel channel, Connection connection) {
    Fd socket;
    try {
      // With one of its own the worker never uses a number that an I/O thread has closed.
      socket = Fd.duplicate(((UnixChannel) channel).fd().intValue());
    } catch (LinuxException _) {
      return null;
    }
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    SSLEngine engine = ReferenceCountUtil.retain(tls.engine());
    Early early = new Early();
    channel.config().setAutoRead(false);
    channel.pipeline().replace(tls, null, early);

    MemorySegment toSend = memory.take();
    MemorySegment received = memory.take();
    Runnable close =
        () -> {
          ReferenceCountUtil.release(engine);
          memory.give(toSend);
          memory.give(received);
          ChannelFuture _ = channel.close();
        };
    WorkerWire wire =
        new SocketWire(
            connection,
            new RingCipher(engine, connection.outgoing(), connection.incoming(), toSend, received),
            socket,
            early.bytes,
            new SocketWire.Surroundings(
                Objects.requireNonNull(worker.ring()), worker.clock(), close));
    channel.closeFuture().addListener(_ -> wire.over(CloseReason.NO_GOODBYE));
    channel.deregister().addListener(_ -> worker.begin().accept(wire));
    return wire;
  }

  /// Keeps the encrypted bytes that TLS had not used yet, and those that Netty reads until the
  /// channel has left its event loop.
  private static final class Early extends ChannelInboundHandlerAdapter {
    final ByteBuf bytes = Unpooled.buffer(0);

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      ByteBuf more = (ByteBuf) message;
      bytes.writeBytes(more);
      more.release();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      // not for the pump, which would hand the connection over once more
    }
  }
}
