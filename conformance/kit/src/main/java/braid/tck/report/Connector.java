package braid.tck.report;

import braid.kernel.socket.UnixSocket;
import java.nio.file.Path;

/// How a session with a back-end begins.
@FunctionalInterface
public interface Connector {
  /// The back-end listens.
  Connector DIRECT = (socket, _) -> UnixSocket.connect(socket);

  /// Begins one.
  ///
  /// @throws braid.kernel.LinuxException when there is no back-end
  UnixSocket open(Path socket, int patienceMillis);
}
