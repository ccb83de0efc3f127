package braid.host;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.PortCounters;
import braid.port.flow.ToeplitzHash;
import braid.virtio.Feature;
import braid.virtio.Features;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// Carries out what the guest's driver orders through the control queue (VIRTIO 1.3, 5.1.6.5).
///
/// A command is checked as a whole, then applied as a whole; one that is wrong, or was not
/// negotiated, changes nothing and is answered with ERR. What follows a command's data is ignored.
///
/// **Thread**: the worker's.
final class ControlCommands {
  static final byte OK = 0;
  static final byte ERR = 1;

  /// Most bytes that a command asks for.
  static final int RESULT_BYTES = DeviceStatistics.BYTES_MAX;

  /// The offloads that a driver can switch (5.1.6.5.8).
  static final long ALL_OFFLOADS =
      Features.of(
          Feature.GUEST_CSUM,
          Feature.GUEST_TSO4,
          Feature.GUEST_TSO6,
          Feature.GUEST_ECN,
          Feature.GUEST_UFO,
          Feature.GUEST_USO4,
          Feature.GUEST_USO6);

  private static final int CLASS_RX = 0;

  /// The last command of the class, and the last that needs no CTRL_RX_EXTRA.
  private static final int RX_NOBCAST = 5;

  private static final int RX_ALLMULTI = 1;
  static final int CLASS_MAC = 1;
  static final int MAC_TABLE_SET = 0;
  private static final int MAC_ADDR_SET = 1;
  static final int CLASS_VLAN = 2;
  static final int VLAN_ADD = 0;
  static final int VLAN_DEL = 1;
  static final int CLASS_ANNOUNCE = 3;
  private static final int ANNOUNCE_ACK = 0;
  static final int CLASS_MQ = 4;
  static final int VQ_PAIRS_SET = 0;
  static final int RSS_CONFIG = 1;
  private static final int HASH_CONFIG = 2;
  private static final int CLASS_GUEST_OFFLOADS = 5;
  private static final int GUEST_OFFLOADS_SET = 0;
  static final int CLASS_NOTF_COAL = 6;
  private static final int NOTF_COAL_TX_SET = 0;
  private static final int NOTF_COAL_RX_SET = 1;
  static final int NOTF_COAL_VQ_SET = 2;
  static final int NOTF_COAL_VQ_GET = 3;
  static final int CLASS_STATS = 8;
  private static final int STATS_QUERY = 0;
  private static final int STATS_GET = 1;

  static final int MAC_BYTES = 6;

  private final ReceiveFilter filter;
  private final HashReport report;
  private final List<QueuePair> pairs;
  private final ReceiveSteering steering;
  private final Supplier<PortListener> listener;
  private final Counter all;
  private final Counter refused;
  private final DeviceStatistics statistics;
  private final ControlCommandLog orders = new ControlCommandLog();
  private LongPredicate addresses = _ -> true;
  private long features;

  /// The driver has said from which pairs it wants to receive.
  private boolean steered;

  /// @param filter   set by commands about addresses and VLANs
  /// @param report   set by those about hashes
  /// @param pairs    set by those about offloads and coalescing
  /// @param steering gets from which pairs the driver wants to receive
  /// @param listener gets what the session has to know
  ControlCommands(
      PortCounters counters,
      ReceiveFilter filter,
      HashReport report,
      List<QueuePair> pairs,
      ReceiveSteering steering,
      Supplier<PortListener> listener) {
    this.filter = filter;
    this.report = report;
    this.pairs = pairs;
    this.steering = steering;
    this.listener = listener;
    this.all = counters.counter("control_commands");
    this.refused = counters.counter("control_refused");
    this.statistics = new DeviceStatistics(pair -> pairs.get(pair).own(), all, refused);
  }

  /// What the driver can ask about its queues.
  DeviceStatistics statistics() {
    return statistics;
  }

  /// Sets which addresses the guest may take.
  void addresses(LongPredicate allowed) {
    addresses = allowed;
  }

  /// Forgets everything that a driver has set.
  ///
  /// @param mac address in the configuration space from now on
  void reset(long mac) {
    orders.clear();
    steered = false;
    filter.reset(mac);
    listener.get().address(mac);
    report.by(null);
    offloads(ALL_OFFLOADS);
    steering.automatic(pairs.size());
    for (QueuePair pair : pairs) {
      pair.received().set(0, 0);
      pair.transmitted().set(0, 0);
    }
  }

  private void offloads(long on) {
    for (QueuePair pair : pairs) {
      pair.into().offloads(on);
    }
  }

  /// What was negotiated; at each start of the control queue, also after a mere pause.
  void features(long negotiated) {
    features = negotiated;
    // A driver that can say how many pairs it wants begins with one (5.1.6.5.5).
    boolean chooses = (negotiated & NetDevice.SEVERAL_PAIRS) != 0;
    if (!steered) {
      steering.automatic(chooses ? 1 : pairs.size());
    }
    filter.features(negotiated);
  }

  /// Counts a command that cannot be read or answered.
  ///
  /// @return the acknowledgement
  byte refuse() {
    all.add(1);
    refused.add(1);
    return ERR;
  }

  /// Carries out a command.
  ///
  /// @param command class, command and data, little-endian, in memory of ours; if it is accepted,
  ///                its limit is where the data end
  /// @param result  gets what the command asks for, little-endian, up to its limit
  /// @return the acknowledgement
  byte execute(ByteBuffer command, ByteBuffer result) {
    int start = command.position();
    if (command.remaining() < 2 || !execute(command.get(), command.get(), command, result)) {
      return refuse();
    }
    all.add(1);
    orders.accepted(command.limit(command.position()).position(start));
    return OK;
  }

  /// Carries out a command that the part of the device with the control queue has accepted.
  void follow(byte[] accepted) {
    ByteBuffer command = ByteBuffer.wrap(accepted).order(ByteOrder.LITTLE_ENDIAN);
    if (execute(command.get(), command.get(), command, ByteBuffer.allocate(RESULT_BYTES))) {
      orders.accepted(command.flip());
    }
  }

  /// The commands that hold, in an order in which they can be repeated.
  List<byte[]> standing() {
    return orders.standing();
  }

  private boolean execute(int kind, int command, ByteBuffer data, ByteBuffer result) {
    return switch (kind) {
      case CLASS_RX -> mode(command, data);
      case CLASS_MAC ->
          switch (command) {
            case MAC_TABLE_SET -> Feature.CTRL_RX.in(features) && table(data);
            case MAC_ADDR_SET -> Feature.CTRL_MAC_ADDR.in(features) && address(data);
            default -> false;
          };
      case CLASS_VLAN -> Feature.CTRL_VLAN.in(features) && vlan(command, data);
      case CLASS_ANNOUNCE -> {
        boolean announced = Feature.GUEST_ANNOUNCE.in(features) && command == ANNOUNCE_ACK;
        if (announced) {
          listener.get().announced();
        }
        yield announced;
      }
      case CLASS_MQ ->
          switch (command) {
            case VQ_PAIRS_SET -> Feature.MQ.in(features) && pairs(data);
            case RSS_CONFIG -> Feature.RSS.in(features) && scaling(data);
            case HASH_CONFIG -> Feature.HASH_REPORT.in(features) && hashing(data);
            default -> false;
          };
      case CLASS_GUEST_OFFLOADS ->
          Feature.CTRL_GUEST_OFFLOADS.in(features)
              && command == GUEST_OFFLOADS_SET
              && offloads(data);
      case CLASS_NOTF_COAL ->
          switch (command) {
            case NOTF_COAL_TX_SET, NOTF_COAL_RX_SET ->
                Feature.NOTF_COAL.in(features) && coalescing(command == NOTF_COAL_TX_SET, data);
            case NOTF_COAL_VQ_SET, NOTF_COAL_VQ_GET ->
                Feature.VQ_NOTF_COAL.in(features)
                    && coalescingOfOne(command == NOTF_COAL_VQ_SET, data, result);
            default -> false;
          };
      case CLASS_STATS -> Feature.DEVICE_STATS.in(features) && statistics(command, data, result);
      default -> false;
    };
  }

  private boolean statistics(int command, ByteBuffer data, ByteBuffer result) {
    // Without several pairs the driver's third queue is this one (5.1.2).
    int control = (features & NetDevice.SEVERAL_PAIRS) != 0 ? 2 * pairs.size() : 2;
    return switch (command) {
      case STATS_QUERY -> statistics.types(result);
      case STATS_GET -> statistics.get(data, control, result);
      default -> false;
    };
  }

  private boolean mode(int command, ByteBuffer data) {
    if (command < 0 || command > RX_NOBCAST || !data.hasRemaining()) {
      return false;
    }
    Feature needed = command > RX_ALLMULTI ? Feature.CTRL_RX_EXTRA : Feature.CTRL_RX;
    byte on = data.get();
    if (!needed.in(features) || on < 0 || on > 1) {
      return false;
    }
    filter.mode(1 << command, on == 1);
    return true;
  }

  /// Two tables of addresses, each behind its length: unicast and multicast.
  private boolean table(ByteBuffer data) {
    int unicast = data.position();
    if (!skipAddresses(data)) {
      return false;
    }
    int multicast = data.position();
    if (!skipAddresses(data)) {
      return false;
    }
    int end = data.position();
    filter.clearAddresses();
    fill(data.position(unicast), false);
    fill(data.position(multicast), true);
    data.position(end);
    return true;
  }

  private static boolean skipAddresses(ByteBuffer data) {
    if (data.remaining() < Integer.BYTES) {
      return false;
    }
    long bytes = MAC_BYTES * Integer.toUnsignedLong(data.getInt());
    if (bytes > data.remaining()) {
      return false;
    }
    data.position(data.position() + (int) bytes);
    return true;
  }

  private void fill(ByteBuffer data, boolean group) {
    int entries = data.getInt();
    if (entries > filter.free()) {
      filter.overflow(group);
      return;
    }
    for (int i = 0; i < entries; i++) {
      filter.add(mac(data));
    }
  }

  private static long mac(ByteBuffer data) {
    long mac = 0;
    for (int i = 0; i < MAC_BYTES; i++) {
      mac = mac << 8 | (data.get() & 0xff);
    }
    return mac;
  }

  private boolean address(ByteBuffer data) {
    if (data.remaining() < MAC_BYTES) {
      return false;
    }
    long mac = mac(data);
    if (mac == 0 || Ethernet.group(mac) || !addresses.test(mac)) {
      return false;
    }
    filter.own(mac);
    listener.get().address(mac);
    return true;
  }

  private boolean pairs(ByteBuffer data) {
    if (data.remaining() < Short.BYTES) {
      return false;
    }
    int count = Short.toUnsignedInt(data.getShort());
    if (count < 1 || count > pairs.size()) {
      return false;
    }
    steering.automatic(count);
    steered = true;
    return true;
  }

  private boolean scaling(ByteBuffer data) {
    ReceiveScaling scaling = ReceiveScaling.parse(data, pairs.size());
    if (scaling != null) {
      steering.scaled(scaling);
      steered = true;
      report.by(scaling.hash());
    }
    return scaling != null;
  }

  private boolean hashing(ByteBuffer data) {
    ToeplitzHash hash = ReceiveScaling.parseHash(data);
    if (hash != null) {
      report.by(hash);
    }
    return hash != null;
  }

  private boolean offloads(ByteBuffer data) {
    if (data.remaining() < Long.BYTES) {
      return false;
    }
    // Since 6.4, Linux also names GUEST_HDRLEN here, which is no offload and cannot be switched.
    long on = data.getLong() & ~(features & Feature.GUEST_HDRLEN.mask());
    if ((on & ~(features & ALL_OFFLOADS)) != 0) {
      return false;
    }
    // Large frames without partial checksums: fewer offloads than wanted are always right.
    offloads(Features.reduce(on));
    return true;
  }

  private boolean coalescing(boolean transmit, ByteBuffer data) {
    if (data.remaining() < 2 * Integer.BYTES) {
      return false;
    }
    int frames = data.getInt();
    int micros = data.getInt();
    for (QueuePair pair : pairs) {
      (transmit ? pair.transmitted() : pair.received()).set(frames, micros);
    }
    return true;
  }

  /// Of one queue, by its number. None can be reset alone, so what is set holds until all are.
  private boolean coalescingOfOne(boolean set, ByteBuffer data, ByteBuffer result) {
    if (data.remaining() < (set ? 3 : 1) * Integer.BYTES) {
      return false;
    }
    int index = data.getInt() & 0xffff; // the upper half is reserved
    if (index >= 2 * pairs.size()) {
      return false;
    }
    QueuePair pair = pairs.get(index / 2);
    Coalescing queue = index % 2 == 1 ? pair.transmitted() : pair.received();
    if (!queue.enabled()) {
      return false;
    }
    if (set) {
      queue.set(data.getInt(), data.getInt());
      return true;
    }
    if (result.remaining() < 2 * Integer.BYTES) {
      return false;
    }
    result.putInt(queue.frames()).putInt(queue.micros());
    return true;
  }

  private boolean vlan(int command, ByteBuffer data) {
    if (data.remaining() < Short.BYTES || (command != VLAN_ADD && command != VLAN_DEL)) {
      return false;
    }
    int id = Short.toUnsignedInt(data.getShort());
    if (id > ReceiveFilter.VLAN_MAX) {
      return false;
    }
    filter.vlan(id, command == VLAN_ADD);
    return true;
  }
}
