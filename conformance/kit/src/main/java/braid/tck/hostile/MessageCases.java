package braid.tck.hostile;

import static braid.tck.report.Outcome.BORNE;
import static braid.tck.report.Outcome.ENDED;
import static braid.tck.report.Outcome.REFUSED;
import static braid.tck.report.Outcome.STOPPED;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.socket.UnixSocket;
import braid.tck.report.Case;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Libc;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// What a front-end can do wrong in a message: header, size, numbers, descriptors.
final class MessageCases {
  private static final Set<Outcome> BAD = Set.of(ENDED, REFUSED);
  private static final String HEADER = "Header";
  private static final String SIZES = "Payload";
  private static final String FDS = "Communication";
  private static final int NO_RING = 77;
  private static final byte[] NOTHING = new byte[0];
  private static final int HEADER_BYTES = Request.HEADER_BYTES;

  private MessageCases() {}

  static List<Case> all() {
    List<Case> all = new ArrayList<>(headers());
    all.addAll(rings());
    all.addAll(notifications());
    all.replaceAll(each -> each.name().endsWith("ring " + NO_RING) ? unlessItExists(each) : each);
    return all;
  }

  /// A back-end with many queues is right to accept that ring. Some count their queues in pairs.
  private static Case unlessItExists(Case shape) {
    return new Case(
        shape.name(),
        shape.clauses(),
        shape.allowed(),
        shape.needsEcho(),
        subject -> {
          try (KitGuest guest = KitGuest.negotiated(subject, 0, Bits.P_MQ)) {
            if (guest.hasProtocol(Bits.P_MQ)
                && 2 * guest.link().get(Request.GET_QUEUE_NUM) > NO_RING) {
              throw new NotApplicable("the device has so many queues that this ring may exist");
            }
          }
          return shape.body().run(subject);
        });
  }

  /// This request has a reply of its own, which is no refusal although it is not 0.
  private static Outcome baseOfNoRing(KitGuest guest) {
    byte[] payload = new PayloadBytes().u32(NO_RING).u32(0).done();
    guest
        .link()
        .send(Request.GET_VRING_BASE, Request.VERSION | Request.NEED_REPLY, payload, List.of());
    WireMessage reply = guest.link().receive();
    if (reply == null) {
      return guest.link().hungUp() ? ENDED : Outcome.WRONG;
    }
    return reply.u64() == 0 || (int) reply.u64() == NO_RING ? BORNE : REFUSED;
  }

  private static List<Case> headers() {
    return List.of(
        raw("message cut inside its header", HEADER, header(1, 1, 0), 5),
        raw("message cut inside its payload", SIZES, vringNum(), HEADER_BYTES + 3),
        raw("message cut after its header", SIZES, vringNum(), HEADER_BYTES),
        bad(
            "oversize message of 5000 bytes",
            SIZES,
            g -> g.link().ask(Request.SET_VRING_NUM, new byte[5000])),
        bad("message size of 2^31 - 1", SIZES, g -> header(g, 8, 9, 0x7fff_ffffL)),
        bad("message size of 2^32 - 1", SIZES, g -> header(g, 8, 9, 0xffff_ffffL)),
        bad(
            "payload shorter than its request has",
            SIZES,
            g -> g.link().ask(Request.SET_VRING_NUM, new byte[4])),
        bad(
            "payload longer than its request has",
            SIZES,
            g -> g.link().ask(Request.SET_VRING_NUM, new byte[24])),
        bad(
            "payload for a request that has none",
            SIZES,
            g -> g.link().ask(Request.SET_OWNER, new byte[8])),
        bad("request id 0", HEADER, g -> g.link().ask(0, NOTHING)),
        bad("request id 999", HEADER, g -> g.link().ask(999, NOTHING)),
        bad("request id 2^32 - 1", HEADER, g -> g.link().ask(-1, NOTHING)),
        bad("flags with version 0", HEADER, g -> flags(g, 8)),
        bad("flags with version 2", HEADER, g -> flags(g, 10)),
        bad("flags that say reply", HEADER, g -> flags(g, 9 | Request.REPLY)),
        bad(
            "features that were not offered",
            "SET_FEATURES",
            g -> g.link().ask(Request.SET_FEATURES, new PayloadBytes().u64(-1L).done())),
        bad(
            "protocol features that were not offered",
            "SET_PROTOCOL_FEATURES",
            g -> g.link().ask(Request.SET_PROTOCOL_FEATURES, new PayloadBytes().u64(-1L).done())),
        bad(
            "dirty log without the feature",
            "SET_LOG_BASE",
            g ->
                g.link()
                    .ask(
                        Request.SET_LOG_BASE,
                        new PayloadBytes().u64(4096).u64(0).done(),
                        g.file().fd())));
  }

  private static List<Case> rings() {
    return Stream.of(numbers(), addresses(), order()).flatMap(List::stream).toList();
  }

  /// Sizes, positions and numbers of rings.
  private static List<Case> numbers() {
    String num = "SET_VRING_NUM";
    String base = "SET_VRING_BASE";
    String enable = "SET_VRING_ENABLE";
    return List.of(
        state("queue size 0", num, Request.SET_VRING_NUM, 0, 0),
        state("queue size 3", num, Request.SET_VRING_NUM, 0, 3),
        state("queue size 65536", num, Request.SET_VRING_NUM, 0, 65536),
        state("queue size 2^31", num, Request.SET_VRING_NUM, 0, 1L << 31),
        state("size of ring 77", num, Request.SET_VRING_NUM, 77, 256),
        state("size of ring 2^32 - 1", num, Request.SET_VRING_NUM, 0xffff_ffffL, 256),
        state("base of ring 77", base, Request.SET_VRING_BASE, 77, 0),
        state("base 65536 of a split ring", base, Request.SET_VRING_BASE, 0, 65536),
        bad("base asked of ring 77", "GET_VRING_BASE", MessageCases::baseOfNoRing),
        state("enable ring 77", enable, Request.SET_VRING_ENABLE, 77, 1),
        state("enable with 2", enable, Request.SET_VRING_ENABLE, 0, 2));
  }

  /// Addresses of rings.
  private static List<Case> addresses() {
    String addr = "SET_VRING_ADDR";
    long at = KitGuest.USER_BASE;
    return List.of(
        address("of ring 77", addr, KitGuest.ringAddresses(77, at, at + 0x2000, at + 0x1000)),
        address(
            "with an unaligned descriptor table",
            addr,
            KitGuest.ringAddresses(0, at + 8, at + 0x2000, at + 0x1000)),
        address(
            "with an unaligned available ring",
            addr,
            KitGuest.ringAddresses(0, at, at + 0x2000, at + 0x1001)),
        address(
            "with an unaligned used ring",
            addr,
            KitGuest.ringAddresses(0, at, at + 0x2002, at + 0x1000)),
        address("below memory", addr, KitGuest.ringAddresses(0, 0, 0x2000, 0x1000)),
        address(
            "with the used ring across the end of memory",
            addr,
            KitGuest.ringAddresses(0, at, at + KitGuest.BYTES - 16, at + 0x1000)),
        address(
            "that wraps around 2^64",
            addr,
            KitGuest.ringAddresses(0, -16L, at + 0x2000, at + 0x1000)),
        address(
            "in guest addresses",
            addr,
            KitGuest.ringAddresses(
                0,
                KitGuest.GUEST_BASE,
                KitGuest.GUEST_BASE + 0x2000,
                KitGuest.GUEST_BASE + 0x1000)));
  }

  /// Requests that come too early.
  private static List<Case> order() {
    String addr = "SET_VRING_ADDR";
    String enable = "SET_VRING_ENABLE";
    return List.of(
        new Case(
            "ring addresses before any memory",
            addr,
            Set.of(ENDED, REFUSED, STOPPED, BORNE),
            false,
            MessageCases::addressBeforeMemory),
        new Case("enable before set-up", enable, Set.of(BORNE), false, MessageCases::enableFirst),
        new Case(
            "kick before set-up",
            "SET_VRING_KICK",
            Set.of(ENDED, REFUSED, BORNE),
            false,
            MessageCases::kickFirst));
  }

  private static List<Case> notifications() {
    return List.of(
        notification("pipe as kick", Request.SET_VRING_KICK, true),
        notification("file as kick", Request.SET_VRING_KICK, false),
        notification("file as call", Request.SET_VRING_CALL, false),
        doorbell("full pipe as call, made blocking", false, true),
        doorbell("full socket as call, made blocking", true, true),
        doorbell("pipe as call whose reader has gone", false, false),
        doorbell("socket as call whose peer has gone", true, false),
        bad(
            "kick without its descriptor",
            FDS,
            g -> g.link().ask(Request.SET_VRING_KICK, new PayloadBytes().u64(0).done())),
        bad(
            "kick with two descriptors",
            FDS,
            g ->
                g.link()
                    .ask(
                        Request.SET_VRING_KICK,
                        new PayloadBytes().u64(0).done(),
                        g.call(0).fd(),
                        g.call(1).fd())),
        bad(
            "kick of ring 77",
            "SET_VRING_KICK",
            g ->
                g.link()
                    .ask(
                        Request.SET_VRING_KICK, new PayloadBytes().u64(77).done(), g.call(0).fd())),
        bad(
            "descriptor with a request that has none",
            FDS,
            g ->
                g.link()
                    .ask(
                        Request.SET_VRING_NUM,
                        new PayloadBytes().u32(0).u32(256).done(),
                        g.call(0).fd())),
        bad("thirty descriptors with one request", FDS, MessageCases::thirty),
        new Case(
            "call eventfd full", "SET_VRING_CALL", Set.of(BORNE), false, s -> fullCall(s, false)),
        new Case(
            "call eventfd full and made blocking",
            "SET_VRING_CALL",
            Set.of(BORNE),
            false,
            s -> fullCall(s, true)));
  }

  /// One message to a back-end that has agreed on features and has memory.
  private static Case bad(String name, String clause, Function<KitGuest, Outcome> act) {
    return new Case(
        name,
        clause,
        BAD,
        false,
        subject -> {
          try (KitGuest guest = KitGuest.withMemory(subject)) {
            return guest.link().ofInvalid(act.apply(guest));
          }
        });
  }

  private static Case state(String name, String clause, int request, long index, long number) {
    return bad(
        name,
        clause,
        guest -> guest.link().ask(request, new PayloadBytes().u32(index).u32(number).done()));
  }

  /// Refused when it is set or when the ring is started: both are allowed. A back-end that looks at
  /// the address only when it has a frame must survive the start.
  private static Case address(String name, String clause, byte[] payload) {
    return new Case(
        "ring address " + name,
        clause,
        Set.of(ENDED, REFUSED, STOPPED, BORNE),
        false,
        subject -> {
          try (KitGuest guest = KitGuest.withMemory(subject)) {
            guest.must(Request.SET_VRING_NUM, new PayloadBytes().u32(0).u32(GuestRing.SIZE).done());
            Outcome outcome = guest.link().ask(Request.SET_VRING_ADDR, payload);
            if (outcome != BORNE) {
              return outcome;
            }
            outcome =
                guest
                    .link()
                    .ask(
                        Request.SET_VRING_KICK,
                        new PayloadBytes().u64(0).done(),
                        guest.kickFd(KitGuest.RX));
            if (outcome == BORNE && guest.has(Bits.PROTOCOL)) {
              outcome =
                  guest
                      .link()
                      .ask(Request.SET_VRING_ENABLE, new PayloadBytes().u32(0).u32(1).done());
            }
            if (outcome != BORNE) {
              return outcome;
            }
            guest.kick(KitGuest.RX);
            return guest.link().endedNow() ? ENDED : guest.link().roundTrip();
          }
        });
  }

  private static byte[] header(long request, long flags, long size) {
    return new PayloadBytes().u32(request).u32(flags).u32(size).done();
  }

  private static byte[] vringNum() {
    return new PayloadBytes().u32(8).u32(1).u32(8).u32(0).u32(256).done();
  }

  /// The first `count` bytes of a message, then the end of the session.
  private static Case raw(String name, String clause, byte[] bytes, int count) {
    return new Case(
        name,
        clause,
        Set.of(ENDED),
        false,
        subject -> {
          try (KitGuest guest = KitGuest.withMemory(subject)) {
            guest.link().raw(java.util.Arrays.copyOf(bytes, count), NOTHING, List.of());
            return ENDED; // by us; the next guest must be served
          }
        });
  }

  private static Outcome header(KitGuest guest, int request, int flags, long size) {
    guest.link().raw(header(request, flags, size), new byte[64], List.of());
    return guest.link().answer(request);
  }

  private static Outcome flags(KitGuest guest, int flags) {
    byte[] payload = new PayloadBytes().u32(0).u32(256).done();
    guest.link().send(Request.SET_VRING_NUM, flags, payload, List.of());
    return guest.link().answer(Request.SET_VRING_NUM);
  }

  private static Outcome thirty(KitGuest guest) {
    List<Fd> fds = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      fds.add(guest.call(0).fd());
    }
    return guest.link().ask(Request.SET_VRING_NUM, new PayloadBytes().u32(0).u32(256).done(), fds);
  }

  private static Outcome addressBeforeMemory(Subject subject) {
    try (KitGuest guest = KitGuest.negotiated(subject)) {
      guest.must(Request.SET_VRING_NUM, new PayloadBytes().u32(0).u32(GuestRing.SIZE).done());
      return guest.link().ask(Request.SET_VRING_ADDR, KitGuest.ringAddresses(0));
    }
  }

  /// QEMU enables rings several times before there are any.
  private static Outcome enableFirst(Subject subject) {
    try (KitGuest guest = KitGuest.negotiated(subject)) {
      guest.require(Bits.PROTOCOL, 0);
      for (int i = 0; i < 10; i++) {
        guest.must(Request.SET_VRING_ENABLE, new PayloadBytes().u32(i & 1).u32(1).done());
      }
      guest.shareMemory();
      guest.startRings();
      guest.exchange(16);
      return BORNE;
    }
  }

  private static Outcome kickFirst(Subject subject) {
    try (KitGuest guest = KitGuest.negotiated(subject);
        EventFd kick = EventFd.create()) {
      kick.signal();
      return guest.link().ask(Request.SET_VRING_KICK, new PayloadBytes().u64(1).done(), kick.fd());
    }
  }

  private static Case notification(String name, int request, boolean pipe) {
    return bad(
        name,
        "SET_VRING_KICK",
        guest -> {
          List<Fd> fds = pipe ? Libc.pipe() : List.of(file());
          try {
            return guest.link().ask(request, new PayloadBytes().u64(0).done(), fds.getLast());
          } finally {
            fds.forEach(Fd::close);
          }
        });
  }

  /// Some front-ends send pipes and sockets for calls, so a back-end may accept them; then they
  /// must neither block nor kill it.
  ///
  /// @param full the other end is open and does not read; otherwise it is closed
  private static Case doorbell(String name, boolean socket, boolean full) {
    return Case.of(
        name,
        "SET_VRING_CALL",
        Set.of(ENDED, REFUSED, BORNE),
        subject -> {
          List<Fd> ends =
              socket ? UnixSocket.pair().stream().map(UnixSocket::fd).toList() : Libc.pipe();
          try (KitGuest guest = KitGuest.ready(subject)) {
            Outcome outcome = BORNE;
            for (int ring = 0; ring < 2 && outcome == BORNE; ring++) {
              outcome =
                  guest
                      .link()
                      .ask(
                          Request.SET_VRING_CALL,
                          new PayloadBytes().u64(ring).done(),
                          ends.getLast());
            }
            if (full) {
              Libc.fill(ends.getLast());
            } else {
              ends.getFirst().close();
            }
            if (outcome == BORNE) {
              guest.exchange(64);
            }
            return outcome;
          } finally {
            ends.forEach(Fd::close);
          }
        });
  }

  private static Fd file() {
    try {
      Path path = Files.createTempFile("braid-tck", "");
      Fd fd = Fd.open(path);
      Files.delete(path);
      return fd;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The calls are not read: the counter is at its limit and a blocking write would never return.
  private static Outcome fullCall(Subject subject, boolean blocking) {
    try (KitGuest guest = KitGuest.ready(subject)) {
      for (int ring = 0; ring < 2; ring++) {
        guest.call(ring).drain();
        if (blocking) {
          Libc.makeBlocking(guest.call(ring).fd());
        }
        Libc.add(guest.call(ring).fd(), -2L);
      }
      guest.exchange(64);
      return BORNE;
    }
  }
}
