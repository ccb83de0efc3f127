package braid.vm.cluster;

import braid.guest.ssi.SsiStack;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.ssi.BondMode;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A Netty HTTP server on a stack's TAP; its arguments are the sockets. A request gets chunks of
/// seeded bytes. The first line of its input makes the stack pool, and the second ends the download.
final class TapHttpServer extends SimpleChannelInboundHandler<HttpRequest> {
  static final int CHUNK_BYTES = 32_768;
  private static volatile boolean ending;

  private final Random random = new Random(1);
  private int chunks;

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpUtil.setTransferEncodingChunked(response, true);
    context.write(response);
    sendMore(context);
  }

  private void sendMore(ChannelHandlerContext context) {
    if (ending) {
      context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
      IO.println("sent " + chunks + " chunks");
      return;
    }
    byte[] chunk = new byte[CHUNK_BYTES];
    random.nextBytes(chunk);
    chunks++;
    context
        .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(chunk)))
        .addListener(
            _ -> context.executor().schedule(() -> sendMore(context), 50, TimeUnit.MILLISECONDS));
  }

  public static void main(String[] sockets) throws InterruptedException {
    Worker worker = new Worker("http", Clock.SYSTEM, IoUring.withFallback(256), 0).start();
    SsiStack ssi =
        SsiStack.builder().sockets(Stream.of(sockets).map(Path::of).toList()).open(worker);
    ssi.tap("ssi0", "10.77.0.50/24");
    new ServerBootstrap()
        .group(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()))
        .channel(NioServerSocketChannel.class)
        .childOption(ChannelOption.SO_SNDBUF, 4 * CHUNK_BYTES)
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new HttpServerCodec(), new TapHttpServer());
              }
            })
        .bind(80)
        .sync();
    ssi.onChange(System.out::println);
    IO.readln();
    ssi.mode(BondMode.BALANCE_ALB);
    IO.readln();
    ending = true;
  }
}
