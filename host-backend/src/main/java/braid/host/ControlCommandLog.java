package braid.host;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Of all commands of a guest's driver, those that still hold: another process that takes over the
/// device repeats them. There are as many as there are settings, not as the driver has sent.
///
/// **Limits**: a bit for each VLAN, and one command for each other setting, without the bytes that
/// followed its data. The longest is a table of addresses, of 1.6 kB.
///
/// **Thread**: the worker's.
final class ControlCommandLog {
  /// What a command sets. The last command about the same thing holds.
  ///
  /// @param kind  its class
  /// @param which setting of the class
  /// @param of    queue
  private record Setting(int kind, int which, int of) {}

  private final Map<Setting, byte[]> standing = new LinkedHashMap<>();
  private final BitSet vlans = new BitSet();

  /// The first command about a VLAN switches the filter on, whatever it says.
  private boolean filtersVlans;

  /// A command was carried out.
  ///
  /// @param command class, command and data, and nothing behind them
  void accepted(ByteBuffer command) {
    byte[] bytes = new byte[command.remaining()];
    command.duplicate().get(bytes);
    if (bytes[0] == ControlCommands.CLASS_VLAN) {
      vlans.set(number(bytes), bytes[1] == ControlCommands.VLAN_ADD);
      filtersVlans = true;
      return;
    }
    Setting setting = setting(bytes);
    if (setting != null) {
      boolean table =
          bytes[0] == ControlCommands.CLASS_MAC && bytes[1] == ControlCommands.MAC_TABLE_SET;
      // The last command goes to the end: how many pairs, and how they are chosen, are one setting.
      standing.remove(setting);
      standing.put(setting, table ? shortened(bytes) : bytes);
    }
  }

  /// A table of addresses with the same effect: a list that overflows the filter does so by one.
  private static byte[] shortened(byte[] table) {
    ByteBuffer from = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer to = ByteBuffer.allocate(table.length).order(ByteOrder.LITTLE_ENDIAN);
    to.putShort(from.getShort());
    for (int list = 0; list < 2; list++) {
      int entries = from.getInt();
      int kept = Math.min(entries, ReceiveFilter.ADDRESSES_MAX + 1);
      to.putInt(kept).put(table, from.position(), kept * ControlCommands.MAC_BYTES);
      from.position(from.position() + entries * ControlCommands.MAC_BYTES);
    }
    return Arrays.copyOf(to.array(), to.position());
  }

  private static @Nullable Setting setting(byte[] command) {
    int kind = command[0];
    int which = command[1];
    return switch (kind) {
      case ControlCommands.CLASS_MQ ->
          new Setting(kind, which == ControlCommands.RSS_CONFIG ? 0 : which, 0);
      case ControlCommands.CLASS_NOTF_COAL ->
          switch (which) {
            case ControlCommands.NOTF_COAL_VQ_GET -> null;
            case ControlCommands.NOTF_COAL_VQ_SET -> new Setting(kind, which, number(command));
            default -> new Setting(kind, which, 0);
          };
      case ControlCommands.CLASS_ANNOUNCE, ControlCommands.CLASS_STATS -> null;
      default -> new Setting(kind, which, 0);
    };
  }

  /// The 16 bits with which the data begin.
  private static int number(byte[] command) {
    return (command[2] & 0xff) | (command[3] & 0xff) << 8;
  }

  /// A copy of the list.
  List<byte[]> standing() {
    List<byte[]> all = new ArrayList<>(standing.values());
    vlans.stream().forEach(id -> all.add(vlan(ControlCommands.VLAN_ADD, id)));
    if (filtersVlans && vlans.isEmpty()) {
      all.add(vlan(ControlCommands.VLAN_DEL, 0));
    }
    return all;
  }

  private static byte[] vlan(int command, int id) {
    return new byte[] {ControlCommands.CLASS_VLAN, (byte) command, (byte) id, (byte) (id >> 8)};
  }

  /// The device was reset.
  void clear() {
    standing.clear();
    vlans.clear();
    filtersVlans = false;
  }
}
