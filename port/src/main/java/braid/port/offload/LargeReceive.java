package braid.port.offload;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;

/// Turns frames that a NIC has merged (LRO) into ordinary GSO frames.
///
/// Linux describes such a frame by a GSO type without a partial checksum, which VIRTIO 1.3,
/// 5.1.6.4.1 does not allow, or by no GSO fields at all. The NIC has verified each segment's
/// checksum, and need not have left a correct one for the whole frame.
///
/// One thread; allocates nothing.
public final class LargeReceive {
  private static final int NEEDS_CSUM = 1;
  private static final int DATA_VALID = 2;
  private static final int GSO_TCPV4 = 1;
  private static final int GSO_TCPV6 = 4;
  private static final int GSO_ECN = 0x80;
  private static final int TCP_BYTES = 20;
  private static final int TCP_CHECKSUM = 16;

  private final IpHeader ip = new IpHeader();

  /// Makes one for a queue.
  public LargeReceive() {}

  /// Gives a merged frame a partial checksum and GSO fields, and leaves any other frame as it is.
  ///
  /// @param frame lies wholly in its head, and stays the caller's
  /// @param mtu   of the interface in bytes: a longer TCP packet with a verified checksum was
  ///     merged
  public void normalize(Frame frame, int mtu) {
    int flags = Memory.getByte(frame.base());
    int type = frame.gsoType();
    boolean merged =
        type != 0 || (frame.length() - Ethernet.HEADER_BYTES > mtu && (flags & DATA_VALID) != 0);
    if (!merged || (flags & NEEDS_CSUM) != 0) {
      return;
    }
    boolean udp = type == Segmenter.GSO_UDP_L4;
    int least = udp ? PartHeaders.UDP_BYTES : TCP_BYTES;
    if (!ip.find(frame, udp ? PartHeaders.UDP : PartHeaders.TCP)
        || ip.end() + least > frame.headLength()) {
      return;
    }
    int headers = ip.end() + (udp ? least : (frame.u8(ip.end() + 12) >> 4) * 4);
    int segment =
        type == 0 ? mtu - (headers - ip.start()) : Memory.getShort(frame.base() + 4) & 0xffff;
    if (headers < ip.end() + least || headers > frame.length() || segment <= 0) {
      return;
    }
    if (type != 0 || (frame.length() - headers > segment && ip.reaches(frame, frame.length()))) {
      // Some drivers state TCPV4 for either version of IP.
      int tcp = (ip.version6() ? GSO_TCPV6 : GSO_TCPV4) | (type & GSO_ECN);
      describe(frame, udp ? type : tcp, headers, segment);
    }
  }

  /// Writes the sum of the pseudo-header, and the fields of the virtio_net_hdr in their order.
  private void describe(Frame frame, int type, int headers, int segment) {
    int field = ip.protocol() == PartHeaders.UDP ? PartHeaders.UDP_CHECKSUM : TCP_CHECKSUM;
    long pseudo = ip.pseudo(frame.head(), frame.length() - ip.end(), ip.protocol());
    Memory.putShort(frame.head() + ip.end() + field, (short) Checksum.fold(pseudo));
    long header = frame.base();
    Memory.putByte(header, (byte) NEEDS_CSUM);
    Memory.putByte(header + 1, (byte) type);
    Memory.putShort(header + 2, (short) headers);
    Memory.putShort(header + 4, (short) segment);
    Memory.putShort(header + 6, (short) ip.end());
    Memory.putShort(header + 8, (short) field);
  }
}
