package braid.cli.cluster;

import braid.cli.operator.RemoveNodeCommand;
import braid.control.ClusterControl;
import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.daemon.config.ConfigException;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.config.StandaloneText;
import braid.pki.TlsFiles;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `braid cluster leave`: the reverse of `braid join`. It deletes nothing.
@Command(
    name = "leave",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Takes this host out of its cluster.",
      "",
      "The others remove its node. Then 'fabric' and 'directory' become comments in its"
          + " configuration, and its certificate and log are moved aside, so that it can run alone or"
          + " join a cluster again."
    },
    footer = {"", "Examples:", "  braid cluster leave", "  braid cluster leave --force"})
final class LeaveCommand implements Callable<Integer> {
  @Option(
      names = "--force",
      description =
          "Changes this host's files also when the cluster cannot be told, as after its removal.")
  private boolean force;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration of this host's node; default /etc/braid/braid.yaml.")
  private Path config = HostOptions.CONFIG;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    NodeConfig node = NodeYaml.read(config);
    FabricSpec fabric = node.fabric();
    DirectorySpec directory = node.directory();
    Path raft = directory == null ? null : directory.raft();
    if (fabric == null || directory == null || raft == null || directory.bind() == null) {
      throw new ConfigException(
          config.toString(), "this host's node is in no cluster of several hosts", "Nothing to do");
    }
    String alone = StandaloneText.of(config);
    ClusterCommand.print(spec, tellCluster(node));
    try {
      Path kept = keep(alone, fabric.files(), node.node());
      keepLog(raft, node.node(), kept);
      ClusterCommand.print(
          spec,
          "Rewrote %s; the old one and the certificate are in %s.\nNext: %s"
              .formatted(config, kept, NewHost.nextCommand(config)));
      return 0;
    } catch (IOException e) {
      throw new ConfigException(
          config.toString(),
          "this host's files cannot be changed: " + Failures.words(e),
          "Run this again as root");
    }
  }

  private String tellCluster(NodeConfig node) {
    Path socket = Objects.requireNonNullElse(node.control(), ControlClient.DEFAULT);
    try (ControlClient client = ControlClient.connect(socket)) {
      String running = client.ask("hello", Json.object()).path("node").stringValue("");
      if (!running.equals(node.node())) {
        throw new RefusedException(
            RefusedException.Kind.CONFLICT, "the node at " + socket + " is not " + node.node());
      }
      var removal =
          client.ask(
              "cluster.remove", Json.object().put("node", node.node()), ClusterControl.PATIENCE);
      return "node %s has left\n%s".formatted(node.node(), RemoveNodeCommand.rest(removal));
    } catch (RefusedException e) {
      if (!force) {
        throw new RefusedException(
            e.kind(), e.getMessage() + " ('--force' changes this host's files all the same)");
      }
      return "The cluster was not told. Unless that is done, or this host is a copy of that node, run there: braid cluster remove "
          + node.node();
    }
  }

  /// Writes the new configuration, and moves what `join` would not overwrite into a new folder.
  private Path keep(String alone, TlsFiles files, String node) throws IOException {
    Path file = config.toRealPath();
    Path folder = Objects.requireNonNull(config.toAbsolutePath().getParent());
    Path kept = Files.createTempDirectory(folder, "left-");
    Files.copy(file, kept.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    Path draft = file.resolveSibling("." + kept.getFileName());
    Files.copy(file, draft, StandardCopyOption.COPY_ATTRIBUTES);
    new FileReplacement(file, draft).replace(alone.getBytes(StandardCharsets.UTF_8));
    // Files in other places may be shared with other programs.
    TlsFiles joined = TlsFiles.in(folder, node);
    List<Path> used = List.of(files.ca(), files.certificate(), files.key());
    for (Path each : List.of(joined.ca(), joined.certificate(), joined.key())) {
      if (used.stream().anyMatch(one -> one.toAbsolutePath().equals(each)) && Files.exists(each)) {
        Files.move(each, kept.resolve(each.getFileName()));
      }
    }
    return kept;
  }

  /// Another cluster must not get this one's log.
  private static void keepLog(Path raft, String node, Path kept) throws IOException {
    List<Path> state =
        Stream.of(".log", ".roster", ".addresses")
            .map(suffix -> raft.resolve(node + suffix))
            .filter(Files::exists)
            .toList();
    for (Path each : state) {
      Path folder = Files.createDirectories(raft.resolve(kept.getFileName()));
      Files.move(each, folder.resolve(each.getFileName()));
    }
  }
}
