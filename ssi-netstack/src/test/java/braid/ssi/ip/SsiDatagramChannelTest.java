package braid.ssi.ip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.port.Clock;
import braid.port.FramePool;
import braid.port.ParkWaiter;
import braid.port.Port;
import braid.port.Worker;
import braid.port.pipe.PipePort;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import java.lang.foreign.Arena;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Netty programs on two IP hosts, which a short pipe joins.
@Timeout(60)
class SsiDatagramChannelTest {
  private final Worker worker = new Worker("hosts", Clock.SYSTEM, new ParkWaiter(), 0).start();
  private final PipePort pipe = new PipePort("server", "client", 16);
  private final List<FramePool> pools = new ArrayList<>();
  private final UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false);
  private final SsiEventLoop server = loop(pipe, 1);
  private final SsiEventLoop client = loop(pipe.far(), 2);

  /// The texts and the errors that have reached a [Recorder].
  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

  private SsiEventLoop loop(Port port, int number) {
    FramePool pool =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(64, 2048), 64), 2048, 0);
    pools.add(pool);
    IpConfig config = IpConfig.of("10.0.0." + number + "/24", "fd00::" + number + "/64");
    var random = new SplittableRandom(number);
    IpHost host =
        new IpHost(
            config, port, pool, 0x0200_0000_0000L + number, () -> 1500, worker.clock(), random);
    worker.run(() -> worker.add(host));
    return new SsiEventLoop(worker, host);
  }

  @AfterEach
  void nothingLeaks() throws InterruptedException {
    server.shutdownGracefully().sync();
    client.shutdownGracefully().sync();
    worker.close();
    server.host.close();
    client.host.close();
    pipe.drain();
    assertThat(worker.failure()).isNull();
    assertThat(pools).allMatch(FramePool::balanced);
    assertThat(buffers.metric().usedHeapMemory() + buffers.metric().usedDirectMemory()).isZero();
  }

  private final class Recorder extends SimpleChannelInboundHandler<DatagramPacket> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      events.add(worker.owns() ? packet.content().toString(UTF_8) : "not on the worker");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      events.add(cause);
    }
  }

  /// It flushes only at the end of a batch, as Netty's own examples do.
  private static final class Echo extends SimpleChannelInboundHandler<DatagramPacket> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      context.write(new DatagramPacket(packet.content().retain(), packet.sender()));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }
  }

  private Bootstrap on(SsiEventLoop group, ChannelHandler handler) {
    return new Bootstrap()
        .group(group)
        .channel(SsiDatagramChannel.class)
        .option(ChannelOption.ALLOCATOR, buffers)
        .handler(handler);
  }

  private Channel bound(SsiEventLoop group, ChannelHandler handler, int port) {
    return on(group, handler).bind(port).syncUninterruptibly().channel();
  }

  private ByteBuf text(String text) {
    return buffers.buffer().writeBytes(text.getBytes(UTF_8));
  }

  private ChannelFuture send(Channel from, String text, String address, int port) {
    var to = new InetSocketAddress(InetAddress.ofLiteral(address), port);
    return from.writeAndFlush(new DatagramPacket(text(text), to)).awaitUninterruptibly();
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 1472", "fd00::1, 1452"})
  void aDatagramUpToTheMtuComesBackAndALongerOneFailsItsWrite(String address, int most)
      throws InterruptedException {
    bound(server, new Echo(), 7);
    Channel channel = bound(client, new Recorder(), 0);

    assertThat(send(channel, "x".repeat(most + 1), address, 7).cause())
        .hasMessageContaining(most + " fit");
    for (String text : List.of("x".repeat(most), "", "odd")) {
      send(channel, text, address, 7).sync();
      assertThat(events.take()).isEqualTo(text);
    }
  }

  @Test
  void writesBeyondThePortsRoomWaitAndKeepTheirOrder() throws InterruptedException {
    bound(server, new Echo(), 7);
    Channel channel = on(client, new Recorder()).connect("10.0.0.1", 7).sync().channel();
    channel.writeAndFlush(text("resolved"));
    events.take();

    for (int i = 0; i < 5000; i++) {
      channel.write(text("" + i));
    }
    channel.flush();

    for (int i = 0; i < 5000; i++) {
      assertThat(events.take()).isEqualTo("" + i);
    }
  }

  @Test
  void writesFailWhenThePortHasHadNoRoomForASecond() throws InterruptedException {
    Channel channel =
        on(client, new Recorder())
            .option(ChannelOption.SO_BROADCAST, true)
            .bind(0)
            .sync()
            .channel();
    worker.run(server.host::close);

    ChannelFuture last = send(channel, "x", "10.0.0.255", 7);
    for (int i = 0; i < 16 && last.isSuccess(); i++) {
      last = send(channel, "x", "10.0.0.255", 7);
    }

    assertThat(last.cause()).hasMessageContaining("no room");
    assertThat(channel.isActive()).isTrue();
  }

  @Test
  void eachMistakeFailsItsOwnCall() {
    DatagramChannel channel = (DatagramChannel) bound(client, new Recorder(), 7);

    assertThat(send(channel, "x", "192.0.2.1", 7).cause()).hasMessageContaining("no route");
    assertThat(send(channel, "x", "10.0.0.255", 7).cause()).hasMessageContaining("SO_BROADCAST");
    assertThat(send(channel, "x", "10.0.0.2", 7).cause()).hasMessageContaining("only other hosts");
    assertThat(channel.writeAndFlush("x").awaitUninterruptibly().cause())
        .hasMessageContaining("DatagramPacket");
    assertThat(channel.writeAndFlush(Unpooled.EMPTY_BUFFER).awaitUninterruptibly().cause())
        .isNotNull();
    assertThat(channel.joinGroup(InetAddress.ofLiteral("224.0.0.9")).cause())
        .hasMessageContaining("TAP");
    assertThatThrownBy(() -> bound(client, new Recorder(), 7)).isInstanceOf(BindException.class);
    assertThatThrownBy(() -> on(client, new Recorder()).bind("10.0.0.9", 8).sync())
        .hasMessageContaining("lacks that address");
    assertThat(channel.isActive()).isTrue();
    channel.close().syncUninterruptibly();
    assertThat(bound(client, new Recorder(), 7).isActive()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 10.0.0.2", "fd00::1, fd00::2"})
  void aConnectedChannelHearsOnlyItsPeerAndLearnsOfAClosedPort(String peer, String own)
      throws InterruptedException {
    Channel channel = on(client, new Recorder()).localAddress(8).connect(peer, 7).sync().channel();
    channel.writeAndFlush(text("x"));
    assertThat(events.take()).isInstanceOf(PortUnreachableException.class);

    send(bound(server, new Echo(), 9), "stranger", own, 8);
    send(bound(server, new Echo(), 7), "peer", own, 8);

    assertThat(events.take()).isEqualTo("peer");
  }

  @Test
  void aChannelThatDoesNotReadKeepsItsBufferAndCountsTheRest() throws InterruptedException {
    Channel slow =
        on(server, new Recorder())
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.SO_RCVBUF, 700)
            .bind(7)
            .sync()
            .channel();
    Channel channel = bound(client, new Echo(), 0);
    for (int i = 0; i < 5; i++) {
      send(channel, "" + i, "10.0.0.1", 7);
    }
    await().until(() -> pipe.counters().shared("rx_drop_ip_socket_full").get() == 2);
    assertThat(events).isEmpty();

    slow.read();

    assertThat(events.take()).isEqualTo("0");
    assertThat(server.submit(() -> events.size()).syncUninterruptibly().getNow()).isZero();
    slow.config().setAutoRead(true);
    assertThat(List.of(events.take(), events.take())).containsExactly("1", "2");
  }

  @Test
  void scheduledTasksWakeTheWorkerAndOneThatThrowsDoesNotEndIt() throws Exception {
    server.execute(() -> {
      throw new IllegalStateException("planted");
    });
    var never = server.schedule(() -> {}, Long.MAX_VALUE, SECONDS);

    assertThat(server.schedule(worker::owns, 30, MILLISECONDS).get()).isTrue();
    assertThat(never.isDone()).isFalse();
  }

  @Test
  void aProgramThatWaitsForAChannelLearnsOfItsWorkersEnd() throws InterruptedException {
    Channel channel = bound(server, new Echo(), 7);

    worker.close();
    server.host.close();

    assertThat(channel.closeFuture().isSuccess()).isTrue();
    assertThat(channel.isOpen()).isFalse();
    assertThat(server.terminationFuture().isSuccess()).isTrue();
  }

  @Test
  void theEndOfItsLoopOrItsHostClosesAChannel() throws InterruptedException {
    Channel first = bound(server, new Echo(), 7);
    Channel second = bound(client, new Echo(), 7);

    server.shutdownGracefully().sync();
    worker.run(client.host::close);

    assertThat(first.closeFuture().isDone() && second.closeFuture().isDone()).isTrue();
    assertThatThrownBy(() -> server.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
    assertThatThrownBy(() -> bound(client, new Echo(), 7)).hasMessageContaining("host is closed");
  }

  @Test
  void afterTheWorkersEndABindFailsInsteadOfWaiting() {
    worker.close();

    assertThat(on(server, new Echo()).bind(7).cause()).hasMessageContaining("worker has ended");
  }
}
