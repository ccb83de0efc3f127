package braid.directory;

import java.util.Map;

/// A message with which nodes tell each other their NICs: JSON in UTF-8, `format` says which of the
/// three it is.
public sealed interface NicNews permits Publication, NicDelta, NicQuestion {
  /// The node that says it.
  String node();

  /// As others read it.
  byte[] bytes();

  /// Reads what another node, or another program, wrote.
  ///
  /// @throws IllegalArgumentException when it is no such message within all limits
  static NicNews parse(byte[] bytes) {
    if (bytes.length > Publication.SIZE_MAX) {
      throw new IllegalArgumentException(bytes.length + " bytes, at most " + Publication.SIZE_MAX);
    }
    Map<?, ?> object = JsonFields.parse(bytes);
    int format = JsonFields.integer(object, "format");
    return switch (format) {
      case Publication.FORMAT -> Publication.read(object);
      case NicDelta.FORMAT -> NicDelta.read(object);
      case NicQuestion.FORMAT -> new NicQuestion(JsonFields.get(object, "node", String.class));
      default ->
          throw new IllegalArgumentException(
              "format " + format + "; this version reads up to " + NicQuestion.FORMAT);
    };
  }
}
