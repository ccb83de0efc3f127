package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.port.Clock;
import braid.port.text.Failures;
import java.net.BindException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;

/// Repeats a node's attempts to join its group, and explains their failure to the operator.
///
/// **Thread**: the one that opens the directory.
record JoinAttempts(ClusterSettings settings, Clock clock, DirectoryThread thread) {
  private static final Duration BETWEEN_JOINS = Duration.ofMillis(200);

  /// Connects a new channel; attempts count from 0.
  interface Connector {
    void connect(int attempt) throws Exception;
  }

  /// Joins, and repeats it as long as the others may believe that an earlier process of this node
  /// is alive.
  void join(Connector connector) {
    ClusterTimings timings = settings.timings();
    long patience = timings.silence().plus(timings.verify()).multipliedBy(2).toNanos();
    long deadline = 0;
    for (int attempt = 0; ; attempt++) {
      try {
        connector.connect(attempt);
        return;
      } catch (SecurityException e) { // GMS throws this when the group refuses
        if (attempt == 0) {
          // From now: on a busy machine the first attempt alone can take as long.
          deadline = clock.nanos() + patience;
        } else if (clock.nanos() - deadline > 0) {
          throw new DirectoryException(
              Reason.DUPLICATE_NODE,
              "cluster '"
                  + settings.cluster()
                  + "' has a node '"
                  + settings.node()
                  + "' already. Give this node another name, or end the other one",
              e);
        }
        thread.timer(BETWEEN_JOINS).join();
      } catch (Exception e) {
        throw new DirectoryException(
            Reason.UNUSABLE,
            "cannot join cluster '"
                + settings.cluster()
                + "' at "
                + settings.bind()
                + ": "
                + whyNot(rootOf(e)),
            e);
      }
    }
  }

  private String whyNot(Throwable root) {
    InetAddress at = settings.bind().socketAddress().getAddress();
    try {
      if (at != null && !at.isAnyLocalAddress() && NetworkInterface.getByInetAddress(at) == null) {
        return at.getHostAddress()
            + " is not an address of this machine ('ip address' lists its own). Correct 'bind' of"
            + " the directory, or give the machine that address first";
      }
    } catch (SocketException _) {
      // Then only the root cause is known.
    }
    if (root instanceof BindException) {
      return "another program has the port. End it (ss -ltnp shows it; perhaps an earlier node), or"
          + " choose a port free on this machine, here and in 'members' of all nodes";
    }
    return Failures.words(root) + ". Is the address this machine's, and the port free?";
  }

  private static Throwable rootOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure : rootOf(cause);
  }
}
