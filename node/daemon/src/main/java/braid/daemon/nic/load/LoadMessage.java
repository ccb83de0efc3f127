package braid.daemon.nic.load;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;

/// A borrower's request for the load of a lent NIC, or the lender's report, in a [Frame].
///
/// Both go from the member's address to itself. A switch drops such a frame as one for the port
/// that it came from, so it never reaches the LAN.
///
/// | offset | bytes | what |
/// |---|---|---|
/// | 0 | 14 | the member's address twice, and EtherType 0x88b5 |
/// | 14 | 4 | "BRDL" |
/// | 18 | 1 | 1 for a request, 2 for a report |
/// | 19 | 1 | bit 0 in a request: the member is active; in a report: the rates are measured |
/// | 20 | 4 | the trusted speed in Mbit/s, or 0 |
/// | 24 | 24 | inwards in bit/s: total, others and own, as in [Rates] |
/// | 48 | 24 | the same outwards |
final class LoadMessage {
  private static final int TYPE = 0x88b5;
  private static final int SIGNATURE = 'B' << 24 | 'R' << 16 | 'D' << 8 | 'L';
  private static final int KIND = 18;
  private static final int FLAGS = 19;
  private static final int SPEED = 20;
  private static final int IN = 24;
  private static final int OUT = 48;
  private static final int BYTES = 72;
  private static final int REQUEST = 1;
  private static final int REPORT = 2;

  private LoadMessage() {}

  /// Whether any frame is a request or a report.
  static boolean is(Frame frame) {
    return Ethernet.type(frame) == TYPE
        && frame.headLength() >= BYTES
        && frame.i32(Ethernet.HEADER_BYTES) == SIGNATURE
        && frame.mac(Ethernet.SOURCE) == frame.mac(Ethernet.DESTINATION);
  }

  static boolean isRequest(Frame message) {
    return message.u8(KIND) == REQUEST;
  }

  static boolean isReport(Frame message) {
    return message.u8(KIND) == REPORT;
  }

  /// Whether a request is for the bond's active member.
  static boolean active(Frame request) {
    return (request.u8(FLAGS) & 1) != 0;
  }

  static void request(Frame frame, long member, boolean active) {
    write(frame, member, REQUEST, active);
  }

  static void report(Frame frame, long member, PortLoad load) {
    write(frame, member, REPORT, load.basis() == Basis.MEASURED);
    frame.put32(SPEED, load.speedMbps());
    put(frame, IN, load.in());
    put(frame, OUT, load.out());
  }

  private static void write(Frame frame, long member, int kind, boolean flag) {
    Ethernet.write(frame, BYTES, member, member, TYPE);
    frame.put32(Ethernet.HEADER_BYTES, SIGNATURE);
    frame.put8(KIND, kind);
    frame.put8(FLAGS, flag ? 1 : 0);
  }

  private static void put(Frame frame, int at, Rates rates) {
    frame.put64(at, rates.total());
    frame.put64(at + 8, rates.others());
    frame.put64(at + 16, rates.own());
  }

  /// Reads a report. Impossible figures are cut to their range.
  static PortLoad load(Frame report) {
    return new PortLoad(
        (report.u8(FLAGS) & 1) != 0 ? Basis.MEASURED : Basis.PENDING,
        Math.clamp(report.i32(SPEED), 0, PortLoad.SPEED_MAX_MBPS),
        rates(report, IN),
        rates(report, OUT));
  }

  private static Rates rates(Frame report, int at) {
    long total = Math.clamp(report.i64(at), 0, PortLoad.SPEED_MAX_MBPS * 1_000_000L);
    long others = Math.clamp(report.i64(at + 8), 0, total);
    return new Rates(total, others, Math.clamp(report.i64(at + 16), 0, others), Rates.UNLIMITED);
  }
}
