package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What makes the device a network card: configuration space, orders, and which frames its driver
/// wants by which queue (VIRTIO 5.1).
final class NetCard {
  /// Pairs of queues.
  static final int PAIRS = 2;

  private static final long OFFLOADS =
      Bits.GUEST_CSUM
          | Bits.GUEST_TSO4
          | Bits.GUEST_TSO6
          | Bits.GUEST_ECN
          | Bits.GUEST_UFO
          | Bits.GUEST_USO4
          | Bits.GUEST_USO6;

  private static final int CONFIG_BYTES = 24;
  private static final int SPEED = 12;
  private static final int DUPLEX = 16;
  static final int KEY_BYTES = 40;
  static final int TABLE_MAX = 128;
  static final int HASH_TYPES = 0x3f;
  private static final int LINK_UP = 1;
  private static final int ANNOUNCE = 2;
  private static final int MODES = 6;
  private static final int PROMISC = 0;
  private static final int ALLMULTI = 1;
  private static final int ALLUNI = 2;
  private static final int NOMULTI = 3;
  private static final int NOUNI = 4;
  private static final int NOBCAST = 5;

  private final long firstMac;
  private final boolean[] modes = new boolean[MODES];
  private final Set<Long> table = new HashSet<>();
  private final Set<Integer> vlans = new HashSet<>();

  /// max_packets and max_usecs of each queue.
  private final long[] limits = new long[2 * PAIRS];

  private byte[] result = {};

  private long mac;
  private volatile long features;
  private int mtu = 1500;
  private int pairs = 1;
  private volatile boolean announce;
  private boolean slowed;
  private volatile boolean speedRead;
  private volatile boolean duplexRead;
  private volatile int forcedPair = -1;
  private long offloads = OFFLOADS;
  private @Nullable Scaling scaling;

  /// Receive-side scaling as the driver has ordered it.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Scaling(int[] table, int other, byte[] key) {}

  NetCard(long mac) {
    firstMac = mac;
    this.mac = mac;
    reset();
  }

  /// As after power-on.
  void reset() {
    mac = firstMac;
    java.util.Arrays.fill(modes, false);
    modes[PROMISC] = true;
    table.clear();
    vlans.clear();
    java.util.Arrays.fill(limits, 0);
    pairs = 1;
    scaling = null;
    announce = false;
    offloads = OFFLOADS;
  }

  void features(long accepted) {
    features = accepted;
  }

  long features() {
    return features;
  }

  /// A legacy driver's header has num_buffers only with MRG_RXBUF (VIRTIO 5.1.6.1).
  int headerBytes() {
    return has(Bits.VERSION_1 | Bits.MRG_RXBUF) ? Packet.HEADER : Packet.HEADER - 2;
  }

  int mtu() {
    return mtu;
  }

  void mtu(int bytes) {
    mtu = bytes;
  }

  /// What the driver can take now: offloads can be switched off.
  long takes() {
    return features & (offloads | ~OFFLOADS);
  }

  /// Looks at a packet that the driver sends.
  void look(Watch watch, Packet packet, int by) {
    int most = mtu + TestFrames.ETHERNET + 4; // with a VLAN tag
    HeaderRules.look(watch, packet, features, has(Bits.MAC) ? mac : -1, most);
    // A front-end that keeps the control queue does not tell how many pairs its driver ordered.
    if (has(Bits.MQ | Bits.RSS) && has(Bits.CTRL_VQ)) {
      watch.see(DriverRule.ONLY_ORDERED_QUEUES_SEND, by < pairs, () -> "a frame by pair " + by);
    }
  }

  /// Asks the driver to announce itself.
  void announce() {
    announce = true;
  }

  /// The driver has not acknowledged the request to announce itself; any thread.
  boolean announcing() {
    return announce;
  }

  /// Lowers the speed to 1 Gbit/s.
  void slowDown() {
    slowed = true;
    speedRead = false;
    duplexRead = false;
  }

  /// The front-end reads `size` bytes of the configuration space.
  void read(long offset, long size) {
    if (offset <= SPEED && offset + size >= DUPLEX) {
      speedRead = true;
    }
    if (offset <= DUPLEX && offset + size > DUPLEX) {
      duplexRead = true;
    }
  }

  /// Speed and duplex were read since [#slowDown]; any thread.
  boolean speedWasRead() {
    return speedRead && duplexRead;
  }

  /// The pairs on which the driver has asked to receive.
  int[] receivingPairs() {
    Scaling order = scaling;
    return order == null
        ? IntStream.range(0, pairs).toArray()
        : IntStream.concat(IntStream.of(order.table), IntStream.of(order.other))
            .distinct()
            .toArray();
  }

  /// Gives all frames to one pair; any thread.
  ///
  /// @param pair one of [#receivingPairs], or -1 to steer frames again
  void forcePair(int pair) {
    forcedPair = pair;
  }

  private boolean has(long feature) {
    return (features & feature) != 0;
  }

  /// 0 mac | 6 status u16 | 8 max_virtqueue_pairs u16 | 10 mtu u16 | 12 speed u32 | 16 duplex u8 |
  /// 17 rss_max_key_size u8 | 18 rss_max_indirection_table_length u16 | 20 supported_hash_types
  /// u32.
  byte[] config() {
    ByteBuffer config = ByteBuffer.wrap(new byte[CONFIG_BYTES]);
    config.putShort((short) (mac >>> 32)).putInt((int) mac).order(ByteOrder.LITTLE_ENDIAN);
    config.putShort((short) (LINK_UP | (announce ? ANNOUNCE : 0)));
    config.putShort((short) PAIRS).putShort((short) mtu).putInt(10_000).put((byte) 1);
    config.put((byte) KEY_BYTES).putShort((short) TABLE_MAX).putInt(HASH_TYPES);
    if (slowed) {
      config.putInt(SPEED, 1000);
    }
    return config.array();
  }

  /// The driver wants this frame.
  boolean wants(Packet packet) {
    byte[] frame = packet.frame();
    if (frame.length < TestFrames.ETHERNET) {
      return false;
    }
    boolean tagged = frame[12] == (byte) 0x81 && frame[13] == 0 && frame.length >= 18;
    if (tagged && has(Bits.CTRL_VLAN)) {
      int vlan = ((frame[14] & 0xf) << 8) | (frame[15] & 0xff);
      if (!vlans.contains(vlan)) {
        return false;
      }
    }
    if (frame.length > mtu + TestFrames.ETHERNET + (tagged ? 4 : 0) && packet.gsoType() == 0) {
      return false;
    }
    return !has(Bits.CTRL_RX) || modes[PROMISC] || wants(packet.destination());
  }

  private boolean wants(long to) {
    if (to == TestFrames.BROADCAST) {
      return !modes[NOBCAST];
    }
    if (Packet.group(to)) {
      return !modes[NOMULTI] && (modes[ALLMULTI] || table.contains(to));
    }
    return !modes[NOUNI] && (to == mac || modes[ALLUNI] || table.contains(to));
  }

  /// The pair of queues by which a frame goes to the driver.
  int pair(Packet packet) {
    int forced = forcedPair;
    if (forced >= 0) {
      return forced;
    }
    byte[] frame = packet.frame();
    boolean flow = frame.length >= 38 && frame[12] == 8 && frame[13] == 0 && frame[20] == 0x40;
    Scaling order = scaling;
    if (order != null) {
      int index = flow ? Toeplitz.hash(order.key, frame, 26, 38) & (order.table.length - 1) : 0;
      return flow ? order.table[index] : order.other;
    }
    return flow ? Math.floorMod(frame[35], pairs) : 0;
  }

  /// Carries out an order, and returns its acknowledgement followed by its result.
  byte[] answer(byte[] order) {
    result = new byte[0];
    byte acknowledgement = order(order);
    return ByteBuffer.allocate(1 + result.length).put(acknowledgement).put(result).array();
  }

  /// Carries out an order of the control queue.
  ///
  /// @param order class, command and data
  /// @return 0 for done, 1 for refused
  byte order(byte[] order) {
    if (order.length < 2) {
      return 1;
    }
    ByteBuffer data = ByteBuffer.wrap(order, 2, order.length - 2).slice();
    data.order(ByteOrder.LITTLE_ENDIAN);
    try {
      return (byte) (carryOut(order[0], order[1], data) ? 0 : 1);
    } catch (java.nio.BufferUnderflowException e) {
      return 1;
    }
  }

  private boolean carryOut(int kind, int command, ByteBuffer data) {
    return switch (kind) {
      case 0 -> mode(command, data.get());
      case 1 -> command == 0 ? has(Bits.CTRL_RX) && addresses(data) : command == 1 && own(data);
      case 2 -> has(Bits.CTRL_VLAN) && vlan(command, data.getShort());
      case 3 -> has(Bits.GUEST_ANNOUNCE) && command == 0 && acknowledged();
      case 4 -> command == 0 ? pairs(data.getShort()) : command == 1 && scaling(data);
      case 5 -> offloads(data.getLong());
      case 6 -> coalescing(command, data);
      default -> false;
    };
  }

  private boolean mode(int command, int on) {
    long needed = command <= ALLMULTI ? Bits.CTRL_RX : Bits.CTRL_RX_EXTRA;
    if (command < 0 || command >= MODES || !has(needed) || on < 0 || on > 1) {
      return false;
    }
    modes[command] = on == 1;
    return true;
  }

  private static long mac(ByteBuffer data) {
    long mac = 0;
    for (int i = 0; i < 6; i++) {
      mac = mac << 8 | (data.get() & 0xff);
    }
    return mac;
  }

  private boolean addresses(ByteBuffer data) {
    Set<Long> next = new HashSet<>();
    for (int part = 0; part < 2; part++) {
      int count = data.getInt();
      if (count < 0 || count > data.remaining() / 6) {
        return false;
      }
      for (int i = 0; i < count; i++) {
        next.add(mac(data));
      }
    }
    table.clear();
    table.addAll(next);
    return true;
  }

  private boolean own(ByteBuffer data) {
    if (!has(Bits.CTRL_MAC_ADDR)) {
      return false;
    }
    mac = mac(data);
    return true;
  }

  private boolean vlan(int command, int vlan) {
    if (vlan < 0 || vlan > 4095 || command < 0 || command > 1) {
      return false;
    }
    if (command == 0) {
      vlans.add(vlan);
    } else {
      vlans.remove(vlan);
    }
    return true;
  }

  private boolean acknowledged() {
    announce = false;
    return true;
  }

  private boolean offloads(long named) {
    // Since 6.4, Linux also names GUEST_HDRLEN here, which is no offload and cannot be switched.
    long wanted = named & ~(features & Bits.GUEST_HDRLEN);
    boolean possible = has(Bits.CTRL_GUEST_OFFLOADS) && (wanted & ~(features & OFFLOADS)) == 0;
    offloads = possible ? wanted : offloads;
    return possible;
  }

  private boolean pairs(int count) {
    if (!has(Bits.MQ) || count < 1 || count > PAIRS) {
      return false;
    }
    pairs = count;
    scaling = null;
    return true;
  }

  private boolean scaling(ByteBuffer data) {
    data.getInt();
    int entries = data.getShort() + 1;
    int other = data.getShort();
    if (!has(Bits.RSS) || entries < 1 || entries > TABLE_MAX || Integer.bitCount(entries) != 1) {
      return false;
    }
    int[] queues = new int[entries];
    for (int i = 0; i < entries; i++) {
      queues[i] = data.getShort();
      if (queues[i] < 0 || queues[i] >= PAIRS) {
        return false;
      }
    }
    int sending = data.getShort();
    byte[] key = new byte[Byte.toUnsignedInt(data.get())];
    data.get(key);
    if (other < 0 || other >= PAIRS || key.length != KEY_BYTES || sending < 1 || sending > PAIRS) {
      return false;
    }
    scaling = new Scaling(queues, other, key);
    pairs = sending;
    return true;
  }

  /// Orders are checked and kept to in the simplest way: the device notifies at once.
  private boolean coalescing(int command, ByteBuffer data) {
    if (command <= 1) {
      long limit = data.getLong();
      for (int pair = 0; pair < PAIRS; pair++) {
        limits[2 * pair + (command == 0 ? 1 : 0)] = limit;
      }
      return has(Bits.NOTF_COAL);
    }
    int queue = Short.toUnsignedInt(data.getShort());
    boolean valid = has(Bits.VQ_NOTF_COAL) && command <= 3 && queue < 2 * PAIRS;
    if (valid && command == 2) {
      data.getShort();
      limits[queue] = data.getLong();
    } else if (valid) {
      result =
          ByteBuffer.allocate(Long.BYTES)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putLong(limits[queue])
              .array();
    }
    return valid;
  }
}
