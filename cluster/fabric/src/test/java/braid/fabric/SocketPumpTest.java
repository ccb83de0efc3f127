package braid.fabric;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The pump before a TLS handler that keeps what it is given, in virtual time.
class SocketPumpTest implements SocketPump.Owner {
  private static final int RING_BYTES = 1 << 20;

  private final Arena arena = Arena.ofConfined();
  private final Connection connection =
      new Connection(
          ring(),
          ring(),
          () -> {},
          new Connection.Peer(Set.of("b"), new InetSocketAddress(0)),
          () -> {});
  private final SocketPump pump = new SocketPump(this, null);
  private final Deque<ByteBuf> kept = new ArrayDeque<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();

  private final class Keeper extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      kept.add((ByteBuf) message);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {}
  }

  private ByteRing ring() {
    return new ByteRing(arena.allocate(RING_BYTES, 4096));
  }

  @Override
  public Connection open(Channel opened, Set<String> names, SocketAddress address) {
    return connection;
  }

  @Override
  public void failed(Channel failed, CloseReason why) {
    throw new AssertionError(why);
  }

  @BeforeEach
  void connect() throws NoSuchAlgorithmException {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    SslHandler tls = new SslHandler(engine);
    tls.setHandshakeTimeoutMillis(0);
    channel.freezeTime();
    channel.pipeline().addLast(tls, new Keeper(), pump);
    channel.pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
  }

  @AfterEach
  void close() {
    kept.forEach(ByteBuf::release);
    channel.pipeline().removeFirst();
    channel.finishAndReleaseAll();
    arena.close();
  }

  private void workerWrites(String text) {
    connection.outgoing().put(arena.allocateFrom(text).address(), text.length());
    connection.flush();
    pump.look();
  }

  private String tlsReleases() {
    ByteBuf bytes = kept.remove();
    String text = bytes.toString(US_ASCII);
    bytes.release();
    return text;
  }

  /// @return nanoseconds until the next timer, -1 without one
  private long aMillisecondPasses() {
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    return channel.runScheduledPendingTasks();
  }

  @Test
  void bytesBehindKeptOnesLeaveWithoutAnotherCallOfTheWorker() {
    workerWrites("first");
    workerWrites("second");
    assertThat(aMillisecondPasses()).isPositive();
    assertThat(kept).hasSize(1);
    assertThat(connection.outgoing().unread()).as("their place is not free").isEqualTo(11);

    assertThat(tlsReleases()).isEqualTo("first");
    assertThat(aMillisecondPasses()).isPositive();

    assertThat(tlsReleases()).isEqualTo("second");
    assertThat(aMillisecondPasses()).as("no timer is left").isEqualTo(-1);
    assertThat(connection.outgoing().unread()).isZero();
  }
}
