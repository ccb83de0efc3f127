package braid.tck.hostile;

import static braid.tck.report.Outcome.BORNE;
import static braid.tck.report.Outcome.ENDED;
import static braid.tck.report.Outcome.REFUSED;

import braid.kernel.Fd;
import braid.kernel.MemFd;
import braid.tck.report.Case;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Libc;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// What a guest can take from the others without breaking a rule: the device's time, its addresses,
/// its descriptors. Each case goes on for [#MILLIS].
final class GreedyCases {
  private static final long MILLIS = 300;

  private static final int AF_UNIX = 1;
  private static final int AF_INET = 2;
  private static final int SOCK_STREAM = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int PAGE = 4096;
  private static final String INDIRECT = "2.7.5.3";
  private static final String OFFLOAD = "5.1.6.2";
  private static final String MEMORY = "Memory region description";

  private GreedyCases() {}

  static List<Case> all() {
    return List.of(
        busy(
            "receive buffers behind 32,768 descriptors of no bytes",
            INDIRECT,
            KitGuest.RX,
            heavy -> heavy.table(KitGuest.RX, HeavyGuest.SIZE - 1, 1, 12, 0)),
        busy(
            "receive buffers of 12 bytes, each on many pages",
            INDIRECT,
            KitGuest.RX,
            heavy -> heavy.table(KitGuest.RX, 0, HeavyGuest.SIZE / 2, 2, PAGE)),
        busy(
            "sent frames behind 32,767 descriptors of no bytes",
            INDIRECT,
            KitGuest.TX,
            heavy -> heavy.table(KitGuest.TX, HeavyGuest.SIZE - 1, 1, 200, 0)),
        busy(
            "sent frames over 16,384 pages",
            INDIRECT,
            KitGuest.TX,
            heavy -> heavy.table(KitGuest.TX, 0, HeavyGuest.SIZE / 2, 4, PAGE)),
        busy(
            "sent frames over 60 pages",
            INDIRECT,
            KitGuest.TX,
            heavy -> heavy.table(KitGuest.TX, 0, 60, 128, PAGE)),
        segments("segments of one byte", 1),
        segments("segments of eight bytes", 8),
        Case.of("kick that never ends", "SET_VRING_KICK", Set.of(BORNE), GreedyCases::endlessKick),
        Case.of("guest memory of 64 TiB", MEMORY, Set.of(ENDED, REFUSED), GreedyCases::addresses),
        Case.of(
            "part of a huge page whose file is cut", MEMORY, Set.of(ENDED), GreedyCases::hugePage),
        descriptor("TCP socket to be called by", Request.SET_VRING_CALL, AF_INET, SOCK_STREAM),
        descriptor(
            "TCP socket as back-end channel", Request.SET_BACKEND_REQ_FD, AF_INET, SOCK_STREAM),
        descriptor(
            "datagram socket as back-end channel",
            Request.SET_BACKEND_REQ_FD,
            AF_UNIX,
            SOCK_DGRAM));
  }

  private static Case segments(String name, int bytes) {
    return busy(
        name,
        OFFLOAD,
        KitGuest.TX,
        heavy -> {
          heavy.table(KitGuest.TX, 0, 15, PAGE, PAGE);
          heavy.frame(1, 1, bytes);
        });
  }

  /// Offers the same chains without end. With an echo, or another guest that sends to it, its
  /// receive buffers are used too.
  private static Case busy(String name, String clause, int ring, Consumer<HeavyGuest> prepare) {
    return Case.of(
        name,
        clause,
        Set.of(BORNE),
        subject -> {
          try (HeavyGuest heavy = new HeavyGuest(subject)) {
            // Ordinary frames, when only its receive buffers are unusual.
            heavy.table(KitGuest.TX, 0, 1, 1500, 0);
            heavy.frame(0, 0, 0);
            prepare.accept(heavy);
            long until = System.nanoTime() + MILLIS * 1_000_000;
            long patience = until + subject.patienceMillis() * 1_000_000L;
            boolean sent = false;
            boolean received = false;
            while (System.nanoTime() < until
                || (!sent && !heavy.ended() && System.nanoTime() < patience)) {
              received |= heavy.offer(KitGuest.RX) != 0;
              sent |= heavy.offer(KitGuest.TX) != 0;
            }
            if (heavy.ended()) {
              return ENDED;
            }
            if (ring == KitGuest.TX ? !sent : !received && !(sent && subject.echo())) {
              throw new NotApplicable("the device was not seen to look at these buffers");
            }
            return BORNE;
          }
        });
  }

  private static Outcome endlessKick(Subject subject) {
    try (KitGuest guest = KitGuest.ready(subject);
        Fd kick = Libc.semaphore()) {
      Libc.add(kick, -2L);
      guest.must(Request.SET_VRING_KICK, new PayloadBytes().u64(KitGuest.TX).done(), kick);
      guest.exchange(1000);
      return BORNE;
    }
  }

  private static byte[] region(long bytes) {
    return new PayloadBytes().u64(0).u64(1L << 40).u64(bytes).u64(1L << 40).u64(0).done();
  }

  private static Outcome addresses(Subject subject) {
    long bytes = 1L << 46;
    try (KitGuest guest = KitGuest.negotiated(subject, 0, Bits.P_MEM_SLOTS);
        MemFd file = MemFd.createUnsealed("braid-tck-large", bytes)) {
      guest.require(0, Bits.P_MEM_SLOTS);
      return guest.link().askInvalid(Request.ADD_MEM_REG, region(bytes), file.fd());
    }
  }

  /// Unmapping or replacing less than a huge page is refused by the kernel.
  private static Outcome hugePage(Subject subject) {
    try (KitGuest guest = KitGuest.negotiated(subject, 0, Bits.P_MEM_SLOTS);
        Fd file = Libc.hugeFile(2 << 20)) {
      guest.require(0, Bits.P_MEM_SLOTS);
      guest.shareMemory();
      guest.startRings();
      guest.exchange(1);
      Outcome added = guest.link().ask(Request.ADD_MEM_REG, region(PAGE), file);
      if (added == REFUSED || added == ENDED) {
        throw new NotApplicable("the device does not map a part of a huge page");
      }
      Libc.truncate(file, 0);
      GuestRing tx = guest.ring(KitGuest.TX);
      tx.desc(0, 1L << 40, 100, 0, 0);
      tx.offer(0);
      tx.publish();
      return guest.afterRing(KitGuest.TX, 0);
    }
  }

  private static Case descriptor(String name, int request, int domain, int type) {
    return Case.of(
        name,
        "Communication",
        Set.of(ENDED, REFUSED),
        subject -> {
          try (KitGuest guest = KitGuest.negotiated(subject, 0, Bits.P_BACKEND_REQ);
              Fd socket = Libc.socket(domain, type)) {
            guest.require(0, request == Request.SET_VRING_CALL ? 0 : Bits.P_BACKEND_REQ);
            byte[] payload =
                request == Request.SET_VRING_CALL ? new PayloadBytes().u64(0).done() : new byte[0];
            return guest.link().askInvalid(request, payload, socket);
          }
        });
  }
}
