package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.Hex;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Supplier;

/// Looks at a driver's orders (VIRTIO 5.1.6.5).
final class OrderRules {
  private static final int VLANS = 4096;

  /// Offset of the indirection table in the data of an RSS command.
  private static final int RSS_TABLE = 8;

  private OrderRules() {}

  /// Looks at one.
  ///
  /// @param order  class, command and data
  /// @param queues that were set up
  static void look(Watch watch, byte[] order, long features, long queues) {
    Supplier<String> all = () -> "order " + Hex.of(order, 32);
    if (order.length < 2) {
      return;
    }
    ByteBuffer data = ByteBuffer.wrap(order, 2, order.length - 2).slice();
    data.order(ByteOrder.LITTLE_ENDIAN);
    int command = order[1];
    switch (order[0]) {
      case 0 -> {
        boolean extra = command > 1;
        DriverRule rule =
            extra
                ? DriverRule.MORE_RECEIVE_MODES_ARE_ORDERED_BY_AGREEMENT
                : DriverRule.RECEIVE_MODES_ARE_ORDERED_BY_AGREEMENT;
        watch.see(rule, has(features, extra ? Bits.CTRL_RX_EXTRA : Bits.CTRL_RX), all);
        boolean flag = data.remaining() == 1 && (data.get(0) & ~1) == 0;
        watch.see(DriverRule.A_RECEIVE_MODE_IS_0_OR_1, flag, all);
      }
      case 1 -> addresses(watch, data, command, features, all);
      case 2 -> {
        watch.see(DriverRule.VLAN_COMMANDS_NEED_THEIR_FEATURE, has(features, Bits.CTRL_VLAN), all);
        boolean vlan = data.remaining() == 2 && unsigned(data, 0) < VLANS;
        watch.see(DriverRule.A_VLAN_COMMAND_NAMES_ONE_VLAN, vlan, all);
      }
      case 3 -> watch.see(DriverRule.AN_ANNOUNCEMENT_IS_ACKNOWLEDGED, command == 0, all);
      case 4 -> pairs(watch, data, command, features, queues, all);
      case 5 -> {
        long wanted = data.remaining() >= 8 ? data.getLong(0) : -1;
        watch.see(DriverRule.OFFLOADS_ARE_SWITCHED_BY_AGREEMENT, (wanted & ~features) == 0, all);
      }
      case 6 -> {
        if (command <= 1) {
          watch.see(
              DriverRule.COALESCING_IS_ORDERED_BY_AGREEMENT, has(features, Bits.NOTF_COAL), all);
        } else {
          boolean known = data.remaining() >= 2 && ((queues >>> data.getShort(0)) & 1) != 0;
          watch.see(
              DriverRule.COALESCING_OF_ONE_QUEUE_IS_ORDERED_BY_AGREEMENT,
              known && has(features, Bits.VQ_NOTF_COAL),
              all);
        }
      }
      default -> {}
    }
  }

  private static boolean has(long features, long feature) {
    return (features & feature) != 0;
  }

  private static void addresses(
      Watch watch, ByteBuffer data, int command, long features, Supplier<String> all) {
    if (command != 0) {
      return;
    }
    watch.see(DriverRule.ADDRESSES_ARE_ORDERED_BY_AGREEMENT, has(features, Bits.CTRL_RX), all);
    boolean both = table(data, false) && table(data, true) && !data.hasRemaining();
    watch.see(DriverRule.THE_ADDRESS_TABLE_HAS_BOTH_PARTS, both, all);
  }

  /// Reads a count and so many addresses.
  ///
  /// @return false when some are missing, or are not of the kind that `multicast` says
  private static boolean table(ByteBuffer data, boolean multicast) {
    int count = data.remaining() >= 4 ? data.getInt() : -1;
    if (count < 0 || count > data.remaining() / 6) {
      return false;
    }
    byte[] address = new byte[6];
    for (int i = 0; i < count; i++) {
      data.get(address);
      if (((address[0] & 1) != 0) != multicast) {
        return false;
      }
    }
    return true;
  }

  private static int unsigned(ByteBuffer data, int at) {
    return Short.toUnsignedInt(data.getShort(at));
  }

  private static void pairs(
      Watch watch, ByteBuffer data, int command, long features, long queues, Supplier<String> all) {
    if (command == 0 && data.remaining() >= 2) {
      int pairs = data.getShort(0);
      watch.see(
          DriverRule.PAIRS_ARE_ORDERED_IN_THEIR_RANGE, pairs >= 1 && pairs <= NetCard.PAIRS, all);
      long needed = (1L << (2 * pairs)) - 1;
      watch.see(DriverRule.QUEUES_ARE_SET_UP_BEFORE_THEY_ARE_ORDERED, (needed & ~queues) == 0, all);
    } else if (command == 1 && data.remaining() >= 8) {
      watch.see(DriverRule.SCALING_IS_ORDERED_BY_AGREEMENT, has(features, Bits.RSS), all);
      int entries = data.getShort(4) + 1;
      boolean fits =
          Integer.bitCount(entries) == 1
              && entries <= NetCard.TABLE_MAX
              && (data.getInt(0) & ~NetCard.HASH_TYPES) == 0;
      watch.see(DriverRule.THE_SCALING_TABLE_FITS, fits, all);
      rss(watch, data, queues, all);
    }
  }

  /// 0 hash_types u32 | 4 indirection_table_mask u16 | 6 unclassified_queue u16 | 8 the table, u16
  /// each | max_tx_vq u16 | hash_key_length u8 | the key.
  private static void rss(Watch watch, ByteBuffer data, long queues, Supplier<String> all) {
    int end = RSS_TABLE + 2 * (unsigned(data, 4) + 1);
    if (data.remaining() < end + 3) {
      watch.see(DriverRule.RSS_HAS_ITS_TRANSMIT_QUEUES_AND_KEY, false, all);
      return;
    }
    int sending = unsigned(data, end);
    int key = Byte.toUnsignedInt(data.get(end + 2));
    watch.see(
        DriverRule.RSS_HAS_ITS_TRANSMIT_QUEUES_AND_KEY,
        sending >= 1
            && sending <= NetCard.PAIRS
            && key <= NetCard.KEY_BYTES
            && data.remaining() >= end + 3 + key,
        () -> "%d transmit queues, a key of %d bytes".formatted(sending, key));
    for (int at = RSS_TABLE - 2; at < end; at += 2) {
      int pair = unsigned(data, at);
      watch.see(
          DriverRule.RSS_NAMES_ONLY_ENABLED_QUEUES,
          pair < NetCard.PAIRS && ((queues >>> (2 * pair)) & 1) != 0,
          () -> "the receive queue of pair " + pair);
    }
  }
}
