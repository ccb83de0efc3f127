package braid.fabric;

import braid.port.thread.Threads;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Netty's classes for one [TransportKind].
///
/// @param kind   never AUTO
/// @param group  the I/O threads
/// @param socket of connections that we make
/// @param server that accepts
record Transport(
    TransportKind kind,
    EventLoopGroup group,
    Class<? extends Channel> socket,
    Class<? extends ServerChannel> server) {
  /// With fewer, an I/O thread takes turns with the worker and the guests, and each turn costs more
  /// than its cipher.
  private static final int ENOUGH_PROCESSORS = 4;

  static {
    // Netty would take a stack trace for one buffer in 128, on the way of the frames.
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  /// What `wanted` means here; never AUTO.
  ///
  /// @param obstacle   why the worker cannot carry bytes, null if it can
  /// @param processors that this process may use
  /// @throws FabricException when the worker is wanted in spite of an obstacle
  static TransportKind choose(TransportKind wanted, @Nullable String obstacle, int processors) {
    if (wanted == TransportKind.WORKER && obstacle != null) {
      throw new FabricException(
          "fabric transport worker does not work on this machine: " + obstacle + ". Use auto",
          null);
    }
    if (wanted != TransportKind.AUTO) {
      return wanted;
    }
    return obstacle == null && processors < ENOUGH_PROCESSORS ? TransportKind.WORKER : best();
  }

  /// Starts `threads` I/O threads.
  ///
  /// @param kind  as [#choose] gave it
  /// @param start run by each of them before anything else
  /// @throws FabricException when the kernel lacks what `kind` needs
  static Transport open(TransportKind kind, int threads, Runnable start) {
    return switch (kind) {
      case IO_URING -> {
        require(IoUring.unavailabilityCause(), kind);
        yield new Transport(
            kind,
            group(threads, start, IoUringIoHandler.newFactory()),
            IoUringSocketChannel.class,
            IoUringServerSocketChannel.class);
      }
      case EPOLL, WORKER -> {
        require(Epoll.unavailabilityCause(), kind);
        yield new Transport(
            kind,
            group(threads, start, EpollIoHandler.newFactory()),
            EpollSocketChannel.class,
            EpollServerSocketChannel.class);
      }
      case NIO, AUTO ->
          new Transport(
              TransportKind.NIO,
              group(threads, start, NioIoHandler.newFactory()),
              NioSocketChannel.class,
              NioServerSocketChannel.class);
    };
  }

  private static TransportKind best() {
    if (IoUring.isAvailable()) {
      return TransportKind.IO_URING;
    }
    return Epoll.isAvailable() ? TransportKind.EPOLL : TransportKind.NIO;
  }

  private static void require(@Nullable Throwable missing, TransportKind kind) {
    if (missing != null) {
      throw new FabricException(
          "fabric transport "
              + kind
              + " does not work on this machine (its kernel or container lacks it). Use auto",
          missing);
    }
  }

  private static EventLoopGroup group(int threads, Runnable start, IoHandlerFactory factory) {
    ThreadFactory plain = new DefaultThreadFactory("braid-fabric", true);
    ThreadFactory started = loop -> plain.newThread(Threads.watched(() -> begin(start, loop)));
    return new MultiThreadIoEventLoopGroup(threads, started, factory);
  }

  private static void begin(Runnable start, Runnable loop) {
    start.run();
    loop.run();
  }
}
