package braid.nic;

import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.virtio.net.NetHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// The segments of one random TCP connection, over IPv4 or IPv6, with VLAN tags and options.
final class TcpSegments {
  private static final Segmenter SEGMENTER = new Segmenter(new SegmentMemory());

  final boolean ipv6;
  final int ip;
  final int tcp;
  final int headers;
  final int mss;
  private final Random random;
  private final ByteBuffer template;

  TcpSegments(Random random, int tags, int mss) {
    this.random = random;
    this.mss = mss;
    ipv6 = random.nextBoolean();
    ip = 14 + 4 * tags;
    tcp = ip + (ipv6 ? 40 : 20);
    headers = tcp + 20 + 4 * random.nextInt(11);
    template = randomBytes(headers);
    template.putLong(4, KernelPortRig.SENDER).put(0, (byte) 2);
    for (int i = 0; i < tags; i++) {
      template.putShort(12 + 4 * i, (short) 0x8100);
    }
    if (ipv6) {
      template.putInt(ip - 2, 0x86dd_6000).put(ip + 6, (byte) 6);
    } else {
      // The identification wraps soon, and so does the sequence number.
      template.putInt(ip - 2, 0x0800_4500).putInt(ip + 4, 0xfffc_4000).put(ip + 9, (byte) 6);
    }
    template.putInt(tcp + 4, -3 * mss).putShort(tcp + 12, (short) ((headers - tcp) << 10 | 0x10));
  }

  private ByteBuffer randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /// The next frame, with correct checksums. Above the MSS it stands for several segments.
  byte[] next(int payload) {
    ByteBuffer frame = randomBytes(headers + payload).put(0, template.array());
    frame.putShort(ip + (ipv6 ? 4 : 2), (short) (headers + payload - (ipv6 ? tcp : ip)));
    template.putInt(tcp + 4, template.getInt(tcp + 4) + payload);
    if (!ipv6) {
      template.putShort(ip + 4, (short) (template.getShort(ip + 4) + Math.ceilDiv(payload, mss)));
    }
    return summed(frame.array());
  }

  byte[] summed(byte[] bytes) {
    ByteBuffer frame = ByteBuffer.wrap(bytes);
    if (!ipv6) {
      frame.putShort(ip + 10, (short) 0).putShort(ip + 10, (short) ~sum(bytes, ip, tcp, 0));
    }
    frame.putShort(tcp + 16, (short) 0);
    int sum = sum(bytes, tcp, bytes.length, pseudoHeader(bytes));
    return frame.putShort(tcp + 16, (short) (sum == 0xffff ? sum : ~sum)).array();
  }

  int pseudoHeader(byte[] bytes) {
    return sum(bytes, ip + (ipv6 ? 8 : 12), tcp, 6 + bytes.length - tcp);
  }

  static int sum(byte[] bytes, int from, int to, int start) {
    long sum = start;
    for (int i = from; i < to; i++) {
      sum += (bytes[i] & 0xff) << (i % 2 == 0 ? 8 : 0);
    }
    return (int) ((sum - 1) % 0xffff + 1);
  }

  /// Fills a frame as a device would deliver these bytes.
  Frame fill(Frame frame, byte[] bytes) {
    frame.write(bytes);
    Memory.putByte(frame.base(), (byte) NetHeader.F_DATA_VALID);
    if (bytes.length - headers > mss) {
      int type = ipv6 ? NetHeader.GSO_TCPV6 : NetHeader.GSO_TCPV4;
      Memory.putLong(
          frame.base(), NetHeader.first(NetHeader.F_NEEDS_CSUM, type, headers, mss, tcp));
      Memory.putInt(frame.base() + NetHeader.CSUM_OFFSET, NetHeader.last(16, 1));
      frame.put16(tcp + 16, pseudoHeader(bytes));
    }
    return frame;
  }

  /// What a NIC would send for this frame.
  static List<ByteBuffer> split(Frame frame) {
    if (frame.gsoType() == 0 || !SEGMENTER.start(frame, frame.gsoSize())) {
      return List.of(ByteBuffer.wrap(frame.toBytes()));
    }
    List<ByteBuffer> segments = new ArrayList<>();
    for (; SEGMENTER.more(); SEGMENTER.advance()) {
      segments.add(ByteBuffer.wrap(SEGMENTER.build().toBytes()));
    }
    return segments;
  }
}
