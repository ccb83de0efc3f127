package braid.cli.cluster;

import braid.daemon.config.ClusterFile;
import braid.daemon.config.ClusterFile.Place;
import braid.daemon.config.ConfigException;
import braid.daemon.config.Field;
import braid.daemon.config.HostName;
import braid.daemon.config.HostPort;
import braid.daemon.config.NicSpec;
import braid.daemon.host.UplinkWays;
import braid.daemon.host.path.HostNetwork;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.PkiException;
import braid.pki.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This host on its way into a cluster: its name and NICs, and the files that make it a node.
///
/// All is checked before anything is written, and what fails leaves nothing behind.
final class NewHost {
  private static final String CLUSTER = "braid";

  /// The package brings it, and it reads [HostOptions#CONFIG].
  private static final Path SERVICE = Path.of("/usr/lib/systemd/system/braid.service");

  private final Path config;
  private final Path folder;
  private final ClusterFile file;
  private final String node;
  private final List<String> nics;
  private final @Nullable HostPort address;
  private final List<String> alsoListen;
  private final HostNetwork network = HostNetwork.now();

  /// About a NIC that was guessed; empty otherwise.
  private String nicDoubt = "";

  private NewHost(HostOptions options) {
    this.config = options.config();
    this.folder = Objects.requireNonNullElse(config.toAbsolutePath().getParent(), config);
    this.file = ClusterFile.open(config);
    this.node = named(options.node());
    this.address = options.address();
    this.alsoListen = options.alsoListen();
    this.nics = file.blank() ? nics(options.nics()) : none(options.nics());
  }

  /// Where the authority's files are, on the host that has them.
  static Path authority(Path config) {
    return config.resolveSibling(PemFiles.AUTHORITY);
  }

  /// Looks at this host.
  ///
  /// @throws ConfigException when it cannot be a new node, or the options are wrong
  static NewHost of(HostOptions options) {
    NewHost host = new NewHost(options);
    TlsFiles files = TlsFiles.in(host.folder, host.node);
    for (Path each : List.of(files.ca(), files.certificate(), files.key())) {
      if (Files.exists(each, LinkOption.NOFOLLOW_LINKS)) {
        throw new ConfigException(
            each.toString(),
            "is there already, perhaps of an earlier cluster",
            "Move it away, or choose another folder with --config");
      }
    }
    return host;
  }

  String node() {
    return node;
  }

  /// Where others reach this node.
  ///
  /// @param towards this host's end of a connection to the cluster; null for its first node
  /// @throws ConfigException when it has to be given
  HostPort address(@Nullable InetAddress towards) {
    if (address != null) {
      return address;
    }
    OwnAddress own = new OwnAddress(network, alsoListen);
    InetAddress found = towards == null ? own.first() : own.towards(towards);
    return new HostPort(HostNetwork.text(found), HostOptions.FABRIC_PORT);
  }

  private static HostPort directory(HostPort fabric) {
    return new HostPort(fabric.host(), fabric.port() + 1);
  }

  /// Tries whether the files can be written.
  void check(HostPort fabric) {
    file.check(place(fabric, CLUSTER, Map.of(node, directory(fabric))), nics);
  }

  /// Writes the certificates and the configuration.
  ///
  /// @param own       this node's certificate and key
  /// @param authorities that the node trusts
  /// @param fabric    where others reach this node
  /// @param cluster   the cluster's name
  /// @param members   of its directory
  /// @param now       the present
  void write(
      Identity own,
      List<X509Certificate> authorities,
      HostPort fabric,
      String cluster,
      Map<String, HostPort> members,
      Instant now) {
    TlsFiles files = TlsFiles.in(folder, node);
    orNothing(made -> {
      PemFiles.write(folder, node, own, false);
      made.addAll(List.of(files.key(), files.certificate()));
      PemFiles.writeCertificates(files.ca(), authorities, false);
      made.add(files.ca());
      NodeIdentity.load(files, node, now);
      file.write(place(fabric, cluster, members), nics);
    });
  }

  /// The same for the first node, with the authority itself.
  void begin(Identity own, Identity authority, HostPort fabric, Instant now) {
    Path ca = authority(config);
    Path issued = PemFiles.certificate(ca, node);
    orNothing(made -> {
      PemFiles.write(ca, PemFiles.AUTHORITY, authority, false);
      made.add(PemFiles.key(ca, PemFiles.AUTHORITY));
      made.add(PemFiles.certificate(ca, PemFiles.AUTHORITY));
      PemFiles.write(issued, own.certificate(), false); // says that the name is taken
      made.addAll(List.of(issued, ca));
      write(
          own,
          List.of(authority.certificate()),
          fabric,
          CLUSTER,
          Map.of(node, directory(fabric)),
          now);
    });
  }

  /// @param writing adds what it has made, to be removed if it fails
  private static void orNothing(Consumer<List<Path>> writing) {
    List<Path> made = new ArrayList<>();
    try {
      writing.accept(made);
    } catch (RuntimeException e) {
      for (Path each : made) {
        try {
          Files.deleteIfExists(each);
        } catch (IOException left) {
          e.addSuppressed(left);
        }
      }
      throw e;
    }
  }

  private Place place(HostPort fabric, String cluster, Map<String, HostPort> members) {
    return new Place(node, fabric, directory(fabric), cluster, members, alsoListen(fabric));
  }

  /// A node that joined on the loopback interface stays on this host.
  private List<String> alsoListen(HostPort fabric) {
    boolean local = address == null && InetAddress.ofLiteral(fabric.host()).isLoopbackAddress();
    return local ? List.of() : alsoListen;
  }

  /// What was written and what comes next.
  String summary(HostPort fabric) {
    List<String> lines =
        new ArrayList<>(
            new OwnAddress(network, alsoListen(fabric))
                .describe(InetAddress.ofLiteral(fabric.host())));
    lines.add(
        nics.isEmpty()
            ? "its NICs, bonds and guests are what they were"
            : "its NICs: " + String.join(" ", nics) + "   (--nic; 'braid doctor' shows others)");
    if (!nicDoubt.isEmpty()) {
      lines.add(nicDoubt);
    }
    return """
    Wrote %s, and the certificate beside it.
      others reach this node at %s, TCP ports %d and %d   (--address)
      %s
    Next: %s
    """
        .formatted(
            config,
            fabric.host(),
            fabric.port(),
            fabric.port() + 1,
            String.join("\n  ", lines),
            nextCommand(config));
  }

  /// What starts the node with this configuration.
  static String nextCommand(Path config) {
    return config.equals(HostOptions.CONFIG) && Files.exists(SERVICE)
        ? "systemctl restart braid"
        : "braid node --config " + config;
  }

  private String named(@Nullable String given) {
    String written = file.node().orElse(null);
    if (given != null && written != null && !given.equals(written)) {
      throw new ConfigException(
          "--node " + given,
          "the node is called " + written + " in " + config,
          "Leave --node out, or change it there");
    }
    String name =
        written != null
            ? written
            : given != null ? given : HostName.get(new Field("node", "this host", Map.of()));
    try {
      Certificates.checkNodeName(name);
    } catch (PkiException e) {
      throw new ConfigException(
          "node " + name,
          "a certificate cannot have this name",
          "Give another with --node: letters, digits, '-' and '.'");
    }
    if (name.equals(PemFiles.AUTHORITY)) {
      throw new ConfigException(
          "node " + name, "this is the name of the CA's files", "Give another with --node");
    }
    return name;
  }

  private List<String> none(List<String> given) {
    if (!given.isEmpty()) {
      throw new ConfigException(
          "--nic " + given.getFirst(),
          config + " has its NICs already",
          "Leave --nic out, and change them there");
    }
    return given;
  }

  private List<String> nics(List<String> given) {
    for (String nic : given) {
      NicSpec.option(nic);
    }
    if (!given.isEmpty()) {
      return List.copyOf(given);
    }
    InetAddress own = address == null ? null : InetAddress.ofLiteral(address.host());
    DefaultNic chosen = DefaultNic.of(network, UplinkWays.all(), own);
    nicDoubt = chosen.doubt();
    return List.of(chosen.option());
  }
}
