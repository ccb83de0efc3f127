package braid.control;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An event as fields of the journal: the type and the keys that the control protocol has for it,
/// in capital letters. `"type":"active-changed","bond":"b0"` is `BRAID_EVENT=active-changed` and
/// `BRAID_BOND=b0`.
final class EventFields {
  private static final String PREFIX = "BRAID_";

  private EventFields() {}

  /// The fields of an event; of none: none.
  static Map<String, String> of(@Nullable NodeEvent event) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (event != null) {
      fields.put(PREFIX + "EVENT", Protocol.type(event.getClass()));
      for (RecordComponent each : event.getClass().getRecordComponents()) {
        fields.put(
            PREFIX + Protocol.words(each.getName(), "_").toUpperCase(Locale.ROOT),
            text(value(event, each)));
      }
    }
    return fields;
  }

  private static Object value(NodeEvent event, RecordComponent component) {
    try {
      return component.getAccessor().invoke(event);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private static String text(Object value) {
    // not sealed: whatever a record contains
    return switch (value) {
      case Enum<?> constant -> NodeView.word(constant);
      case List<?> list -> list.stream().map(EventFields::text).collect(Collectors.joining(", "));
      default -> value.toString();
    };
  }
}
