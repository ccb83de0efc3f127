package braid.tck.hostile;

import static braid.tck.report.Outcome.BORNE;
import static braid.tck.report.Outcome.DROPPED;
import static braid.tck.report.Outcome.ENDED;
import static braid.tck.report.Outcome.STOPPED;

import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What a driver can do wrong in the header of a frame, in the frame and in its receive buffers
/// (VIRTIO 5.1.6).
final class FrameCases {
  private static final Set<Outcome> ANY = Set.of(ENDED, STOPPED, DROPPED);
  private static final int HEADER = KitGuest.NET_HEADER_BYTES;
  private static final int NEEDS_CSUM = 1;

  private FrameCases() {}

  static List<Case> all() {
    return Stream.of(headers(), offloads(), buffers()).flatMap(List::stream).toList();
  }

  /// What a guest can send before a frame.
  private static List<Case> headers() {
    return List.of(
        sent("header shorter than 12 bytes", "5.1.6", 11, g -> {}),
        sent("header of one byte", "5.1.6", 1, g -> {}),
        sent("header without a frame", "5.1.6.2", HEADER, g -> {}),
        sent("frame shorter than an Ethernet header", "5.1.6.2", HEADER + 13, g -> {}),
        sent("frame longer than 64 KiB", "5.1.6.2", 0x30000, g -> {}),
        sent(
            "num_buffers of 65535 in a sent header",
            "5.1.6.2.1",
            HEADER + 64,
            g -> {
              u16(g, 10, 0xffff);
            }),
        sent("unknown header flags", "5.1.6.2.2", HEADER + 64, g -> u8(g, 0, 0xf8)),
        sent("unknown gso_type", "5.1.6.2", HEADER + 64, g -> u8(g, 1, 0x7f)));
  }

  /// What a header can ask for.
  private static List<Case> offloads() {
    return List.of(
        sent(
            "gso_type without gso_size",
            "5.1.6.2",
            HEADER + 64,
            g -> {
              u8(g, 0, NEEDS_CSUM);
              u8(g, 1, 1);
            }),
        sent(
            "GSO that was not negotiated",
            "5.1.6.2.1",
            HEADER + 64,
            g -> {
              u8(g, 0, NEEDS_CSUM);
              u8(g, 1, 1);
              u16(g, 4, 1000);
              u16(g, 6, 34);
              u16(g, 8, 16);
            }),
        sent(
            "checksum outside the frame",
            "5.1.6.2",
            HEADER + 64,
            g -> {
              u8(g, 0, NEEDS_CSUM);
              u16(g, 6, 0xfff0);
              u16(g, 8, 0xfff0);
            }),
        sent("hdr_len beyond the frame", "5.1.6.2", HEADER + 64, g -> u16(g, 2, 0xffff)));
  }

  /// What a guest can give for frames to it.
  private static List<Case> buffers() {
    return List.of(
        Case.withEcho(
            "receive buffer smaller than the header",
            "5.1.6.3.1",
            Set.of(ENDED, STOPPED, BORNE),
            s -> received(s, g -> fill(g, KitGuest.guestAddress(KitGuest.rxBuffer(0)), 8, true))),
        Case.withEcho(
            "receive buffer of zero length",
            "2.7.5",
            Set.of(ENDED, STOPPED, BORNE),
            s -> received(s, g -> fill(g, KitGuest.guestAddress(KitGuest.rxBuffer(0)), 0, true))),
        Case.withEcho(
            "device-readable receive buffer",
            "5.1.6.3.1",
            Set.of(ENDED, STOPPED, BORNE),
            s ->
                received(
                    s, g -> fill(g, KitGuest.guestAddress(KitGuest.rxBuffer(0)), 2048, false))),
        Case.withEcho(
            "receive buffer outside memory",
            "2.7.5",
            Set.of(ENDED, STOPPED, BORNE),
            s -> received(s, g -> fill(g, KitGuest.guestAddress(KitGuest.BYTES), 2048, true))),
        Case.withEcho(
            "receive buffers too small for a frame in all",
            "5.1.6.3.1",
            Set.of(BORNE),
            FrameCases::tooFewBytes),
        Case.withEcho(
            "no receive buffers at all", "5.1.6.3.1", Set.of(BORNE), FrameCases::noBuffers));
  }

  private static void u8(KitGuest g, int offset, int value) {
    g.memory().set(ValueLayout.JAVA_BYTE, KitGuest.txBuffer(0) + offset, (byte) value);
  }

  private static void u16(KitGuest g, int offset, int value) {
    g.memory().set(ValueLayout.JAVA_SHORT_UNALIGNED, KitGuest.txBuffer(0) + offset, (short) value);
  }

  /// One frame in transmit buffer 0 with something wrong in its header or length; good frames
  /// follow in the same ring if that one came back.
  private static Case sent(String name, String clause, int bytes, Consumer<KitGuest> spoil) {
    return Case.of(
        name,
        clause,
        ANY,
        subject -> {
          try (KitGuest guest = KitGuest.working(subject)) {
            guest.frame(0, 0);
            spoil.accept(guest);
            GuestRing tx = guest.ring(KitGuest.TX);
            tx.desc(0, KitGuest.guestAddress(KitGuest.txBuffer(0)), bytes, 0, 0);
            tx.offer(0);
            tx.publish();
            Outcome outcome = guest.afterRing(KitGuest.TX, 1);
            if (outcome == DROPPED && guest.goesOn() != DROPPED) {
              throw new RuleViolation("the ring does not go on after a dropped chain");
            }
            return outcome;
          }
        });
  }

  /// A guest whose receive ring is made by `fill` sends frames that come back there.
  private static Outcome received(Subject subject, Consumer<KitGuest> fill) {
    try (KitGuest guest = KitGuest.withMemory(subject)) {
      guest.startRings(fill);
      Outcome outcome = sendSome(guest, 8);
      return outcome == DROPPED ? BORNE : outcome;
    }
  }

  private static void fill(KitGuest guest, long address, long length, boolean writable) {
    for (int i = 0; i < GuestRing.SIZE; i++) {
      guest.ring(KitGuest.RX).desc(i, address, length, writable ? GuestRing.WRITE : 0, 0);
      guest.ring(KitGuest.RX).offer(i);
    }
    guest.ring(KitGuest.RX).publish();
  }

  private static Outcome sendSome(KitGuest guest, int count) {
    GuestRing tx = guest.ring(KitGuest.TX);
    for (int i = 0; i < count; i++) {
      tx.desc(i, KitGuest.guestAddress(KitGuest.txBuffer(i)), guest.frame(i, i), 0, 0);
      tx.offer(i);
    }
    tx.publish();
    return guest.afterRing(KitGuest.TX, count);
  }

  private static Outcome tooFewBytes(Subject subject) {
    try (KitGuest guest = KitGuest.withMemory(subject)) {
      // Without merging, so small a buffer is an error that may end the session.
      guest.require(Bits.MRG_RXBUF, 0);
      guest.startRings(g -> {
        g.ring(KitGuest.RX)
            .desc(0, KitGuest.guestAddress(KitGuest.rxBuffer(0)), 16, GuestRing.WRITE, 0);
        g.ring(KitGuest.RX).offer(0);
        g.ring(KitGuest.RX).publish();
      });
      sendSome(guest, 8);
      return guest.link().roundTrip();
    }
  }

  private static Outcome noBuffers(Subject subject) {
    try (KitGuest guest = KitGuest.withMemory(subject)) {
      guest.startRings(g -> {});
      sendSome(guest, GuestRing.SIZE);
      return guest.link().roundTrip();
    }
  }
}
