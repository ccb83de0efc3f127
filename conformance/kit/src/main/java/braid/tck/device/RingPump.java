package braid.tck.device;

import braid.kernel.LinuxException;
import braid.tck.device.DeviceRing.Chain;
import braid.tck.device.DeviceRing.Descriptor;
import braid.tck.device.DeviceRing.Done;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;

/// Moves frames between the rings and the wire, on a thread of its own.
final class RingPump implements AutoCloseable {
  private static final long PAUSE_NANOS = 30_000;
  private static final int FRAME_MAX = 65_562;
  private static final int ETHERNET = 14;

  /// The headers of virtio, Ethernet, IPv6 and TCP.
  private static final int HEADERS_MAX = 86;

  /// Turns between spurious notifications: an emulated guest must have time for other work.
  private static final int SPURIOUS_TURNS = 16;

  /// Flags of the header that no version of the specification up to 1.4 defines.
  private static final byte UNKNOWN_FLAGS = (byte) 0xc0;

  /// Buffers and descriptors of one queue before it is another's turn.
  private static final int WORK_MAX = 4096;

  /// So many transmit buffers on each side of a wrap are in flight together.
  private static final int WRAP_MARGIN = 2;

  private final BackEnd session;
  private final RingPlaces places;
  private final Conduct conduct;
  private final Queue<Packet> arrived;
  private final Thread thread;

  /// Receive buffers that are written, and that the driver shall see all at once.
  private final List<Done> filled = new ArrayList<>();

  private int turnsUntilSpurious;
  private volatile boolean stop;
  private volatile boolean ended;

  RingPump(BackEnd session, Queue<Packet> arrived) {
    this.session = session;
    this.places = session.places;
    this.conduct = session.conduct;
    this.arrived = arrived;
    thread = Thread.ofPlatform().name("reference rings").start(this::run);
  }

  /// The driver broke a rule.
  boolean ended() {
    return ended;
  }

  private void run() {
    try {
      while (!stop) {
        synchronized (session) {
          pump();
        }
        // Messages get their turn, however busy the driver is.
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (Breach | LinuxException | InternalError e) {
      session.watch.refused(e);
      ended = true;
    }
  }

  private void pump() {
    turnsUntilSpurious = conduct.callsForNothing ? (turnsUntilSpurious + 1) % SPURIOUS_TURNS : 0;
    for (QueueSide queue : session.queues) {
      boolean stopped = !queue.started;
      boolean look = queue.kicked();
      if (stopped && queue.started) {
        queue.start.started();
      } else if (stopped && conduct.judges) {
        queue.start.look(session);
      }
      if (queue.started) {
        serve(queue, look);
        if (turnsUntilSpurious == 1) {
          queue.notifyDriver();
        }
      }
    }
    receive();
  }

  private void serve(QueueSide queue, boolean look) {
    boolean transmits = queue.index % 2 == 1;
    boolean receives = !transmits && !control(queue.index);
    if (receives && !(conduct.judges && queue.enabled)) {
      queue.kicks.restart();
      return;
    }
    DeviceRing ring = places.open(queue);
    ring.onlyEventIndex = conduct.onlyEventIndex;
    release(queue);
    releaseInFlight(queue);
    boolean stalled = transmits && conduct.stalls;
    queue.backlog = receives || stalled ? ring.backlog() : 0;
    if (stalled) {
      queue.kicks.restart();
      return;
    }
    boolean unasked = !queue.polled && queue.kicks.look(ring, queue.notified, receives, conduct);
    if (!receives && (look || unasked)) {
      if (transmits && conduct.batches) {
        takeBatch(queue, ring);
      }
      take(queue);
    }
  }

  private boolean control(int index) {
    return session.control(index);
  }

  /// Keeps a buffer back, if the device shall and has none of this queue yet.
  private boolean keeps(QueueSide queue, Chain chain, long written) {
    if (conduct.keepsOneOf != queue.index % 2 || control(queue.index)) {
      return false;
    }
    Done kept = queue.kept;
    if (kept != null) {
      session.watch.must(
          DriverRule.BUFFERS_ARE_NOT_OFFERED_TWICE,
          kept.chain().id() != chain.id(),
          () -> "buffer " + chain.id() + " is offered again while the device keeps it");
      conduct.unusualCompletions.incrementAndGet();
      return false;
    }
    // In a packed ring, later used descriptors overwrite those of this buffer.
    queue.events.kept(chain.id());
    queue.kept = new Done(places.packed() ? chain.unchecked() : chain, written);
    return true;
  }

  /// A kept transmit buffer is read only now, so that a premature reuse shows.
  private void release(QueueSide queue) {
    Done kept = queue.kept;
    if (kept != null && conduct.keepsOneOf != queue.index % 2) {
      queue.kept = null;
      if (queue.index % 2 == 1) {
        send(queue, kept.chain());
      }
      give(queue, List.of(kept));
    }
  }

  private boolean holdsAtWrap(QueueSide queue) {
    return conduct.holdsAtWrap
        && queue.index % 2 == 1
        && queue.completed > WRAP_MARGIN
        && Math.abs((short) queue.completed) <= WRAP_MARGIN;
  }

  /// A driver that waits for each buffer before it sends again gets it back after a while.
  private void releaseInFlight(QueueSide queue) {
    if (!queue.inFlight.isEmpty()
        && (!holdsAtWrap(queue)
            || ProbeTraffic.millis() - queue.inFlightMillis > RingPhases.KEEP_MILLIS)) {
      if (places.open(queue).give(queue.inFlight)) {
        queue.notifyDriver();
      }
      queue.inFlight.clear();
    }
  }

  private void takeBatch(QueueSide queue, DeviceRing ring) {
    List<Chain> batch = new ArrayList<>();
    for (Chain each = ring.next();
        each != null;
        each = batch.size() < ring.size ? ring.next() : null) {
      send(queue, each);
      batch.add(each);
    }
    // With EVENT_IDX, the last request for a notification lies behind the batch.
    ring.wantKicks(!conduct.quiet);
    queue.completed += batch.size();
    if (batch.size() > 1) {
      conduct.unusualCompletions.incrementAndGet();
    }
    if (!batch.isEmpty() && ring.giveBatch(batch)) {
      queue.notifyDriver();
    }
  }

  /// Serves a transmit queue or the control queue until it is empty or others have waited enough.
  private void take(QueueSide queue) {
    DeviceRing ring = places.open(queue);
    int work = 0;
    Chain chain = ring.next();
    while (chain != null) {
      if (!keeps(queue, chain, 0)) {
        long written = control(queue.index) ? order(chain) : send(queue, chain);
        if (conduct.holdNanos > 0) {
          LockSupport.parkNanos(conduct.holdNanos);
        }
        give(queue, List.of(new Done(chain, written)));
      }
      work += 1 + chain.parts().size();
      if (work > WORK_MAX) {
        queue.again();
        return;
      }
      chain = ring.next();
      if (chain == null && !conduct.quiet) {
        ring.wantKicks(true);
        chain = ring.next();
      }
    }
  }

  private byte[] read(Chain chain) {
    byte[] bytes = new byte[(int) Math.min(chain.readable(), FRAME_MAX)];
    int at = 0;
    for (Descriptor part : chain.parts()) {
      if (!part.has(DeviceRing.WRITE)) {
        int length = (int) Math.min(part.length(), bytes.length - at);
        int into = at;
        places.pieces(
            part.address(),
            length,
            false,
            (from, offset) ->
                MemorySegment.copy(
                    from, ValueLayout.JAVA_BYTE, 0, bytes, into + offset, (int) from.byteSize()));
        at += length;
      }
    }
    return bytes;
  }

  private long send(QueueSide queue, Chain chain) {
    session.watch.must(
        DriverRule.QUEUES_HAVE_THEIR_DIRECTION, chain.writable() == 0, chain::toString);
    Breach.unless(chain.readable() <= FRAME_MAX, "a frame of " + chain.readable() + " bytes");
    byte[] sent = read(chain);
    if (conduct.judges) {
      HeaderRules.size(
          session.watch, sent, session.card.headerBytes(), session.queues.getFirst().bufferBytes);
    }
    byte[] bytes = resizeHeader(sent, session.card.headerBytes(), Packet.HEADER);
    session.watch.see(
        DriverRule.PACKETS_BEGIN_WITH_THEIR_HEADER, bytes.length > Packet.HEADER, chain::toString);
    if (queue.enabled && bytes.length > Packet.HEADER) {
      Packet packet = Packet.read(bytes);
      session.card.look(session.watch, packet, queue.index / 2);
      session.wire.accept(packet);
    }
    return 0;
  }

  /// Converts between a legacy driver's header and the one with num_buffers.
  private static byte[] resizeHeader(byte[] bytes, int from, int to) {
    if (from == to || bytes.length < from) {
      return bytes;
    }
    byte[] resized = new byte[bytes.length - from + to];
    System.arraycopy(bytes, 0, resized, 0, Math.min(from, to));
    System.arraycopy(bytes, from, resized, to, bytes.length - from);
    return resized;
  }

  private long order(Chain chain) {
    session.watch.must(
        DriverRule.QUEUES_HAVE_THEIR_DIRECTION, chain.writable() > 0, chain::toString);
    byte[] order = read(chain);
    long known = 0;
    for (QueueSide queue : session.queues) {
      known |= queue.addressed ? 1L << queue.index : 0;
    }
    OrderRules.look(session.watch, order, session.features, known);
    return write(chain, session.card.answer(order), 0);
  }

  /// Writes bytes from `from` on into a chain.
  ///
  /// @return how many fitted
  private int write(Chain chain, byte[] bytes, int from) {
    int at = from;
    for (Descriptor part : chain.parts()) {
      if (part.has(DeviceRing.WRITE) && at < bytes.length) {
        int length = (int) Math.min(part.length(), bytes.length - at);
        int first = at;
        places.pieces(
            part.address(),
            length,
            true,
            (to, offset) ->
                MemorySegment.copy(
                    bytes, first + offset, to, ValueLayout.JAVA_BYTE, 0, (int) to.byteSize()));
        if (!places.platform()) {
          session.memory.wrote(part.address(), length);
        }
        at += length;
      }
    }
    return at - from;
  }

  private void give(QueueSide queue, List<Done> done) {
    if (queue.logsUsed && !places.platform()) {
      MemorySegment used = places.ring(places.packed() ? queue.descriptors : queue.used, 16);
      session.memory.wrote(session.memory.guestOf(used), 8L * queue.size);
    }
    queue.completed += done.size();
    if (!queue.inFlight.isEmpty() || holdsAtWrap(queue)) {
      queue.inFlight.addAll(done);
      queue.inFlightMillis = ProbeTraffic.millis();
    } else if (places.open(queue).give(done)) {
      queue.notifyDriver();
    }
  }

  /// Gives the frames that have arrived to the driver.
  private void receive() {
    QueueSide last = session.queues.getFirst();
    for (Packet packet = arrived.peek(); packet != null; packet = arrived.peek()) {
      if (session.card.wants(packet) || conduct.exceedsMtu) {
        QueueSide queue = session.queues.get(2 * session.card.pair(packet));
        if (queue != last) {
          publish(last);
          last = queue;
        }
        // Without a buffer a frame is lost, as in any network, but a judged driver may be slow.
        if (!deliver(queue, packet) && conduct.judges) {
          break;
        }
      }
      arrived.remove(packet);
    }
    publish(last);
  }

  private void publish(QueueSide queue) {
    if (!filled.isEmpty() && queue.started) {
      give(queue, filled);
    }
    filled.clear();
  }

  /// Returns false if the frame needs more buffers than the driver has offered.
  private boolean deliver(QueueSide queue, Packet packet) {
    if (!queue.started || !queue.enabled) {
      return true;
    }
    for (Packet piece : Cutting.fit(packet, session.card.takes())) {
      if (!put(queue, piece)) {
        return false;
      }
    }
    return true;
  }

  private boolean put(QueueSide queue, Packet packet) {
    DeviceRing ring = places.open(queue);
    boolean merge = (session.features & Bits.MRG_RXBUF) != 0;
    int header = session.card.headerBytes();
    header = conduct.otherHeaderSize ? HeaderRules.otherSize(header) : header;
    byte[] bytes = resizeHeader(packet.bytes(), Packet.HEADER, header);
    List<Done> done = new ArrayList<>();
    int at = 0;
    while (at < bytes.length) {
      Chain chain = done.size() < ring.size ? ring.next() : null;
      long room = chain == null ? 0 : chain.writable();
      if (chain != null) {
        look(queue, chain, merge);
      }
      if (chain == null || room < Packet.HEADER || (!merge && room < bytes.length)) {
        Chain first = done.isEmpty() ? chain : done.getFirst().chain();
        if (first != null) {
          ring.rewind(first);
        }
        return chain != null;
      }
      int length = (int) Math.min(room, bytes.length - at);
      done.add(new Done(chain, length));
      at += length;
    }
    if (header == Packet.HEADER) {
      bytes[10] = (byte) done.size();
      bytes[11] = (byte) (done.size() >> 8);
    }
    odd(bytes);
    DeviceFault misdeed = conduct.misdeed.getAndSet(null);
    if (misdeed != null) {
      misdeed.header(bytes);
    }
    fill(done, bytes);
    queue.mergedFrames += done.size() > 1 ? 1 : 0;
    if (done.size() > 1 || !keeps(queue, done.getFirst().chain(), bytes.length)) {
      filled.addAll(misdeed == null ? done : misdeed.used(done));
    }
    if (!conduct.judges) {
      publish(queue);
    }
    return true;
  }

  private void fill(List<Done> buffers, byte[] bytes) {
    byte[] decoy = conduct.laterBuffers;
    byte[] behind = conduct.behindLength;
    int at = 0;
    for (Done each : buffers) {
      int length = (int) each.written();
      byte[] part = Arrays.copyOfRange(bytes, at, at + length + behind.length);
      System.arraycopy(behind, 0, part, length, behind.length);
      if (bytes[1] != 0 && at >= HEADERS_MAX && decoy.length <= length) {
        System.arraycopy(decoy, 0, part, 0, decoy.length);
      }
      write(each.chain(), part, 0);
      at += length;
    }
  }

  private void look(QueueSide queue, Chain chain, boolean merge) {
    session.watch.must(
        DriverRule.QUEUES_HAVE_THEIR_DIRECTION, chain.readable() == 0, chain::toString);
    int room = (int) Math.min(chain.writable(), FRAME_MAX);
    queue.bufferBytes = queue.bufferBytes == 0 ? room : Math.min(queue.bufferBytes, room);
    queue.mostBuffers = Math.max(queue.mostBuffers, queue.backlog / chain.slots());
    int mtu = (session.features & Bits.MTU) != 0 ? session.card.mtu() : 1500;
    long large = Bits.GUEST_TSO4 | Bits.GUEST_TSO6 | Bits.GUEST_UFO | Bits.GUEST_USO4;
    DriverRule rule =
        merge
            ? DriverRule.BUFFERS_TAKE_THE_HEADER
            : (session.features & large) != 0
                ? DriverRule.BUFFERS_TAKE_LARGE_FRAMES
                : DriverRule.BUFFERS_TAKE_ORDINARY_FRAMES;
    long least =
        switch (rule) {
          case BUFFERS_TAKE_THE_HEADER -> Packet.HEADER;
          case BUFFERS_TAKE_LARGE_FRAMES -> FRAME_MAX - Packet.HEADER + session.card.headerBytes();
          default -> session.card.headerBytes() + ETHERNET + mtu;
        };
    session.watch.see(
        rule,
        chain.writable() >= least,
        () ->
            "receive buffer %d has %d bytes and needs %d"
                .formatted(chain.id(), chain.writable(), least));
  }

  /// Writes into the header what a driver has to ignore.
  private void odd(byte[] bytes) {
    if (conduct.unknownFlags) {
      bytes[0] |= UNKNOWN_FLAGS;
    }
    if (conduct.dataValid && bytes[0] == 0) {
      bytes[0] = Packet.DATA_VALID;
    }
    if (conduct.wrongHeaderLength) {
      bytes[2] = (byte) 0xff;
      bytes[3] = (byte) 0x7f;
    }
    if (conduct.checksumPlace && (bytes[0] & Packet.NEEDS_CSUM) == 0) {
      Arrays.fill(bytes, 6, 10, (byte) 0xff);
    }
  }

  @Override
  public void close() {
    stop = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
