package braid.host;

import braid.port.Counter;
import braid.port.PortCounters;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/// What a driver can learn about its queues ("Device Statistics" among the commands of the
/// specification that follows VIRTIO 1.3; `ethtool -S`).
///
/// ```
///   asked, for each queue:  0 vq_index u16   2 reserved    8 types_bitmap u64
///   answer, for each type:  0 type u8   2 vq_index u16   6 size u16   8 numbers u64...
/// ```
/// The basic numbers of each kind of queue are known: notifications, frames, bytes, interrupts,
/// drops, and drops for want of buffers (receive) or because of a wrong chain or header (transmit).
///
/// **Thread**: the worker's with the control queue; the numbers may be other workers'.
final class DeviceStatistics {
  private static final int RECEIVE = 0;
  private static final int TRANSMIT = 16;
  private static final int CONTROL = 32;
  private static final int ASKED_BYTES = 16;
  private static final int HEADER_BYTES = 8;
  private static final int QUEUE_BYTES = HEADER_BYTES + 6 * Long.BYTES;
  private static final int CONTROL_BYTES = HEADER_BYTES + 2 * Long.BYTES;

  /// Most bytes of an answer: each queue once.
  static final int BYTES_MAX = 2 * NetDevice.PAIRS_MAX * QUEUE_BYTES + CONTROL_BYTES;

  private IntFunction<PortCounters> pairs;
  private final Counter commands;
  private final Counter refused;

  /// @param pairs    what each pair of queues counts
  /// @param commands that the driver gave
  /// @param refused  those of them that were not carried out
  DeviceStatistics(IntFunction<PortCounters> pairs, Counter commands, Counter refused) {
    this.pairs = pairs;
    this.commands = commands;
    this.refused = refused;
  }

  /// Sets where each pair counts from now on.
  void pairs(IntFunction<PortCounters> counters) {
    pairs = counters;
  }

  /// Puts the types that there are.
  ///
  /// @return false when there is no room for them
  boolean types(ByteBuffer result) {
    boolean fits = result.remaining() >= Long.BYTES;
    if (fits) {
      result.putLong(1L << RECEIVE | 1L << TRANSMIT | 1L << CONTROL);
    }
    return fits;
  }

  /// Puts the numbers of the queues that are asked about, as many as there is room for.
  ///
  /// @param control index of the control queue
  /// @return false, and nothing put, when something else is asked, too
  boolean get(ByteBuffer asked, int control, ByteBuffer result) {
    int first = asked.position();
    if (!asked.hasRemaining() || asked.remaining() % ASKED_BYTES != 0) {
      return false;
    }
    for (int at = first; at < asked.limit(); at += ASKED_BYTES) {
      int queue = Short.toUnsignedInt(asked.getShort(at));
      if (queue > control
          || (asked.getLong(at + Long.BYTES) & ~(1L << type(queue, control))) != 0) {
        return false;
      }
    }
    for (int at = first; at < asked.limit(); at += ASKED_BYTES) {
      if (asked.getLong(at + Long.BYTES) != 0) {
        put(Short.toUnsignedInt(asked.getShort(at)), control, result);
      }
    }
    return true;
  }

  private static int type(int queue, int control) {
    return queue == control ? CONTROL : queue % 2 == 0 ? RECEIVE : TRANSMIT;
  }

  private void put(int queue, int control, ByteBuffer result) {
    int type = type(queue, control);
    int bytes = type == CONTROL ? CONTROL_BYTES : QUEUE_BYTES;
    if (result.remaining() < bytes) {
      return;
    }
    result.putShort((short) type).putShort((short) queue).putShort((short) 0);
    result.putShort((short) bytes);
    if (type == CONTROL) {
      // This command is counted when it is over.
      result.putLong(commands.get() + 1).putLong(commands.get() + 1 - refused.get());
    } else if (type == RECEIVE) {
      numbers(pairs.apply(queue / 2), "tx", result);
      result.putLong(sum(pairs.apply(queue / 2), "tx_drop_no_buffer"));
    } else {
      numbers(pairs.apply(queue / 2), "rx", result);
      result.putLong(malformed(pairs.apply(queue / 2)));
    }
  }

  /// @param way as ports count: `rx` is out of the guest
  private static void numbers(PortCounters of, String way, ByteBuffer result) {
    for (String each : new String[] {"_kicks", "_frames", "_bytes", "_calls", "_drop_"}) {
      result.putLong(sum(of, way + each));
    }
  }

  private static long malformed(PortCounters of) {
    return sum(of, "rx_drop_") - sum(of, "rx_drop_queue_disabled");
  }

  private static long sum(PortCounters of, String start) {
    return of.all().stream()
        .filter(counter -> counter.name().startsWith(start))
        .mapToLong(Counter::get)
        .sum();
  }
}
