package braid.ssi.view;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Flag;
import braid.ssi.pool.PortLoad.Rates;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/// A request for the list of NICs, or a fragment of the answer, in a [Frame].
///
/// Both are loopback frames (IEEE 802.1Q-2018, 21.7) of the continuity check's association. Nodes
/// let none of those pass between a guest and its LAN. So a request never reaches the LAN, and
/// neither the LAN nor another guest can forge an answer.
///
/// | offset | bytes | what |
/// |---|---|---|
/// | 0 | 14 | to 01-80-C2-00-00-30, EtherType 0x8902 |
/// | 14 | 4 | level 0; opcode 3 (request) or 2 (answer); no flags; first TLV at 4 |
/// | 18 | 4 | the list's version; in a request the version that the guest has, or 0 |
/// | 22 | 3 | Data TLV: type 3, length |
/// | 25 | 52 | the MAID of association "braid", and "BRDV" |
/// | 77 | 1 | format: 1; in a request the highest that the guest reads |
/// | 78 | 2 | bytes of the whole list; 0 in a request, and when the guest has this version |
/// | 80 | 2 | offset of this fragment in the list |
/// | 82 | up to 1024 | the fragment, then the End TLV |
///
/// A list's version is its CRC-32C, so it stays right across restarts and migrations.
///
/// **Load.** In a request, bit 0 of the offset asks for the load of the device's NIC, and bit 1 says
/// that the device is its bond's active member. A node that reports no load takes that for a request
/// for the list. The report is an answer with version 0, 0 bytes, offset 1, and this fragment:
///
/// | offset | bytes | what |
/// |---|---|---|
/// | 82 | 4 | the trusted speed in Mbit/s, or 0 |
/// | 86 | 1 | 0 not reported, 1 pending, 2 measured, 3 reached through the host's own LAN port |
/// | 87 | 1 | inwards: bit 0 busy, bit 1 crowded, bit 2 needed, as in [Flag] |
/// | 88 | 1 | the same outwards |
public final class ViewMessage {
  /// The most bytes of a list in one frame.
  static final int FRAGMENT_BYTES = 1024;

  static final int FRAGMENT = 82;

  /// Memory for the longest message.
  public static final int FRAME_BYTES = Frame.HEADER_BYTES + FRAGMENT + FRAGMENT_BYTES + 1;

  private static final long GROUP = 0x0180_c200_0030L;
  private static final int LEVEL = 14;
  private static final int OPCODE = 15;
  private static final int FIRST_TLV = 17;
  private static final int VERSION = 18;
  private static final int TLV = 22;
  private static final int SIGNATURE = 25;
  private static final int FORMAT = 77;
  private static final int TOTAL = 78;
  private static final int OFFSET = 80;
  private static final int REQUEST = 3;
  private static final int ANSWER = 2;
  private static final int TLV_DATA = 3;
  private static final int FORMAT_1 = 1;
  private static final int MAID_BYTES = 48;
  private static final int LOAD = 1;
  private static final int ACTIVE = 2;
  private static final int SPEED = FRAGMENT;
  private static final int BASIS = 86;
  private static final int FLAGS_IN = 87;
  private static final int FLAGS_OUT = 88;
  private static final int REPORT_BYTES = 7;

  /// In the order of their codes and bits.
  private static final List<Basis> BASES =
      List.of(Basis.UNREPORTED, Basis.PENDING, Basis.MEASURED, Basis.THROUGH_OWN_PORT);

  private static final List<Flag> FLAGS = List.of(Flag.BUSY, Flag.CROWDED, Flag.NEEDED);

  private static final byte[] SIGNATURE_BYTES =
      ByteBuffer.allocate(FORMAT - SIGNATURE)
          .put("\1\2\5braid".getBytes(StandardCharsets.US_ASCII))
          .put(MAID_BYTES, "BRDV".getBytes(StandardCharsets.US_ASCII))
          .array();

  private ViewMessage() {}

  /// The version of an encoded list; never 0.
  static int versionOf(byte[] list, int length) {
    CRC32C crc = new CRC32C();
    crc.update(list, 0, length);
    return crc.getValue() == 0 ? 1 : (int) crc.getValue();
  }

  /// Whether any frame is a request.
  static boolean isRequest(Frame frame) {
    return is(frame, REQUEST);
  }

  /// Whether any frame is an answer, in any format.
  public static boolean isAnswer(Frame frame) {
    return is(frame, ANSWER);
  }

  private static boolean is(Frame frame, int opcode) {
    if (Ethernet.type(frame) != Ethernet.TYPE_CFM
        || frame.headLength() < FRAGMENT
        || frame.u8(LEVEL) != 0
        || frame.u8(OPCODE) != opcode) {
      return false;
    }
    for (int i = 0; i < SIGNATURE_BYTES.length; i++) {
      if ((byte) frame.u8(SIGNATURE + i) != SIGNATURE_BYTES[i]) {
        return false;
      }
    }
    return true;
  }

  static boolean knownFormat(Frame answer) {
    return answer.u8(FORMAT) == FORMAT_1;
  }

  static int version(Frame message) {
    return message.i32(VERSION);
  }

  static int total(Frame answer) {
    return answer.u16(TOTAL);
  }

  static int offset(Frame answer) {
    return answer.u16(OFFSET);
  }

  /// Writes a request.
  ///
  /// @param version of the list that the guest has, 0 for none
  public static void request(Frame frame, long source, int version) {
    write(frame, source, REQUEST, version, 0);
  }

  /// Writes a request for the load.
  static void loadRequest(Frame frame, long source, int version, boolean active) {
    request(frame, source, version);
    frame.put16(OFFSET, active ? LOAD | ACTIVE : LOAD);
  }

  static boolean asksForLoad(Frame request) {
    return (offset(request) & LOAD) != 0;
  }

  static boolean active(Frame loadRequest) {
    return (offset(loadRequest) & ACTIVE) != 0;
  }

  /// Writes a report, which has no place for the rates of `load`.
  static void report(Frame frame, long source, PortLoad load) {
    write(frame, source, ANSWER, 0, REPORT_BYTES);
    frame.put16(OFFSET, LOAD);
    frame.put32(SPEED, load.speedMbps());
    frame.put8(BASIS, BASES.indexOf(load.basis()));
    frame.put8(FLAGS_IN, bits(load.in().flags()));
    frame.put8(FLAGS_OUT, bits(load.out().flags()));
  }

  static boolean isReport(Frame answer) {
    return knownFormat(answer)
        && total(answer) == 0
        && offset(answer) == LOAD
        && answer.headLength() >= FRAGMENT + REPORT_BYTES;
  }

  /// Reads a report. An impossible speed is cut to its range, and unknown codes say nothing.
  static PortLoad load(Frame report) {
    int basis = report.u8(BASIS);
    return new PortLoad(
        basis < BASES.size() ? BASES.get(basis) : Basis.UNREPORTED,
        Math.clamp(report.i32(SPEED), 0, PortLoad.SPEED_MAX_MBPS),
        flags(report.u8(FLAGS_IN)),
        flags(report.u8(FLAGS_OUT)));
  }

  private static int bits(Set<Flag> flags) {
    int bits = 0;
    for (Flag flag : flags) {
      bits |= 1 << FLAGS.indexOf(flag);
    }
    return bits;
  }

  private static Rates flags(int bits) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (int bit = 0; bit < FLAGS.size(); bit++) {
      if ((bits & (1 << bit)) != 0) {
        flags.add(FLAGS.get(bit));
      }
    }
    return Rates.of(flags);
  }

  /// Writes the answer that the guest's list is current.
  static void unchanged(Frame frame, long source, int version) {
    write(frame, source, ANSWER, version, 0);
  }

  /// Writes the fragment of `list` that begins at `offset`.
  ///
  /// @return the offset of the next one
  static int fragment(Frame frame, long source, int version, byte[] list, int offset) {
    int bytes = Math.min(FRAGMENT_BYTES, list.length - offset);
    write(frame, source, ANSWER, version, bytes);
    frame.put16(TOTAL, list.length);
    frame.put16(OFFSET, offset);
    Memory.write(list, offset, frame.head() + FRAGMENT, bytes);
    return offset + bytes;
  }

  private static void write(Frame frame, long source, int opcode, int version, int bytes) {
    Ethernet.write(frame, FRAGMENT + bytes + 1, GROUP, source, Ethernet.TYPE_CFM);
    frame.put8(OPCODE, opcode);
    frame.put8(FIRST_TLV, TLV - VERSION);
    frame.put32(VERSION, version);
    frame.put8(TLV, TLV_DATA);
    frame.put16(TLV + 1, FRAGMENT - SIGNATURE + bytes);
    Memory.write(SIGNATURE_BYTES, 0, frame.head() + SIGNATURE, SIGNATURE_BYTES.length);
    frame.put8(FORMAT, FORMAT_1);
  }
}
