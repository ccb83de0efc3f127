package braid.control;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The lines of the control protocol, version 1: one JSON object a line, UTF-8, ended by `\n`.
///
/// ```
/// → {"v":1,"id":7,"op":"bond.set-active","args":{"bond":"bond0","member":"a1"}}
/// ← {"v":1,"id":7,"result":{}}
/// ← {"v":1,"id":7,"error":{"kind":"invalid","message":"..."}}
/// ← {"v":1,"id":8,"item":{...}}   as often as something happens, for an op that streams
/// ← {"v":1,"id":8,"end":{...}}    the stream's last line
/// ```
/// docs/control-protocol.md describes each op.
final class Protocol {
  /// Spoken here.
  static final int VERSION = 1;

  /// Longest line from a client, bytes.
  static final int REQUEST_MAX = 64 << 10;

  /// Longest line from a node, bytes: a map of thousands of NICs.
  static final int REPLY_MAX = 16 << 20;

  /// Most bytes of a capture in one item, before base64.
  static final int DATA_MAX = 48 << 10;

  /// How long an answer may take before the client is told that the node hangs.
  static final Duration ANSWER = Duration.ofSeconds(10);

  /// Where a word begins in a Java name.
  private static final Pattern WORD = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])");

  private Protocol() {}

  /// A request.
  static ObjectNode request(long id, String op, ObjectNode args) {
    return Json.object().put("v", VERSION).put("id", id).put("op", op).set("args", args);
  }

  /// A line about a request.
  ///
  /// @param id   of the request, [NullNode] when it could not be read
  /// @param what `result`, `item`, `end` or `error`
  static ObjectNode reply(JsonNode id, String what, JsonNode value) {
    return Json.object().put("v", VERSION).set("id", id).set(what, value);
  }

  static ObjectNode error(JsonNode id, RefusedException refused) {
    return reply(
        id,
        "error",
        Json.object()
            .put("kind", NodeView.word(refused.kind()))
            .put("message", refused.getMessage()));
  }

  /// What a reply's `error` says.
  static RefusedException refusal(JsonNode error) {
    RefusedException.Kind kind = RefusedException.Kind.FAILED;
    for (RefusedException.Kind each : RefusedException.Kind.values()) {
      if (NodeView.word(each).equals(error.path("kind").stringValue(""))) {
        kind = each;
      }
    }
    String message = error.path("message").stringValue("the node gave no reason");
    // Parts of it may come from other nodes, and a terminal would obey them.
    return new RefusedException(kind, message.replaceAll("[\\p{Cc}\\p{Cf}]", "\ufffd"));
  }

  /// An event as JSON: number, time, type, what it has, its text.
  static ObjectNode event(EventHub.Entry entry) {
    NodeEvent event = entry.event();
    return Json.object()
        .put("sequence", entry.sequence())
        .put("time", entry.time().toString())
        .put("type", type(event.getClass()))
        .setAll(Json.of(event).asObject())
        .put("warning", event.warning())
        .put("error", event.error())
        .put("text", event.text());
  }

  /// `ActiveChanged` as `active-changed`.
  static String type(Class<?> event) {
    return words(event.getSimpleName(), "-");
  }

  /// A Java name in lower case, with something between its words.
  static String words(String name, String between) {
    return WORD.matcher(name).replaceAll(between).toLowerCase(Locale.ROOT);
  }

  /// Reads a line as an object.
  ///
  /// @throws RefusedException when it is none
  static ObjectNode parse(String line) {
    try {
      if (Json.parse(line) instanceof ObjectNode object) {
        return object;
      }
      throw invalid("the line is not a JSON object");
    } catch (UnexpectedEndOfInputException e) {
      throw invalid("the line ends within its JSON");
    } catch (StreamConstraintsException e) {
      // "Document nesting depth (33) exceeds the maximum allowed (32, from `...`)"
      throw invalid(
          "the line is beyond a limit: " + e.getOriginalMessage().replaceAll(", from .*", ")"));
    } catch (JacksonException e) {
      TokenStreamLocation place = e.getLocation();
      throw invalid(
          "the line is not JSON: "
              // What follows is about the library's settings.
              + e.getOriginalMessage().replaceAll("(?s)( \\(|: ).*", "")
              + (place == null ? "" : " at column " + place.getColumnNr()));
    }
  }

  private static RefusedException invalid(String problem) {
    return new RefusedException(
        RefusedException.Kind.INVALID,
        problem,
        "Write {\"v\":1,\"id\":1,\"op\":\"status\"} and a line end");
  }
}
