package braid.guest;

import braid.port.Ethernet;
import braid.port.flow.ToeplitzHash;
import braid.virtio.net.NetConfig;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// A command for the control queue, encoded as the device reads it (VIRTIO 1.3, 5.1.6.5): a class
/// byte, a command byte, and little-endian data.
final class ControlCommand {
  private static final int MAC_BYTES = 6;

  /// Bytes of the longest command, which is a full address table.
  static final int BYTES_MAX = 2 + 2 * Integer.BYTES + RxFilter.ADDRESSES_MAX * MAC_BYTES;

  /// Every device with RSS supports a table of this length (5.1.4.1).
  private static final int RSS_ENTRIES = 128;

  /// The key that most NICs use by default. One worker serves all queues, so a sender gains nothing
  /// by predicting the queue, and the key need not be secret.
  private static final byte[] RSS_KEY =
      HexFormat.of()
          .parseHex(
              "6d5a56da255b0ec24167253d43a38fb0d0ca2bcbae7b30b477cb2da38030f20c6a42b73bbeac01fa");

  /// The commands that the driver uses, with their class and command numbers.
  enum Type {
    RX_PROMISC(0, 0),
    RX_ALLMULTI(0, 1),
    MAC_TABLE_SET(1, 0),
    VLAN_ADD(2, 0),
    VLAN_DEL(2, 1),
    ANNOUNCE_ACK(3, 0),
    MQ_VQ_PAIRS_SET(4, 0),
    MQ_RSS_CONFIG(4, 1);

    private final int commandClass;
    private final int command;

    Type(int commandClass, int command) {
      this.commandClass = commandClass;
      this.command = command;
    }
  }

  private final Type type;
  private final ByteBuffer bytes;

  private ControlCommand(Type type, int dataBytes) {
    this.type = type;
    bytes = ByteBuffer.allocate(2 + dataBytes).order(ByteOrder.LITTLE_ENDIAN);
    bytes.put((byte) type.commandClass).put((byte) type.command);
  }

  /// Switches a receive mode.
  ///
  /// @param mode [Type#RX_PROMISC] or [Type#RX_ALLMULTI]
  static ControlCommand mode(Type mode, boolean on) {
    ControlCommand command = new ControlCommand(mode, 1);
    command.bytes.put((byte) (on ? 1 : 0));
    return command;
  }

  /// Replaces the address table: the unicast addresses first, then the multicast addresses.
  static ControlCommand addresses(Set<Long> all) {
    ControlCommand command =
        new ControlCommand(Type.MAC_TABLE_SET, 2 * Integer.BYTES + all.size() * MAC_BYTES);
    command.putTable(all.stream().filter(mac -> !Ethernet.group(mac)).sorted().toList());
    command.putTable(all.stream().filter(Ethernet::group).sorted().toList());
    return command;
  }

  private void putTable(List<Long> addresses) {
    bytes.putInt(addresses.size());
    for (long mac : addresses) {
      for (int shift = 40; shift >= 0; shift -= 8) {
        bytes.put((byte) (mac >>> shift));
      }
    }
  }

  /// Adds a VLAN to those that pass, or removes it.
  static ControlCommand vlan(int id, boolean passes) {
    ControlCommand command = new ControlCommand(passes ? Type.VLAN_ADD : Type.VLAN_DEL, 2);
    command.bytes.putShort((short) id);
    return command;
  }

  /// Acknowledges the device's request for announcements.
  static ControlCommand announced() {
    return new ControlCommand(Type.ANNOUNCE_ACK, 0);
  }

  /// Enables the first `count` queue pairs. The device then steers each flow by itself.
  static ControlCommand pairs(int count) {
    ControlCommand command = new ControlCommand(Type.MQ_VQ_PAIRS_SET, 2);
    command.bytes.putShort((short) count);
    return command;
  }

  /// Whether [#rss] can spread flows over `pairs` queues of a device with these limits.
  static boolean rssFits(int pairs, NetConfig.Scaling limits) {
    return (limits.types() & ToeplitzHash.TYPES) != 0
        && limits.keyBytes() > 0
        && Integer.highestOneBit(limits.entries()) >= pairs;
  }

  /// Enables the first `pairs` queue pairs, and spreads flows evenly over them by addresses and
  /// ports. Other frames arrive on the first pair.
  static ControlCommand rss(int pairs, NetConfig.Scaling limits) {
    int entries = Integer.highestOneBit(Math.min(RSS_ENTRIES, limits.entries()));
    int keyBytes = Math.min(RSS_KEY.length, limits.keyBytes());
    ControlCommand command = new ControlCommand(Type.MQ_RSS_CONFIG, 11 + 2 * entries + keyBytes);
    ByteBuffer data = command.bytes;
    data.putInt(limits.types() & ToeplitzHash.TYPES); // hash_types
    data.putShort((short) (entries - 1)); // indirection_table_mask
    data.putShort((short) 0); // unclassified_queue
    for (int i = 0; i < entries; i++) {
      data.putShort((short) (i % pairs));
    }
    data.putShort((short) pairs); // max_tx_vq
    data.put((byte) keyBytes).put(RSS_KEY, 0, keyBytes);
    return command;
  }

  Type type() {
    return type;
  }

  /// When the device accepts this, all its pairs that have buffers may be used.
  boolean enablesPairs() {
    return type == Type.MQ_VQ_PAIRS_SET || type == Type.MQ_RSS_CONFIG;
  }

  /// The encoded command, which the caller must not change.
  byte[] bytes() {
    return bytes.array();
  }
}
