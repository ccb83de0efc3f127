package braid.nic;

import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.XdpRing;
import braid.kernel.net.XdpSocket;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FrameSource;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.hold.HoldLimit;
import braid.port.offload.Checksum;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.virtio.net.NetHeader;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An interface as a port, by an AF_XDP socket ([XdpSocket]).
///
/// **Out of the wire.** Each receive chunk of the UMEM has a [Frame], whose virtio_net_hdr lies in
/// the headroom that the kernel leaves before the data. So a frame goes on where it arrived, and
/// its release puts the chunk back into the fill ring. A poll in the io_uring wakes the worker, and
/// is there only while it sleeps.
///
/// **Into the wire.** The kernel sends chunks as they are, so [#flush] copies each frame into one,
/// finishes its checksum there, and cuts one that is larger than the wire allows into as many as it
/// needs. Until there are chunks for all of it a frame waits, and [#room] shrinks.
///
/// **Thread**: the worker's of the ring. **Ownership**: see [UplinkPort].
public final class XdpPort implements UplinkPort, FrameSource {
  /// Chunks to receive into: 2 ms at a million frames a second.
  private static final int RECEIVES = 2048;

  /// Chunks to send from.
  private static final int SENDS = 1024;

  /// Frames that were sent and wait for chunks.
  private static final int WAITING_MAX = 64;

  private static final int CHUNK = XdpSocket.CHUNK_BYTES;

  /// Bytes of memory that [#open] needs.
  public static final long MEMORY_BYTES = (long) (RECEIVES + SENDS) * CHUNK;

  /// How soon we look again for chunks whose frames were sent: nothing tells of them.
  private static final long AGAIN_NANOS = 100_000;

  /// How often the kernel is asked for its count of lost frames.
  private static final long COUNT_NANOS = 100_000_000;

  /// How long [#close] waits at a time, and how often.
  private static final long CLOSE_NANOS = 1_000_000;

  private static final int CLOSE_WAITS = 100;

  private final String name;
  private final XdpSocket socket;
  private final IoUring ring;
  private final Clock clock;
  private final PortCounters counters = new PortCounters();
  private final Counter rxFull = counters.counter("rx_drop_full");
  private final Counter rxInvalid = counters.counter("rx_drop_invalid");
  private final Counter dropFull = counters.counter("tx_drop_full");
  private final Counter dropDown = counters.counter("tx_drop_interface_down");
  private final Counter dropHeader = counters.counter("tx_drop_header_invalid");
  private final Counter dropLong = counters.counter("tx_drop_too_long");

  private final long memory;
  private final XdpRing fill;
  private final XdpRing rx;
  private final XdpRing tx;
  private final XdpRing completion;

  /// By the number of their chunk.
  private final Frame[] frames = new Frame[RECEIVES];

  private int outstanding;

  /// When the tx ring counts as hung, unless it takes a frame before that.
  private long hungAt = Long.MAX_VALUE;

  /// Offsets of chunks to send from; the last used comes first, because it is in the cache.
  private final long[] free = new long[SENDS];

  private int freeCount;

  private final @Nullable Frame[] waiting = new Frame[WAITING_MAX];

  /// Frames that were ever put into [#waiting]; the next one goes to `accepted % WAITING_MAX`.
  private long accepted;

  /// Frames that left it.
  private long done;

  private final Segmenter segmenter = new Segmenter(new SegmentMemory());

  /// The first waiting frame is partly sent.
  private boolean cutting;

  /// Filled entries of the tx ring that the kernel does not see yet.
  private int filled;

  private LinkState link = LinkState.UP;
  private boolean open = true;

  /// The interface was down, or gone, at the last attempt to send.
  private boolean down;

  private long polling = IoUring.NONE;
  private final IoUring.Completion onPolled = (_, _) -> polling = IoUring.NONE;
  private long lost;
  private long countedAt;

  /// A port over `socket`, which is closed with it.
  ///
  /// @param name   the port's
  /// @param socket of [#open]
  /// @param ring   of the worker that owns this port
  /// @param clock  the worker's
  public XdpPort(String name, XdpSocket socket, IoUring ring, Clock clock) {
    this.name = name;
    this.socket = socket;
    this.ring = ring;
    this.clock = clock;
    this.memory = socket.umem().address();
    this.fill = socket.fill();
    this.rx = socket.rx();
    this.tx = socket.tx();
    this.completion = socket.completion();
    int before = XdpSocket.HEADROOM_BYTES - Frame.HEADER_BYTES;
    for (int i = 0; i < RECEIVES; i++) {
      frames[i] = new Frame(this, memory + (long) i * CHUNK + before, CHUNK - before, 0);
      give((long) i * CHUNK);
    }
    for (int i = 0; i < SENDS; i++) {
      free[freeCount++] = (long) (RECEIVES + i) * CHUNK;
    }
  }

  /// Opens a socket for a port.
  ///
  /// @param memory of [#MEMORY_BYTES], on the border of a page
  /// @throws braid.kernel.LinuxException as [XdpSocket#open]
  public static XdpSocket open(Link link, MemorySegment memory) {
    return XdpSocket.open(link, memory, RECEIVES, SENDS);
  }

  /// The same for each of the interface's queues, of which it may have `most`.
  public static XdpSocket open(Link link, Supplier<MemorySegment> memory, int most) {
    return XdpSocket.open(link, memory, RECEIVES, SENDS, most);
  }

  @Override
  public String name() {
    return name;
  }

  // Out of the wire

  @Override
  public int receive(Frame[] into, int max) {
    int arrived = open ? Math.min(max, rx.ours()) : 0;
    int count = 0;
    for (int i = 0; i < arrived; i++) {
      Frame frame = received(rx.entry(i));
      if (frame != null) {
        counters.rxFrames.add(1);
        counters.rxBytes.add(frame.length());
        into[count++] = frame;
      }
    }
    if (arrived > 0) {
      rx.pass(arrived);
    }
    return count;
  }

  /// The frame that an entry of the kernel describes; null when the entry makes no sense.
  private @Nullable Frame received(long entry) {
    long offset = XdpSocket.offset(entry);
    int bytes = XdpSocket.length(entry);
    if (offset < 0 || offset >= (long) RECEIVES * CHUNK || frames[(int) (offset / CHUNK)].held()) {
      rxInvalid.add(1);
      return null;
    }
    Frame frame = frames[(int) (offset / CHUNK)].open(0);
    outstanding++;
    if (bytes < Ethernet.HEADER_BYTES
        || bytes > frame.headCapacity()
        || offset % CHUNK + bytes > CHUNK) {
      rxInvalid.add(1);
      frame.release();
      return null;
    }
    if (memory + offset != frame.head()) {
      // Some drivers put what the NIC knows about the frame before it.
      Memory.copy(memory + offset, frame.head(), bytes);
    }
    frame.plainHeader();
    frame.headLength(bytes);
    return frame;
  }

  @Override
  public void reclaim(Frame frame) {
    outstanding--;
    if (open) {
      give((frame.base() - memory) & -CHUNK);
    }
  }

  /// Gives the kernel a chunk to receive into.
  private void give(long chunk) {
    Memory.putLong(fill.entry(0), chunk);
    fill.pass(1);
  }

  @Override
  public boolean arm() {
    if (!open) {
      return false;
    }
    if (clock.nanos() - countedAt > COUNT_NANOS) {
      countLost();
    }
    if (rx.ours() > 0) {
      return true;
    }
    if (polling == IoUring.NONE) {
      polling = ring.poll(socket.fd(), Sys.POLLIN(), false, onPolled);
    }
    return polling == IoUring.NONE;
  }

  private void countLost() {
    countedAt = clock.nanos();
    long now = socket.lost();
    rxFull.add(now - lost);
    lost = now;
  }

  @Override
  public boolean blocked() {
    return outstanding == RECEIVES;
  }

  // Into the wire

  @Override
  public void send(Frame[] batch, int count) {
    for (int i = 0; i < count; i++) {
      if (room() == 0 || !open) {
        (open ? dropFull : dropDown).add(1);
        batch[i].release();
      } else {
        waiting[(int) (accepted++ % WAITING_MAX)] = batch[i];
      }
    }
  }

  @Override
  public int room() {
    return WAITING_MAX - (int) (accepted - done);
  }

  @Override
  public void flush() {
    if (!open) {
      return;
    }
    socket.refilled();
    if (done == accepted && freeCount == SENDS) {
      return;
    }
    if (down) {
      transmit(); // is it up again?
    }
    collect();
    int places = Math.min(freeCount, tx.ours());
    while (done < accepted && place(Objects.requireNonNull(first()), places)) {
      // The next one.
    }
    if (filled > 0) {
      tx.pass(filled);
      filled = 0;
      hungAt = Long.MAX_VALUE;
    } else if (done < accepted) {
      dropIfHung();
    }
    if (unsent() > 0) {
      transmit();
    }
  }

  /// The waiting frames hold their senders' buffers. The full ring is a queue of copies already.
  private void dropIfHung() {
    long now = clock.nanos();
    hungAt = Math.min(hungAt, now + HoldLimit.UPLINK_NANOS);
    while (now >= hungAt && done < accepted) {
      dropFull.add(1);
      Objects.requireNonNull(first()).release();
      next();
    }
  }

  private @Nullable Frame first() {
    return waiting[(int) (done % WAITING_MAX)];
  }

  /// Puts the first waiting frame into the tx ring, or drops it.
  ///
  /// @param places how many entries may be filled
  /// @return false when some of it has found no place: it stays the first
  private boolean place(Frame frame, int places) {
    try {
      if (!put(frame, places)) {
        return false;
      }
      Memory.settle();
    } catch (InternalError fault) {
      // A guest's page is gone while we copied from it.
      next();
      Worker.lost(fault, frame);
      return true;
    }
    next();
    frame.release();
    return true;
  }

  private void next() {
    cutting = false;
    done++;
  }

  /// Takes back the chunks whose frames were sent; the kernel tells where those began.
  private void collect() {
    int sent = Math.min(completion.ours(), SENDS - freeCount);
    for (int i = 0; i < sent; i++) {
      long chunk = Memory.getLong(completion.entry(i)) & -CHUNK;
      if (chunk >= (long) RECEIVES * CHUNK && chunk < MEMORY_BYTES) {
        free[freeCount++] = chunk;
      }
    }
    completion.pass(sent);
  }

  /// Sends a frame, or drops it.
  ///
  /// @param places how many entries of the tx ring may be filled
  /// @return false when some of it has found no place
  private boolean put(Frame frame, int places) {
    if (down || !link.up()) {
      return dropped(dropDown); // a driver without a link would keep it until there is one
    }
    long header = Memory.getLong(frame.base());
    if (NetHeader.gsoType(header) == NetHeader.GSO_NONE) {
      return filled < places && counted(frame, fill(frame));
    }
    if (!cutting && !cut(frame, header)) {
      return dropped(dropHeader);
    }
    cutting = true;
    Counter reason = null;
    while (reason == null && segmenter.more()) {
      if (filled == places) {
        return false;
      }
      reason = fill(segmenter.build());
      segmenter.advance();
    }
    return counted(frame, reason);
  }

  /// Begins to cut a frame.
  ///
  /// @return false when it is none that can be cut
  private boolean cut(Frame frame, long header) {
    return NetHeader.segments(NetHeader.gsoType(header))
        && segmenter.start(frame, NetHeader.gsoSize(header));
  }

  private static boolean dropped(Counter reason) {
    reason.add(1);
    return true;
  }

  private boolean counted(Frame frame, @Nullable Counter reason) {
    if (reason != null) {
      return dropped(reason);
    }
    counters.txFrames.add(1);
    counters.txBytes.add(frame.length());
    return true;
  }

  /// Copies a frame into a chunk, finishes its checksum, and describes it in the tx ring.
  ///
  /// @return why it cannot be sent, null when it can
  private @Nullable Counter fill(Frame frame) {
    int bytes = frame.length();
    if (Frame.HEADER_BYTES + bytes > CHUNK) {
      return dropLong;
    }
    long chunk = free[freeCount - 1];
    long at = memory + chunk;
    frame.copyTo(at);
    long header = Memory.getLong(at);
    long first = at + Frame.HEADER_BYTES;
    if ((NetHeader.flags(header) & NetHeader.F_NEEDS_CSUM) != 0) {
      int start = NetHeader.csumStart(header);
      int field = start + NetHeader.csumOffset(Memory.getInt(at + NetHeader.CSUM_OFFSET));
      if (field + Short.BYTES > bytes) {
        return dropHeader;
      }
      Memory.putShort(first + field, Checksum.finish(Checksum.sum(first + start, bytes - start)));
    }
    XdpSocket.describe(tx.entry(filled++), chunk + Frame.HEADER_BYTES, bytes);
    freeCount--;
    return null;
  }

  /// Entries of the tx ring that the kernel has not taken.
  private int unsent() {
    return tx.size() - tx.ours();
  }

  /// Lets the kernel send, which takes a few frames at a time where it copies them.
  private void transmit() {
    int left = unsent();
    int before;
    int result;
    do {
      before = left;
      result = socket.transmit();
      left = unsent();
    } while (result == -Sys.EAGAIN() && left < before);
    down = result == -Sys.ENETDOWN() || result == -Sys.ENXIO();
  }

  @Override
  public int pending() {
    return open ? (int) (accepted - done) + SENDS - freeCount - completion.ours() : 0;
  }

  @Override
  public long deadline() {
    boolean more = open && !down && link.up() && (done < accepted || unsent() > 0);
    return more ? clock.nanos() + AGAIN_NANOS : Long.MAX_VALUE;
  }

  // State

  @Override
  public LinkState link() {
    return link;
  }

  @Override
  public void setLink(LinkState state) {
    link = open ? state : LinkState.DOWN;
  }

  @Override
  public boolean gone() {
    return !open;
  }

  @Override
  public int outstanding() {
    return outstanding;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    if (!open) {
      return;
    }
    ring.cancel(polling);
    for (int i = 0; i < CLOSE_WAITS && (pending() > 0 || polling != IoUring.NONE); i++) {
      flush();
      ring.await(CLOSE_NANOS);
    }
    countLost();
    for (; done < accepted; done++) {
      dropFull.add(1);
      Objects.requireNonNull(first()).release();
    }
    open = false;
    link = LinkState.DOWN;
    socket.close();
  }
}
