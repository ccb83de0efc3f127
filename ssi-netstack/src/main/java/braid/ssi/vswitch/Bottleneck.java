package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Port;
import org.jspecify.annotations.Nullable;

/// A NIC, bond or session that takes frames from a queue of the switch, and may be the slowest link
/// on their way. It is *congested* for 100 ms after it last had no [Port#byteRoom]. Only then does
/// [CoDel] drop frames, so a receiver that is merely slow keeps its lossless back-pressure.
///
/// **Thread**: the worker's. Times are nanoseconds on its clock.
final class Bottleneck {
  private final Port port;

  /// Counts the frames that waited too long for it.
  final Counter dropped;

  private long congestedUntil = Long.MIN_VALUE;

  Bottleneck(Port port) {
    this.port = port;
    this.dropped = port.counters().shared("tx_drop_queue_delay");
  }

  /// Returns its room in bytes; to be asked only while frames wait for it.
  int room(long now) {
    int room = port.byteRoom();
    if (room <= 0) {
      congestedUntil = now + CoDel.INTERVAL_NANOS;
    }
    return room;
  }

  /// Returns [#dropped] while it is congested, and otherwise null.
  @Nullable Counter delayDrops(long now) {
    return now < congestedUntil ? dropped : null;
  }
}
