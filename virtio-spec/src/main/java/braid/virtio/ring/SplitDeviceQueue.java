package braid.virtio.ring;

import static braid.virtio.ring.SplitRing.FLAGS;
import static braid.virtio.ring.SplitRing.IDX;
import static braid.virtio.ring.SplitRing.NO_NOTIFICATION;
import static braid.virtio.ring.SplitRing.RING;
import static braid.virtio.ring.SplitRing.U64_UNALIGNED;
import static braid.virtio.ring.SplitRing.USED_BYTES;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The device half of a split virtqueue: takes the chains a driver offers and gives them back used.
///
/// **Theory of operation.** Three free-running 16-bit positions, oldest first:
/// ```
///   oldest            next              seen             (the driver's idx)
///     │  taken, not     │  offered, not   │  offered, not    │
///     │  given back     │  taken          │  looked at       │
/// ```
/// [#next] takes the chain at `next` and looks at the driver's index again only when it meets
/// `seen`. [#complete] may be called in any order, but heads reach the used ring **in the order
/// they were offered**: one that is done early waits for those before it. So `used.idx` always
/// equals the number of chains that are wholly done, a front-end that restarts the ring at
/// `used.idx` after a back-end died loses nothing, and [#base] is right at any time.
///
/// **Trust.** The driver owns the descriptor table and the available ring.
public final class SplitDeviceQueue implements DeviceQueue {
  /// NEXT, WRITE and INDIRECT, where they are in the second word of a descriptor.
  private static final long DESC_KIND = 7L << 32;

  private static final byte FREE = 0;
  private static final byte OUT = 1;
  private static final byte DONE = 2;

  private final int size;
  private final int mask;
  private final boolean eventIdx;
  private final SplitWalk walk;
  private final AddressSpace memory;

  /// Per head: FREE, OUT (the caller has it) or DONE (waits for older ones).
  private final byte[] state;

  /// Per head in state DONE: how many bytes were written.
  private final int[] written;

  /// Per position from `oldest` to `next`: which head was taken there.
  private final short[] order;

  private MemorySegment desc;
  private MemorySegment avail;
  private MemorySegment used;
  private @Nullable CopiedRing original;

  /// The ring's memory is not to be touched: heads that come back wait.
  private boolean suspended;

  private int oldest;
  private int next;
  private int seen;
  private int usedIdx;
  private int published;
  private int called;
  private boolean calledOnce;
  private boolean held;

  @SuppressWarnings({
    "unused",
    "FieldCanBeLocal"
  }) // by prefetch(), so that it is not optimised away
  private long prefetched;

  private RingFault fault = RingFault.NONE;

  /// Takes over a ring; reads where its used index stands.
  ///
  /// @param ring     its memory
  /// @param eventIdx EVENT_IDX was negotiated
  /// @param indirect INDIRECT_DESC was negotiated
  /// @param memory   what addresses in descriptors mean
  /// @param base     position in the available ring of the first chain to take, 0 to 65535
  public SplitDeviceQueue(
      SplitRing ring, boolean eventIdx, boolean indirect, AddressSpace memory, int base) {
    this(ring, eventIdx, indirect, memory, base, new IndirectScratch());
  }

  /// As above.
  ///
  /// @param scratch shared by queues of the same thread
  public SplitDeviceQueue(
      SplitRing ring,
      boolean eventIdx,
      boolean indirect,
      AddressSpace memory,
      int base,
      IndirectScratch scratch) {
    if (base < 0 || base > 0xffff) {
      throw new IllegalArgumentException("base " + base);
    }
    this.size = ring.size();
    this.mask = size - 1;
    this.desc = ring.desc();
    this.avail = ring.avail();
    this.used = ring.used();
    this.original = ring.original();
    this.eventIdx = eventIdx;
    this.memory = memory;
    this.walk = new SplitWalk(ring, indirect, memory, scratch);
    this.state = new byte[size];
    this.written = new int[size];
    this.order = new short[size];
    this.oldest = base;
    this.next = base;
    this.seen = base;
    this.usedIdx = SplitRing.u16Acquire(used, IDX);
    this.published = usedIdx;
    this.called = usedIdx;
  }

  /// Where to go on with a ring whose front-end gave `base`.
  ///
  /// A front-end whose back-end died could not ask it for the base. Some then give 0 for a ring
  /// that stands elsewhere (DPDK's virtio-user as a server, split ring). Since heads are given back
  /// in order, such a ring goes on where its used index stands, and nothing is lost.
  ///
  /// @param ring its memory
  /// @param base as given, 0 to 65535
  public static int resumeAt(SplitRing ring, int base) {
    return base == 0 ? SplitRing.u16Acquire(ring.used(), IDX) : base;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean busy() {
    return next != seen || look() || fault != RingFault.NONE;
  }

  @Override
  public int next(Chain into) {
    int position = next;
    if (position == seen && !look()) {
      return fault == RingFault.NONE ? EMPTY : BROKEN;
    }
    int head = avail.get(SplitRing.U16, RING + 2L * (position & mask)) & 0xffff;
    if (head >= size) {
      return broken(RingFault.HEAD_OUT_OF_RANGE);
    }
    if (state[head] != FREE) {
      return broken(RingFault.HEAD_ALREADY_TAKEN);
    }
    int result = walk.read(head, into);
    if (result != TAKEN) {
      return refused(result);
    }
    held = false;
    state[head] = OUT;
    order[position & mask] = (short) head;
    next = (position + 1) & 0xffff;
    return TAKEN;
  }

  @Override
  public int take(Burst into, int max, boolean write) {
    int count = gather(into, Math.min(max, into.most()));
    int[] heads = into.head;
    long wanted = write ? (long) SplitRing.DESC_WRITE << 32 : 0;
    MemorySegment table = desc;
    int position = next;
    int i = 0;
    for (; i < count; i++) {
      int head = heads[i];
      if (head >= size || state[head] != FREE) {
        break;
      }
      long address = table.get(SplitRing.U64, (long) SplitRing.DESC_BYTES * head);
      long rest = table.get(SplitRing.U64, (long) SplitRing.DESC_BYTES * head + 8);
      int length = (int) rest;
      if ((rest & DESC_KIND) != wanted || length <= 0) {
        break;
      }
      long there = memory.direct(address, length, write);
      if (there == 0) {
        break;
      }
      into.address[i] = there;
      into.length[i] = length;
      state[head] = OUT;
      order[(position + i) & mask] = (short) head;
    }
    next = (position + i) & 0xffff;
    held = held && i == 0;
    return i;
  }

  /// Reads the heads that come next, all before any descriptor: so their cache misses overlap.
  ///
  /// @return how many there are
  private int gather(Burst into, int max) {
    int position = next;
    int ready = (seen - position) & 0xffff;
    if (ready < max) {
      ready = available();
    }
    int count = Math.min(ready, max);
    for (int i = 0; i < count; i++) {
      into.head[i] = avail.get(SplitRing.U16, RING + 2L * ((position + i) & mask)) & 0xffff;
    }
    return count;
  }

  /// Reads the driver's index.
  ///
  /// @return false when there is nothing to take
  private boolean look() {
    if (fault != RingFault.NONE) {
      return false;
    }
    if (original != null) {
      original.fetchOffered();
    }
    // Acquire: the ring entries and descriptors behind the index were written before it (2.7.13.3).
    int idx = SplitRing.u16Acquire(avail, IDX);
    int taken = (next - oldest) & 0xffff;
    int offered = (idx - next) & 0xffff;
    if (offered > size - taken) {
      broken(RingFault.AVAIL_INDEX_JUMP);
      return false;
    }
    if (offered < ((seen - next) & 0xffff)) {
      broken(RingFault.AVAIL_INDEX_WENT_BACK);
      return false;
    }
    seen = idx;
    return idx != next;
  }

  private int refused(int result) {
    if (result == MISS) {
      held = true;
      return MISS;
    }
    return broken(walk.fault());
  }

  private int broken(RingFault why) {
    fault = why;
    seen = next;
    return BROKEN;
  }

  @Override
  public RingFault fault() {
    return fault;
  }

  @Override
  public long missAddress() {
    return walk.missAddress();
  }

  @Override
  public boolean missWrite() {
    return walk.missWrite();
  }

  @Override
  public void prefetch(int count) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      int head = avail.get(SplitRing.U16, RING + 2L * ((next + i) & mask)) & mask;
      sum += desc.get(SplitRing.U64, (long) SplitRing.DESC_BYTES * head);
    }
    // Kept, so that the reads are done.
    prefetched = sum;
  }

  @Override
  public void preview(int count, Chain into) {
    int many = available();
    int left = count;
    for (int i = 0; i < many && left > 0; i++) {
      int head = avail.get(SplitRing.U16, RING + 2L * ((next + i) & mask)) & 0xffff;
      if (head >= size || walk.read(head, into) == BROKEN) {
        // For next() to find, when its turn comes.
        return;
      }
      left -= into.descriptors();
    }
  }

  @Override
  public void suspend() {
    suspended = true;
  }

  @Override
  public void resume(RingAreas ring) {
    if (!(ring instanceof SplitRing split) || ring.size() != size) {
      throw new IllegalArgumentException(ring + " instead of a split ring of " + size);
    }
    desc = split.desc();
    avail = split.avail();
    used = split.used();
    original = split.original();
    walk.move(split);
    suspended = false;
    oldest = putFrom(oldest);
  }

  @Override
  public int available() {
    look();
    return (seen - next) & 0xffff;
  }

  @Override
  public int ready() {
    return (seen - next) & 0xffff;
  }

  @Override
  public int outstanding() {
    return (next - oldest) & 0xffff;
  }

  @Override
  public void rewind(int count) {
    Objects.checkFromIndexSize(0, count, outstanding());
    int position = next;
    for (int i = 0; i < count; i++) {
      position = (position - 1) & 0xffff;
      int head = order[position & mask] & 0xffff;
      assert state[head] == OUT : "rewind of a completed chain";
      state[head] = FREE;
    }
    next = position;
    if (fault != RingFault.NONE) {
      seen = position;
    }
  }

  @Override
  public void complete(int head, int bytes) {
    Objects.checkIndex(head, size);
    Lengths.check(bytes);
    assert state[head] == OUT : "head " + head + " completed twice or never taken";
    int position = oldest;
    if ((order[position & mask] & 0xffff) != head || suspended) {
      state[head] = DONE;
      written[head] = bytes;
      return;
    }
    put(head, bytes);
    oldest = putFrom((position + 1) & 0xffff);
  }

  @Override
  public void complete(Burst burst, int count) {
    Objects.checkFromIndexSize(0, count, burst.most());
    int position = oldest;
    int i = 0;
    if (!suspended) {
      // Nearly always the oldest ones, in order.
      while (i < count && (order[position & mask] & 0xffff) == burst.head[i]) {
        assert state[burst.head[i]] == OUT : "head " + burst.head[i] + " was not taken";
        put(burst.head[i], burst.length[i]);
        position++;
        i++;
      }
      oldest = i == 0 ? position : putFrom(position & 0xffff);
    }
    for (; i < count; i++) {
      complete(burst.head[i], burst.length[i]);
    }
  }

  /// Puts the heads that are done from `first` on, up to the first that is not.
  ///
  /// @return the position of that one
  private int putFrom(int first) {
    int position = first;
    while (position != next) {
      int follower = order[position & mask] & 0xffff;
      if (state[follower] != DONE) {
        break;
      }
      put(follower, written[follower]);
      position = (position + 1) & 0xffff;
    }
    return position;
  }

  private void put(int head, int bytes) {
    state[head] = FREE;
    used.set(
        U64_UNALIGNED,
        RING + (long) USED_BYTES * (usedIdx & mask),
        (head & 0xffff_ffffL) | ((long) bytes << 32));
    usedIdx = (usedIdx + 1) & 0xffff;
  }

  @Override
  public void publish() {
    int idx = usedIdx;
    if (idx != published) {
      // Release: what was written to buffers and ring entries comes before the index (2.7.8.1).
      SplitRing.u16Release(used, IDX, idx);
      published = idx;
      if (original != null) {
        original.showUsed(idx);
      }
    }
  }

  @Override
  public boolean callNeeded() {
    int idx = published;
    int before = called;
    if (idx == before) {
      return false;
    }
    called = idx;
    if (!calledOnce) {
      // A device before us may have published chains without a call, so the first time always
      // calls.
      calledOnce = true;
      return true;
    }
    // Full fence: our index is out before we read what the driver asked for, or both sides could
    // miss each other: it arms and still sees the old index, we publish and still see the old event
    // (2.7.7.2).
    VarHandle.fullFence();
    if (original != null) {
      original.fetchEvent();
    }
    if (eventIdx) {
      int event = SplitRing.u16Opaque(avail, SplitRing.usedEventOffset(size));
      return SplitRing.passed(event, idx, before);
    }
    return (SplitRing.u16Opaque(avail, FLAGS) & NO_NOTIFICATION) == 0;
  }

  @Override
  public boolean arm() {
    ask(next);
    return look() && !held;
  }

  @Override
  public boolean armForMore() {
    int before = seen;
    ask(before);
    look();
    return seen != before;
  }

  private void ask(int position) {
    if (eventIdx) {
      SplitRing.u16Release(used, SplitRing.availEventOffset(size), position);
    } else {
      SplitRing.u16Release(used, FLAGS, 0);
    }
    if (original != null) {
      original.showEvent();
    }
    // Publish the event index before the ring index is read again; otherwise the driver could offer
    // a chain with neither side noticing (2.7.10.1).
    VarHandle.fullFence();
  }

  @Override
  public void disarm() {
    if (!eventIdx) {
      SplitRing.u16Release(used, FLAGS, NO_NOTIFICATION);
      if (original != null) {
        original.showEvent();
      }
    }
  }

  @Override
  public int base() {
    return oldest;
  }

  @Override
  public int position() {
    return next;
  }
}
