package braid.tck.program;

import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Starts a gateway in a new network namespace with no way out.
///
/// The namespace has what a user-mode network looks for: the loopback interface, ping sockets, and
/// an interface with a default route. That interface's peer is in the same namespace, and the
/// route's gateway is a local address, so the kernel there answers pings and refuses connections.
public final class IsolatedNetwork {
  /// Only the loopback interface is essential: a kernel may lack veth, and /proc/sys may be
  /// read-only.
  private static final String SET_UP =
      """
      PATH=$PATH:/usr/sbin:/sbin
      ip link set lo up || exit
      {
        echo 0 2147483647 >/proc/sys/net/ipv4/ping_group_range || echo 0 0 >/proc/sys/net/ipv4/ping_group_range
        ip link add kit0 type veth peer name kit1 && ip link set kit0 up && ip link set kit1 up &&
          ip address add 192.0.2.2/24 dev kit0 && ip route add default via 192.0.2.1 &&
          ip address add 192.0.2.1/32 dev lo
      } 2>/dev/null
      exec "$@"
      """;

  private IsolatedNetwork() {}

  /// Returns the words that run the command after them in such a namespace.
  ///
  /// @throws StartException if this machine allows none
  public static List<String> prefix() {
    String problem = "";
    // In a user namespace, root would lose its access to the files of other users.
    for (String options : List.of("-n", "-Urn")) {
      List<String> words = List.of("unshare", options, "sh", "-c", SET_UP, "sh");
      try {
        ProgramRun trial =
            ProgramRun.of(
                Stream.concat(words.stream(), Stream.of("true")).toList(), Duration.ofMinutes(1));
        problem = trial.errors();
        if (trial.status() == 0) {
          return words;
        }
      } catch (IOException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    throw new StartException(
        "--gateway: the kit cannot make a network namespace ("
            + problem
            + "). It needs unshare, ip, and root or user namespaces."
            + " If the device cannot reach any real network, add --isolated");
  }
}
