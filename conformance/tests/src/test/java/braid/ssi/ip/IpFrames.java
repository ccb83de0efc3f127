package braid.ssi.ip;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/// Frames of a peer for the host under test, written without the product's code.
final class IpFrames {
  static final String HOST = "020000000050";
  static final String PEER = "020000000001";
  static final String ALL = "ffffffffffff";
  static final String V4 = "10.77.0.50";
  static final String V6 = "fd77::50";
  static final String PEER4 = "10.77.0.1";
  static final String PEER6 = "fd77::1";
  static final String PING4 = "0800 0000 1234 0001 616263";
  static final String PING6 = "8000 0000 1234 0001 616263";
  static final String ECHO = "9c40 0007 000d 0000 68656c6c6f";
  static final String CLOSED = "9c40 0009 000d 0000 68656c6c6f";

  private IpFrames() {}

  static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  static String hex(String address) {
    byte[] bytes = InetAddress.ofLiteral(address).getAddress();
    return HexFormat.of().formatHex(bytes);
  }

  static byte[] arp(int operation, String mac, String from, String to) {
    String fixed = "0806 0001 0800 0604 000" + operation;
    return bytes(
        (operation == 1 ? ALL : HOST) + mac + fixed + mac + hex(from) + "00".repeat(6) + hex(to));
  }

  static byte[] ip(String from, String to, int protocol, String payload) {
    return ip(HOST, from, to, protocol, "", payload);
  }

  /// @param options of IPv4, or extension headers
  static byte[] ip(
      String mac, String from, String to, int protocol, String options, String payload) {
    int more = bytes(options).length;
    int length = more + bytes(payload).length;
    String header =
        from.contains(":")
            ? "86dd 60000000 %04x %02x ff".formatted(length, protocol)
            : "0800 4%x00 %04x 0001 0000 40%02x 0000"
                .formatted(5 + more / 4, 20 + length, protocol);
    return withChecksums(bytes(mac + PEER + header + hex(from) + hex(to) + options + payload));
  }

  static byte[] solicitation(String from, String option) {
    return ip(
        "3333ff000050", from, "ff02::1:ff00:50", 58, "", "8700 0000 00000000" + hex(V6) + option);
  }

  /// One frame of each kind that the host handles, and of the kinds that it must not.
  static Map<String, byte[]> samples() {
    Map<String, byte[]> all = new LinkedHashMap<>();
    all.put("ping", ip(PEER4, V4, 1, PING4));
    all.put("ping6", ip(PEER6, V6, 58, PING6));
    all.put("udp", ip(PEER4, V4, 17, ECHO));
    all.put("udp6", ip(PEER6, V6, 17, ECHO));
    all.put("empty udp", ip(PEER4, V4, 17, "9c40 0007 0008 0000"));
    all.put("closed port", ip(PEER4, V4, 17, CLOSED));
    all.put("closed port6", ip(PEER6, V6, 17, CLOSED));
    all.put("routed ping", ip("192.0.2.9", V4, 1, PING4));
    all.put("routed ping6", ip("2001:db8::9", V6, 58, PING6));
    all.put("link-local ping6", ip("fe80::1", "fe80::ff:fe00:50", 58, PING6));
    all.put("broadcast ping", ip(ALL, PEER4, "10.77.0.255", 1, "", PING4));
    all.put("broadcast udp", ip(ALL, PEER4, "10.77.0.255", 17, "", ECHO));
    all.put("broadcast to a closed port", ip(ALL, PEER4, "255.255.255.255", 17, "", CLOSED));
    all.put("udp without a source", ip(ALL, "0.0.0.0", "255.255.255.255", 17, "", ECHO));
    all.put("unicast without a source", ip("0.0.0.0", V4, 17, ECHO));
    all.put("udp from itself", ip(V4, V4, 17, ECHO));
    all.put("udp from loopback", ip("127.0.0.1", V4, 17, ECHO));
    all.put("udp from a group", ip("224.0.0.1", V4, 17, ECHO));
    all.put("ping6 to all nodes", ip("333300000001", "fe80::1", "ff02::1", 58, "", PING6));
    all.put("unknown protocol", ip(PEER4, V4, 253, "0102030405060708"));
    all.put("unknown protocol6", ip(PEER6, V6, 253, "0102030405060708"));
    all.put("options", ip(HOST, PEER4, V4, 17, "01 1e04aabb 000000", ECHO));
    all.put("source route", ip(HOST, PEER4, V4, 17, "830704" + hex(PEER4) + "00", ECHO));
    all.put("hop-by-hop options", ip(HOST, PEER6, V6, 0, "1100 1e04aabbccdd", ECHO));
    all.put("destination options", ip(HOST, PEER6, V6, 60, "1100 1e04aabbccdd", ECHO));
    all.put("atomic fragment", ip(HOST, PEER6, V6, 44, "1100 0000 00000001", ECHO));
    all.put("arp", arp(1, PEER, PEER4, V4));
    all.put("arp probe", arp(1, PEER, "0.0.0.0", V4));
    all.put("solicitation", solicitation(PEER6, "0101" + PEER));
    all.put("unicast solicitation", ip(PEER6, V6, 58, "8700 0000 00000000" + hex(V6)));
    all.put("duplicate detection", solicitation("::", ""));
    all.put("duplicate detection with an address", solicitation("::", "0101" + PEER));
    return all;
  }

  /// A copy whose checksums are right, as far as its lengths allow that.
  static byte[] withChecksums(byte[] original) {
    byte[] frame = original.clone();
    ByteBuffer view = ByteBuffer.wrap(frame);
    boolean v4 = frame.length >= 34 && view.getShort(12) == 0x0800;
    if (!v4 && !(frame.length >= 54 && view.getChar(12) == 0x86dd)) {
      return frame;
    }
    int at = v4 ? 14 + 4 * (frame[14] & 15) : 54;
    int end = Math.min(frame.length, v4 ? 14 + view.getChar(16) : 54 + view.getChar(18));
    int protocol = frame[v4 ? 23 : 20] & 0xff;
    if (v4 && at <= frame.length) {
      view.putShort(24, (short) 0).putShort(24, (short) ~sum(frame, 14, at, 0));
    }
    while (!v4
        && (protocol == 0 || protocol == 43 || protocol == 44 || protocol == 60)
        && at + 8 <= end) {
      int bytes = protocol == 44 ? 8 : 8 + 8 * (frame[at + 1] & 0xff);
      protocol = frame[at] & 0xff;
      at += bytes;
    }
    if (at + 8 <= end && (protocol == 1 || protocol == 17 || protocol == 58)) {
      int field = at + (protocol == 17 ? 6 : 2);
      end = protocol == 17 ? Math.min(end, at + view.getChar(at + 4)) : end;
      int pseudo = protocol == 1 ? 0 : sum(frame, v4 ? 26 : 22, v4 ? 34 : 54, protocol + end - at);
      view.putShort(field, (short) 0);
      int checksum = ~sum(frame, at, end, pseudo) & 0xffff;
      view.putShort(field, (short) (checksum == 0 ? 0xffff : checksum));
    }
    return frame;
  }

  private static int sum(byte[] bytes, int from, int to, int start) {
    int sum = start;
    for (int i = from; i < to; i++) {
      sum += (bytes[i] & 0xff) << ((i - from) % 2 == 0 ? 8 : 0);
    }
    while (sum > 0xffff) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return sum;
  }

  /// Whether a sent frame has the checksums that this class would give it.
  static boolean checksumsHold(byte[] frame) {
    byte[] right = withChecksums(frame);
    return Arrays.equals(right, frame);
  }
}
