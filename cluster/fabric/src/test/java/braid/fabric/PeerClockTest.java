package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.Clock;
import braid.port.pipe.LoopbackPorts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A question to a fabric port, and to ports that are none.
class PeerClockTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void aNodeTellsItsTime(@TempDir Path directory) throws IOException {
    Pki pki = new Pki(directory, "braid");
    try (TestNode b = new TestNode("b", pki.issue("b"), TransportKind.AUTO, true)) {
      PeerClock slow = new PeerClock(Clock.SYSTEM, () -> Instant.now().minus(Duration.ofDays(3)));
      PeerClock.Answer answer = slow.ask(b.fabric.address(), PATIENCE);
      assertThat(answer).isNotNull();
      assertThat(answer.round()).isPositive();
      assertThat(answer.ahead().plusHours(1).toDays()).isEqualTo(3);
    }
  }

  @Test
  void theQuestionIsNoPeerThatFailed() {
    AtomicBoolean taken = new AtomicBoolean();
    EmbeddedChannel channel =
        new EmbeddedChannel(
            new Lifeline.Decoder(
                (_, _) -> {
                  throw new AssertionError("no session is asked for");
                },
                _ -> false,
                () -> Instant.ofEpochSecond(5),
                () -> taken.set(true)));
    channel.writeInbound(
        Unpooled.buffer(Lifeline.BYTES).writeLong(Lifeline.GREETING).writeLong(Lifeline.CLOCK));
    ByteBuf answer = channel.readOutbound();
    assertThat(answer.readLong()).isEqualTo(Lifeline.GREETING);
    assertThat(answer.readLong()).isEqualTo(5_000_000);
    answer.release();
    assertThat(taken).isTrue();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void anotherProgramIsTold() throws IOException, InterruptedException {
    for (String greeting : new String[] {"", "SSH-2.0-OpenSSH_9.2p1 Debian-2\r\n"}) {
      try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        Thread there =
            Thread.startVirtualThread(() -> {
              try (Socket socket = other.accept()) {
                socket.getOutputStream().write(greeting.getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream().readNBytes(Lifeline.BYTES);
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
        assertThat(PeerClock.SYSTEM.ask(address(other), PATIENCE)).isNull();
        there.join();
      }
    }
  }

  @Test
  void whereNobodyListensTheConnectionFails() {
    InetSocketAddress nobody =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), LoopbackPorts.reserve());
    assertThatThrownBy(() -> PeerClock.SYSTEM.ask(nobody, PATIENCE))
        .isInstanceOf(ConnectException.class);
  }

  private static InetSocketAddress address(ServerSocket of) {
    return (InetSocketAddress) of.getLocalSocketAddress();
  }
}
