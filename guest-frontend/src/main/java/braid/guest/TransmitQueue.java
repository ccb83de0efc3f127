package braid.guest;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.FrameSource;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.flow.FlowKey;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.Burst;
import braid.virtio.ring.DriverQueue;
import org.jspecify.annotations.Nullable;

/// The transmit half of a [VirtioNetPort]: which frames the device has, and how they come back.
///
/// **Theory of operation.** A frame that is given to the device occupies a *slot* until the device
/// completes it; the slot's number is the token of its descriptors. The frame's own memory goes in
/// place, as one descriptor for header and head and one for each piece. Memory that the device
/// cannot access is copied into bounce buffers first; the frame itself still stays in the slot, so
/// that it can be taken back.
///
/// ```
///   slot:  FREE ──give──► DEVICE ──completed──► FREE                    the frame is released
///                           │ recalled (the device is silent, but not reset)
///                           ▼
///                         SHARED ──completed──► VIEW ──view back──► FREE
///                           └─────view back───► RECALLED ─completed─► FREE
/// ```
/// A silent device may still read its frames, so their memory stays until it completes them or is
/// reset. A recall gives a *view*: a second frame with its own copy of header and head, and the
/// rest in place. The slot is free when both the device and the view's holder are done. After a
/// reset the device has no frames any more: originals that were not recalled wait in `orphans`,
/// oldest first, to be recalled or sent again.
///
/// **Several queue pairs** share the slots, so the limit and the order of a recall hold for the
/// whole port. Each flow keeps to one ring ([#steer]).
///
/// **Thread**: the port's worker. **Never** here: allocation after construction, exceptions.
final class TransmitQueue {
  /// A slot's state.
  private static final byte FREE = 0;

  private static final byte DEVICE = 1;
  private static final byte SHARED = 2;
  private static final byte VIEW = 3;
  private static final byte RECALLED = 4;

  private static final int VIEW_BYTES = Frame.HEADER_BYTES + Frame.HEAD_BYTES;

  private static final int UDP_HEADER = 8;
  private static final int TCP_HEADER = 20;

  /// Where a TCP header has its length.
  private static final int TCP_DATA_OFFSET = 12;

  private final DmaMemory memory;
  private final int slots;
  private final byte[] state;
  private final @Nullable Frame[] frame;
  private final long[] order;
  private final Frame[] views;
  private final int[] freeSlots;
  private int freeSlotCount;
  private long given;

  private final FramePlaces places;

  private final @Nullable Frame[] orphans;
  private int orphanHead;
  private int orphanCount;

  // Frames of one piece that are given or come back together.
  private final Burst burst;
  private final Frame[] done;

  private final Counter txFrames;
  private final Counter txBytes;
  private final Counter dropFull;
  private final Counter dropMemory;
  private final Counter dropOrphan;
  private final Counter recalled;

  private final FlowKey flow = new FlowKey();
  private DriverQueue[] rings = {};
  private Counter[] steered = {};

  /// How many of the rings the device has enabled.
  private int enabled = 1;

  /// The ring that gets the next frame.
  private @Nullable DriverQueue queue;

  private long delta;
  private int descriptorsPerFrame;
  private int inFlight;

  /// Lays out views and bounce buffers in `memory`.
  ///
  /// @param slots most frames that the device has at a time
  TransmitQueue(DmaMemory memory, int slots, PortCounters counters) {
    this.memory = memory;
    this.slots = slots;
    state = new byte[slots];
    frame = new Frame[slots];
    order = new long[slots];
    views = new Frame[slots];
    freeSlots = new int[slots];
    orphans = new Frame[slots];
    burst = new Burst(slots);
    done = new Frame[slots];
    long viewBase = memory.take((long) slots * roundUp(VIEW_BYTES), 64).address();
    FrameSource viewBack = this::viewBack;
    for (int i = 0; i < slots; i++) {
      views[i] =
          new Frame(
              viewBack, viewBase + (long) i * roundUp(VIEW_BYTES), VIEW_BYTES, Frame.PIECES_MAX);
      freeSlots[freeSlotCount++] = slots - 1 - i;
    }
    places = new FramePlaces(memory, slots, counters);
    txFrames = counters.txFrames;
    txBytes = counters.txBytes;
    dropFull = counters.counter("tx_drop_full");
    dropMemory = counters.counter("tx_drop_no_bounce_memory");
    dropOrphan = counters.counter("tx_drop_orphaned");
    recalled = counters.counter("tx_recalled");
  }

  private static int roundUp(int bytes) {
    return (bytes + 63) & ~63;
  }

  /// The DMA memory that the constructor takes, without alignment.
  static long bytes(int slots) {
    return (long) slots * roundUp(VIEW_BYTES) + FramePlaces.bytes(slots);
  }

  /// Works on new, empty rings from now on. Only the first gets frames until [#enableAll].
  ///
  /// @param perRing     counts the frames that [#steer] gives to each of several rings
  /// @param deviceDelta what to add to a native address for the device
  /// @param perFrame    descriptors that a frame may take: 1 with indirect tables
  void attach(DriverQueue[] fresh, Counter[] perRing, long deviceDelta, int perFrame) {
    steered = perRing;
    rings = fresh;
    enabled = 1;
    queue = fresh[0];
    delta = deviceDelta;
    places.delta(deviceDelta);
    descriptorsPerFrame = perFrame;
  }

  /// The device has enabled all rings. Frames that it still has on the first may be overtaken.
  void enableAll() {
    enabled = rings.length;
  }

  /// How many rings get frames.
  int enabled() {
    return enabled;
  }

  /// Selects the ring of this frame's flow for the next `give`, while several are enabled. Frames
  /// that are not IP take the first ring.
  void steer(Frame next) {
    int type = next.headLength() < Ethernet.HEADER_BYTES ? 0 : Ethernet.innerType(next);
    boolean ip = type == Ethernet.TYPE_IPV4 || type == Ethernet.TYPE_IPV6;
    int ring = ip ? (int) (((flow.of(next) >>> 32) * enabled) >>> 32) : 0;
    queue = rings[ring];
    steered[ring].add(1);
  }

  /// Where frames lie that are given to the device.
  FramePlaces places() {
    return places;
  }

  /// The device has a frame that lies there.
  boolean reads(DmaMapping range) {
    for (int slot = 0; slot < slots; slot++) {
      Frame sent = frame[slot];
      if (sent != null && state[slot] != VIEW && range.has(sent)) {
        return true;
      }
    }
    return false;
  }

  /// The device was reset or is gone, and accesses nothing any more. Its frames become orphans.
  void detach() {
    queue = null;
    enabled = 1;
    for (int slot = oldest(); slot >= 0; slot = oldest()) {
      detach(slot);
    }
  }

  /// The device gets no further frame, but may still be reading. The frames of which it has only
  /// copies become orphans.
  void detachCopied() {
    var reachable = new DmaMapping(memory.memory().address(), memory.memory().byteSize(), 0);
    queue = null;
    for (int slot = 0; slot < slots; slot++) {
      if (atDevice(slot) && !reachable.has(frameOf(slot))) {
        detach(slot);
      }
    }
  }

  private void detach(int slot) {
    inFlight--;
    switch (state[slot]) {
      case DEVICE -> {
        putOrphan(frameOf(slot));
        free(slot);
      }
      case SHARED -> state[slot] = VIEW;
      default -> {
        frameOf(slot).release();
        free(slot);
      }
    }
  }

  private boolean atDevice(int slot) {
    return state[slot] == DEVICE || state[slot] == SHARED || state[slot] == RECALLED;
  }

  /// Whether the device has a frame of a pool with fewer than `frames` left, whose user may be
  /// waiting for it.
  boolean holdsOfPoolBelow(int frames) {
    int left = inFlight;
    for (int slot = 0; slot < slots && left > 0; slot++) {
      if (atDevice(slot)) {
        left--;
        if (frameOf(slot).source() instanceof FramePool pool && pool.available() < frames) {
          return true;
        }
      }
    }
    return false;
  }

  /// How many frames can be given now, even if they all take the fullest ring.
  int room() {
    DriverQueue ring = queue;
    if (ring == null) {
      return 0;
    }
    int free = ring.free();
    if (enabled > 1) {
      for (DriverQueue each : rings) {
        free = Math.min(free, each.free());
      }
    }
    return Math.min(freeSlotCount, free / descriptorsPerFrame);
  }

  /// How many frames were given from the oldest that the device still has on.
  int sinceOldestInFlight() {
    if (enabled == 1 || inFlight == 0) {
      return inFlight;
    }
    return (int) Math.min(Integer.MAX_VALUE, given - order[oldest()]);
  }

  /// How many frames the device has.
  int inFlight() {
    return inFlight;
  }

  /// Gives frames to the device, as many of the first as are in one piece in its memory and leave
  /// it nothing to do.
  ///
  /// @return how many
  int give(Frame[] frames, int from, int to) {
    DriverQueue ring = queue;
    int most = ring == null ? 0 : Math.min(to - from, Math.min(freeSlotCount, ring.free()));
    int count = 0;
    while (count < most && plain(frames[from + count])) {
      // No flags and no num_buffers from a driver (VIRTIO 1.3, 5.1.6.2.1).
      long header = frames[from + count].base();
      Memory.putLong(header, 0);
      Memory.putInt(header + NetHeader.CSUM_OFFSET, 0);
      count++;
    }
    long bytes = 0;
    int top = freeSlotCount - 1;
    for (int i = 0; i < count; i++) {
      Frame taken = frames[from + i];
      int slot = freeSlots[top - i];
      burst.offer(i, slot, taken.base() + delta, Frame.HEADER_BYTES + taken.headLength());
      occupy(slot, taken, given + i);
      bytes += taken.headLength();
    }
    occupied(count);
    if (ring != null && count > 0) {
      int added = ring.add(burst, count, false);
      assert added == count : "there was room";
      txFrames.add(count);
      txBytes.add(bytes);
    }
    return count;
  }

  private boolean plain(Frame frame) {
    int length = frame.headLength();
    return frame.pieces() == 0
        && length >= Ethernet.HEADER_BYTES
        && (Memory.getLong(frame.base()) & ~NetHeader.F_DATA_VALID) == 0
        && memory.contains(frame.base(), Frame.HEADER_BYTES + length);
  }

  /// Gives a frame to the device, or drops, counts and releases it.
  void give(Frame taken) {
    DriverQueue ring = queue;
    if (ring == null || freeSlotCount == 0) {
      drop(taken, dropFull);
      return;
    }
    prepareHeader(taken);
    int length = taken.length();
    int slot = freeSlots[freeSlotCount - 1];
    int count = places.describe(taken, slot);
    if (count == FramePlaces.NOWHERE) {
      drop(taken, dropMemory);
      return;
    }
    int head;
    if (count == 1) {
      head = ring.addReadable(places.addresses()[0], places.lengths()[0], slot);
    } else {
      head = ring.add(places.addresses(), places.lengths(), count, 0, slot);
    }
    if (head == DriverQueue.FULL) {
      places.free(slot);
      drop(taken, dropFull);
      return;
    }
    occupy(slot, taken, given);
    occupied(1);
    txFrames.add(1);
    txBytes.add(length);
  }

  /// The device gets the frame; [#occupied] follows.
  ///
  /// @param number of frames that were given before it
  private void occupy(int slot, Frame taken, long number) {
    state[slot] = DEVICE;
    frame[slot] = taken;
    order[slot] = number;
  }

  /// So many of the last free slots are the device's now.
  private void occupied(int count) {
    freeSlotCount -= count;
    given += count;
    inFlight += count;
  }

  /// A driver sets num_buffers to 0 and no flag except NEEDS_CSUM (VIRTIO 1.3, 5.1.6.2.1).
  private static void prepareHeader(Frame frame) {
    long header = frame.base();
    byte flags = Memory.getByte(header + NetHeader.FLAGS);
    if ((flags & ~NetHeader.F_NEEDS_CSUM) != 0) {
      Memory.putByte(header + NetHeader.FLAGS, (byte) (flags & NetHeader.F_NEEDS_CSUM));
    }
    Memory.putShort(header + NetHeader.NUM_BUFFERS, (short) 0);
  }

  /// Sets hdr_len to the length of the headers, as GUEST_HDRLEN promises: the kernel's is a hint.
  ///
  /// @param frame whose other fields are checked
  /// @return false when the headers have no end, or not in the frame's head
  static boolean measure(Frame frame) {
    long first = Memory.getLong(frame.base());
    if (NetHeader.gsoType(first) == NetHeader.GSO_NONE) {
      return true;
    }
    int start = NetHeader.csumStart(first);
    int bytes = UDP_HEADER;
    if (NetHeader.tcp(NetHeader.gsoType(first))) {
      int offset = start + TCP_DATA_OFFSET;
      bytes = offset < frame.headLength() ? (frame.u8(offset) >> 4) * 4 : 0;
      if (bytes < TCP_HEADER) {
        return false;
      }
    }
    Memory.putShort(frame.base() + NetHeader.HDR_LEN, (short) (start + bytes));
    return start + bytes <= frame.length();
  }

  private static void drop(Frame frame, Counter why) {
    why.add(1);
    frame.release();
  }

  /// Releases the frames that the device has transmitted; [DriverQueue#fault] says whether it broke
  /// the ring.
  void complete(DriverQueue ring) {
    for (int count = ring.poll(burst, slots); count > 0; count = ring.poll(burst, slots)) {
      Frame.release(done, 0, completed(count));
    }
  }

  /// Frees the slots in the burst, which the device has completed, and puts their frames into
  /// `done`. A frame stays in its slot while a view of it is out.
  ///
  /// @return how many frames are to be released
  private int completed(int count) {
    int back = 0;
    for (int i = 0; i < count; i++) {
      int slot = burst.head(i);
      if (state[slot] == SHARED) {
        state[slot] = VIEW;
      } else {
        done[back++] = frameOf(slot);
        free(slot);
      }
    }
    inFlight -= count;
    return back;
  }

  private Frame frameOf(int slot) {
    Frame taken = frame[slot];
    if (taken == null) {
      throw new AssertionError("slot " + slot + " in state " + state[slot] + " has no frame");
    }
    return taken;
  }

  private void free(int slot) {
    places.free(slot);
    state[slot] = FREE;
    frame[slot] = null;
    freeSlots[freeSlotCount++] = slot;
  }

  /// The oldest slot that the device still has, -1 for none. Reads all slots, so not for each
  /// frame.
  private int oldest() {
    int oldest = -1;
    for (int slot = 0; slot < slots; slot++) {
      if (atDevice(slot) && (oldest < 0 || order[slot] < order[oldest])) {
        oldest = slot;
      }
    }
    return oldest;
  }

  private int oldestNotRecalled() {
    int oldest = -1;
    for (int slot = 0; slot < slots; slot++) {
      if (state[slot] == DEVICE && (oldest < 0 || order[slot] < order[oldest])) {
        oldest = slot;
      }
    }
    return oldest;
  }

  /// Takes back the frames that the device did not complete, oldest first: originals left over by a
  /// reset, then views of those that the device still has.
  int recall(Frame[] into, int max) {
    int count = 0;
    while (count < max && orphanCount > 0) {
      into[count++] = takeOrphan();
    }
    while (count < max) {
      int slot = oldestNotRecalled();
      if (slot < 0) {
        break;
      }
      Frame view = viewOf(slot);
      if (view == null) {
        // Too many pieces for a view; the device keeps it.
        state[slot] = RECALLED;
        dropOrphan.add(1);
        continue;
      }
      state[slot] = SHARED;
      into[count++] = view;
    }
    recalled.add(count);
    return count;
  }

  private @Nullable Frame viewOf(int slot) {
    Frame original = frameOf(slot);
    int head = Math.min(original.headLength(), Frame.HEAD_BYTES);
    int rest = original.headLength() - head;
    if (original.pieces() + (rest > 0 ? 1 : 0) > Frame.PIECES_MAX) {
      return null;
    }
    Frame view = views[slot].open(slot);
    Memory.copy(original.base(), view.base(), Frame.HEADER_BYTES + head);
    view.headLength(head);
    if (rest > 0) {
      view.addPiece(original.head() + head, rest);
    }
    for (int i = 0; i < original.pieces(); i++) {
      view.addPiece(original.pieceAddress(i), original.pieceLength(i));
    }
    return view;
  }

  private void viewBack(Frame view) {
    int slot = viewSlot(view);
    if (state[slot] == SHARED) {
      state[slot] = RECALLED;
      return;
    }
    Frame original = frameOf(slot);
    free(slot);
    original.release();
  }

  /// The slot of a view, by its address, because its holder may change the token.
  private int viewSlot(Frame view) {
    return (int) ((view.base() - views[0].base()) / roundUp(VIEW_BYTES));
  }

  private void putOrphan(Frame original) {
    if (orphanCount == orphans.length) {
      drop(takeOrphan(), dropOrphan);
    }
    orphans[(orphanHead + orphanCount++) % orphans.length] = original;
  }

  private Frame takeOrphan() {
    Frame orphan = orphans[orphanHead];
    if (orphan == null) {
      throw new AssertionError("orphan " + orphanHead + " of " + orphanCount);
    }
    orphans[orphanHead] = null;
    orphanHead = (orphanHead + 1) % orphans.length;
    orphanCount--;
    return orphan;
  }

  /// The device came back before a recall: it gets its frames again, in order.
  void resendOrphans() {
    for (int n = orphanCount; n > 0; n--) {
      give(takeOrphan());
    }
  }

  /// They were not recalled and are too old to be sent now.
  void dropOrphans() {
    while (orphanCount > 0) {
      drop(takeOrphan(), dropOrphan);
    }
  }
}
