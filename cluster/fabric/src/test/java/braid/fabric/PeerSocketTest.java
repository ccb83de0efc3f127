package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.uring.IoUring;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A kernel answers for a process that does nothing, not even accept the connection.
class PeerSocketTest {
  private static Optional<PeerKernel> answers(TransportKind kind, boolean jam) throws IOException {
    Transport transport = Transport.open(kind, 1, () -> {});
    try (ServerSocket idle = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      idle.setReceiveBufferSize(4 << 10);
      Channel channel =
          new Bootstrap()
              .group(transport.group())
              .channel(transport.socket())
              .handler(new ChannelInboundHandlerAdapter())
              .connect(idle.getLocalSocketAddress())
              .syncUninterruptibly()
              .channel();
      Optional<PeerKernel> kernel = PeerSocket.of(channel);
      kernel.ifPresent(peer -> {
        assertThat(on(channel, peer)).as("before it was asked").isFalse();
        for (int i = 0; i < 5; i++) {
          channel.eventLoop().submit(peer::ask).syncUninterruptibly();
          TestNode.eventually(() -> on(channel, peer));
        }
        if (jam) {
          jam(channel, peer);
        }
      });
      channel.close().syncUninterruptibly();
      kernel.ifPresent(peer -> assertThat(on(channel, peer)).as("without it").isFalse());
      return kernel;
    } finally {
      transport.group().shutdownGracefully();
    }
  }

  /// Closes the peer's window: then nothing is in flight and a byte stays here, as without a route.
  private static void jam(Channel channel, PeerKernel peer) {
    channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[32 << 10])).syncUninterruptibly();
    TestNode.eventually(() -> ((EpollSocketChannel) channel).tcpInfo().unacked() == 0);
    channel.eventLoop().submit(peer::ask).syncUninterruptibly();
    assertThat(on(channel, peer)).isFalse();
  }

  @Test
  void aByteThatCannotLeaveIsNotAnswered() throws IOException {
    assertThat(answers(TransportKind.EPOLL, true)).isPresent();
  }

  private static boolean on(Channel channel, PeerKernel peer) {
    return channel.eventLoop().submit(peer::answered).syncUninterruptibly().getNow();
  }

  @ParameterizedTest
  @EnumSource(names = {"IO_URING", "EPOLL"})
  void itIsAskedThroughTcp(TransportKind kind) throws IOException {
    if (kind == TransportKind.IO_URING) {
      // Unlike Netty's, this ring's refusal skips the test.
      new IoUring(16).close();
    }
    assertThat(answers(kind, false)).isPresent();
  }

  @Test
  void theJdksSocketsDoNotTell() throws IOException {
    assertThat(answers(TransportKind.NIO, false)).isEmpty();
  }
}
