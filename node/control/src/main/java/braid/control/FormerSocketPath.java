package braid.control;

import braid.port.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/// Keeps an earlier path of the control socket working, as a symbolic link. Access is still decided
/// by the socket and its directory. Any other file at that path is left alone.
///
/// @param former  where the link is made
/// @param current the socket that it stands for
record FormerSocketPath(Path former, Path current) {
  static final FormerSocketPath DEFAULT =
      new FormerSocketPath(ControlClient.BEFORE, ControlClient.DEFAULT);

  /// Makes the link if `socket` is the current path. A failure is logged: the socket itself works.
  void link(Path socket) {
    if (socket.equals(current) && !Files.exists(former, LinkOption.NOFOLLOW_LINKS)) {
      try {
        Files.createSymbolicLink(former, current);
      } catch (IOException e) {
        LoggerFactory.getLogger("braid.control")
            .info("{} cannot link to the control socket: {}", former, Failures.words(e));
      }
    }
  }

  /// Removes the link if `socket` is the current path, and the link leads there.
  void unlink(Path socket) throws IOException {
    if (socket.equals(current)
        && Files.isSymbolicLink(former)
        && Files.readSymbolicLink(former).equals(current)) {
      Files.delete(former);
    }
  }
}
