package braid.fabric;

import braid.fabric.shm.LanePair;
import braid.fabric.shm.SharedMemory;
import braid.fabric.shm.SharedMemory.Place;
import braid.kernel.process.Futex;
import braid.kernel.uring.IoUring;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Leads connections through the shared memory where both ends map the same. The TCP connection
/// then only wakes and ends.
///
/// **Thread**: the I/O threads.
final class MemoryLinks {
  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  private static final long KERNEL = kernel();

  private final SharedMemory memory;
  private final ShmSettings settings;
  private final WorkerSide side;
  private final long patienceNanos;

  /// Where the worker sleeps, if it can be woken there through memory.
  private final @Nullable IoUring ring;

  /// @param patienceNanos how long the other end may take to answer
  MemoryLinks(SharedMemory memory, ShmSettings settings, WorkerSide side, long patienceNanos) {
    this.memory = memory;
    this.settings = settings;
    this.side = side;
    IoUring waiter = side.ring();
    this.ring = waiter != null && !waiter.isFallback() && Futex.available() ? waiter : null;
    this.patienceNanos = patienceNanos;
  }

  /// Names the running kernel if the worker can be woken through memory, otherwise 0.
  private long ownKernel() {
    return ring == null ? 0 : KERNEL;
  }

  /// A number that this host has until its next start.
  private static long kernel() {
    try {
      return UUID.fromString(Files.readString(BOOT).strip()).getLeastSignificantBits();
    } catch (IOException | IllegalArgumentException _) {
      return 0;
    }
  }

  /// Asks the node at the other end of a connection that we made to use shared memory.
  ///
  /// @param node its name
  /// @param to   the connection, which no session has yet
  /// @param done gets null when a session can have it, or why it cannot
  void ask(Channel channel, String node, Connection to, Consumer<@Nullable CloseReason> done) {
    PeerTransport wanted = settings.to(node);
    if (wanted == PeerTransport.TCP) {
      done.accept(null);
      return;
    }
    Place own = memory.open();
    if (own == null) {
      done.accept(without(wanted, node, "this node has no room left in " + memory.path()));
      return;
    }
    ChannelHandlerContext pump = channel.pipeline().context(SocketPump.class);
    ShmHandshake.Asking asking =
        new ShmHandshake.Asking(
            new ShmHandshake.Words(null, own, ownKernel()),
            patienceNanos,
            words -> done.accept(answered(channel, node, to, own, words)));
    channel.pipeline().addBefore(pump.name(), null, asking);
  }

  private @Nullable CloseReason answered(
      Channel channel, String node, Connection to, Place own, ShmHandshake.@Nullable Words words) {
    if (words == null) {
      memory.close(own);
      return new CloseReason(
          FabricEvent.Kind.LOST, "the connection ended while the nodes looked for shared memory");
    }
    if (words.refusal() != null) {
      memory.close(own);
      return without(settings.to(node), node, node + " " + words.refusal().words);
    }
    if (link(channel, to, own, words)) {
      return null;
    }
    memory.close(own);
    return new CloseReason(
        FabricEvent.Kind.MISBEHAVED, "names shared memory that it does not write to");
  }

  private static @Nullable CloseReason without(PeerTransport wanted, String node, String why) {
    return wanted == PeerTransport.AUTO
        ? null
        : new CloseReason(
            FabricEvent.Kind.REFUSED,
            "no shared memory with " + node + ", and 'shm' is wanted: " + why);
  }

  /// Answers a node that asks.
  ShmHandshake.Words answer(Channel channel, Connection to, ShmHandshake.Words asked) {
    if (to.names().stream().anyMatch(node -> settings.to(node) == PeerTransport.TCP)) {
      return ShmHandshake.Words.refuse(ShmHandshake.Refusal.UNWANTED);
    }
    Place own = memory.open();
    if (own == null) {
      return ShmHandshake.Words.refuse(ShmHandshake.Refusal.FULL);
    }
    if (!link(channel, to, own, asked)) {
      memory.close(own);
      return ShmHandshake.Words.refuse(ShmHandshake.Refusal.OTHER);
    }
    return new ShmHandshake.Words(null, own, ownKernel());
  }

  /// Joins both lanes and gives them to the worker.
  private boolean link(Channel channel, Connection to, Place own, ShmHandshake.Words far) {
    LanePair lanes = memory.join(own, far.place());
    SocketPump pump = channel.pipeline().get(SocketPump.class);
    if (lanes == null || pump == null) {
      return false;
    }
    boolean oneKernel = far.kernel() != 0 && far.kernel() == ownKernel();
    Runnable wakePeer = oneKernel ? () -> wake(lanes) : () -> ring(channel);
    MemoryAlarm alarm = oneKernel && ring != null ? new MemoryAlarm(ring) : null;
    Runnable close =
        () -> {
          memory.close(own);
          ChannelFuture _ = channel.close();
        };
    SharedWire wire =
        new SharedWire(
            to,
            lanes,
            new SharedWire.Surroundings(wakePeer, side.waiter()::wake, close, memory::gone, alarm),
            side.clock());
    pump.share(wire);
    side.begin().accept(wire);
    return true;
  }

  private static void wake(LanePair lanes) {
    Futex.wake(lanes.newsAddress());
  }

  private static void ring(Channel channel) {
    channel
        .eventLoop()
        .execute(() -> {
          ChannelFuture _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
        });
  }
}
