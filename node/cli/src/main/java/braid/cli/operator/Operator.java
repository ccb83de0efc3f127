package braid.cli.operator;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The common options of all commands to a running node: which node, and how to print.
final class Operator extends OutputOption {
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

  /// Prints the result of an idempotent change of `subject`.
  void changed(JsonNode result, String subject, String changed, String unchanged) {
    done(
        result, subject + ": " + (result.path("changed").booleanValue(true) ? changed : unchanged));
  }

  /// Words `KEY=VALUE` as an object.
  ///
  /// @param key what the help calls a key
  static ObjectNode settings(List<String> words, String key, String example) {
    ObjectNode settings = Json.object();
    for (String word : words) {
      int equals = word.indexOf('=');
      if (equals <= 0) {
        throw new RefusedException(
            RefusedException.Kind.INVALID,
            "'" + word + "' is not " + key + "=VALUE",
            "For instance " + example);
      }
      String name = word.substring(0, equals);
      if (settings.has(name)) {
        throw new RefusedException(
            RefusedException.Kind.INVALID, "'" + name + "' is given twice", "Keep one.");
      }
      settings.put(name, word.substring(equals + 1));
    }
    return settings;
  }
}
