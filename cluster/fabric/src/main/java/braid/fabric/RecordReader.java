package braid.fabric;

/// Finds the records in the incoming bytes of one connection and checks their framing. The
/// worker's.
final class RecordReader {
  /// No whole record is there.
  static final int NONE = 0;

  /// The bytes are not a record.
  static final int BAD = -1;

  /// How many bytes are read before their room in the ring is freed: not after each record, because
  /// the I/O thread reads the same cache line.
  private static final int CHUNK = 32 << 10;

  private final Connection connection;
  private final ByteRing ring;
  private int available;
  private int used;
  private int type;
  private int length;

  RecordReader(Connection connection) {
    this.connection = connection;
    this.ring = connection.incoming();
  }

  /// Looks for new bytes.
  ///
  /// @return bytes that can be read
  int look() {
    available = ring.readable();
    return available;
  }

  /// Goes to the next record.
  ///
  /// @return its type, [#NONE] or [#BAD]
  int next() {
    if (used >= CHUNK) {
      done();
    }
    int left = available - used;
    if (left < Records.HEADER_BYTES) {
      return NONE;
    }
    type = ring.getInt(used);
    length = ring.getInt(used + Records.LENGTH);
    if (!Records.validLength(type, length)) {
      return BAD;
    }
    if (left - Records.HEADER_BYTES < length) {
      return NONE;
    }
    used += Records.HEADER_BYTES + length;
    return type;
  }

  /// Where the body lies, from where the ring is read.
  int body() {
    return used - length;
  }

  /// Length of the body.
  int length() {
    return length;
  }

  /// Frees the room of all records passed.
  void done() {
    if (used > 0) {
      connection.consume(used);
      available -= used;
      used = 0;
    }
  }

  /// Bytes of an incomplete record that are left after [#done].
  int rest() {
    return available;
  }

  /// The fault, after [#BAD].
  String fault() {
    return "record type " + type + " of " + length + " bytes";
  }
}
