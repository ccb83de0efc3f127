package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.Ends;
import braid.tck.driver.LargeFrame;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.driver.TrafficEndpoint;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// What a device does with packets that a driver sends (VIRTIO 5.1.6.2).
@NeedsQueue(QueueKind.TRANSMIT)
final class TransmitTests {
  private static final Setup ANY = Setup.SPLIT.may(Bits.GUEST_CSUM);

  private TransmitTests() {}

  private static byte[] tcp(Ends ends, int data) {
    return TestFrames.tcp(ends.far().mac(), ends.near().mac(), data, ends.seed(), 0);
  }

  @Clause("5.1.6.2-1")
  @AlsoPacked
  static void framesOfAllLengthsLeaveUnchanged(Subject subject, Setup setup) {
    try (Ends ends = Ends.forSending(subject, setup, Setup.SPLIT)) {
      for (int bytes = 60; bytes <= 1514; bytes += bytes < 300 || bytes > 1400 ? 1 : 97) {
        byte[] frame = ends.outward(bytes);
        ends.near().send(Packet.of(frame));
        ends.passes(frame);
      }
    }
  }

  @Clause("5.1.6.2-2")
  @AlsoPacked
  static void anUnfinishedChecksumIsFinishedOrMarked(Subject subject, Setup setup) {
    try (Ends ends = Ends.forSending(subject, setup.must(Bits.CSUM), Setup.SPLIT)) {
      for (byte[] whole : checksummed(ends.far(), ends.near())) {
        ends.near().send(LargeFrame.unfinished(whole));
        LargeFrame.sameOrPrepared(whole, ends.leaves(), ends.far().has(Bits.GUEST_CSUM));
      }
    }
  }

  /// TCP and UDP of even and odd lengths, and a datagram whose checksum must be sent as 0xffff.
  static List<byte[]> checksummed(TrafficEndpoint to, TrafficEndpoint from) {
    byte[] zero = TestFrames.udp(to.mac(), from.mac(), 100, 1);
    ByteBuffer fields = ByteBuffer.wrap(zero).putShort(zero.length - 2, (short) 0);
    TestFrames.complete(zero);
    fields.putShort(zero.length - 2, fields.getShort(TestFrames.TRANSPORT + 6));
    TestFrames.complete(zero);
    return List.of(
        TestFrames.tcp(to.mac(), from.mac(), 700, 2, 0),
        TestFrames.tcp6(to.mac(), from.mac(), 1439, 3),
        TestFrames.udp(to.mac(), from.mac(), 19, 4),
        zero);
  }

  @Clause("5.1.6.2-3")
  @AlsoPacked
  static void aLargeFrameLeavesInSegments(Subject subject, Setup setup) {
    leaves(subject, setup, LargeFrame.Kind.TCP4);
  }

  @Clause("5.1.6.2-3")
  static void largeTcpOverIpv6LeavesInSegments(Subject subject, Setup setup) {
    leaves(subject, setup, LargeFrame.Kind.TCP6);
  }

  @Clause("5.1.6.2-3")
  static void largeTcpThatMetCongestionLeavesInSegments(Subject subject, Setup setup) {
    leaves(subject, setup, LargeFrame.Kind.TCP4_ECN);
  }

  @Clause("5.1.6.2-3")
  static void largeUdpLeavesInDatagrams(Subject subject, Setup setup) {
    leaves(subject, setup, LargeFrame.Kind.UDP_SEGMENTS);
  }

  @Clause("5.1.6.2-3")
  static void aLargeDatagramLeavesInFragments(Subject subject, Setup setup) {
    if (subject.farTap() != null) {
      throw new NotApplicable("a packet socket does not receive frames with gso_type UDP");
    }
    leaves(subject, setup, LargeFrame.Kind.UDP_FRAGMENTS);
  }

  private static void leaves(Subject subject, Setup setup, LargeFrame.Kind kind) {
    try (Ends ends = Ends.forSending(subject, setup.must(kind.toSend), Setup.SPLIT)) {
      for (int data : LargeFrame.SIZES) {
        LargeFrame large = new LargeFrame(kind, ends.far(), ends.near(), data);
        ends.near().send(large.packet());
        while (large.missing() > 0) {
          large.accept(ends.leaves(), ends.far()::has);
        }
      }
      byte[] last = ends.outward(200);
      ends.near().send(Packet.of(last));
      ends.passes(last);
    }
  }

  @Clause("5.1.6.2-1")
  static void aTaggedFrameOfFullLengthLeavesUnchanged(Subject subject, Setup setup) {
    try (Ends ends = Ends.forSending(subject, setup, Setup.SPLIT)) {
      byte[] frame = TestFrames.tagged(ends.far().mac(), ends.near().mac(), 1518, ends.seed(), 7);
      ends.near().send(Packet.of(frame));
      ends.passes(frame);
    }
  }

  @Clause("5.1.6.2.2-1")
  static void unknownFlagsAreIgnored(Subject subject, Setup setup) {
    passes(subject, setup, 0xf8, 0, 0, 0);
  }

  @Clause("5.1.6.2.2-2")
  static void theChecksumsPlaceMeansNothingWithoutItsFlag(Subject subject, Setup setup) {
    passes(subject, setup.may(Bits.CSUM), 0, 0, TestFrames.TRANSPORT, 16);
    passes(subject, setup.may(Bits.CSUM), 0, 0, 0xffff, 0xffff);
  }

  @Clause("5.1.6.2.2-3")
  static void theLengthOfHeadersIsOnlyAHint(Subject subject, Setup setup) {
    passes(subject, setup.may(Bits.CSUM | Bits.HOST_TSO4), 0, 9000, 0, 0);
    passes(subject, setup.may(Bits.CSUM | Bits.HOST_TSO4), 0, 1, 0, 0);
  }

  private static void passes(
      Subject subject, Setup setup, int flags, int headers, int start, int offset) {
    try (Ends ends = Ends.forSending(subject, setup, Setup.SPLIT)) {
      byte[] frame = tcp(ends, 300);
      ends.near().send(Packet.of(frame).set(flags, 0, headers, 0, start, offset));
      ends.passes(frame);
    }
  }

  /// The frame's wrong sum may pass or the frame may be dropped; a checksum that is made right
  /// hides the damage, and DATA_VALID would be a lie.
  @Clause("5.1.6.2.2-4")
  static void aWrongChecksumIsNotTakenForARightOne(Subject subject, Setup setup) {
    try (Ends ends = Ends.forSending(subject, setup.may(Bits.CSUM), ANY)) {
      byte[] wrong = tcp(ends, 300);
      wrong[100] ^= 0x55;
      ends.near().send(Packet.of(wrong));
      byte[] next = ends.outward(60);
      ends.near().send(Packet.of(next));
      Packet came = ends.leaves();
      if (Arrays.equals(came.frame(), next)) {
        throw new NotApplicable("the network drops frames with a wrong checksum");
      }
      RuleViolation.unless(Arrays.equals(wrong, came.frame()), "a sum that is still wrong", came);
      RuleViolation.unless((came.flags() & Packet.DATA_VALID) == 0, "no DATA_VALID", came);
    }
  }
}
