package braid.cli;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.control.health.Finding;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.Capacity;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.host.HostChecks;
import braid.daemon.host.Preflight;
import braid.daemon.host.SocketFiles;
import braid.daemon.host.SocketReach;
import braid.daemon.state.LayeredConfig;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/// `braid config`: checks a configuration without a node.
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Checks configuration files.",
    subcommands = HelpCommand.class,
    footer = {"", "Example:", "  braid config check /etc/braid/braid.yaml"})
final class ConfigCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  ConfigCommand() {}

  @Override
  public void run() {
    if (spec != null) {
      throw new CommandLine.ParameterException(spec.commandLine(), "Missing command");
    }
  }

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description = {
        "Checks a configuration as 'braid node --config' and 'braid reload' do, and changes"
            + " nothing.",
        "",
        "It also checks the certificates, addresses, interfaces and files that it names. When something is"
            + " wrong it prints place and remedy in one line and ends with exit code 2. Things that a"
            + " running node of the same name uses do not count as in use."
      },
      footer = {"", "Example:", "  braid config check /etc/braid/braid.yaml"})
  void check(
      @Parameters(paramLabel = "FILE", description = "YAML file, as for 'braid node --config'.")
          Path file) {
    LocatedConfig written = NodeYaml.located(file);
    NodeConfig config = written.config();
    HostChecks.requireIoUring();
    Optional<Running> node = running(config);
    NodeConfig all =
        node.map(it -> LayeredConfig.reloaded(config, subject -> !it.unfit.contains(subject)))
            .orElse(config);
    long heapBytes = node.map(Running::heapBytes).orElse(Runtime.getRuntime().maxMemory());
    Capacity.checkChange(all, config.beforeStart(), heapBytes, written.places());
    if (node.isPresent()) {
      Preflight.checkBeside(config, written.places());
    } else {
      Preflight.check(config, config.beforeStart(), written.places());
    }
    Preflight.requireAddresses(config, written.places());
    PrintWriter out =
        spec == null
            ? new PrintWriter(System.out, true, StandardCharsets.UTF_8)
            : spec.commandLine().getOut();
    Finding ring = HostChecks.ioUring();
    if (ring.level() != Level.OK) {
      out.println("warning: io_uring: " + ring.text() + ". " + ring.remedy());
    }
    for (Finding step : VfioFindings.of(config)) {
      out.println("warning: " + step.text() + ". " + step.remedy());
    }
    config.guests().stream()
        .filter(GuestSpec::listens)
        .map(guest ->
            SocketReach.of(
                guest.socket(), guest.access(), guest.access().resolve(guest, file.toString())))
        .distinct()
        .flatMap(reach -> reach.closed().stream())
        .forEach(warning -> out.println("warning: " + warning.line()));
    out.println(
        file
            + ": good, "
            + DidYouMean.count(config.guests().size(), "guest")
            + ", "
            + DidYouMean.count(config.nics().size(), "NIC"));
    out.flush();
  }

  /// What a reload depends on.
  ///
  /// @param unfit the subjects of the node's conditions about its configuration
  private record Running(long heapBytes, Set<String> unfit) {}

  /// The node of this name, if it is running.
  private static Optional<Running> running(NodeConfig config) {
    Path socket = config.control() == null ? ControlClient.DEFAULT : config.control();
    if (!SocketFiles.isSocket(socket)) {
      return Optional.empty();
    }
    try (ControlClient client = ControlClient.connect(socket)) {
      JsonNode hello = client.ask("hello", Json.object());
      if (!hello.path("node").stringValue("").equals(config.node())) {
        return Optional.empty();
      }
      Set<String> unfit =
          client
              .ask("status", Json.object())
              .path("conditions")
              .valueStream()
              .filter(each -> each.path("kind").stringValue("").equals(Kind.CONFIG.text()))
              .map(each -> each.path("subject").stringValue(""))
              .collect(Collectors.toSet());
      long own = Runtime.getRuntime().maxMemory();
      return Optional.of(new Running(hello.path("heap_bytes").longValue(own), unfit));
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }
}
