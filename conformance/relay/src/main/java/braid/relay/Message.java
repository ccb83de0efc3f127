package braid.relay;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A message as it passed, and its line in a trace.
///
/// ```
/// 0.004211 1 > 5 9 m1073741824 0100...00 SET_MEM_TABLE guest 0x0 to 0x3fffffff
/// ```
/// are: seconds since the relay began, number of the connection, direction ([Way#sign]), number of
/// the request, flags, descriptors, payload, and for people the same in words. The descriptors are
/// `m` and the size of a file, `e` for an eventfd, `s` for a socket; `-` stands for nothing.
///
/// @param seconds    since the relay began
/// @param connection counted from 1
/// @param id         number of the request, also in an answer
/// @param flags      of the header
/// @param files      kinds of the descriptors
/// @param payload    not copied, not changed
@SuppressWarnings("ArrayRecordComponent")
record Message(
    double seconds,
    int connection,
    Way way,
    int id,
    int flags,
    List<String> files,
    byte[] payload) {
  private static final String NOTHING = "-";
  private static final int FIELDS = 8;

  /// Reads a line of a trace.
  ///
  /// @throws IllegalArgumentException when it is not one
  static Message parse(String line) {
    String[] fields = line.strip().split(" ", FIELDS);
    if (fields.length < FIELDS) {
      throw new IllegalArgumentException(fields.length + " of " + FIELDS + " fields");
    }
    return new Message(
        Double.parseDouble(fields[0]),
        Integer.parseInt(fields[1]),
        Way.of(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]),
        fields[5].equals(NOTHING) ? List.of() : List.of(fields[5].split(",", -1)),
        fields[6].equals(NOTHING) ? new byte[0] : HexFormat.of().parseHex(fields[6]));
  }

  /// Its line in a trace.
  String line() {
    return String.format(
        Locale.ROOT,
        "%.6f %d %s %d %d %s %s %s",
        seconds,
        connection,
        way.sign(),
        id,
        flags,
        files.isEmpty() ? NOTHING : String.join(",", files),
        payload.length == 0 ? NOTHING : HexFormat.of().formatHex(payload),
        MessageText.of(this));
  }

  /// Its line for a person who watches.
  String shown() {
    return String.format(
        Locale.ROOT, "%11.6f  %d %-2s %s", seconds, connection, way.sign(), MessageText.of(this));
  }

  /// The same request or answer, whenever it came.
  boolean same(Message other) {
    return way == other.way && id == other.id && Arrays.equals(payload, other.payload);
  }

  /// The lines that belong to one connection.
  static List<Message> of(int connection, Stream<String> lines) {
    return lines
        .filter(line -> !line.isBlank())
        .map(Message::parse)
        .filter(message -> message.connection == connection)
        .toList();
  }
}
