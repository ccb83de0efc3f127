package braid.bench;

import braid.pki.NodeIdentity;
import braid.pki.TlsFiles;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// What the fabric stands on, without the fabric: one end of a connection by Netty's io_uring, with
/// or without TLS, in a process of its own. It has no worker, no record and no frame to copy:
/// it shows what the libraries leave of plain TCP.
///
/// ```
///   sink   CERTIFICATES ADDRESS PORT tls|plain    discards at PORT, echoes at PORT + 1
///   source CERTIFICATES ADDRESS PORT tls|plain    then lines on standard input:
///          run BYTES MILLIS    writes as much as the socket takes, counted as frames of BYTES
///          ping MILLIS         64 bytes there and back, again and again
/// ```
/// The answers are those of [FabricPeer].
final class NettyPeer {
  private static final int PIECE = 256 << 10;
  private static final int READ_MIN = 2 << 10;
  private static final int PING_BYTES = 64;
  private static final int DIGITS = 3;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("bench-io", true), IoUringIoHandler.newFactory());
  private final String address;
  private final @Nullable SslContext tls;

  private NettyPeer(String address, @Nullable SslContext tls) {
    this.address = address;
    this.tls = tls;
  }

  /// See the class.
  public static void main(String[] args) throws IOException {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    boolean sink = args[0].equals("sink");
    NettyPeer peer =
        new NettyPeer(args[2], args[4].equals("tls") ? tls(Path.of(args[1]), sink) : null);
    int port = Integer.parseInt(args[3]);
    if (sink) {
      peer.sink(port, System.in);
    } else {
      peer.source(port, System.in);
    }
  }

  private static SslContext tls(Path certificates, boolean sink) throws SSLException {
    NodeIdentity own =
        NodeIdentity.load(TlsFiles.in(certificates, sink ? "b" : "a"), Instant.now());
    return (sink ? SslContextBuilder.forServer(own.keyManager()) : SslContextBuilder.forClient())
        .trustManager(own.trustManager(_ -> {}))
        .protocols("TLSv1.3")
        .endpointIdentificationAlgorithm(null)
        .build();
  }

  private void sink(int port, InputStream bench) throws IOException {
    listen(port, false);
    listen(port + 1, true);
    System.out.println("ready");
    bench.transferTo(OutputStream.nullOutputStream()); // until it closes our input
  }

  private void listen(int port, boolean echo) {
    new ServerBootstrap()
        .group(loop)
        .channel(IoUringServerSocketChannel.class)
        .childHandler(pipeline(() -> new Sink(echo)))
        .bind(address, port)
        .syncUninterruptibly();
  }

  private void source(int port, InputStream bench) throws IOException {
    Flood flood = new Flood();
    Pings pings = new Pings();
    Channel wide = connect(port, flood);
    Channel echoed = connect(port + 1, pings);
    System.out.println("ready");
    BufferedReader in = new BufferedReader(new InputStreamReader(bench, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", -1);
      System.out.println(
          switch (words[0]) {
            case "run" -> flood.run(wide, Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "ping" -> pings.run(echoed, Integer.parseInt(words[1]));
            default -> throw new IllegalArgumentException(line);
          });
    }
  }

  private Channel connect(int port, ChannelHandler end) {
    Channel channel =
        new Bootstrap()
            .group(loop)
            .channel(IoUringSocketChannel.class)
            .handler(pipeline(() -> end))
            .connect(address, port)
            .syncUninterruptibly()
            .channel();
    SslHandler cipher = channel.pipeline().get(SslHandler.class);
    if (cipher != null) {
      // With a piece to write before that, the handler spins and never reads the answer.
      cipher.handshakeFuture().syncUninterruptibly();
    }
    return channel;
  }

  private ChannelHandler pipeline(Supplier<ChannelHandler> end) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        channel
            .config()
            .setAllocator(PooledByteBufAllocator.DEFAULT)
            .setRecvByteBufAllocator(
                new AdaptiveRecvByteBufAllocator(READ_MIN, READ_MIN, 2 * PIECE))
            .setOption(ChannelOption.TCP_NODELAY, true);
        if (tls != null) {
          SslHandler cipher = tls.newHandler(channel.alloc());
          cipher.setWrapDataSize(PIECE);
          channel.pipeline().addLast(cipher);
        }
        channel.pipeline().addLast(end.get());
      }
    };
  }

  /// Whatever a buffer of that size happens to contain.
  private static ByteBuf bytes(Channel of, int count) {
    return of.alloc().buffer(count).writerIndex(count);
  }

  private static final class Sink extends ChannelInboundHandlerAdapter {
    private final boolean echo;

    Sink(boolean echo) {
      this.echo = echo;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      if (echo) {
        ChannelFuture _ = ctx.writeAndFlush(bytes, ctx.voidPromise());
      } else {
        ((ByteBuf) bytes).release();
      }
    }
  }

  private static final class Flood extends ChannelInboundHandlerAdapter {
    private static final int RAMP_MILLIS = 300;
    private static final int IN_FLIGHT = 3;

    private final AtomicLong written = new AtomicLong();
    private volatile boolean on;

    String run(Channel channel, int frameBytes, int millis) {
      on = true;
      for (int i = 0; i < IN_FLIGHT; i++) {
        send(channel);
      }
      Side.sleep(RAMP_MILLIS);
      long before = written.get();
      long began = System.nanoTime();
      Side.sleep(millis);
      long frames = (written.get() - before) / frameBytes;
      double seconds = (System.nanoTime() - began) / 1e9;
      on = false;
      return String.format(Locale.ROOT, "done frames=%d seconds=%.6f rtt_us=0", frames, seconds);
    }

    /// One piece, and the next when that has left.
    private void send(Channel channel) {
      channel
          .writeAndFlush(bytes(channel, PIECE))
          .addListener(left -> {
            if (on && left.isSuccess()) {
              written.addAndGet(PIECE);
              send(channel);
            }
          });
    }
  }

  /// The I/O thread's, except for [#run].
  private static final class Pings extends ChannelInboundHandlerAdapter {
    private final Histogram times = new Histogram(DIGITS);
    private CompletableFuture<String> done = new CompletableFuture<>();
    private long end;
    private long sentAt;
    private int missing;

    String run(Channel channel, int millis) {
      CompletableFuture<String> answer = new CompletableFuture<>();
      channel
          .eventLoop()
          .execute(() -> {
            done = answer;
            times.reset();
            end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            ping(channel);
          });
      return answer.join();
    }

    private void ping(Channel channel) {
      missing = PING_BYTES;
      sentAt = System.nanoTime();
      ChannelFuture _ = channel.writeAndFlush(bytes(channel, PING_BYTES), channel.voidPromise());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      missing -= bytes.readableBytes();
      bytes.release();
      if (missing > 0) {
        return;
      }
      long now = System.nanoTime();
      times.recordValue(now - sentAt);
      if (now < end) {
        ping(ctx.channel());
      } else {
        done.complete(RoundTrips.line(times));
      }
    }
  }
}
