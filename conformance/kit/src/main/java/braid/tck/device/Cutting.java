package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Does for a packet what its next driver cannot: completes checksums, cuts large frames.
final class Cutting {
  private static final int UDP_FRAGMENTS = 3;
  private static final int TCPV6 = 4;
  private static final int UDP_SEGMENTS = 5;
  private static final int IPV6 = 0x86dd;
  private static final int MORE_FRAGMENTS = 0x2000;
  private static final int LAST_ONLY = 0x09;
  private static final int FIRST_ONLY = 0x80;

  private Cutting() {}

  /// What a driver with these features may get.
  ///
  /// @return empty when the header is not possible
  static List<Packet> fit(Packet packet, long features) {
    int type = packet.gsoType() & ~Packet.ECN;
    if (type != 0) {
      return large(packet, type, features);
    }
    boolean needy = (packet.flags() & Packet.NEEDS_CSUM) != 0;
    if (!needy) {
      return List.of(Packet.of(packet.frame()));
    }
    int at = packet.checksumStart() + packet.checksumOffset();
    if (at + 2 > packet.frame().length) {
      return List.of();
    }
    if ((features & Bits.GUEST_CSUM) != 0) {
      return List.of(
          packet.sum(Packet.NEEDS_CSUM, packet.checksumStart(), packet.checksumOffset()));
    }
    byte[] frame = packet.frame().clone();
    int sum = ~TestFrames.sum(frame, packet.checksumStart(), frame.length, 0) & 0xffff;
    ByteBuffer.wrap(frame).putShort(at, (short) (sum == 0 ? 0xffff : sum));
    return List.of(Packet.of(frame));
  }

  private static long feature(int type) {
    return switch (type) {
      case Packet.TCPV4 -> Bits.GUEST_TSO4;
      case TCPV6 -> Bits.GUEST_TSO6;
      case UDP_FRAGMENTS -> Bits.GUEST_UFO;
      case UDP_SEGMENTS -> Bits.GUEST_USO4 | Bits.GUEST_USO6;
      default -> 0;
    };
  }

  private static List<Packet> large(Packet packet, int type, long features) {
    byte[] frame = packet.frame();
    boolean possible =
        feature(type) != 0
            && frame.length >= TestFrames.TCP_HEADERS
            && packet.gsoSize() > 0
            && (packet.flags() & Packet.NEEDS_CSUM) != 0;
    if (!possible || TestFrames.headers(frame) > frame.length) {
      return List.of();
    }
    boolean congested = (packet.gsoType() & Packet.ECN) != 0;
    long wanted = feature(type) | (congested ? Bits.GUEST_ECN : 0);
    if ((features & wanted) == wanted) {
      int headers = TestFrames.headers(frame);
      return List.of(
          packet.set(
              Packet.NEEDS_CSUM,
              packet.gsoType(),
              headers,
              packet.gsoSize(),
              TestFrames.transport(frame),
              TestFrames.sumOffset(frame)));
    }
    return type == UDP_FRAGMENTS
        ? fragments(frame.clone(), packet.gsoSize() & ~7)
        : segments(frame, packet.gsoSize());
  }

  private static List<Packet> segments(byte[] frame, int size) {
    List<Packet> segments = new ArrayList<>();
    int headers = TestFrames.headers(frame);
    int start = TestFrames.transport(frame);
    for (int at = headers; at < frame.length; at += size) {
      int end = Math.min(at + size, frame.length);
      byte[] segment = Arrays.copyOf(frame, headers + end - at);
      System.arraycopy(frame, at, segment, headers, end - at);
      ByteBuffer all = ByteBuffer.wrap(segment);
      length(all, segment.length, segments.size());
      if (TestFrames.sumOffset(segment) == 16) {
        all.putInt(start + 4, all.getInt(start + 4) + at - headers);
        int flags = all.get(start + 13);
        flags &= end < frame.length ? ~LAST_ONLY : -1;
        flags &= at > headers ? ~FIRST_ONLY : -1;
        all.put(start + 13, (byte) flags);
      } else {
        all.putShort(start + 4, (short) (segment.length - start));
      }
      TestFrames.complete(segment);
      segments.add(Packet.of(segment));
    }
    return segments;
  }

  private static void length(ByteBuffer frame, int bytes, int number) {
    if (Short.toUnsignedInt(frame.getShort(12)) == IPV6) {
      frame.putShort(18, (short) (bytes - 54));
    } else {
      frame.putShort(16, (short) (bytes - TestFrames.ETHERNET));
      frame.putShort(18, (short) (frame.getShort(18) + number));
      header(frame);
    }
  }

  private static void header(ByteBuffer frame) {
    frame.putShort(24, (short) 0);
    int sum = 0;
    for (int at = TestFrames.ETHERNET; at < TestFrames.TRANSPORT; at += 2) {
      sum += Short.toUnsignedInt(frame.getShort(at));
    }
    frame.putShort(24, (short) ~((sum & 0xffff) + (sum >>> 16)));
  }

  private static List<Packet> fragments(byte[] frame, int size) {
    TestFrames.complete(frame);
    List<Packet> fragments = new ArrayList<>();
    for (int at = TestFrames.TRANSPORT; at < frame.length; at += size) {
      int end = Math.min(at + size, frame.length);
      byte[] fragment = Arrays.copyOf(frame, TestFrames.TRANSPORT + end - at);
      System.arraycopy(frame, at, fragment, TestFrames.TRANSPORT, end - at);
      ByteBuffer all = ByteBuffer.wrap(fragment);
      all.putShort(16, (short) (fragment.length - TestFrames.ETHERNET));
      int place = (at - TestFrames.TRANSPORT) / 8;
      all.putShort(20, (short) (place | (end < frame.length ? MORE_FRAGMENTS : 0)));
      header(all);
      fragments.add(Packet.of(fragment));
    }
    return fragments;
  }
}
