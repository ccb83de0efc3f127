package braid.bench;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;

/// The UDP frames that a [Generator] sends.
///
/// @param sizes     bytes without FCS; each is as frequent as the others, in a random order
/// @param flows     they take turns, and come from up to [#ADDRESSES] MAC and IP addresses
/// @param rewritten a frame gets a new header whenever it is sent, so that there can be more flows
///                  than frames under way
record FrameLoad(List<Integer> sizes, int flows, SwitchTraffic traffic, boolean rewritten) {
  static final int ADDRESSES = 250;
  static final int FLOWS_MAX = 100_000;

  /// Bytes of a frame that the generator writes.
  static final int HEAD_BYTES = 64;

  private static final int FIRST_PORT = 1024;
  private static final short DISCARD_PORT = 9;
  private static final short VLAN = 7;
  private static final int IPV6_UDP_BYTES = 62;

  FrameLoad {
    if (traffic == SwitchTraffic.IPV6 && Collections.min(sizes) < IPV6_UDP_BYTES) {
      throw new IllegalArgumentException("--sizes are at least 62 with ipv6");
    }
  }

  FrameLoad(List<Integer> sizes, int flows, SwitchTraffic traffic) {
    this(sizes, flows, traffic, flows > 1);
  }

  /// The same with one flow, at the same cost for the generator.
  FrameLoad oneFlow() {
    return new FrameLoad(sizes, 1, traffic, rewritten);
  }

  /// The sizes as on the command line.
  String bytes() {
    return sizes.stream().map(String::valueOf).collect(Collectors.joining("+"));
  }

  /// What sets it apart from one flow of IPv4, as an addition to a name.
  String variant() {
    return (traffic == SwitchTraffic.IPV4 ? "" : ", " + traffic.word())
        + (flows == 1 ? "" : String.format(Locale.ROOT, ", %,d flows", flows));
  }

  /// The length of a frame, and its first [#HEAD_BYTES].
  @SuppressWarnings("ArrayRecordComponent") // Patterns are only written to a file.
  record Pattern(int length, byte[] head) {}

  /// What station 0 or 1 sends to the other, in a cycle.
  List<Pattern> patterns(int sender) {
    List<Integer> lengths = new ArrayList<>();
    while (lengths.size() < Math.max(flows, Generator.FRAMES)) {
      lengths.addAll(sizes);
    }
    Collections.shuffle(lengths, new Random(sender));
    List<Pattern> patterns = new ArrayList<>();
    for (int length : lengths) {
      patterns.add(new Pattern(length, head(sender, patterns.size() % flows, length)));
    }
    return patterns;
  }

  private byte[] head(int sender, int flow, int length) {
    int address = flow % ADDRESSES;
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    putMac(head, Testpmd.address(1 - sender));
    putMac(head, Testpmd.address(sender) + ((long) address << 16));
    if (traffic == SwitchTraffic.VLAN) {
      head.putShort((short) 0x8100).putShort(VLAN);
    }
    // 198.18.0.0/15 and 2001:2::/48 are reserved for benchmarks.
    int from = 0xc612_0001 + (sender << 8) + address;
    int to = 0xc612_0001 + ((1 - sender) << 8);
    if (traffic == SwitchTraffic.IPV6) {
      head.putShort((short) 0x86dd).putInt(0x6000_0000);
      head.putShort((short) (length - 54)).putShort((short) 0x1140);
      head.putLong(0x2001_0002L << 32).putInt(0).putInt(from);
      head.putLong(0x2001_0002L << 32).putInt(0).putInt(to);
    } else {
      int ip = head.putShort((short) 0x0800).position();
      head.putInt(0x4500_0000 | (length - ip)).putInt(0x4000).putInt(0x4011_0000);
      head.putInt(from).putInt(to).putShort(ip + 10, ipChecksum(head, ip));
    }
    int udp = head.position();
    head.putShort((short) (FIRST_PORT + flow / ADDRESSES)).putShort(DISCARD_PORT);
    return head.putShort((short) (length - udp)).array();
  }

  private static void putMac(ByteBuffer head, long mac) {
    head.putShort((short) (mac >> 32)).putInt((int) mac);
  }

  private static short ipChecksum(ByteBuffer head, int ip) {
    int sum = 0;
    for (int at = ip; at < head.position(); at += 2) {
      sum += head.getChar(at);
    }
    return (short) ~(sum % 0xffff);
  }
}
