package braid.fabric;

import braid.port.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Moves bytes between one channel, behind its TLS handler, and the rings of a [Connection].
///
/// **Theory of operation.** All of it runs on the channel's I/O thread. Incoming bytes are copied
/// into the ring as they are decrypted and published once per read of the socket; bytes without
/// room there wait here, and the socket is not read meanwhile. Outgoing bytes are encrypted where
/// they lie in the ring ([RingLoan]), a piece at a time and only as long as the channel is writable
/// ([SendQueueLimit]), so a slow socket fills the ring, and a continuity check has few bytes before
/// it.
///
/// It does not read the records. **Ownership**: the connection's rings until the channel is
/// inactive, or a [WorkerWire] has them.
final class SocketPump extends ChannelInboundHandlerAdapter {
  /// Bytes encrypted and handed to the socket at a time, at most: sixteen full records of TLS. Each
  /// write wakes the far I/O thread and its worker, which costs more than the cipher.
  static final int PIECE = 256 << 10;

  /// Pieces in one go: the thread's other connections, and incoming bytes of this one, have a turn
  /// in between.
  private static final int PIECES = 4;

  /// Called for the events of a channel, on the I/O thread.
  interface Owner {
    /// TLS is up: returns its rings, or null to refuse it after logging why.
    @Nullable Connection open(Channel channel, Set<String> names, SocketAddress address);

    /// It ended before TLS was up.
    void failed(Channel channel, CloseReason why);
  }

  private final Owner owner;
  private final @Nullable SocketHandover handover;
  private final Deque<ByteBuf> backlog = new ArrayDeque<>();
  private final SendQueueLimit limit = new SendQueueLimit(Clock.SYSTEM.nanos());
  private @Nullable Connection connection;
  private @Nullable RingLoan loan;
  private @Nullable ChannelHandlerContext context;
  private @Nullable CloseReason reason;
  private @Nullable WorkerWire wire;
  private boolean over;
  private boolean leaving;

  /// Records have come: the peer has accepted our certificate, and does not ask for shared memory.
  private boolean heard;

  /// There will be another look at a loan that is still out.
  private boolean reminded;

  /// @param handover gives the connection to the worker; null when it stays here
  SocketPump(Owner owner, @Nullable SocketHandover handover) {
    this.owner = owner;
    this.handover = handover;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    ctx.channel().config().setWriteBufferWaterMark(limit.waterMark());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent done)) {
      ctx.fireUserEventTriggered(event);
      return;
    }
    if (!done.isSuccess()) {
      reason = Refusal.of(done.cause());
      close(ctx);
      return;
    }
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    Connection made =
        owner.open(
            ctx.channel(), Tls.names(tls.engine().getSession()), ctx.channel().remoteAddress());
    if (made == null) {
      over = true;
      close(ctx);
      return;
    }
    connection = made;
    loan = new RingLoan(made.outgoing());
  }

  /// From now on the connection's bytes go through shared memory. This channel only wakes the
  /// worker, and ends.
  void share(SharedWire through) {
    wire = through;
  }

  private void end(Connection at, CloseReason how) {
    if (wire != null) {
      wire.over(how);
    } else {
      at.ended(how);
    }
  }

  /// The worker called: looks at the rings.
  void look() {
    ChannelHandlerContext ctx = context;
    Connection at = connection;
    if (ctx == null || at == null || over || wire != null) {
      return;
    }
    at.look();
    if (at.aborted()) {
      close(ctx);
      return;
    }
    if (!backlog.isEmpty()) {
      drainBacklog(ctx, at);
      at.arrived();
    }
    write(ctx, at);
  }

  /// The fabric closes: ends this channel if it has no connection yet.
  void closeStranger() {
    if (context != null && connection == null) {
      close(context);
    }
  }

  /// The peer's process has ended, though its socket is still open.
  void peerGone() {
    ChannelHandlerContext ctx = context;
    Connection at = connection;
    if (ctx != null && at != null && !over) {
      over = true;
      end(at, CloseReason.NO_GOODBYE);
      close(ctx);
    }
  }

  // In

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    Connection at = connection;
    if (at == null || over || wire != null) {
      bytes.release();
      if (wire instanceof SharedWire shared) {
        shared.rung();
      }
      return;
    }
    heard = true;
    backlog.add(bytes);
    if (backlog.size() == 1) {
      drainBacklog(ctx, at);
    }
  }

  private void drainBacklog(ChannelHandlerContext ctx, Connection at) {
    ByteRing ring = at.incoming();
    for (ByteBuf bytes = backlog.peek(); bytes != null; bytes = backlog.peek()) {
      while (bytes.isReadable()) {
        int place = Math.min(ring.contiguousFree(), bytes.readableBytes());
        if (place == 0) {
          at.arrived();
          if (at.wantSpace()) {
            ctx.channel().config().setAutoRead(false);
            return;
          }
          continue;
        }
        BufferCopies.copy(bytes, ring.putAddress(), place);
        ring.advance(place);
      }
      backlog.remove();
      bytes.release();
    }
    if (!ctx.channel().config().isAutoRead()) {
      ctx.channel().config().setAutoRead(true);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    Connection at = connection;
    if (at != null && !over && wire == null) {
      at.arrived();
      if (handover != null && heard && holdsNothing(ctx.channel())) {
        wire = handover.take(ctx.channel(), at);
      }
    }
    ctx.fireChannelReadComplete();
  }

  /// No byte is on its way between the rings and the socket, but for those of an incomplete record.
  private boolean holdsNothing(Channel channel) {
    return backlog.isEmpty()
        && loan != null
        && loan.settle()
        && reason == null
        && !leaving
        && channel.isActive()
        && channel.bytesBeforeUnwritable() > channel.config().getWriteBufferHighWaterMark();
  }

  // Out

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    Connection at = connection;
    if (at != null && !over && wire == null && ctx.channel().isWritable()) {
      write(ctx, at);
    }
  }

  /// May be called again from within, by a channel that takes the bytes at once.
  private void write(ChannelHandlerContext ctx, Connection at) {
    RingLoan lender = loan;
    if (lender == null) {
      return;
    }
    int pieces = 0;
    while (lender.settle() && pieces < PIECES && !over && ctx.channel().isWritable()) {
      int bytes = Math.min(PIECE, at.outgoing().contiguousReadable());
      if (bytes == 0) {
        break;
      }
      if (limit.count(bytes, Clock.SYSTEM.nanos())) {
        ctx.channel().config().setWriteBufferWaterMark(limit.waterMark());
      }
      ChannelFuture _ = ctx.writeAndFlush(lender.lend(bytes), ctx.voidPromise());
      pieces++;
    }
    if (!lender.settle()) {
      remind(ctx);
    }
    at.departed();
    if (pieces == PIECES) {
      ctx.executor().execute(this::look);
    }
    if (at.hangingUp()) {
      leave(ctx, at);
    }
  }

  /// TLS keeps what it is given while it waits for a task of its own, and does not say when that is
  /// over.
  private void remind(ChannelHandlerContext ctx) {
    if (reminded) {
      return;
    }
    reminded = true;
    Runnable again =
        () -> {
          reminded = false;
          look();
        };
    Future<?> _ = ctx.executor().schedule(again, 1, TimeUnit.MILLISECONDS);
  }

  private void leave(ChannelHandlerContext ctx, Connection at) {
    if (at.outgoing().readable() == 0) {
      close(ctx);
    } else if (!leaving) {
      leaving = true;
      Future<?> _ =
          ctx.executor()
              .schedule(() -> close(ctx), Connection.FAREWELL_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  // The end

  private static void close(ChannelHandlerContext ctx) {
    ChannelFuture _ = ctx.close(); // channelInactive follows
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (reason == null) {
      reason = Refusal.of(cause);
    }
    close(ctx);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    backlog.forEach(ByteBuf::release);
    backlog.clear();
    if (over) {
      return;
    }
    over = true;
    CloseReason how = reason != null ? reason : CloseReason.NO_GOODBYE;
    if (connection != null) {
      end(connection, how);
    } else {
      owner.failed(ctx.channel(), how);
    }
  }
}
