package braid.guest;

import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.Checksum;
import braid.port.wire.VlanTag;
import braid.virtio.net.NetHeader;

/// What an 82574L has to finish in a frame: a checksum, or the segments of a large TCP frame.
///
/// A context entry, little-endian (82574 datasheet, 7.2.10): of the IP header 0 start u8, 1 its
/// checksum u8, 2 last byte u16; of what follows it 4 start u8, 5 its checksum u8, 6 last byte u16,
/// 0 for the end of the frame; 8 payload u20, type u4, command u8; 12 status u8, 13 bytes of all
/// headers u8, 14 payload of a segment u16.
///
/// For segments the device wants IP's length and checksum to be 0, and TCP's to be the sum of a
/// pseudo-header without the length ([#prepare]).
///
/// **Thread**: the port's worker.
final class E1000Context {
  private static final int OFFSET_MAX = 255;
  private static final int IPV4_LENGTH = 2;
  private static final int IPV4_CHECKSUM = 10;
  private static final int IPV6_LENGTH = 4;

  // Commands of the second word.
  private static final long TCP = 1L << 24;
  private static final long IPV4 = 1L << 25;
  private static final long SEGMENT = 1L << 26;
  private static final long EXTENDED = 1L << 29;

  // Options of the frame's own entries.
  private static final long FINISH_IP = 1L << 40;
  private static final long FINISH = 1L << 41;

  private long first;
  private long second;
  private long options;

  /// The device has another context, or none.
  private boolean news = true;

  // Of a frame that is to be cut: offsets from its first byte, and the bytes behind its IP header.
  private int ip;
  private int start;
  private int field;
  private int behind;
  private boolean four;

  /// Finds out what is to be done.
  ///
  /// @return false when the device cannot do it
  boolean describe(Frame frame) {
    long header = Memory.getLong(frame.base());
    options = EXTENDED;
    news = false;
    if ((NetHeader.flags(header) & NetHeader.F_NEEDS_CSUM) == 0) {
      return NetHeader.gsoType(header) == NetHeader.GSO_NONE;
    }
    start = NetHeader.csumStart(header);
    field = start + NetHeader.csumOffset(Memory.getInt(frame.base() + NetHeader.CSUM_OFFSET));
    if (field > OFFSET_MAX || field + Short.BYTES > frame.headLength()) {
      return false;
    }
    options |= FINISH;
    long transport = (long) start << 32 | (long) field << 40;
    if (NetHeader.gsoType(header) == NetHeader.GSO_NONE) {
      become(transport, EXTENDED);
      return true;
    }
    return cut(frame, transport);
  }

  private boolean cut(Frame frame, long transport) {
    if (!TransmitQueue.measure(frame)) {
      return false;
    }
    long header = Memory.getLong(frame.base());
    int all = NetHeader.hdrLen(header);
    ip = VlanTag.payload(frame);
    four = NetHeader.gsoType(header) == NetHeader.GSO_TCPV4;
    behind = frame.length() - start;
    if ((!four && NetHeader.gsoType(header) != NetHeader.GSO_TCPV6)
        || all > OFFSET_MAX
        || all > frame.headLength()
        || start < ip + IPV4_CHECKSUM + Short.BYTES
        || NetHeader.gsoSize(header) == 0) {
      return false;
    }
    long network = ip | (four ? (ip + IPV4_CHECKSUM) << 8 | (start - 1) << 16 : 0);
    options |= SEGMENT | (four ? FINISH_IP : 0);
    become(
        transport | network,
        frame.length() - all
            | TCP
            | (four ? IPV4 : 0)
            | SEGMENT
            | EXTENDED
            | (long) all << 40
            | (long) NetHeader.gsoSize(header) << 48);
    return true;
  }

  private void become(long one, long two) {
    news = one != first || two != second;
    first = one;
    second = two;
  }

  /// The frame is not sent after all, and so the device does not get its context.
  void forget() {
    first = 0;
    second = 0;
  }

  /// Changes the headers of a frame that is to be cut as the device wants them.
  ///
  /// @param at native address of the frame's first byte, where the device will read it
  void prepare(long at) {
    if ((options & SEGMENT) == 0) {
      return;
    }
    if (four) {
      Memory.putShort(at + ip + IPV4_LENGTH, (short) 0);
      Memory.putShort(at + ip + IPV4_CHECKSUM, (short) 0);
    } else {
      Memory.putShort(at + ip + IPV6_LENGTH, (short) 0);
    }
    int without = ~Short.reverseBytes((short) behind) & 0xffff;
    int sum = Checksum.fold((Memory.getShort(at + field) & 0xffff) + without);
    Memory.putShort(at + field, (short) sum);
  }

  /// The device needs the context before the frame.
  boolean news() {
    return news;
  }

  /// The first word of the context.
  long first() {
    return first;
  }

  /// The second.
  long second() {
    return second;
  }

  /// To be set in each entry of the frame.
  long options() {
    return options;
  }
}
