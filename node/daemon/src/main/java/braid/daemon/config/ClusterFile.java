package braid.daemon.config;

import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The configuration file of a host that becomes a node of a cluster: a new one, or one that gets
/// the sections that it lacks at its end. All that is in it stays as it is, comments too.
///
/// **Thread**: any, one at a time.
public final class ClusterFile {
  /// The bond of all NICs that a new file has.
  public static final String BOND = "all";

  /// A node's place in a cluster. Its certificates are beside the file: `ca.pem`, `NODE.pem` and
  /// `NODE.key`.
  ///
  /// @param node      the node's name
  /// @param fabric    where other nodes reach its NICs
  /// @param directory where its directory listens
  /// @param cluster   the cluster's name
  /// @param members   of the directory
  /// @param alsoListen further addresses, as in [FabricSpec#alsoListen]
  public record Place(
      String node,
      HostPort fabric,
      HostPort directory,
      String cluster,
      Map<String, HostPort> members,
      List<String> alsoListen) {}

  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]*");
  private static final Pattern KEY = Pattern.compile("(?m)^[^#\\s-]");
  private static final Pattern NODE = Pattern.compile("(?m)^[\"']?node[\"']?\\s*:");

  private final Path file;
  private final String text;
  private final @Nullable NodeConfig config;

  private ClusterFile(Path file, String text, @Nullable NodeConfig config) {
    this.file = file;
    this.text = text;
    this.config = config;
  }

  /// Looks at a file, which need not exist.
  ///
  /// @throws ConfigException when it is wrong, or has a cluster already
  public static ClusterFile open(Path file) {
    if (Files.notExists(file)) {
      return new ClusterFile(file, "", null);
    }
    String text = NodeYaml.textOf(file);
    if (!KEY.matcher(text).find()) {
      return new ClusterFile(file, text, null);
    }
    NodeConfig config = NodeYaml.read(file);
    if (config.fabric() != null || config.directory() != null) {
      throw new ConfigException(
          file.toString(),
          "this host is in a cluster already ("
              + (config.fabric() == null ? "'directory'" : "'fabric'")
              + " is there)",
          "To let another host in, run 'braid cluster token' here; to begin anew, move this file and"
              + " the certificates beside it away");
    }
    return new ClusterFile(file, text, config);
  }

  /// The node's name, if the file has one.
  public Optional<String> node() {
    return Optional.ofNullable(config).filter(_ -> NODE.matcher(text).find()).map(NodeConfig::node);
  }

  /// It has no keys yet, so it also needs a NIC.
  public boolean blank() {
    return config == null;
  }

  /// Checks that [#write] will do, and changes nothing.
  ///
  /// @param place of this node, or one like it
  /// @param nics  as in `--nic`; of a blank file
  /// @throws ConfigException when the file cannot be written, or would be wrong
  public void check(Place place, List<String> nics) {
    draft(place, nics).close();
  }

  /// Writes the file, complete or not at all.
  ///
  /// @param place of this node
  /// @param nics  as in `--nic`; of a blank file
  /// @throws ConfigException when it cannot be written, or would be wrong
  public void write(Place place, List<String> nics) {
    try (FileReplacement replacement = draft(place, nics)) {
      replacement.commit();
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /// The new text in a file of its own beside the other, read as a node will.
  private FileReplacement draft(Place place, List<String> nics) {
    Path whole = file.toAbsolutePath();
    Path folder = Objects.requireNonNullElse(whole.getParent(), whole);
    try {
      Files.createDirectories(folder);
      Path draft = Files.createTempFile(folder, "." + file.getFileName(), null);
      FileReplacement replacement = new FileReplacement(file, draft);
      try {
        String content = text + (text.isEmpty() ? "" : "\n") + sections(place, nics);
        replacement.write(content.getBytes(StandardCharsets.UTF_8));
        Files.setPosixFilePermissions(
            draft,
            Files.exists(file)
                ? Files.getPosixFilePermissions(file)
                : PosixFilePermissions.fromString("rw-r--r--"));
        NodeYaml.read(draft);
        return replacement;
      } catch (ConfigException e) {
        replacement.close();
        throw misfit(draft, e);
      } catch (IOException e) {
        replacement.close();
        throw e;
      }
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private ConfigException misfit(Path draft, ConfigException e) {
    return new ConfigException(
        file.toString(),
        "the cluster's keys do not fit at its end ("
            + String.valueOf(e.getMessage()).replace(draft.toString(), "it")
            + ")",
        "Begin each top-level key at the start of a line, or give another file with --config");
  }

  private ConfigException unwritable(IOException e) {
    return new ConfigException(
        file.toString(),
        "cannot be written: " + Failures.words(e),
        "Run this as root, or choose another place with --config");
  }

  private String sections(Place place, List<String> nics) {
    StringBuilder more = new StringBuilder("# By 'braid cluster init' or 'braid join'.\n");
    if (node().isEmpty()) {
      more.append("node: ").append(quoted(place.node)).append('\n');
    }
    if (config == null) {
      more.append("nics:\n");
      nics.forEach(nic -> more.append("  ").append(nic(nic)).append('\n'));
    }
    if (config == null || config.bonds().isEmpty()) {
      more.append("bonds:\n  " + BOND + ": {members: [\"*\"]}  # every NIC of every node\n");
    }
    if (config == null) {
      more.append("guests:\n  vm1: {socket: /run/braid/vm1.sock, bond: " + BOND + "}\n");
    }
    more.append(
        "fabric: {listen: \"%s\", %sca: ca.pem, cert: %s.pem, key: %s.key}\n"
            .formatted(place.fabric, alsoListen(place), place.node, place.node));
    more.append("directory:\n  kind: jgroups\n");
    if (!place.cluster.equals(DirectorySpec.CLUSTER_DEFAULT)) {
      more.append("  cluster: ").append(quoted(place.cluster)).append('\n');
    }
    more.append("  bind: \"").append(place.directory).append("\"\n");
    more.append(
        place.members.entrySet().stream()
            .map(member -> quoted(member.getKey()) + ": \"" + member.getValue() + "\"")
            .sorted()
            .collect(Collectors.joining(", ", "  members: {", "}\n")));
    return more.toString();
  }

  private static String alsoListen(Place place) {
    return place.alsoListen.isEmpty()
        ? ""
        : place.alsoListen.stream()
            .map(ClusterFile::quoted)
            .collect(Collectors.joining(", ", "also-listen: [", "], "));
  }

  /// `a0=packet:eth0` as `a0: {packet: eth0, host-access: true}`: on a new node guests reach the
  /// host, unless the option says otherwise.
  private static String nic(String option) {
    OptionText written = NicSpec.written(option);
    boolean unsaid = written.field().has("packet") && !written.field().has(NicSpec.HOST_ACCESS);
    String end = unsaid ? ", " + NicSpec.HOST_ACCESS + ": true}" : "}";
    return written.field().values().entrySet().stream()
        .map(key ->
            key.getKey()
                + ": "
                + quoted(key.getValue() instanceof Value.Text(String text, _) ? text : ""))
        .collect(Collectors.joining(", ", quoted(written.name()) + ": {", end));
  }

  /// As YAML reads it back unchanged.
  private static String quoted(String text) {
    return PLAIN.matcher(text).matches() && !text.equalsIgnoreCase("null")
        ? text
        : "'" + text.replace("'", "''") + "'";
  }
}
