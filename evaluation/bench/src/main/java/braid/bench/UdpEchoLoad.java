package braid.bench;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.FramePool;
import braid.port.Worker;
import braid.ssi.ip.IpConfig;
import braid.ssi.ip.IpHost;
import braid.ssi.ip.SsiDatagramChannel;
import braid.ssi.ip.SsiEventLoop;
import braid.vm.Deadline;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// A device that keeps 64 requests of 64 bytes on their way to a [UdpEchoServer], and counts the
/// right answers. Its handler runs on its own worker.
final class UdpEchoLoad extends SimpleChannelInboundHandler<DatagramPacket>
    implements AutoCloseable {
  private static final int WINDOW = 64;
  private static final long MAC = 0x0200_0000_0001L;

  private final ByteBuf request = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(new byte[64]));
  private final Worker worker;
  private final VhostUserEndpoint endpoint;
  private final Channel channel;
  private boolean running;
  private long answers;
  private long answersAtCheck;

  UdpEchoLoad(Path socket) {
    IoUring ring = new IoUring(64);
    worker = new Worker("load", Clock.SYSTEM, ring, 0);
    VhostNetDevice device = new VhostNetDevice("load", worker.clock(), ring);
    var pool = new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(256, 2048), 64), 2048, 0);
    var config = IpConfig.of("198.18.0.2/24");
    var host =
        new IpHost(
            config,
            device.port(),
            pool,
            MAC + 1,
            () -> 1500,
            worker.clock(),
            new SplittableRandom(1));
    worker.add(host);
    var settings =
        new VhostUserEndpoint.Settings(
            "load", socket, false, NetDevice.of(MAC, 1500).withOffloads());
    endpoint = new VhostUserEndpoint(settings, device, worker, Clock.SYSTEM, () -> false);
    worker.start();
    endpoint.start();
    channel =
        new Bootstrap()
            .group(new SsiEventLoop(worker, host))
            .channel(SsiDatagramChannel.class)
            .handler(this)
            .connect(UdpEchoServer.ADDRESS, UdpEchoServer.PORT)
            .syncUninterruptibly()
            .channel();
    var _ =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(this::replaceLost, 0, 100, TimeUnit.MILLISECONDS);
  }

  /// Sends for so long, and returns the number of answers.
  long run(Duration time) {
    long before =
        worker.call(() -> {
          running = true;
          fill();
          return answers;
        });
    Deadline.pause(time);
    return worker.call(() -> {
      running = false;
      return answers - before;
    });
  }

  private void replaceLost() {
    if (running && answers == answersAtCheck) {
      fill();
    }
    answersAtCheck = answers;
  }

  private void fill() {
    for (int i = 0; i < WINDOW; i++) {
      var _ = channel.write(request, channel.voidPromise());
    }
    channel.flush();
    answersAtCheck = -1;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket answer) {
    if (running && answer.content().equals(request)) {
      answers++;
      var _ = context.write(request, context.voidPromise());
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.flush();
  }

  @Override
  public void close() {
    endpoint.close();
    worker.close();
  }
}
