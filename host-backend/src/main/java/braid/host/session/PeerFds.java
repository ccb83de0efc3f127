package braid.host.session;

import braid.kernel.Fd;
import braid.kernel.socket.UnixSocket;
import braid.virtio.ProtocolException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the kind of the descriptors that a front-end sent, before they are used.
///
/// Each function takes its descriptor out of the message's list, and the rest of the list is
/// closed; after an exception it is still in the list.
final class PeerFds {
  private PeerFds() {}

  /// A descriptor for notifications to us: an eventfd, which can neither block nor signal.
  ///
  /// @return null when none comes along
  static @Nullable Fd eventFd(List<Fd> fds, boolean hasFd, String clause) throws ProtocolException {
    if (!hasFd) {
      return null;
    }
    Fd fd = fds.getFirst();
    if (!fd.isEventFd()) {
      throw new ProtocolException(clause, "not an eventfd but " + fd.target());
    }
    fd.nonBlocking();
    return fds.removeFirst();
  }

  /// A descriptor for notifications from us. Linux's virtio_uml sends one end of a Unix socket
  /// pair, and older versions that of a pipe; [braid.host.EventFdNotifier] waits for neither.
  ///
  /// @return null when none comes along
  static @Nullable Fd doorbell(List<Fd> fds, boolean hasFd, String clause)
      throws ProtocolException {
    if (hasFd) {
      Fd fd = fds.getFirst();
      if (UnixSocket.isUnix(fd) || fd.target().startsWith("pipe:[")) {
        fds.getFirst().nonBlocking();
        return fds.removeFirst();
      }
    }
    return eventFd(fds, hasFd, clause);
  }

  /// The socket for our requests.
  static Fd socket(List<Fd> fds) throws ProtocolException {
    if (!UnixSocket.isUnixStream(fds.getFirst())) {
      throw new ProtocolException(
          "VHOST_USER_SET_BACKEND_REQ_FD",
          "not a Unix stream socket but " + fds.getFirst().target());
    }
    return fds.removeFirst();
  }
}
