package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Fd;
import braid.kernel.Poll;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A connection that outlives its descriptor here, and not this process.
@Timeout(60)
class FastCloseConnectionTest {
  private final List<Fd> fds = new ArrayList<>();

  @Test
  void itOutlivesItsDescriptorUntilThePeerCloses() throws InterruptedException {
    List<UnixSocket> pair = UnixSocket.pair();
    UnixSocket peer = pair.getFirst();
    assertThat(FastCloseConnection.keep(pair.getLast().fd().number(), "kept-test")).isTrue();
    pair.getLast().close();
    assertThat(Poll.readable(peer.fd(), 100)).as("no end in sight").isFalse();
    Thread keeper = keeper();
    assertThat(keeper).isNotNull();
    peer.close();
    keeper.join();
  }

  @Test
  void whatIsSaidIsReadAndIgnored() {
    List<UnixSocket> pair = UnixSocket.pair();
    UnixSocket peer = pair.getFirst();
    assertThat(FastCloseConnection.keep(pair.getLast().fd().number(), "kept-talk")).isTrue();
    pair.getLast().close();
    try (Arena arena = Arena.ofConfined()) {
      // More than a socket holds unread.
      for (int i = 0; i < 10_000; i++) {
        peer.send(arena.allocate(100), List.of());
      }
      assertThat(Poll.readable(peer.fd(), 0)).as("an end").isFalse();
    }
    peer.close();
  }

  /// As in a node with several hundred guests.
  @Test
  void itKeepsNoOtherConnectionOpenHoweverHighItsNumber() {
    List<UnixSocket> pair = UnixSocket.pair();
    do {
      fds.add(pair.getFirst().fd().duplicate());
    } while (fds.getLast().number() < 5000);
    List<UnixSocket> other = UnixSocket.pair();
    assertThat(FastCloseConnection.keep(pair.getLast().fd().number(), "kept-high")).isTrue();
    other.getLast().close();
    boolean ended = Poll.readable(other.getFirst().fd(), 10_000);
    fds.forEach(Fd::close);
    pair.forEach(UnixSocket::close);
    other.getFirst().close();
    assertThat(ended).isTrue();
  }

  private static Thread keeper() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("kept-test"))
        .findFirst()
        .orElse(null);
  }

  /// The other process: connects, keeps, closes its own descriptor, waits to be killed.
  static final class Other {
    private Other() {}

    public static void main(String[] args) throws IOException {
      UnixSocket socket = UnixSocket.connect(Path.of(args[0]));
      boolean kept = FastCloseConnection.keep(socket.fd().number(), "kept");
      socket.close();
      System.out.println(kept);
      // Nothing comes: it waits to be killed, and ends with the test whatever happens there.
      System.in.read();
    }
  }

  @Test
  @Tag("real")
  void itEndsWithAProcessThatIsKilled(@TempDir Path folder) throws IOException {
    Path at = folder.resolve("s");
    try (UnixListener server = UnixListener.listen(at)) {
      Process other =
          new ProcessBuilder(
                  ProcessHandle.current().info().command().orElseThrow(),
                  "--enable-native-access=ALL-UNNAMED",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Other.class.getName(),
                  at.toString())
              .redirectErrorStream(true)
              .start();
      UnixSocket peer = server.accept();
      assertThat(other.inputReader().readLine()).isEqualTo("true");
      assertThat(Poll.readable(peer.fd(), 100)).isFalse();
      other.destroyForcibly();
      assertThat(Poll.readable(peer.fd(), 10_000)).isTrue();
      try (Arena arena = Arena.ofConfined()) {
        assertThat(peer.receive(arena.allocate(1), fds)).isEqualTo(UnixSocket.END);
      }
      peer.close();
      assertThat(Files.exists(at)).isTrue();
    }
  }
}
