package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.function.BiPredicate;

/// Looks at the packets that a driver sends (VIRTIO 5.1.6.2.1).
final class HeaderRules {
  private static final int UDP_FRAGMENTS = 3;
  private static final int TCPV6 = 4;
  private static final int UDP_SEGMENTS = 5;
  private static final long OFFLOADS =
      Bits.HOST_TSO4 | Bits.HOST_TSO6 | Bits.HOST_UFO | Bits.HOST_USO;

  private HeaderRules() {}

  /// Looks at one.
  ///
  /// @param mac  of the device, -1 when the driver did not accept it
  /// @param most bytes of a frame that need not be cut, by the MTU
  static void look(Watch watch, Packet packet, long features, long mac, int most) {
    if ((features & Bits.VERSION_1) != 0) {
      watch.see(DriverRule.NUM_BUFFERS_IS_0, packet.buffers() == 0, packet::toString);
    }
    watch.see(
        DriverRule.FLAGS_FOR_RECEIVERS_ARE_NOT_SET,
        (packet.flags() & (Packet.DATA_VALID | Packet.RSC_INFO)) == 0,
        packet::toString);
    if (mac >= 0) {
      watch.see(
          DriverRule.FRAMES_COME_FROM_THE_DEVICES_ADDRESS,
          packet.source() == mac,
          packet::toString);
    }
    boolean large = (packet.gsoType() & ~Packet.ECN) != 0;
    if ((features & Bits.MTU) != 0 && !large) {
      watch.see(DriverRule.FRAMES_KEEP_TO_THE_MTU, packet.frame().length <= most, packet::toString);
    }
    if ((features & Bits.CSUM) == 0) {
      int flags = packet.flags() & ~(Packet.DATA_VALID | Packet.RSC_INFO);
      watch.see(DriverRule.WITHOUT_CSUM_FLAGS_ARE_0, flags == 0, packet::toString);
      if (flags == 0 && hasChecksum(packet.frame())) {
        watch.see(
            DriverRule.WITHOUT_CSUM_CHECKSUMS_ARE_COMPLETE,
            TestFrames.summed(packet.frame()),
            packet::toString);
      }
    } else if ((packet.flags() & Packet.NEEDS_CSUM) != 0) {
      checksum(watch, packet);
    }
    if (types(watch, packet, features) && large) {
      large(watch, packet, features);
    }
  }

  /// Returns the size of the legacy header for that of the modern one, and the other way round.
  static int otherSize(int headerBytes) {
    return headerBytes == Packet.HEADER ? Packet.HEADER - 2 : Packet.HEADER;
  }

  /// Recognizes a header of the wrong size, which would otherwise break several unrelated rules.
  ///
  /// @param sent        the header and the frame
  /// @param needed      the size of the header with the negotiated features
  /// @param bufferBytes the size of the driver's receive buffers
  /// @throws Breach if the header has the other size
  static void size(Watch watch, byte[] sent, int needed, int bufferBytes) {
    int other = otherSize(needed);
    if (beginsFrame(sent, needed) || !beginsFrame(sent, other)) {
      return;
    }
    if (bufferBytes == other + 1514 || bufferBytes == other + 65_550) {
      String reason = "the buffers have room for the header that the driver wrongly uses";
      watch.excuse(DriverRule.BUFFERS_TAKE_ORDINARY_FRAMES, reason);
      watch.excuse(DriverRule.BUFFERS_TAKE_LARGE_FRAMES, reason);
    }
    String features =
        needed == Packet.HEADER
            ? "VERSION_1 or MRG_RXBUF is"
            : "neither VERSION_1 nor MRG_RXBUF is";
    watch.must(
        DriverRule.PACKETS_BEGIN_WITH_THEIR_HEADER,
        false,
        () ->
            "the header has %d bytes and needs %d, because %s negotiated"
                .formatted(other, needed, features));
  }

  /// Whether a frame of IPv4, ARP or IPv6 begins at this offset.
  private static boolean beginsFrame(byte[] bytes, int at) {
    if (bytes.length < at + TestFrames.ETHERNET + 2) {
      return false;
    }
    int typeAndMore = ByteBuffer.wrap(bytes).getInt(at + 12);
    return (typeAndMore >>> 12) == 0x0800_4
        || typeAndMore == 0x0806_0001
        || (typeAndMore >>> 12) == 0x86dd_6;
  }

  /// TCP or UDP with a whole header.
  private static boolean known(byte[] frame) {
    return TestFrames.known(frame) && frame.length >= TestFrames.headers(frame);
  }

  /// UDP over IPv4 may go without a checksum, as the DHCP of many boot loaders does.
  private static boolean hasChecksum(byte[] frame) {
    return known(frame) && !(frame[12] == 8 && frame[23] == 17 && frame[40] == 0 && frame[41] == 0);
  }

  private static void checksum(Watch watch, Packet packet) {
    byte[] frame = packet.frame();
    boolean inside = packet.checksumStart() + packet.checksumOffset() + 2 <= frame.length;
    boolean known = known(frame);
    watch.see(
        DriverRule.AN_UNFINISHED_CHECKSUM_HAS_ITS_PLACE,
        inside
            && (!known
                || (packet.checksumStart() == TestFrames.transport(frame)
                    && packet.checksumOffset() == TestFrames.sumOffset(frame))),
        packet::toString);
    if (known) {
      watch.see(
          DriverRule.AN_UNFINISHED_CHECKSUM_HAS_ITS_PSEUDO_SUM,
          TestFrames.half(frame),
          packet::toString);
    }
  }

  /// A rule about one gso_type comes up only with a frame of that type.
  ///
  /// @return the frame's type was negotiated
  private static boolean types(Watch watch, Packet packet, long features) {
    if ((features & OFFLOADS) == 0) {
      watch.see(DriverRule.WITHOUT_OFFLOADS_GSO_TYPE_IS_0, packet.gsoType() == 0, packet::toString);
      return false;
    }
    BiPredicate<DriverRule, Long> agreed =
        (rule, feature) -> {
          watch.see(rule, (features & feature) != 0, packet::toString);
          return (features & feature) != 0;
        };
    if ((packet.gsoType() & Packet.ECN) != 0
        && !agreed.test(DriverRule.CONGESTED_TCP_IS_CUT_BY_AGREEMENT, Bits.HOST_ECN)) {
      return false;
    }
    return switch (packet.gsoType() & ~Packet.ECN) {
      case Packet.TCPV4 ->
          agreed.test(DriverRule.TCP_OVER_IPV4_IS_CUT_BY_AGREEMENT, Bits.HOST_TSO4);
      case TCPV6 -> agreed.test(DriverRule.TCP_OVER_IPV6_IS_CUT_BY_AGREEMENT, Bits.HOST_TSO6);
      case UDP_FRAGMENTS -> agreed.test(DriverRule.UDP_IS_FRAGMENTED_BY_AGREEMENT, Bits.HOST_UFO);
      case UDP_SEGMENTS -> agreed.test(DriverRule.UDP_IS_CUT_BY_AGREEMENT, Bits.HOST_USO);
      default -> true;
    };
  }

  private static void large(Watch watch, Packet packet, long features) {
    watch.see(
        DriverRule.A_LARGE_FRAME_SAYS_HOW_TO_CUT_IT,
        (packet.flags() & Packet.NEEDS_CSUM) != 0 && packet.gsoSize() > 0,
        packet::toString);
    if (known(packet.frame())) {
      int headers = TestFrames.realHeaders(packet.frame());
      watch.see(
          DriverRule.THE_LENGTH_COVERS_THE_HEADERS,
          packet.headerLength() >= headers,
          packet::toString);
      if ((features & Bits.GUEST_HDRLEN) != 0) {
        watch.see(
            DriverRule.WITH_GUEST_HDRLEN_THE_LENGTH_IS_EXACT,
            packet.headerLength() == headers,
            packet::toString);
      }
    }
  }
}
