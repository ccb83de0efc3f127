package braid.vm.cluster;

import braid.kernel.uring.IoUring;
import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// What the hosts, cables and switches of a [TestCluster] are made of.
public enum ClusterWiring {
  /// Network namespaces, veth pairs and Linux bridges. The hosts have the packaged configuration,
  /// and are set up by the manual's commands. It needs root or user namespaces, TUN and io_uring.
  NAMESPACES("kernel NICs, io_uring and the packaged configuration; nothing is left out"),

  /// Unix sockets and loopback, which need no privilege. Each node drives its NIC over vhost-user,
  /// the switch is a thread of this JVM, and the LAN's clients are small QEMU guests. A host is
  /// only its node, so it runs no other program than `braid`.
  SOCKETS(
      "no privilege is used, which leaves out kernel NICs, beacons, Raft, the packaged"
          + " configuration and, where it is forbidden, io_uring");

  private static final String VARIABLE = "BRAID_WIRING";

  private final String scope;

  ClusterWiring(String scope) {
    this.scope = scope;
  }

  /// Returns the one that the environment variable `BRAID_WIRING` names. Without that, it is
  /// [#NAMESPACES] if this machine allows them.
  ///
  /// @throws TestbedException if the variable names no wiring
  public static ClusterWiring preferred() {
    String named = System.getenv().getOrDefault(VARIABLE, "");
    if (named.isEmpty()) {
      return namespacesWork() ? NAMESPACES : SOCKETS;
    }
    for (ClusterWiring wiring : values()) {
      if (wiring.toString().equals(named)) {
        return wiring;
      }
    }
    throw new TestbedException(VARIABLE + " is '" + named + "'. Set it to namespaces or sockets");
  }

  private static boolean namespacesWork() {
    String probe =
        """
        PATH=$PATH:/usr/sbin:/sbin
        [ "$(id -u)" = 0 ] || set -- --map-root-user
        exec unshare "$@" --mount-proc --pid --fork --net --uts ip link add type veth
        """;
    try (IoUring ring = IoUring.withFallback(16)) {
      return !ring.isFallback()
          && Files.isWritable(Path.of("/dev/net/tun"))
          && new ProcessBuilder("sh", "-c", probe)
                  .redirectError(ProcessBuilder.Redirect.DISCARD)
                  .start()
                  .onExit()
                  .join()
                  .exitValue()
              == 0;
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns one line for people, which names this wiring and what it leaves out.
  public String summary() {
    return "The cluster is wired with " + this + ": " + scope + ".";
  }

  /// Returns its name on a command line: `namespaces` or `sockets`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
