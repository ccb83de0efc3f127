package braid.tck.driver;

import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// A frame for segmentation offload, and the check that what comes of it carries the same data.
public final class LargeFrame {
  /// A kind of segmentation, with its gso_type and the features for sending and receiving it.
  public enum Kind {
    TCP4(1, Bits.HOST_TSO4, Bits.GUEST_TSO4),
    TCP4_ECN(1 | Packet.ECN, Bits.HOST_TSO4 | Bits.HOST_ECN, Bits.GUEST_TSO4 | Bits.GUEST_ECN),
    TCP6(4, Bits.HOST_TSO6, Bits.GUEST_TSO6),
    UDP_FRAGMENTS(3, Bits.HOST_UFO, Bits.GUEST_UFO),
    UDP_SEGMENTS(5, Bits.HOST_USO, Bits.GUEST_USO4 | Bits.GUEST_USO6);

    final int gsoType;
    public final long toSend;
    public final long toReceive;

    Kind(int gsoType, long toSend, long toReceive) {
      this.gsoType = gsoType;
      this.toSend = toSend | Bits.CSUM;
      this.toReceive = toReceive | Bits.GUEST_CSUM;
    }
  }

  private static final int SEGMENT = 1400;

  /// Bytes of payload: whole segments, an odd rest, and nearly 64 KiB.
  public static final List<Integer> SIZES = List.of(3 * SEGMENT, 5001, 65_000);

  private static final int TCP_FLAGS = 13;
  private static final int PSH = 0x08;
  private static final int CWR = 0x80;
  private static final int MORE_FRAGMENTS = 0x2000;

  private final Kind kind;
  private final byte[] frame;
  private final int transport;

  /// Where the payload of the next piece begins in the frame.
  private int next;

  /// @param data bytes of payload
  public LargeFrame(Kind kind, TrafficEndpoint to, TrafficEndpoint from, int data) {
    this.kind = kind;
    frame =
        switch (kind) {
          case TCP4, TCP4_ECN -> TestFrames.tcp(to.mac(), from.mac(), data, data, 0);
          case TCP6 -> TestFrames.tcp6(to.mac(), from.mac(), data, data);
          case UDP_FRAGMENTS, UDP_SEGMENTS -> TestFrames.udp(to.mac(), from.mac(), data, data);
        };
    transport = TestFrames.transport(frame);
    if (tcp()) {
      frame[transport + TCP_FLAGS] |= (byte) (PSH | (kind == Kind.TCP4_ECN ? CWR : 0));
      TestFrames.complete(frame);
    }
    next = headers();
  }

  private boolean tcp() {
    return kind != Kind.UDP_FRAGMENTS && kind != Kind.UDP_SEGMENTS;
  }

  /// Bytes that each piece repeats.
  private int headers() {
    return kind == Kind.UDP_FRAGMENTS ? transport : TestFrames.headers(frame);
  }

  /// The frame as a driver sends it.
  public Packet packet() {
    return Packet.of(TestFrames.partial(frame))
        .set(
            Packet.NEEDS_CSUM,
            kind.gsoType,
            TestFrames.headers(frame),
            SEGMENT,
            transport,
            TestFrames.sumOffset(frame));
  }

  /// Bytes of payload that have not come yet.
  public int missing() {
    return frame.length - next;
  }

  /// Checks the next piece, which may still be large if the receiver has the features for that.
  public void accept(Packet piece, Predicate<Long> receiverHas) {
    int payload = piece.frame().length - headers();
    RuleViolation.unless(
        payload > 0 && payload <= missing(), "1 to " + missing() + " bytes of payload", piece);
    if (piece.gsoType() == 0) {
      int most = kind == Kind.UDP_FRAGMENTS ? 1514 - transport : SEGMENT;
      RuleViolation.unless(payload <= most, "up to " + most + " bytes of payload", payload);
      RuleViolation.unless(
          kind != Kind.UDP_SEGMENTS || payload == Math.min(SEGMENT, missing()),
          "datagrams of gso_size",
          payload);
    } else {
      RuleViolation.unless(
          receiverHas.test(kind.toReceive), "a frame that needs no cutting", piece);
      RuleViolation.unless((piece.flags() & Packet.NEEDS_CSUM) != 0, "NEEDS_CSUM", piece);
      RuleViolation.unless(
          piece.gsoType() == kind.gsoType && piece.gsoSize() == SEGMENT,
          "gso_type " + kind.gsoType + " and gso_size " + SEGMENT,
          piece);
    }
    sameOrPrepared(expected(piece, payload), piece, receiverHas.test(Bits.GUEST_CSUM));
    next += payload;
  }

  private byte[] expected(Packet piece, int payload) {
    byte[] wanted = Arrays.copyOf(frame, headers() + payload);
    System.arraycopy(frame, next, wanted, headers(), payload);
    ByteBuffer fields = ByteBuffer.wrap(wanted);
    int offset = next - headers();
    boolean last = payload == missing();
    if (kind == Kind.TCP6) {
      fields.putShort(18, (short) (wanted.length - transport));
    } else {
      fields.putShort(16, (short) (wanted.length - TestFrames.ETHERNET));
      // A device may choose the identification of a segment, and keep DF in a fragment.
      ByteBuffer came = ByteBuffer.wrap(piece.frame());
      if (kind == Kind.UDP_FRAGMENTS) {
        fields.putShort(
            20, (short) ((came.getShort(20) & 0x4000) | (last ? 0 : MORE_FRAGMENTS) | offset / 8));
      } else {
        fields.putShort(18, came.getShort(18));
      }
      fields.putShort(24, (short) 0);
      fields.putShort(24, (short) ~TestFrames.sum(wanted, TestFrames.ETHERNET, transport, 0));
    }
    if (tcp()) {
      fields.putInt(transport + 4, fields.getInt(transport + 4) + offset);
      wanted[transport + TCP_FLAGS] &= (byte) ~((last ? 0 : PSH) | (offset == 0 ? 0 : CWR));
    } else if (kind == Kind.UDP_SEGMENTS) {
      fields.putShort(transport + 4, (short) (wanted.length - transport));
    }
    if (kind != Kind.UDP_FRAGMENTS) {
      TestFrames.complete(wanted);
    }
    return wanted;
  }

  /// Returns a TCP or UDP frame as a driver sends it that leaves the checksum to its device.
  public static Packet unfinished(byte[] whole) {
    return Packet.of(TestFrames.partial(whole))
        .sum(Packet.NEEDS_CSUM, TestFrames.transport(whole), TestFrames.sumOffset(whole));
  }

  /// Checks that a TCP or UDP frame came whole, with its checksum complete or left to the receiver.
  ///
  /// @param partialAllowed the receiver can complete a checksum
  public static void sameOrPrepared(byte[] whole, Packet came, boolean partialAllowed) {
    if ((came.flags() & Packet.NEEDS_CSUM) == 0) {
      Ends.same(whole, came.frame());
      return;
    }
    RuleViolation.unless(partialAllowed, "a complete checksum", came);
    int start = TestFrames.transport(whole);
    int offset = TestFrames.sumOffset(whole);
    RuleViolation.unless(
        came.checksumStart() == start && came.checksumOffset() == offset,
        "csum_start " + start + " and csum_offset " + offset,
        came);
    Ends.same(TestFrames.partial(whole), came.frame());
  }
}
