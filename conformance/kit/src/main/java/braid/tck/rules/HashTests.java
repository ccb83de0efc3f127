package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.TestFrames;
import java.math.BigInteger;
import java.util.Arrays;

/// The Toeplitz hash of received frames, in steering and in their headers (VIRTIO 5.1.6.4.3).
final class HashTests {
  private static final int MQ = 4;
  private static final int RSS_CONFIG = 1;
  private static final int HASH_CONFIG = 2;
  private static final int TYPE_TCPV4 = 1 << 1;
  private static final long REPORT_TCPV4 = 2;
  private static final int TABLE_ENTRIES = 128;
  private static final int FLOWS = 32;

  /// Any 40 bytes without a pattern.
  private static final byte[] KEY = Arrays.copyOfRange(TestFrames.plain(0, 0, 60, 1), 20, 60);

  private HashTests() {}

  /// Of the addresses and ports of TCP over IPv4.
  private static int hash(byte[] frame) {
    BigInteger key = new BigInteger(1, KEY);
    BigInteger input = new BigInteger(1, frame, 26, 12);
    int hash = 0;
    for (int bit = 0; bit < 96; bit++) {
      if (input.testBit(95 - bit)) {
        hash ^= key.shiftRight(Byte.SIZE * KEY.length - Integer.SIZE - bit).intValue();
      }
    }
    return hash;
  }

  private static byte[] tcp(Ends ends, int flow) {
    return TestFrames.tcp(ends.near().mac(), ends.far().mac(), 100, ends.seed(), 257 * flow);
  }

  private static void configure(NetDriver driver, int command, PayloadBytes beforeKey) {
    if ((driver.config(20, 4)[0] & TYPE_TCPV4) == 0) {
      throw new NotApplicable("not offered: the hash type TCPv4");
    }
    ControlTests.order(
        driver, MQ, command, beforeKey.raw(new byte[] {(byte) KEY.length}).raw(KEY).done());
  }

  /// The indirection table, in which every bit of the index matters.
  private static int queue(int hash) {
    return Integer.bitCount(hash & (TABLE_ENTRIES - 1)) % 2;
  }

  @Clause("5.1.6.5.7.3-1")
  static void theHashOfAFlowChoosesItsQueue(Subject subject) {
    try (Ends ends = Ends.join(subject, ControlTests.control(Bits.RSS).pairs(2))) {
      PayloadBytes config = new PayloadBytes().u32(TYPE_TCPV4).u16(TABLE_ENTRIES - 1).u16(0);
      for (int i = 0; i < TABLE_ENTRIES; i++) {
        config.u16(queue(i));
      }
      configure(ends.near(), RSS_CONFIG, config.u16(2));
      for (int flow = 0; flow < FLOWS; flow++) {
        byte[] frame = tcp(ends, flow);
        int hash = hash(frame);
        int pair = ends.delivers(frame).pair();
        RuleViolation.unless(
            pair == queue(hash), "pair %d for the hash 0x%x".formatted(queue(hash), hash), pair);
      }
    }
  }

  @Clause("5.1.6.4.3-1")
  static void aFrameComesWithItsHash(Subject subject) {
    try (Ends ends = Ends.join(subject, ControlTests.control(Bits.HASH_REPORT))) {
      configure(ends.near(), HASH_CONFIG, new PayloadBytes().u32(TYPE_TCPV4).zeros(8));
      for (int flow = 0; flow < FLOWS; flow++) {
        byte[] frame = tcp(ends, flow);
        long wanted = REPORT_TCPV4 << 32 | Integer.toUnsignedLong(hash(frame));
        long came = ends.delivers(frame).hash();
        RuleViolation.unless(
            came == wanted,
            "hash_report and hash_value " + Long.toHexString(wanted),
            Long.toHexString(came));
      }
      long report = ends.delivers(ends.inward(100)).hash() >>> 32;
      RuleViolation.unless(report == 0, "hash_report NONE for a frame without IP", report);
    }
  }
}
