package braid.virtio.ring;

import static braid.virtio.ring.SplitRing.DESC_BYTES;
import static braid.virtio.ring.SplitRing.DESC_INDIRECT;
import static braid.virtio.ring.SplitRing.DESC_NEXT;
import static braid.virtio.ring.SplitRing.DESC_WRITE;
import static braid.virtio.ring.SplitRing.FLAGS;
import static braid.virtio.ring.SplitRing.IDX;
import static braid.virtio.ring.SplitRing.NO_NOTIFICATION;
import static braid.virtio.ring.SplitRing.RING;
import static braid.virtio.ring.SplitRing.U64;
import static braid.virtio.ring.SplitRing.U64_UNALIGNED;
import static braid.virtio.ring.SplitRing.USED_BYTES;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The driver half of a split virtqueue: offers chains of buffers to a device and gets them back
/// used.
///
/// **Theory of operation.** Free descriptors are a list in own memory ([#link]), never in the
/// shared table, which the driver only writes. [#add] takes descriptors from that list, writes
/// them, and puts the head into the available ring; [#publish] moves the index once per batch. What
/// is outstanding is remembered per head: the caller's token, how many descriptors, how many bytes
/// the device may write, and when it was added. [#poll] believes the used ring only as far as it
/// fits that.
///
/// **Trust.** The device owns the used ring. An index that jumps, an id that is not outstanding or
/// a length beyond the chain ends the queue.
public final class SplitDriverQueue implements DriverQueue {
  private static final char NOT_OUTSTANDING = 0;

  private final int size;
  private final int mask;
  private final MemorySegment desc;
  private final MemorySegment avail;
  private final MemorySegment used;
  private final boolean eventIdx;
  private final @Nullable IndirectTables tables;

  /// Per descriptor: the next of its chain or of the free list.
  private final int[] link;

  /// Per head: how many descriptors of the main table it holds; 0 when it is not outstanding.
  private final char[] count;

  private final int[] token;
  private final int[] writable;

  /// Per head: the number of its submission.
  private final long[] serial;

  private int freeHead;
  private int free;
  private int availIdx;
  private int published;
  private int kicked;
  private int lastUsed;
  private int usedSeen;
  private int outstanding;
  private long submissions;
  private int usedHead;
  private int usedToken;
  private int usedWritten;
  private RingFault fault = RingFault.NONE;

  /// Makes a fresh ring: clears its memory, so the device must not know it yet.
  ///
  /// @param ring     its memory, readable and writable by the device
  /// @param eventIdx EVENT_IDX was negotiated
  /// @param tables   memory for indirect tables when INDIRECT_DESC was negotiated, otherwise null
  public SplitDriverQueue(SplitRing ring, boolean eventIdx, @Nullable IndirectTables tables) {
    this.size = ring.size();
    this.mask = size - 1;
    this.desc = ring.desc();
    this.avail = ring.avail();
    this.used = ring.used();
    this.eventIdx = eventIdx;
    this.tables = tables;
    if (tables != null) {
      tables.require(size);
    }
    desc.fill((byte) 0);
    avail.fill((byte) 0);
    used.fill((byte) 0);
    this.link = new int[size];
    Arrays.setAll(link, i -> i + 1);
    this.count = new char[size];
    this.token = new int[size];
    this.writable = new int[size];
    this.serial = new long[size];
    this.free = size;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public int free() {
    return free;
  }

  @Override
  public int outstanding() {
    return outstanding;
  }

  @Override
  public int add(long[] address, int[] length, int readable, int writing, int label) {
    Lengths.checkChain(address, length, readable, writing);
    int buffers = readable + writing;
    IndirectTables indirect = tables;
    if (indirect != null && buffers > 1 && buffers <= indirect.entries()) {
      return free == 0 ? FULL : addIndirect(indirect, address, length, readable, buffers, label);
    }
    if (buffers < 1 || buffers > free) {
      return FULL;
    }
    int head = freeHead;
    int at = head;
    int room = 0;
    for (int i = 0; i < buffers; i++) {
      int following = link[at];
      long flags = i < readable ? 0 : DESC_WRITE;
      if (i >= readable) {
        room += length[i];
      }
      long rest = (length[i] & 0xffff_ffffL) | (flags << 32);
      if (i < buffers - 1) {
        rest |= ((long) DESC_NEXT << 32) | ((long) following << 48);
      }
      describe(desc, at, address[i], rest);
      at = following;
    }
    freeHead = at;
    return offer(head, buffers, room, label);
  }

  @Override
  public int addReadable(long address, int length, int label) {
    Lengths.check(length);
    return addOne(address, length & 0xffff_ffffL, 0, label);
  }

  @Override
  public int addWritable(long address, int length, int label) {
    Lengths.check(length);
    return addOne(address, (length & 0xffff_ffffL) | ((long) DESC_WRITE << 32), length, label);
  }

  private int addOne(long address, long rest, int room, int label) {
    if (free == 0) {
      return FULL;
    }
    int head = freeHead;
    freeHead = link[head];
    describe(desc, head, address, rest);
    return offer(head, 1, room, label);
  }

  @Override
  public int add(Burst from, int count, boolean write) {
    Objects.checkFromIndexSize(0, count, from.most());
    int most = Math.min(count, free);
    long flags = write ? (long) DESC_WRITE << 32 : 0;
    int head = freeHead;
    int idx = availIdx;
    long number = submissions;
    for (int i = 0; i < most; i++) {
      int bytes = from.length[i];
      describe(desc, head, from.address[i], (bytes & 0xffff_ffffL) | flags);
      this.count[head] = 1;
      writable[head] = write ? bytes : 0;
      token[head] = from.head[i];
      serial[head] = number + i;
      avail.set(SplitRing.U16, RING + 2L * (idx & mask), (short) head);
      idx++;
      head = link[head];
    }
    freeHead = head;
    availIdx = idx & 0xffff;
    submissions = number + most;
    free -= most;
    outstanding += most;
    return most;
  }

  private int addIndirect(
      IndirectTables indirect, long[] address, int[] length, int readable, int buffers, int label) {
    int head = freeHead;
    freeHead = link[head];
    MemorySegment memory = indirect.memory();
    int first = head * indirect.entries();
    int room = 0;
    for (int i = 0; i < buffers; i++) {
      long rest = length[i] & 0xffff_ffffL;
      if (i >= readable) {
        rest |= (long) DESC_WRITE << 32;
        room += length[i];
      }
      if (i < buffers - 1) {
        rest |= ((long) DESC_NEXT << 32) | ((long) (i + 1) << 48);
      }
      describe(memory, first + i, address[i], rest);
    }
    long bytes = (long) buffers * DESC_BYTES;
    describe(
        desc,
        head,
        indirect.address() + (long) first * DESC_BYTES,
        bytes | ((long) DESC_INDIRECT << 32));
    return offer(head, 1, room, label);
  }

  private static void describe(MemorySegment table, int at, long address, long rest) {
    table.set(U64, (long) at * DESC_BYTES, address);
    table.set(U64, (long) at * DESC_BYTES + 8, rest);
  }

  private int offer(int head, int descriptors, int room, int label) {
    free -= descriptors;
    count[head] = (char) descriptors;
    writable[head] = room;
    token[head] = label;
    serial[head] = submissions++;
    avail.set(SplitRing.U16, RING + 2L * (availIdx & mask), (short) head);
    availIdx = (availIdx + 1) & 0xffff;
    outstanding++;
    return head;
  }

  @Override
  public void publish() {
    int idx = availIdx;
    if (idx != published) {
      // Release: descriptors and ring entries come before the index (2.7.13.3.1).
      SplitRing.u16Release(avail, IDX, idx);
      published = idx;
    }
  }

  @Override
  public boolean kickNeeded() {
    int idx = published;
    int before = kicked;
    if (idx == before) {
      return false;
    }
    kicked = idx;
    // Full fence: our index is out before we read what the device asked for (2.7.13.4.1).
    VarHandle.fullFence();
    if (eventIdx) {
      int event = SplitRing.u16Opaque(used, SplitRing.availEventOffset(size));
      return SplitRing.passed(event, idx, before);
    }
    return (SplitRing.u16Opaque(used, FLAGS) & NO_NOTIFICATION) == 0;
  }

  @Override
  public int poll() {
    int position = lastUsed;
    if (position == usedSeen && !look()) {
      return fault == RingFault.NONE ? EMPTY : BROKEN;
    }
    long entry = used.get(U64_UNALIGNED, RING + (long) USED_BYTES * (position & mask));
    long id = entry & 0xffff_ffffL;
    long bytes = entry >>> 32;
    if (id >= size) {
      return broken(RingFault.USED_ID_OUT_OF_RANGE);
    }
    int head = (int) id;
    if (count[head] == NOT_OUTSTANDING) {
      return broken(RingFault.USED_ID_NOT_OUTSTANDING);
    }
    if (bytes > writable[head]) {
      return broken(RingFault.USED_LENGTH_TOO_LONG);
    }
    lastUsed = (position + 1) & 0xffff;
    usedHead = head;
    usedToken = token[head];
    usedWritten = (int) bytes;
    reclaim(head);
    return TAKEN;
  }

  @Override
  public int poll(Burst into, int max) {
    int position = lastUsed;
    if (max <= 0 || (position == usedSeen && !look())) {
      return 0;
    }
    int most = Math.min(Math.min(max, into.most()), (usedSeen - position) & 0xffff);
    int head = freeHead;
    int done = 0;
    while (done < most) {
      long entry = used.get(U64_UNALIGNED, RING + (long) USED_BYTES * ((position + done) & mask));
      long id = entry & 0xffff_ffffL;
      if (id >= size || count[(int) id] != 1 || entry >>> 32 > writable[(int) id]) {
        break;
      }
      int chain = (int) id;
      into.head[done] = token[chain];
      into.length[done] = (int) (entry >>> 32);
      count[chain] = NOT_OUTSTANDING;
      link[chain] = head;
      head = chain;
      done++;
    }
    freeHead = head;
    lastUsed = (position + done) & 0xffff;
    free += done;
    outstanding -= done;
    return done > 0 ? done : pollOne(into);
  }

  /// The next chain has several descriptors, or breaks the ring.
  private int pollOne(Burst into) {
    if (poll() != TAKEN) {
      return 0;
    }
    into.done(0, usedToken, usedWritten);
    return 1;
  }

  private boolean look() {
    if (fault != RingFault.NONE) {
      return false;
    }
    // Acquire: the entries behind the index, and what was written to buffers, come before it
    // (2.7.14).
    int idx = SplitRing.u16Acquire(used, IDX);
    if (((idx - lastUsed) & 0xffff) > ((published - lastUsed) & 0xffff)) {
      broken(RingFault.USED_INDEX_JUMP);
      return false;
    }
    usedSeen = idx;
    return idx != lastUsed;
  }

  private void reclaim(int head) {
    int descriptors = count[head];
    count[head] = NOT_OUTSTANDING;
    int tail = head;
    for (int i = 1; i < descriptors; i++) {
      tail = link[tail];
    }
    link[tail] = freeHead;
    freeHead = head;
    free += descriptors;
    outstanding--;
  }

  private int broken(RingFault why) {
    fault = why;
    usedSeen = lastUsed;
    return BROKEN;
  }

  @Override
  public int usedToken() {
    return usedToken;
  }

  @Override
  public int usedHead() {
    return usedHead;
  }

  @Override
  public int usedWritten() {
    return usedWritten;
  }

  @Override
  public RingFault fault() {
    return fault;
  }

  @Override
  public boolean arm() {
    if (eventIdx) {
      SplitRing.u16Release(avail, SplitRing.usedEventOffset(size), lastUsed);
    } else {
      SplitRing.u16Release(avail, FLAGS, 0);
    }
    // Publish the event index before the ring index is read again; otherwise a chain could come
    // back with neither side noticing (2.7.7.1, 2.7.14).
    VarHandle.fullFence();
    return look();
  }

  @Override
  public void disarm() {
    if (!eventIdx) {
      SplitRing.u16Release(avail, FLAGS, NO_NOTIFICATION);
    }
  }

  @Override
  public int[] outstandingTokens() {
    return IntStream.range(0, size)
        .filter(head -> count[head] != NOT_OUTSTANDING)
        .boxed()
        .sorted(Comparator.comparingLong((Integer head) -> serial[head]))
        .mapToInt(head -> token[head])
        .toArray();
  }
}
