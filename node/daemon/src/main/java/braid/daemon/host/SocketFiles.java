package braid.daemon.host;

import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;

/// Looks at Unix sockets without using them.
public final class SocketFiles {
  private static final int TYPE = 0xf000;
  private static final int SOCKET = 0xc000;

  /// How long a killed process may still have one of its sockets, on a busy machine.
  private static final Duration ENDING = Duration.ofMillis(200);

  private SocketFiles() {}

  /// There is a socket, whether a process listens or not.
  public static boolean isSocket(Path path) {
    try {
      int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
      return (mode & TYPE) == SOCKET;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /// A process accepts connections there, and is not about to end: one that was killed closes its
  /// sockets one after the other, and the node after it must not stumble over the last.
  static boolean taken(Path path) {
    try (UnixSocket probe = UnixSocket.connect(path).timeouts(ENDING, ENDING);
        Arena arena = Arena.ofConfined()) {
      boolean ended = probe.receive(arena.allocate(1), new ArrayList<>()) == UnixSocket.END;
      return !ended || answers(path);
    } catch (LinuxException | IllegalArgumentException _) {
      return false;
    }
  }

  /// A process accepts connections there.
  public static boolean answers(Path path) {
    try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      return true;
    } catch (IOException | IllegalArgumentException e) {
      return false;
    }
  }
}
