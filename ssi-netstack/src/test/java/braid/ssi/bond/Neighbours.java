package braid.ssi.bond;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// One message of ARP or neighbour discovery, as a station reads and writes it. Addresses are 32
/// hexadecimal digits, those of IPv4 behind `ffff`.
///
/// @param from     the IP address whose MAC it states
/// @param mac      that MAC, 0 for none
/// @param to       the IP address that it asks for, or tells
/// @param question it wants an answer
/// @param single   it is for one station alone
record Neighbours(String from, long mac, String to, boolean question, boolean single) {
  private static final String V4 = "00000000000000000000ffff";
  private static final HexFormat HEX = HexFormat.of();

  static @Nullable Neighbours read(byte[] frame) {
    boolean single = !Ethernet.group(Packets.mac(frame, 0));
    int type = Packets.type(frame);
    if (type == 0x0806) {
      String from = V4 + HEX.formatHex(frame, 28, 32);
      String to = V4 + HEX.formatHex(frame, 38, 42);
      if (frame[21] == 2) {
        assertThat(Packets.mac(frame, 32)).as("both targets").isEqualTo(Packets.mac(frame, 0));
      }
      return new Neighbours(from, Packets.mac(frame, 22), to, frame[21] == 1, single);
    }
    if (type != 0x86dd || frame[20] != 58) {
      return null;
    }
    int length = ByteBuffer.wrap(frame).getShort(18);
    assertThat(sum(frame, 22, 32 + length) + length + 58)
        .as("checksum")
        .matches(s -> s % 0xffff == 0);
    boolean question = frame[54] == (byte) 135;
    String target = HEX.formatHex(frame, 62, 78);
    String source = HEX.formatHex(frame, 22, 38);
    long mac = length > 24 ? Packets.mac(frame, 80) : 0;
    return question
        ? new Neighbours(source, mac, target, true, single)
        : new Neighbours(target, mac, HEX.formatHex(frame, 38, 54), false, single);
  }

  private static int sum(byte[] bytes, int at, int length) {
    int sum = 0;
    for (int i = 0; i < length; i += 2) {
      sum += ByteBuffer.wrap(bytes).getShort(at + i) & 0xffff;
    }
    return sum;
  }

  /// The answer of the station `own`. To neighbour discovery it states no MAC when the question was
  /// for this station alone (RFC 4861, 7.2.4).
  byte[] answer(long own) {
    return to.startsWith(V4)
        ? arp(mac, 2, own, to, mac, from)
        : discovery(mac, own, to, from, 136, to, single ? 0 : own);
  }

  static byte[] arp(long to, int operation, long mac, String ip, long toMac, String toIp) {
    return Packets.arp(to, operation, mac, v4(ip), toMac, v4(toIp));
  }

  static int v4(String ip) {
    return Integer.parseUnsignedInt(ip.substring(24), 16);
  }

  /// @param option the link-layer address, 0 for none
  static byte[] discovery(
      long to, long from, String source, String destination, int type, String target, long option) {
    int length = option == 0 ? 24 : 32;
    ByteBuffer out = ByteBuffer.allocate(54 + length);
    Packets.mac(out, to);
    Packets.mac(out, from);
    out.putShort((short) 0x86dd)
        .putInt(0x6000_0000)
        .putShort((short) length)
        .putShort((short) 0x3aff);
    out.put(HEX.parseHex(source)).put(HEX.parseHex(destination));
    out.put((byte) type).put(new byte[3]).putInt(type == 136 ? 0x6000_0000 : 0);
    out.put(HEX.parseHex(target));
    if (option != 0) {
      out.put((byte) (type == 136 ? 2 : 1)).put((byte) 1);
      Packets.mac(out, option);
    }
    byte[] frame = out.array();
    int sum = (sum(frame, 22, 32 + length) + length + 58) % 0xffff;
    out.putShort(56, (short) (0xffff - sum));
    return frame;
  }

  static byte[] tagged(byte[] frame, int vlan) {
    return ByteBuffer.allocate(frame.length + 4)
        .put(frame, 0, 12)
        .putShort((short) 0x8100)
        .putShort((short) vlan)
        .put(frame, 12, frame.length - 12)
        .array();
  }

  static byte[] untagged(byte[] frame, int vlan) {
    assertThat(Packets.type(frame)).isEqualTo(0x8100);
    assertThat(ByteBuffer.wrap(frame).getShort(14)).isEqualTo((short) vlan);
    byte[] plain = Arrays.copyOf(frame, frame.length - 4);
    System.arraycopy(frame, 16, plain, 12, frame.length - 16);
    return plain;
  }
}
