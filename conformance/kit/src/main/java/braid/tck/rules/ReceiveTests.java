package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.Arrival;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.Ends;
import braid.tck.driver.LargeFrame;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.TestFrames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// What a driver gets from a device (VIRTIO 5.1.6.3 and 5.1.6.4).
@NeedsQueue(QueueKind.RECEIVE)
final class ReceiveTests {
  /// A far end that can send anything.
  private static final Setup SENDER =
      Setup.SPLIT.may(
          Bits.CSUM
              | Bits.HOST_TSO4
              | Bits.HOST_TSO6
              | Bits.HOST_ECN
              | Bits.HOST_UFO
              | Bits.HOST_USO);

  private static final int LARGE_BUFFER = 65_562;

  private ReceiveTests() {}

  /// Sends a large frame, and an ordinary one behind it.
  ///
  /// @param driverHas tells which offloads the driver takes now
  /// @return what the driver got of the large one, which is all of its data or nothing
  private static List<Packet> parts(
      Ends ends, LargeFrame.Kind kind, int data, Predicate<Long> driverHas) {
    LargeFrame large = new LargeFrame(kind, ends.near(), ends.far(), data);
    ends.far().send(large.packet());
    ends.far().sent();
    List<Packet> parts = ends.flushInward();
    parts.forEach(part -> large.accept(part, driverHas));
    RuleViolation.unless(
        parts.isEmpty() || large.missing() == 0,
        "all of the data",
        large.missing() + " bytes less");
    return parts;
  }

  /// Sends frames of all sizes, and returns those that came without being cut.
  ///
  /// @throws NotApplicable when the network loses large frames, as it may
  private static List<Packet> receives(Subject subject, Setup setup, LargeFrame.Kind kind) {
    try (Ends ends = Ends.forReceiving(subject, setup, SENDER.must(kind.toSend))) {
      List<Packet> all = new ArrayList<>();
      for (int data : LargeFrame.SIZES) {
        List<Packet> parts = parts(ends, kind, data, ends.near()::has);
        if (parts.isEmpty() && all.isEmpty()) {
          throw new NotApplicable("the network loses large frames");
        }
        RuleViolation.unless(
            !parts.isEmpty(),
            "a frame with " + data + " bytes of payload, like the shorter ones",
            "nothing");
        all.addAll(parts);
      }
      return all.stream().filter(part -> part.gsoType() != 0).toList();
    }
  }

  /// The driver has room for a large frame. It takes no offload, and then all but this one.
  private static void withoutOffload(Subject subject, Setup setup, LargeFrame.Kind kind) {
    long others =
        Bits.GUEST_TSO4 | Bits.GUEST_TSO6 | Bits.GUEST_UFO | Bits.GUEST_USO4 | Bits.GUEST_USO6;
    receives(subject, setup.may(Bits.MRG_RXBUF), kind);
    receives(
        subject,
        setup.may(Bits.GUEST_CSUM | (others & ~kind.toReceive)).buffers(LARGE_BUFFER),
        kind);
  }

  private static void receivesUncut(Subject subject, Setup setup, LargeFrame.Kind kind) {
    List<Packet> uncut = receives(subject, setup.must(kind.toReceive), kind);
    if (uncut.isEmpty()) {
      throw new NotApplicable("the device cuts every large frame");
    }
    for (Packet came : uncut) {
      int headers = TestFrames.headers(came.frame());
      RuleViolation.unless(came.headerLength() >= headers, "hdr_len of at least " + headers, came);
    }
  }

  private static byte[] tcp(Ends ends, int data) {
    return TestFrames.tcp(ends.near().mac(), ends.far().mac(), data, ends.seed(), 0);
  }

  @Clause({"5.1.6.3.2-1", "5.1.6.3.2-2", "5.1.6.4.1-1", "5.1.6.4.1-17"})
  @AlsoPacked
  static void withoutMergingAFrameLiesInOneBuffer(Subject subject, Setup setup) {
    try (Ends ends = Ends.forReceiving(subject, setup, Setup.SPLIT)) {
      for (int bytes : new int[] {60, 900, 1514}) {
        Arrival arrival = ends.delivers(ends.inward(bytes));
        int buffers = arrival.packet().buffers();
        RuleViolation.unless(buffers == 1, "num_buffers of 1", buffers);
        RuleViolation.unless((arrival.packet().flags() & 4) == 0, "no RSC_INFO", arrival.packet());
      }
    }
  }

  @Clause({"5.1.6.4.1-2", "5.1.6.4.1-3", "5.1.6.4.1-4", "5.1.6.3.2-1"})
  @AlsoPacked
  static void withMergingAFrameFillsAllBuffersButTheLast(Subject subject, Setup setup) {
    Setup small = setup.must(Bits.MRG_RXBUF).buffers(200);
    try (Ends ends = Ends.forReceiving(subject, small, Setup.SPLIT)) {
      for (int bytes : new int[] {60, 188, 189, 388, 1000, 1514}) {
        Arrival arrival = ends.delivers(ends.inward(bytes));
        List<Used> parts = arrival.parts();
        int wanted = (bytes + Packet.HEADER + 199) / 200;
        RuleViolation.unless(
            arrival.packet().buffers() == wanted, "num_buffers of " + wanted, arrival.packet());
        for (Used part : parts.subList(0, wanted - 1)) {
          RuleViolation.unless(
              part.written() == 200, "200 bytes in each but the last", part.written());
        }
      }
    }
  }

  @Clause({"5.1.6.4.1-5", "5.1.6.4.1-6"})
  static void withoutGuestCsumChecksumsAreComplete(Subject subject, Setup setup) {
    try (Ends ends = Ends.forReceiving(subject, setup, SENDER)) {
      for (byte[] whole : TransmitTests.checksummed(ends.near(), ends.far())) {
        Packet sent = ends.far().has(Bits.CSUM) ? LargeFrame.unfinished(whole) : Packet.of(whole);
        Packet came = ends.deliver(sent).packet();
        RuleViolation.unless(came.flags() == 0, "flags of 0", came);
        Ends.same(whole, came.frame());
      }
    }
  }

  @Clause({"5.1.6.4.1-12", "5.1.6.4.1-13"})
  static void withGuestCsumAChecksumIsCompleteOrMarkedAndPrepared(Subject subject, Setup setup) {
    try (Ends ends =
        Ends.forReceiving(subject, setup.must(Bits.GUEST_CSUM), SENDER.must(Bits.CSUM))) {
      int flags = 0;
      for (byte[] whole : TransmitTests.checksummed(ends.near(), ends.far())) {
        Packet came = ends.deliver(LargeFrame.unfinished(whole)).packet();
        LargeFrame.sameOrPrepared(whole, came, true);
        flags |= came.flags();
      }
      if ((flags & Packet.NEEDS_CSUM) == 0) {
        throw new NotApplicable("the device completes every checksum");
      }
    }
  }

  @Clause("5.1.6.4.1-19")
  static void aWrongChecksumIsNotMarkedAsValid(Subject subject, Setup setup) {
    try (Ends ends = Ends.forReceiving(subject, setup.must(Bits.GUEST_CSUM), SENDER)) {
      byte[] wrong = tcp(ends, 300);
      wrong[100] ^= 0x55;
      byte[] next = ends.inward(60);
      ends.far().send(Packet.of(wrong));
      ends.far().send(Packet.of(next));
      Packet came = ends.arrives().packet();
      if (Arrays.equals(came.frame(), next)) {
        throw new NotApplicable("the network drops frames with a wrong checksum");
      }
      RuleViolation.unless((came.flags() & Packet.DATA_VALID) == 0, "no DATA_VALID", came);
    }
  }

  @Clause({"5.1.6.4.1-7", "5.1.6.4.1-14"})
  static void withoutGuestTso4LargeTcpComesInSegments(Subject subject, Setup setup) {
    withoutOffload(subject, setup, LargeFrame.Kind.TCP4);
  }

  @Clause("5.1.6.4.1-9")
  static void withoutGuestTso6LargeTcpComesInSegments(Subject subject, Setup setup) {
    withoutOffload(subject, setup, LargeFrame.Kind.TCP6);
  }

  @Clause("5.1.6.4.1-10")
  static void withoutGuestUsoLargeUdpComesInDatagrams(Subject subject, Setup setup) {
    withoutOffload(subject, setup, LargeFrame.Kind.UDP_SEGMENTS);
  }

  @Clause("5.1.6.4.1-8")
  static void withoutGuestUfoALargeDatagramComesInFragments(Subject subject, Setup setup) {
    withoutOffload(subject, setup, LargeFrame.Kind.UDP_FRAGMENTS);
  }

  @Clause({"5.1.6.4.1-15", "5.1.6.4.1-18"})
  @AlsoPacked
  static void aLargeFrameSaysHowItIsToBeCut(Subject subject, Setup setup) {
    receivesUncut(subject, setup.must(Bits.MRG_RXBUF), LargeFrame.Kind.TCP4);
  }

  @Clause("5.1.6.4.1-11")
  static void withoutGuestEcnTcpThatMetCongestionComesInSegments(Subject subject, Setup setup) {
    receives(
        subject,
        setup.must(Bits.GUEST_CSUM | Bits.GUEST_TSO4).buffers(LARGE_BUFFER),
        LargeFrame.Kind.TCP4_ECN);
  }

  @Clause({"5.1.6.4.1-15", "5.1.6.4.1-18"})
  static void withGuestTso4LargeTcpComesInOneBuffer(Subject subject, Setup setup) {
    receivesUncut(subject, setup.buffers(LARGE_BUFFER), LargeFrame.Kind.TCP4);
  }

  @Clause({"5.1.6.4.1-15", "5.1.6.4.1-18"})
  static void withGuestTso6LargeTcpComesInOneBuffer(Subject subject, Setup setup) {
    receivesUncut(subject, setup.buffers(LARGE_BUFFER), LargeFrame.Kind.TCP6);
  }

  @Clause({"5.1.6.4.1-15", "5.1.6.4.1-18"})
  static void withGuestEcnLargeTcpComesInOneBuffer(Subject subject, Setup setup) {
    receivesUncut(subject, setup.buffers(LARGE_BUFFER), LargeFrame.Kind.TCP4_ECN);
  }

  @Clause({"5.1.6.4.1-15", "5.1.6.4.1-18"})
  static void withGuestUsoLargeUdpComesInOneBuffer(Subject subject, Setup setup) {
    receivesUncut(subject, setup.buffers(LARGE_BUFFER), LargeFrame.Kind.UDP_SEGMENTS);
  }

  @Clause({"5.1.6.4.1-15", "5.1.6.4.1-18"})
  static void withGuestUfoALargeDatagramComesInOneBuffer(Subject subject, Setup setup) {
    receivesUncut(subject, setup.buffers(LARGE_BUFFER), LargeFrame.Kind.UDP_FRAGMENTS);
  }

  @Clause("5.1.6.5.8-1")
  static void offloadsCanBeSwitchedOffAndOn(Subject subject, Setup setup) {
    LargeFrame.Kind kind = LargeFrame.Kind.TCP4;
    Setup switchable =
        setup
            .must(kind.toReceive | Bits.CTRL_VQ | Bits.CTRL_GUEST_OFFLOADS)
            .protocol(Bits.P_CONFIG)
            .buffers(LARGE_BUFFER);
    try (Ends ends = Ends.forReceiving(subject, switchable, SENDER.must(kind.toSend))) {
      int data = LargeFrame.SIZES.getFirst();
      if (parts(ends, kind, data, ends.near()::has).size() != 1) {
        throw new NotApplicable("no large frame comes while the offloads are on");
      }
      for (long on : new long[] {0, Bits.GUEST_CSUM, kind.toReceive}) {
        ControlTests.order(
            ends.near(), ControlTests.GUEST_OFFLOADS, 0, new PayloadBytes().u64(on).done());
        int parts = parts(ends, kind, data, needed -> (needed & ~on) == 0).size();
        RuleViolation.unless(
            on != kind.toReceive || parts == 1, "one large frame again", parts + " frames");
      }
    }
  }

  /// A buffer for full-sized frames need have no byte to spare (5.1.6.3.1).
  @Clause("5.1.6.3.2-2")
  @AlsoPacked
  static void framesOfAllLengthsArriveUnchanged(Subject subject, Setup setup) {
    try (Ends ends = Ends.forReceiving(subject, setup.buffers(Packet.HEADER + 1514), Setup.SPLIT)) {
      for (int bytes = 60; bytes <= 1514; bytes += bytes < 300 || bytes > 1400 ? 1 : 97) {
        ends.delivers(ends.inward(bytes));
      }
    }
  }

  @Clause({"5.1.6.4.1-2", "5.1.6.4.1-4"})
  @AlsoPacked
  @OnQueues({QueueKind.RECEIVE, QueueKind.SECOND_RECEIVE})
  static void withMergingFramesMaySpanChainsAndTheEndOfTheRing(QueueUnderTest queue) {
    queue
        .with(queue.setup().must(Bits.MRG_RXBUF).may(Bits.EVENT_IDX).buffers(380))
        .test(traffic -> {
          traffic.layout(BufferLayout.chain(12, 100));
          for (int i = 0; i < 40; i++) {
            traffic.runNotified(1 + i % 3);
          }
        });
  }
}
