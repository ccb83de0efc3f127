package braid.bench;

import braid.guest.ssi.SsiStack;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.ssi.ip.IpConfig;
import braid.ssi.ip.SsiDatagramChannel;
import braid.ssi.ip.SsiEventLoop;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.uring.IoUringDatagramChannel;
import io.netty.channel.uring.IoUringIoHandler;
import java.nio.file.Path;
import java.util.List;

/// One Netty UDP echo on a stack, as a process that ends with its input.
final class UdpEchoServer extends SimpleChannelInboundHandler<DatagramPacket> {
  static final String ADDRESS = "198.18.0.1";
  static final int PORT = 7;

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket request) {
    var _ =
        context.write(
            new DatagramPacket(request.content().retain(), request.sender()),
            context.voidPromise());
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.flush();
  }

  /// Serves port 7, and prints `ready`.
  ///
  /// @param args the socket; `tap` for Netty's io_uring transport, or `host` for the IP host
  public static void main(String[] args) throws InterruptedException {
    Worker worker = new Worker("echo", Clock.SYSTEM, new IoUring(256), 0).start();
    SsiStack ssi =
        SsiStack.builder().sockets(List.of(Path.of(args[0]))).withOffloads().open(worker);
    Bootstrap bootstrap = new Bootstrap().handler(new UdpEchoServer());
    if (args[1].equals("tap")) {
      ssi.tap("ssi0", ADDRESS + "/24");
      bootstrap
          .group(new MultiThreadIoEventLoopGroup(1, IoUringIoHandler.newFactory()))
          .channel(IoUringDatagramChannel.class);
    } else {
      bootstrap
          .group(new SsiEventLoop(worker, ssi.host(IpConfig.of(ADDRESS + "/24"))))
          .channel(SsiDatagramChannel.class);
    }
    var _ = bootstrap.bind(PORT).sync();
    IO.println("ready");
    IO.readln();
    System.exit(0);
  }
}
