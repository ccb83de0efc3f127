package braid.cli.cluster;

import braid.daemon.config.ConfigException;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.Field;
import braid.daemon.config.HostPort;
import braid.daemon.config.Value;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// What `braid cluster init` and `braid join` can be told about this host.
final class HostOptions {
  static final Path CONFIG = Path.of("/etc/braid/braid.yaml");
  static final int FABRIC_PORT = 7440;
  private static final int PORT_MAX = 0xFFFE; // the directory has the next one
  private static final String ADDRESS = "--address";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Configuration to write, with the certificates beside it; default /etc/braid/braid.yaml."
              + " An existing file keeps all that it has.")
  private Path config = CONFIG;

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "This node's name among the others; default: the host's.")
  private @Nullable String node;

  @Option(
      names = ADDRESS,
      paramLabel = "IP[:PORT]",
      description =
          "Where other nodes reach this one, at TCP port PORT (default 7440) and the next one."
              + " Default: at every private address that is not on a container or NAT bridge.")
  private @Nullable String address;

  @Option(
      names = "--also-listen",
      paramLabel = "IFNAME|IP|auto",
      description =
          "A further place to listen, such as a public address; may be given several times. With"
              + " --address, auto adds the default ones.")
  private List<String> alsoListen = new ArrayList<>();

  @Option(
      names = "--nic",
      paramLabel = "NAME=KIND:IFNAME[,KEY=VALUE...]",
      description =
          "A NIC of this node, as for 'braid node'; may be given several times. Default: the"
              + " interface of the default route, by packet, which changes nothing on this host.")
  private List<String> nics = new ArrayList<>();

  Path config() {
    return config;
  }

  @Nullable String node() {
    return node;
  }

  List<String> nics() {
    return nics;
  }

  /// The value of `also-listen`.
  List<String> alsoListen() {
    for (String entry : alsoListen) {
      if (!FabricSpec.canListen(entry)) {
        throw new ConfigException(
            "--also-listen " + entry,
            "other nodes cannot connect to that",
            "Give an interface, an IP address without a port, or auto");
      }
    }
    Stream<String> implied = address == null ? Stream.of(FabricSpec.AUTO) : Stream.empty();
    return Stream.concat(implied, alsoListen.stream()).distinct().toList();
  }

  /// The given address and port; null when it is to be found.
  @Nullable HostPort address() {
    if (address == null) {
      return null;
    }
    String where = ADDRESS + " " + address;
    HostPort given = hostPort(where, address, FABRIC_PORT);
    if (!literal(given.host())
        || InetAddress.ofLiteral(given.host()).isAnyLocalAddress()
        || given.port() < 1
        || given.port() > PORT_MAX) {
      throw new ConfigException(
          where,
          "other nodes cannot connect to that",
          "Give an IP address of this host, such as 10.0.0.1 or 10.0.0.1:7440");
    }
    return given;
  }

  /// Reads `HOST` or `HOST:PORT`.
  ///
  /// @param where for messages
  /// @param port  when none is given
  static HostPort hostPort(String where, String text, int port) {
    if (literal(text) || text.matches("[A-Za-z0-9._-]+")) {
      return new HostPort(text, port);
    }
    HostPort read =
        new Field("the command line", where, Map.of("the address", new Value.Text(text, where)))
            .hostPort("the address");
    if (read == null || read.host().isEmpty()) {
      throw new ConfigException(where, "there is no host", "Give its address, such as 10.0.0.1");
    }
    return read;
  }

  private static boolean literal(String text) {
    try {
      return !InetAddress.ofLiteral(text).getHostAddress().isEmpty();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
