package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;

/// The continuity check message of IEEE 802.1Q-2018, 21.6, read from and written into a [Frame].
///
/// | offset | bytes | what |
/// |---|---|---|
/// | 0 | 6 | destination 01-80-C2-00-00-3L, L the level |
/// | 6 | 6 | source |
/// | 12 | 2 | 0x8902 |
/// | 14 | 1 | level (high 3 bits), version 0 |
/// | 15 | 1 | opcode 1 |
/// | 16 | 1 | flags: 0x80 RDI ("I do not hear you"), low 3 bits the interval's code |
/// | 17 | 1 | offset of the first TLV from byte 18: 70 |
/// | 18 | 4 | sequence number |
/// | 22 | 2 | MEP identifier |
/// | 24 | 48 | MAID ([MaId]) |
/// | 72 | 16 | defined by ITU-T Y.1731, 0 |
/// | 88 | 4 | Interface Status TLV: type 4, length 1 (2 bytes), value |
/// | 92 | 11 | Organization-Specific TLV: type 31, length 8 (2 bytes), "BRD", 1, lateness (4) |
/// | 103 | 1 | End TLV: 0 |
///
/// A reader looks for its TLVs among others in any order and of any kind. The lateness is how much
/// too late the sender's thread lately was at most, in microseconds ([Mep]).
public final class Ccm {
  static final int BYTES = 104;

  /// Interface status (21.5.5): the message has none.
  static final int STATUS_ABSENT = 0;

  static final int STATUS_UP = 1;
  static final int STATUS_DOWN = 2;

  /// The TLVs do not add up.
  static final int STATUS_MALFORMED = -1;

  static final long GROUP = 0x0180_c200_0030L;
  static final int LEVEL = 14;
  static final int OPCODE = 15;
  private static final int FLAGS = 16;
  static final int FIRST_TLV = 17;
  private static final int SEQUENCE = 18;
  private static final int MEP_ID = 22;
  private static final int MAID = 24;
  private static final int TLVS = 88;
  private static final int TLV_BASE = 18;
  private static final int FIRST_TLV_OFFSET = 70;
  private static final int OPCODE_CCM = 1;
  private static final int RDI = 0x80;
  private static final int TLV_END = 0;
  private static final int TLV_INTERFACE_STATUS = 4;
  private static final int TLV_ORGANIZATION = 31;
  private static final int ORGANIZATION = 92;
  private static final int ORGANIZATION_BYTES = 8;

  /// An identifier of the range that nobody is assigned, and the kind of TLV in it.
  private static final int LATENESS = 'B' << 24 | 'R' << 16 | 'D' << 8 | 1;

  private static final long MICRO = 1000;

  private Ccm() {}

  /// A continuity check message of this association at this level; the caller has seen the
  /// EtherType. Everything else is data.
  static boolean of(Frame frame, MaId maid, int level) {
    return of(frame, 0, maid, level);
  }

  /// The same behind this many bytes of VLAN tags.
  static boolean of(Frame frame, int tagBytes, MaId maid, int level) {
    return frame.headLength() >= tagBytes + TLVS
        && frame.u8(tagBytes + LEVEL) >>> 5 == level
        && frame.u8(tagBytes + OPCODE) == OPCODE_CCM
        && maid.at(frame.head() + tagBytes + MAID);
  }

  static boolean rdi(Frame frame) {
    return (frame.u8(FLAGS) & RDI) != 0;
  }

  static int intervalCode(Frame frame) {
    return frame.u8(FLAGS) & 7;
  }

  static int sequence(Frame frame) {
    return frame.i32(SEQUENCE);
  }

  static int mepId(Frame frame) {
    return frame.u16(MEP_ID) & 0x1fff;
  }

  /// The value of the Interface Status TLV, [#STATUS_ABSENT] or [#STATUS_MALFORMED].
  static int interfaceStatus(Frame frame) {
    int at = find(frame, TLV_INTERFACE_STATUS, 1);
    return at > 0 ? frame.u8(at) : at == 0 ? STATUS_ABSENT : STATUS_MALFORMED;
  }

  /// How much too late the sender's thread lately was at most, in nanoseconds; 0 when it does not
  /// tell.
  static long lateness(Frame frame) {
    int at = find(frame, TLV_ORGANIZATION, ORGANIZATION_BYTES);
    boolean ours = at > 0 && frame.i32(at) == LATENESS;
    return ours ? Integer.toUnsignedLong(frame.i32(at + 4)) * MICRO : 0;
  }

  /// Where the value of the first TLV of a type begins: 0 when there is none, -1 when it has
  /// another length, or the TLVs before it do not add up.
  private static int find(Frame frame, int wanted, int bytes) {
    int end = frame.headLength();
    int at = TLV_BASE + frame.u8(FIRST_TLV);
    if (at < TLVS) {
      return -1;
    }
    // Each TLV but the last takes at least 3 bytes, so the head's length bounds the loop.
    while (at < end) {
      int type = frame.u8(at);
      if (type == TLV_END) {
        return 0;
      }
      int length = at + 3 > end ? end : frame.u16(at + 1);
      if (at + 3 + length > end) {
        return -1;
      }
      if (type == wanted) {
        return length == bytes ? at + 3 : -1;
      }
      at += 3 + length;
    }
    return -1;
  }

  /// Writes a whole message except sequence, flags and status, which [#stamp] sets, and the
  /// lateness.
  public static void write(Frame frame, long source, Continuity config, MaId maid) {
    Ethernet.write(frame, BYTES, GROUP | config.level(), source, Ethernet.TYPE_CFM);
    frame.put8(LEVEL, config.level() << 5);
    frame.put8(OPCODE, OPCODE_CCM);
    frame.put8(FIRST_TLV, FIRST_TLV_OFFSET);
    frame.put16(MEP_ID, config.mepId());
    maid.write(frame.head() + MAID);
    frame.put8(TLVS, TLV_INTERFACE_STATUS);
    frame.put16(TLVS + 1, 1);
    frame.put8(ORGANIZATION, TLV_ORGANIZATION);
    frame.put16(ORGANIZATION + 1, ORGANIZATION_BYTES);
    frame.put32(ORGANIZATION + 3, LATENESS);
  }

  /// Sets what [#lateness] reads.
  static void lateness(Frame frame, long nanos) {
    frame.put32(ORGANIZATION + 7, Math.clamp(nanos / MICRO, 0, Integer.MAX_VALUE));
  }

  public static void stamp(
      Frame frame, int sequence, CcmInterval interval, boolean rdi, int status) {
    frame.put32(SEQUENCE, sequence);
    frame.put8(FLAGS, interval.code() | (rdi ? RDI : 0));
    frame.put8(TLVS + 3, status);
  }
}
