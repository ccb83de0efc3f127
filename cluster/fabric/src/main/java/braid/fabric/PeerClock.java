package braid.fabric;

import braid.port.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Asks at a node's fabric port what time it is there. That also shows whether a node listens at
/// all; it needs no certificate and leaves no trace in the other node's log. Any thread.
///
/// @param clock measures how long the answer takes
/// @param date  what is compared with the other node's
public record PeerClock(Clock clock, InstantSource date) {
  /// Of this machine.
  public static final PeerClock SYSTEM = new PeerClock(Clock.SYSTEM, InstantSource.system());

  /// What came back.
  ///
  /// @param ahead of the other node's clock before ours; negative when it is behind
  /// @param round from the question to the answer: `ahead` is right to half of this
  public record Answer(Duration ahead, Duration round) {}

  /// The fastest of a few answers says most about the clocks.
  private static final int TIMES = 3;

  /// Connects, asks, and hangs up, a few times.
  ///
  /// @param patience for each connection, and again for the answer
  /// @return null when what listens there gave no such answer: it is another program
  /// @throws IOException when no connection could be made
  public @Nullable Answer ask(InetSocketAddress at, Duration patience) throws IOException {
    Answer best = once(at, patience);
    for (int i = 1; i < TIMES && best != null; i++) {
      Answer next = once(at, patience);
      if (next != null && next.round.compareTo(best.round) < 0) {
        best = next;
      }
    }
    return best;
  }

  private @Nullable Answer once(InetSocketAddress at, Duration patience) throws IOException {
    int millis = Math.toIntExact(patience.toMillis());
    try (Socket socket = new Socket()) {
      socket.connect(at, millis);
      socket.setSoTimeout(millis);
      return ask(socket);
    }
  }

  private @Nullable Answer ask(Socket socket) throws IOException {
    ByteBuffer question =
        ByteBuffer.allocate(Lifeline.BYTES).putLong(Lifeline.GREETING).putLong(Lifeline.CLOCK);
    Instant here = date.instant();
    long asked = clock.nanos();
    try {
      socket.getOutputStream().write(question.array());
      ByteBuffer answer = ByteBuffer.wrap(socket.getInputStream().readNBytes(Lifeline.BYTES));
      Duration round = Duration.ofNanos(clock.nanos() - asked);
      if (answer.remaining() < Lifeline.BYTES || answer.getLong() != Lifeline.GREETING) {
        return null;
      }
      Instant there = Instant.EPOCH.plus(answer.getLong(), ChronoUnit.MICROS);
      return new Answer(Duration.between(here.plus(round.dividedBy(2)), there), round);
    } catch (SocketTimeoutException | SocketException _) {
      return null;
    }
  }
}
