package braid.fabric;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// Writes the PROBE records of standby connections ([Records]). Any thread that owns the ring.
final class Probes {
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

  private static final MemorySegment SHORT = record(0);
  private static final MemorySegment PACKET = record(Records.PROBE_PACKET);
  private static final MemorySegment LONG = record(Records.PROBE_LONG);

  private Probes() {}

  private static MemorySegment record(int body) {
    MemorySegment record = Arena.global().allocate(Records.HEADER_BYTES + body, Long.BYTES);
    record.set(INT, 0, Records.PROBE);
    record.set(INT, Records.LENGTH, body);
    return record;
  }

  /// Sends a probe or its answer; nothing when the peer has stopped reading.
  ///
  /// @param body one of the lengths that [Records] allows
  static void send(Connection to, int body) {
    MemorySegment record =
        switch (body) {
          case Records.PROBE_LONG -> LONG;
          case Records.PROBE_PACKET -> PACKET;
          default -> SHORT;
        };
    int bytes = (int) record.byteSize();
    if (to.outgoing().free() >= bytes + Transmitter.RESERVE) {
      to.outgoing().put(record.address(), bytes);
    }
    to.flush();
  }
}
