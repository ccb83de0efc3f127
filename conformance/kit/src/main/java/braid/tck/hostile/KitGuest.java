package braid.tck.hostile;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import braid.tck.wire.FeatureCoverage;
import braid.tck.wire.FrontEnd;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A front-end and a virtio-net driver in one: one memory file, two rings, frames. It follows the
/// specification; a case takes it to the step that it needs and goes on by itself.
///
/// ```
///  file      0x000000 receive ring   0x004000 transmit ring   0x008000 scratch (indirect tables)
///            0x100000 receive buffers, 256 x 2048             0x200000 transmit buffers
///  guest     the same + 0x100000;   front-end (user) address: the same + 0x7000_0000_0000
/// ```
/// One thread.
public final class KitGuest implements AutoCloseable {
  static final int RX = 0;
  static final int TX = 1;
  static final long BYTES = 0x300000;
  static final long SCRATCH = 0x8000;
  static final long RX_BUFFERS = 0x100000;
  static final long TX_BUFFERS = 0x200000;
  static final int BUFFER_BYTES = 2048;
  static final long GUEST_BASE = 0x100000;
  static final long USER_BASE = 0x7000_0000_0000L;

  static final int NET_HEADER_BYTES = 12;

  /// Least frame that every port passes on.
  static final int FRAME_BYTES = 64;

  /// How long a kick may stay without effect before the ring counts as stopped. No verdict depends
  /// on it: a late reaction counts as well.
  private static final long REACTION_MILLIS = 800;

  private static final int VISIT_FRAMES = 64;
  private static final int WINDOW = 32;
  private static final long PAUSE_NANOS = 50_000;

  private final Subject subject;
  private final FrontEnd link;
  private final MemFd file;
  private final Mapping mapping;
  private final GuestRing[] rings = new GuestRing[2];
  private final EventFd[] kicks = {EventFd.create(), EventFd.create()};
  private final EventFd[] calls = {EventFd.create(), EventFd.create()};
  private long features;
  private long protocol;
  private long sent;
  private long seen;

  private KitGuest(Subject subject) {
    this.subject = subject;
    this.link = new FrontEnd(subject);
    // Not sealed: some cases shrink it.
    this.file = MemFd.createUnsealed("braid-tck-guest", BYTES);
    this.mapping = file.map();
    for (int i = 0; i < rings.length; i++) {
      rings[i] = new GuestRing(memory().asSlice((long) i * GuestRing.BYTES, GuestRing.BYTES));
    }
  }

  /// Connected, without any message.
  static KitGuest connected(Subject subject) {
    return new KitGuest(subject);
  }

  /// Features agreed on, no memory yet.
  static KitGuest negotiated(Subject subject) {
    return negotiated(subject, Bits.MRG_RXBUF | Bits.INDIRECT, 0);
  }

  static KitGuest negotiated(Subject subject, long wanted, long wantedProtocol) {
    return new KitGuest(subject).then(guest -> guest.negotiate(wanted, wantedProtocol));
  }

  /// Takes a step of the set-up. A failure closes the session, which would block the next one.
  private KitGuest then(Consumer<KitGuest> step) {
    try {
      step.accept(this);
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// As [#ready], and a frame has passed, so that a ring which stops was seen to work before.
  static KitGuest working(Subject subject) {
    return ready(subject).then(guest -> guest.exchange(1));
  }

  /// Leaves the case out unless these features and protocol features were negotiated.
  void require(long bits, long protocolBits) {
    if (!has(bits)) {
      throw new NotApplicable("not offered: " + ConstantNames.features(bits & ~features));
    }
    if (!hasProtocol(protocolBits)) {
      throw new NotApplicable(
          "not offered: protocol feature "
              + ConstantNames.protocolFeatures(protocolBits & ~protocol));
    }
  }

  /// Enables a ring. Without protocol features all are enabled already.
  void enable(int ring) {
    if (has(Bits.PROTOCOL)) {
      must(Request.SET_VRING_ENABLE, new PayloadBytes().u32(ring).u32(1).done());
    }
  }

  /// Memory handed over, rings not set up.
  static KitGuest withMemory(Subject subject) {
    return negotiated(subject).then(KitGuest::shareMemory);
  }

  /// All set up, receive buffers offered, both rings enabled.
  public static KitGuest ready(Subject subject) {
    return withMemory(subject).then(KitGuest::startRings);
  }

  /// A well-behaved guest comes, moves some frames and leaves.
  ///
  /// @throws RuntimeException when the back-end does not serve it
  public static void visit(Subject subject) {
    try (KitGuest guest = ready(subject)) {
      guest.exchange(VISIT_FRAMES);
    }
  }

  private void negotiate(long wanted, long wantedProtocol) {
    if ((link.get(Request.GET_FEATURES) & Bits.PROTOCOL) != 0) {
      protocol = link.get(Request.GET_PROTOCOL_FEATURES) & (Bits.P_REPLY_ACK | wantedProtocol);
      link.acceptProtocol(protocol);
    }
    // Some features depend on protocol features: what counts is what is offered now.
    features = (wanted | Bits.VERSION_1 | Bits.PROTOCOL) & link.get(Request.GET_FEATURES);
    require(Bits.VERSION_1, 0);
    must(Request.SET_OWNER, new byte[0]);
    must(Request.SET_FEATURES, new PayloadBytes().u64(features).done());
  }

  /// Sends a request that the back-end has to accept.
  void must(int request, byte[] payload, Fd... fds) {
    Outcome outcome = link.ask(request, payload, fds);
    if (outcome != Outcome.BORNE) {
      throw new IllegalStateException(ConstantNames.request(request) + " came to " + outcome);
    }
  }

  void shareMemory() {
    must(Request.SET_MEM_TABLE, memoryTable(), file.fd());
  }

  /// The payload of SET_MEM_TABLE for the whole file as one region.
  static byte[] memoryTable() {
    return new PayloadBytes().u32(1).u32(0).u64(GUEST_BASE).u64(BYTES).u64(USER_BASE).u64(0).done();
  }

  void startRings() {
    startRings(guest -> {
      GuestRing rx = guest.ring(RX);
      for (int i = 0; i < GuestRing.SIZE; i++) {
        rx.desc(i, guestAddress(rxBuffer(i)), BUFFER_BYTES, GuestRing.WRITE, 0);
        rx.offer(i);
      }
      rx.publish();
    });
  }

  /// Sets both rings up and enables them.
  ///
  /// @param fill offers receive buffers, before the ring is enabled
  void startRings(Consumer<KitGuest> fill) {
    subject.observer().accept(FeatureCoverage.ofRings(features));
    // Packed: both wrap counters begin with 1.
    int base = has(Bits.PACKED) ? 0x8000_8000 : 0;
    for (int i = 0; i < rings.length; i++) {
      must(Request.SET_VRING_NUM, new PayloadBytes().u32(i).u32(GuestRing.SIZE).done());
      must(Request.SET_VRING_BASE, new PayloadBytes().u32(i).u32(base).done());
      must(Request.SET_VRING_ADDR, ringAddresses(i));
      must(Request.SET_VRING_CALL, new PayloadBytes().u64(i).done(), calls[i].fd());
      must(Request.SET_VRING_KICK, new PayloadBytes().u64(i).done(), kicks[i].fd());
    }
    fill.accept(this);
    for (int i = 0; i < rings.length; i++) {
      enable(i);
    }
    kick(RX);
  }

  /// Stops a ring and starts it again where it stopped.
  void restart(int ring) {
    link.send(Request.GET_VRING_BASE, new PayloadBytes().u32(ring).u32(0).done());
    WireMessage answer = link.receive();
    if (answer == null || answer.size() != 8) {
      throw new IllegalStateException("no answer to GET_VRING_BASE of ring " + ring);
    }
    long base = answer.u64() >>> 32;
    must(Request.SET_VRING_NUM, new PayloadBytes().u32(ring).u32(GuestRing.SIZE).done());
    must(Request.SET_VRING_BASE, new PayloadBytes().u32(ring).u32(base).done());
    must(Request.SET_VRING_ADDR, ringAddresses(ring));
    must(Request.SET_VRING_CALL, new PayloadBytes().u64(ring).done(), calls[ring].fd());
    must(Request.SET_VRING_KICK, new PayloadBytes().u64(ring).done(), kicks[ring].fd());
    enable(ring);
    kick(ring);
  }

  /// The payload of SET_VRING_ADDR.
  static byte[] ringAddresses(int ring) {
    long base = USER_BASE + (long) ring * GuestRing.BYTES;
    return ringAddresses(
        ring, base + GuestRing.DESC, base + GuestRing.USED, base + GuestRing.AVAIL);
  }

  static byte[] ringAddresses(int ring, long desc, long used, long avail) {
    return new PayloadBytes().u32(ring).u32(0).u64(desc).u64(used).u64(avail).u64(0).done();
  }

  static long rxBuffer(int i) {
    return RX_BUFFERS + (long) i * BUFFER_BYTES;
  }

  static long txBuffer(int i) {
    return TX_BUFFERS + (long) i * BUFFER_BYTES;
  }

  /// The guest's own address of a place in the file.
  static long guestAddress(long offset) {
    return GUEST_BASE + offset;
  }

  Subject subject() {
    return subject;
  }

  FrontEnd link() {
    return link;
  }

  GuestRing ring(int i) {
    return rings[i];
  }

  MemFd file() {
    return file;
  }

  MemorySegment memory() {
    return mapping.segment();
  }

  EventFd call(int ring) {
    return calls[ring];
  }

  /// Negotiated: all of `bits`.
  boolean has(long bits) {
    return (features & bits) == bits;
  }

  boolean hasProtocol(long bits) {
    return (protocol & bits) == bits;
  }

  Fd kickFd(int ring) {
    return kicks[ring].fd();
  }

  void kick(int ring) {
    kicks[ring].signal();
  }

  /// Writes a header of zeros and a frame with a number into transmit buffer `slot`.
  ///
  /// @return bytes
  int frame(int slot, long number) {
    MemorySegment buffer = memory().asSlice(txBuffer(slot), BUFFER_BYTES);
    int bytes = NET_HEADER_BYTES + FRAME_BYTES + (int) (number % 1400);
    buffer.asSlice(0, bytes).fill((byte) 0);
    mac(buffer, NET_HEADER_BYTES, subject.peer());
    mac(buffer, NET_HEADER_BYTES + 6, subject.mac());
    // For local experiments.
    buffer.set(ValueLayout.JAVA_SHORT_UNALIGNED, NET_HEADER_BYTES + 12, (short) 0xb588);
    buffer.set(ValueLayout.JAVA_LONG_UNALIGNED, NET_HEADER_BYTES + 16, number);
    buffer.set(ValueLayout.JAVA_LONG_UNALIGNED, bytes - 8L, ~number);
    return bytes;
  }

  /// Writes an address, the highest byte first.
  static void mac(MemorySegment at, long offset, long mac) {
    for (int i = 0; i < 6; i++) {
      at.set(ValueLayout.JAVA_BYTE, offset + i, (byte) (mac >> (40 - 8 * i)));
    }
  }

  /// Sends `count` frames; every one must be completed and, if the subject echoes, come back in
  /// order and unchanged.
  ///
  /// @throws IllegalStateException when one is lost, changed or late beyond patience
  public void exchange(int count) {
    long goal = sent + count;
    int inFlight = 0;
    long idle = System.nanoTime();
    while (seen < goal || inFlight > 0) {
      boolean moved = false;
      while (sent < goal && sent - seen < WINDOW && inFlight < WINDOW) {
        int slot = (int) (sent & (GuestRing.SIZE - 1));
        rings[TX].desc(slot, guestAddress(txBuffer(slot)), frame(slot, sent), 0, 0);
        rings[TX].offer(slot);
        sent++;
        inFlight++;
        moved = true;
      }
      if (moved) {
        rings[TX].publish();
        kick(TX);
      }
      while (rings[TX].returned() > 0) {
        rings[TX].take();
        inFlight--;
        moved = true;
        if (!subject.echo()) {
          seen++;
        }
      }
      moved |= takeEchoes();
      if (moved) {
        idle = System.nanoTime();
      } else if (givesUp(System.nanoTime() - idle)) {
        throw new IllegalStateException(
            "no progress: "
                + sent
                + " frames sent, "
                + seen
                + " back, "
                + inFlight
                + " not completed"
                + (link.endedNow() ? ", session ended" : ""));
      } else {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /// A session that has ended need not be waited for.
  private boolean givesUp(long idleNanos) {
    long millis = idleNanos / 1_000_000;
    return millis > subject.patienceMillis() || (millis > REACTION_MILLIS && link.endedNow());
  }

  private boolean takeEchoes() {
    boolean any = false;
    while (subject.echo() && rings[RX].returned() > 0) {
      long used = rings[RX].take();
      int slot = (int) used;
      check(memory().asSlice(rxBuffer(slot), BUFFER_BYTES), (int) (used >>> 32));
      seen++;
      rings[RX].offer(slot);
      any = true;
    }
    if (any) {
      rings[RX].publish();
      kick(RX);
    }
    return any;
  }

  private void check(MemorySegment buffer, int bytes) {
    long number = buffer.get(ValueLayout.JAVA_LONG_UNALIGNED, NET_HEADER_BYTES + 16);
    int wanted = NET_HEADER_BYTES + FRAME_BYTES + (int) (seen % 1400);
    int buffers = buffer.get(ValueLayout.JAVA_SHORT_UNALIGNED, 10);
    if (number != seen
        || bytes != wanted
        || (has(Bits.MRG_RXBUF) && buffers > 1)
        || buffer.get(ValueLayout.JAVA_LONG_UNALIGNED, bytes - 8L) != ~number) {
      throw new IllegalStateException(
          "wanted frame "
              + seen
              + " of "
              + wanted
              + " bytes, got "
              + number
              + " of "
              + bytes
              + " bytes in "
              + buffers
              + " buffers");
    }
  }

  /// Frames that came back (or, without echo, were completed).
  long seen() {
    return seen;
  }

  /// After a change to a ring: kicks and waits for the back-end's reaction.
  ///
  /// @param ring   the ring
  /// @param chains how many chains were offered badly
  /// @return [Outcome#ENDED]; [Outcome#DROPPED] when that many chains came back; otherwise as
  ///     [#stoppedOrEnded]
  Outcome afterRing(int ring, int chains) {
    Outcome outcome = reaction(ring, chains);
    return outcome == Outcome.STOPPED ? stoppedOrEnded() : outcome;
  }

  /// Tells a back-end that has stopped a ring from one that hangs, which is [Outcome#WRONG].
  Outcome stoppedOrEnded() {
    Outcome outcome = link.roundTrip();
    return outcome == Outcome.BORNE ? Outcome.STOPPED : outcome;
  }

  /// After bad chains have come back from the transmit ring, offers a good one.
  ///
  /// @return [Outcome#DROPPED] when that comes back too; otherwise as [#stoppedOrEnded]
  Outcome goesOn() {
    GuestRing tx = rings[TX];
    while (tx.returned() > 0) {
      tx.take();
    }
    tx.desc(1, guestAddress(txBuffer(1)), frame(1, 1), 0, 0);
    tx.offer(1);
    tx.publish();
    Outcome outcome = reaction(TX, 1, subject.patienceMillis());
    return outcome == Outcome.STOPPED ? stoppedOrEnded() : outcome;
  }

  /// As [#afterRing], without asking whether the back-end still answers.
  Outcome reaction(int ring, int chains) {
    return reaction(ring, chains, Math.min(subject.patienceMillis(), REACTION_MILLIS));
  }

  private Outcome reaction(int ring, int chains, long millis) {
    kick(ring);
    long deadline = System.nanoTime() + millis * 1_000_000L;
    while (System.nanoTime() < deadline) {
      if (link.endedNow()) {
        return Outcome.ENDED;
      }
      if (chains > 0 && rings[ring].returned() >= chains) {
        return Outcome.DROPPED;
      }
    }
    return Outcome.STOPPED;
  }

  @Override
  public void close() {
    link.close();
    mapping.close();
    file.close();
    for (int i = 0; i < kicks.length; i++) {
      kicks[i].close();
      calls[i].close();
    }
  }
}
