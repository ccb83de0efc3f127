package braid.tck.program;

import braid.kernel.process.ProgramRun;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Starts a gateway in a new network namespace with no way out.
///
/// The namespace has what a user-mode network looks for: the loopback interface, ping sockets, and
/// an interface with a default route. That interface's peer is in the same namespace, and the
/// route's gateway is a local address, so the kernel there answers pings and refuses connections.
/// Further local addresses are those of the [EchoServer].
public final class IsolatedNetwork {
  /// A process that sleeps for so many seconds stays in the namespaces, as the way into them. The
  /// gateway cannot be that, because it may move on into others.
  private static final String HOLD = "2147483646";

  private static final String WITH_USERS = "-Urn";

  /// Only the loopback interface is essential: a kernel may lack veth or IPv6, and /proc/sys may be
  /// read-only. The trial with `true` must leave no process behind.
  private static final String SET_UP =
      """
      PATH=$PATH:/usr/sbin:/sbin
      ip link set lo up || exit
      {
        echo 0 2147483647 >/proc/sys/net/ipv4/ping_group_range || echo 0 0 >/proc/sys/net/ipv4/ping_group_range
        ip link add kit0 type veth peer name kit1 && ip link set kit0 up && ip link set kit1 up &&
          ip address add 192.0.2.2/24 dev kit0 && ip route add default via 192.0.2.1 &&
          ip address add 192.0.2.1/32 dev lo
        ip address add 2001:db8::2/64 dev kit0 nodad && ip route add default via fe80::1 dev kit0
        ip address add %s/32 dev lo
        ip address add %s/128 dev lo
      } 2>/dev/null
      if [ "$1" != true ]; then sleep %s >/dev/null 2>&1 & fi
      exec "$@"
      """
          .formatted(EchoServer.IPV4, EchoServer.IPV6, HOLD);

  private IsolatedNetwork() {}

  /// Returns the words that run the command after them in such a namespace.
  ///
  /// @throws StartException if this machine allows none
  public static List<String> prefix() {
    String problem = "";
    // In a user namespace, root would lose its access to the files of other users.
    for (String options : List.of("-n", WITH_USERS)) {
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

  /// Starts the [EchoServer] in the namespace of a running command.
  ///
  /// @param prefix the words with which the command was started
  /// @return what ends the server
  /// @throws StartException if those are not of [#prefix], or if the server does not start
  static Runnable startEchoServer(List<String> prefix, long pid, String address) {
    if (!prefix.contains(SET_UP)) {
      return EchoServer.NONE.startEchoServer(address);
    }
    ProcessHandle holder =
        ProcessHandle.of(pid).stream()
            .flatMap(ProcessHandle::children)
            .filter(child -> child.info().commandLine().orElse("").endsWith(" " + HOLD))
            .findFirst()
            .orElseThrow(() -> new StartException("the gateway's namespace cannot be entered"));
    List<String> words = new ArrayList<>(List.of("nsenter", "-n", "-t", "" + holder.pid()));
    if (prefix.contains(WITH_USERS)) {
      words.addAll(List.of("-U", "--preserve-credentials"));
    }
    try {
      URL classes = EchoServer.class.getProtectionDomain().getCodeSource().getLocation();
      words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      words.addAll(List.of("-Xmx16m", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp"));
      words.addAll(
          List.of(Path.of(classes.toURI()).toString(), EchoServer.class.getName(), address));
      return whenReady(new ProcessBuilder(words).redirectErrorStream(true).start());
    } catch (IOException | URISyntaxException e) {
      throw new StartException("the kit's server does not start: " + e.getMessage());
    }
  }

  private static Runnable whenReady(Process server) throws IOException {
    List<String> said = new ArrayList<>();
    try (BufferedReader output = server.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.equals(EchoServer.READY)) {
          return () -> server.destroyForcibly().onExit().join();
        }
        said.add(line);
      }
    }
    said.removeIf(line -> line.startsWith("\t"));
    throw new IOException(String.join(" | ", said));
  }
}
