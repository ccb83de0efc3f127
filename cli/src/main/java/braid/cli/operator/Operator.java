package braid.cli.operator;

import braid.control.ControlClient;
import braid.control.Json;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The common options of all commands to a running node: which node, and how to print.
final class Operator extends Printing {
  @Option(
      names = "--socket",
      paramLabel = "PATH",
      description =
          "Control socket of the node; default $BRAID_SOCKET or /run/braid/control/node.sock.")
  private @Nullable Path socket;

  Operator() {}

  ControlClient connect() {
    return ControlClient.connect(socket == null ? ControlClient.defaultPath() : socket);
  }

  /// One question, one answer.
  JsonNode ask(String op, ObjectNode args) {
    return ask(op, args, Duration.ZERO);
  }

  /// The same for one that may take `longer` than usual.
  JsonNode ask(String op, ObjectNode args, Duration longer) {
    try (ControlClient client = connect()) {
      return client.ask(op, args, longer);
    }
  }

  /// Adds an argument that the user has given.
  static void put(ObjectNode args, String key, @Nullable String value) {
    if (value != null) {
      args.put(key, value);
    }
  }

  /// Prints the result: a sentence, or the node's answer as JSON.
  void done(JsonNode result, String sentence) {
    print(json() ? Json.line(result) : sentence);
  }
}
