package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Asks the node on behalf of libvirt's hook. libvirt may serve nobody else meanwhile, so every
/// wait has a limit.
///
/// | the node | wait |
/// |---|---|
/// | is in the service's first attempt to start | until that attempt ends |
/// | is being replaced by another process | [#TAKEOVER] |
/// | accepts the connection and is silent | [#PATIENCE], and [#RETRY_PATIENCE] for later domains |
/// | is absent for any other reason | none |
final class NodeAccess {
  static final Duration PATIENCE = Duration.ofSeconds(9);
  static final Duration RETRY_PATIENCE = Duration.ofSeconds(1);
  static final Duration TAKEOVER = Duration.ofSeconds(10);

  /// For how long a silence shortens the wait of later domains.
  private static final Duration SILENCE_MEMORY = Duration.ofMinutes(1);

  private static final Path PACKAGED = Path.of("/etc/braid/braid.yaml");

  /// One request to the node.
  interface Transport {
    /// Returns the answer, or nothing if the node has been silent for `patience`.
    ///
    /// @throws RefusedException if it is absent or refuses
    Optional<JsonNode> ask(String operation, ObjectNode arguments, Duration patience);
  }

  private final Transport transport;
  private final Supplier<ServiceState> service;
  private final BooleanSupplier successorRuns;
  private final Polling polling;
  private final Path silenceNote;
  private @Nullable JsonNode answer;

  /// @param successorRuns whether a process that replaces the node is alive
  /// @param silenceNote   the file that tells later runs when the node was last silent
  NodeAccess(
      Transport transport,
      Supplier<ServiceState> service,
      BooleanSupplier successorRuns,
      Polling polling,
      Path silenceNote) {
    this.transport = transport;
    this.service = service;
    this.successorRuns = successorRuns;
    this.polling = polling;
    this.silenceNote = silenceNote;
  }

  /// The node of this host.
  ///
  /// @param folder the hook's
  static NodeAccess here(Path folder) {
    // Loading the JSON library must not count against the node.
    Json.parse(Json.line(Json.object()));
    return new NodeAccess(
        NodeAccess::askSocket,
        ServiceState::ask,
        NodeAccess::findSuccessor,
        Polling.SYSTEM,
        folder.resolve(".node-silent"));
  }

  /// Returns the node's answer.
  ///
  /// @throws RefusedException of the kind `INVALID` if the node rejects the request, and otherwise
  ///     with the reason for its absence
  JsonNode ask(String operation, ObjectNode arguments) {
    BooleanSupplier answered = () -> attempt(operation, arguments);
    if (!answered.getAsBoolean()) {
      Duration starting = service.get().firstStartRemaining(polling.clock().nanos());
      if (starting.isPositive()) {
        polling.until(starting, () -> answered.getAsBoolean() || !stillStarting());
      } else if (successorRuns.getAsBoolean() && !recentlySilent()) {
        if (!polling.until(TAKEOVER, answered)) {
          noteSilence();
        }
      }
    }
    // The node may have become ready since the last attempt.
    if (answer == null) {
      boolean _ = answered.getAsBoolean();
    }
    JsonNode result = answer;
    if (result == null) {
      throw new RefusedException(
          FAILED,
          "Braid's node " + service.get().absence(),
          "See 'journalctl -u braid', and run 'systemctl start braid'.");
    }
    return result;
  }

  private boolean stillStarting() {
    return service.get().firstStartRemaining(polling.clock().nanos()).isPositive();
  }

  private boolean attempt(String operation, ObjectNode arguments) {
    answer = null;
    Optional<JsonNode> result;
    try {
      result = transport.ask(operation, arguments, recentlySilent() ? RETRY_PATIENCE : PATIENCE);
    } catch (RefusedException e) {
      if (e.kind() == INVALID) {
        throw e;
      }
      return false;
    }
    if (result.isEmpty()) {
      if (stillStarting()) {
        return false;
      }
      noteSilence();
      throw new RefusedException(
          FAILED,
          "Braid's node does not answer",
          "See 'journalctl -u braid', and run 'systemctl restart braid' if it hangs.");
    }
    answer = result.get();
    silenceNote.toFile().delete();
    return true;
  }

  private boolean recentlySilent() {
    try {
      long since = Long.parseLong(Files.readString(silenceNote));
      return polling.clock().nanos() - since < SILENCE_MEMORY.toNanos();
    } catch (IOException | NumberFormatException _) {
      return false;
    }
  }

  private void noteSilence() {
    try {
      Files.writeString(silenceNote, Long.toString(polling.clock().nanos()));
    } catch (IOException _) {
      // The next domain then waits as long as this one did.
    }
  }

  /// Connecting blocks too, once the backlog of a frozen node is full.
  private static Optional<JsonNode> askSocket(
      String operation, ObjectNode arguments, Duration patience) {
    Path socket = controlSocket();
    Supplier<JsonNode> request =
        () -> {
          try (ControlClient client = ControlClient.connect(socket)) {
            return client.ask(operation, arguments);
          }
        };
    try {
      return Optional.of(
          CompletableFuture.supplyAsync(request)
              .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
              .join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        return Optional.empty();
      }
      throw e.getCause() instanceof RefusedException refusal ? refusal : e;
    }
  }

  /// libvirt gives a hook no `BRAID_SOCKET`, so another socket is known only from the file.
  private static Path controlSocket() {
    Path usual = ControlClient.DEFAULT;
    try {
      Path named = Files.exists(usual) ? null : NodeYaml.read(PACKAGED).control();
      return named == null ? usual : named;
    } catch (ConfigException _) {
      return usual;
    }
  }

  private static boolean findSuccessor() {
    return ProcessHandle.allProcesses()
        .map(process -> process.info().commandLine().orElse(""))
        .anyMatch(
            line -> line.contains("braid") && List.of(line.split(" ")).contains("--takeover"));
  }
}
