package braid.fabric;

import braid.fabric.shm.SharedMemory.Place;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// How two nodes find out, inside TLS and before the first record, whether they map the same
/// memory: the side that dialled names a lane of its own and what stands in it, the other side
/// looks there and does the same.
/// ```
///  0 u8 9: no first record of a connection has this type    1 u8 0, or why not    2 u16 0
///  4 u32 bytes that follow: 24
///  8 u32 part             12 u32 lane              16 u64 tag
/// 24 u64 the kernel by which this side can be woken through the memory, 0 for none
/// ```
/// After that the connection carries single bytes without a meaning: each ends the sleep of the
/// other side's worker. **Thread**: the channel's I/O thread.
final class ShmHandshake {
  private static final int TYPE = 9;
  private static final int BYTES = 32;

  private ShmHandshake() {}

  /// Why the other side does not share memory.
  enum Refusal {
    NONE(1, "shares no memory"),
    OTHER(2, "has other memory at that place: both nodes need the same file"),
    FULL(3, "has no room left in the shared memory"),
    UNWANTED(4, "is configured to use TCP with this node");

    private final int code;
    final String words;

    Refusal(int code, String words) {
      this.code = code;
      this.words = words;
    }
  }

  /// One side's words.
  ///
  /// @param refusal null when it shares memory
  /// @param place   its lane
  /// @param kernel  see above
  record Words(@Nullable Refusal refusal, Place place, long kernel) {
    static Words refuse(Refusal why) {
      return new Words(why, new Place(0, 0, 0), 0);
    }

    private static Words read(ByteBuf in) {
      int code = in.skipBytes(1).readUnsignedByte();
      Refusal[] all = Refusal.values();
      in.skipBytes(6);
      Place place = new Place(in.readIntLE(), in.readIntLE(), in.readLongLE());
      long kernel = in.readLongLE();
      return new Words(code == 0 ? null : all[Math.min(code, all.length) - 1], place, kernel);
    }

    private ChannelFuture write(ChannelHandlerContext to) {
      ByteBuf out = to.alloc().buffer(BYTES);
      out.writeByte(TYPE).writeByte(refusal == null ? 0 : refusal.code).writeShort(0);
      out.writeIntLE(BYTES - 8).writeIntLE(place.part()).writeIntLE(place.lane());
      out.writeLongLE(place.tag()).writeLongLE(kernel);
      return to.writeAndFlush(out);
    }
  }

  /// The side that dialled: asks, and holds everything else up until the answer.
  static final class Asking extends ByteToMessageDecoder {
    private final Words question;
    private final long patienceNanos;
    private final Consumer<@Nullable Words> answer;
    private @Nullable Future<?> limit;
    private boolean done;

    /// @param answer gets it, or null when the connection ends without one
    Asking(Words question, long patienceNanos, Consumer<@Nullable Words> answer) {
      this.question = question;
      this.patienceNanos = patienceNanos;
      this.answer = answer;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ChannelFuture _ = question.write(ctx);
      Runnable giveUp =
          () -> {
            ChannelFuture _ = ctx.close();
          };
      limit = ctx.executor().schedule(giveUp, patienceNanos, TimeUnit.NANOSECONDS);
    }

    private void answered(@Nullable Words words) {
      if (!done) {
        done = true;
        if (limit != null) {
          limit.cancel(false);
        }
        answer.accept(words);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.readableBytes() >= BYTES) {
        answered(in.getByte(in.readerIndex()) == TYPE ? Words.read(in) : null);
        ctx.pipeline().remove(this);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
      answered(null);
      super.channelInactive(ctx);
    }
  }

  /// The side that was dialled: answers if it is asked.
  static final class Answering extends ByteToMessageDecoder {
    private final UnaryOperator<Words> answer;

    Answering(UnaryOperator<Words> answer) {
      this.answer = answer;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) != TYPE) {
        ctx.pipeline().remove(this); // a record
      } else if (in.readableBytes() >= BYTES) {
        ChannelFuture _ = answer.apply(Words.read(in)).write(ctx);
        ctx.pipeline().remove(this);
      }
    }
  }
}
