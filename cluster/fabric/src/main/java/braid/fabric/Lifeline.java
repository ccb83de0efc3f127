package braid.fabric;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// A second connection beside an established session, which carries no data: its end shows that the
/// peer's process has ended.
///
/// **Why.** A killed process closes its sockets only after freeing its memory, which takes a JVM
/// milliseconds, so the session's own connection ends late. The lifeline's far end belongs to a
/// single thread ([FabricSettings#keeper]), which ends at once.
///
/// **How.** The side that dialled connects to the same port once more and sends, in the clear:
/// ```
/// 0  8  0x0042524149444c4c  no TLS record begins with 0
/// 8  8  number of the session, which the peer knows from the greeting inside TLS
/// ```
/// The other side answers with the byte 2 when the connection is kept, and closes it otherwise.
/// Only after that byte an end counts. Who forges or cuts a lifeline can make a session reconnect,
/// which cutting the session's own connection does as well.
///
/// After it, single bytes follow that the process reads and ignores: its kernel's acknowledgement
/// shows that the node lives while its process is silent ([PeerKernelProbe]).
///
/// **Session [#CLOCK]** is none: it asks for the time, and gets, in the clear as well, the greeting
/// and the microseconds since 1970 UTC, 8 bytes each ([PeerClock]).
///
/// **Thread**: the channel's I/O thread.
final class Lifeline {
  static final long GREETING = 0x0042_5241_4944_4c4cL;
  static final long CLOCK = 0;
  static final int BYTES = 16;
  private static final byte KEPT = 2;

  private Lifeline() {}

  /// The dialling side's end.
  static final class Near extends ChannelInboundHandlerAdapter {
    private final long session;
    private final Consumer<PeerKernel> kernel;
    private final Runnable gone;
    private boolean kept;

    /// @param kernel gets the peer's kernel, if it can be asked
    /// @param gone   run when the peer's process has ended
    Near(long session, Consumer<PeerKernel> kernel, Runnable gone) {
      this.session = session;
      this.kernel = kernel;
      this.gone = gone;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      ByteBuf greeting = ctx.alloc().buffer(BYTES).writeLong(GREETING).writeLong(session);
      ChannelFuture _ = ctx.writeAndFlush(greeting);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (!kept) {
        PeerSocket.of(ctx.channel()).ifPresent(this::prime);
      }
      kept = true;
      ((ByteBuf) message).release();
    }

    /// After greeting and answer the peer's kernel expects a dialogue, and holds back its next
    /// acknowledgement for 40 ms, however much later that is. It must not be one that matters.
    private void prime(PeerKernel peer) {
      peer.ask();
      kernel.accept(peer);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ChannelFuture _ = ctx.close(); // a reset is an end, too
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      if (kept) {
        gone.run();
      }
    }
  }

  /// Looks up the session of a lifeline that arrives.
  @FunctionalInterface
  interface Register {
    /// Runs `answer`, on any thread, if the session is established.
    void ask(long session, Runnable answer);
  }

  /// Comes before TLS on a connection that was made to us, and filters out lifelines.
  static final class Decoder extends ByteToMessageDecoder {
    private final Register register;
    private final IntPredicate keeper;
    private final InstantSource date;
    private final Runnable taken;

    /// @param date  told to those who ask for it
    /// @param taken run when the connection turns out to be a lifeline
    Decoder(Register register, IntPredicate keeper, InstantSource date, Runnable taken) {
      this.register = register;
      this.keeper = keeper;
      this.date = date;
      this.taken = taken;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) != 0) {
        ctx.pipeline().remove(this); // the bytes go on to TLS
        return;
      }
      if (in.readableBytes() < BYTES) {
        return;
      }
      boolean greeted = in.readLong() == GREETING;
      long session = in.readLong();
      in.skipBytes(in.readableBytes());
      if (!greeted) {
        ChannelFuture _ = ctx.close();
        return;
      }
      taken.run();
      if (session == CLOCK) {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, date.instant());
        ByteBuf answer = ctx.alloc().buffer(BYTES).writeLong(GREETING).writeLong(micros);
        ctx.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
        return;
      }
      register.ask(session, () -> ctx.executor().execute(() -> keep(ctx)));
    }

    private void keep(ChannelHandlerContext ctx) {
      Channel channel = ctx.channel();
      if (!channel.isActive()
          || !(channel instanceof UnixChannel unix)
          || !keeper.test(unix.fd().intValue())) {
        ChannelFuture _ = ctx.close();
        return;
      }
      // After a move from a dead path no end ever arrives, and the keeper's thread would stay.
      channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
      ctx.writeAndFlush(Unpooled.buffer(1).writeByte(KEPT))
          .addListener(_ -> {
            ChannelFuture _ = ctx.close();
          });
    }
  }
}
