package braid.directory;

import braid.directory.table.BoundedMaps;
import braid.port.Clock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// The [Notice]s that hold on this node. Their senders repeat them while the faults last. The
/// message is u8 [#KIND], and JSON with the fields of the notice.
///
/// **Thread**: any.
final class Notices {
  /// The first byte of its messages.
  static final byte KIND = 6;

  private static final Duration LIFETIME = Duration.ofSeconds(15);
  private static final int NOTICES_MAX = 256;

  private final Map<String, Notice> current;

  Notices(Clock clock) {
    this.current = BoundedMaps.expiring(NOTICES_MAX, clock, _ -> LIFETIME);
  }

  /// Adds one, in place of any with its topic and subject.
  void add(Notice notice) {
    current.put(notice.topic() + " " + notice.subject(), notice);
  }

  List<Notice> all() {
    return List.copyOf(current.values());
  }

  static byte[] message(Notice notice) {
    byte[] json =
        JsonFields.bytes(out ->
            out.writeStringProperty("topic", notice.topic().name())
                .writeStringProperty("subject", notice.subject())
                .writeStringProperty("text", notice.text()));
    return ByteBuffer.allocate(1 + json.length).put(KIND).put(json).array();
  }

  /// @throws IllegalArgumentException when the message is malformed
  void heard(byte[] message) {
    Map<?, ?> json = JsonFields.parse(Arrays.copyOfRange(message, 1, message.length));
    String name = JsonFields.get(json, "topic", String.class);
    for (Notice.Topic topic : Notice.Topic.values()) {
      if (topic.name().equals(name)) {
        add(new Notice(topic, line(json, "subject"), line(json, "text")));
      }
    }
  }

  private static String line(Map<?, ?> json, String field) {
    return JsonFields.get(json, field, String.class).replaceAll("\\p{Cc}", "?");
  }
}
