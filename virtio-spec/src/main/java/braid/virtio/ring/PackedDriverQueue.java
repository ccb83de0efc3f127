package braid.virtio.ring;

import static braid.virtio.ring.PackedRing.after;
import static braid.virtio.ring.PackedRing.entry;
import static braid.virtio.ring.SplitRing.DESC_BYTES;
import static braid.virtio.ring.SplitRing.U64;

import braid.virtio.Feature;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The driver half of a packed virtqueue.
///
/// **Theory of operation.** Descriptors are written one behind the other, and the device reads them
/// in that order. So [#add] writes all of them but the first since the last [#publish]: until that
/// one follows, the device sees none. A chain has a number of its own, its *id*, which comes back
/// with the used descriptor and says how many entries to go on; for that and for the caller's token
/// nothing is read from the ring. With IN_ORDER it is the last one of a run, and all before it were
/// used completely (2.8.8).
///
/// **Trust.** The device may write anything. An id that is not outstanding or a length beyond the
/// chain ends the queue.
public final class PackedDriverQueue implements DriverQueue {
  private static final char NOT_OUTSTANDING = 0;
  private static final int NONE = -1;

  private final int size;
  private final MemorySegment desc;
  private final MemorySegment driver;
  private final MemorySegment device;
  private final boolean eventIdx;
  private final boolean inOrder;
  private final @Nullable IndirectTables tables;

  /// The free ids, in a circle from `nextId` up to `oldestId`. With IN_ORDER they come back in the
  /// order in which they were used, so each stays at its own index.
  private final char[] ids;

  /// Per id: how many entries of the ring its chain has.
  private final char[] count;

  private final int[] token;
  private final int[] writable;

  /// Per id: the number of its submission.
  private final long[] serial;

  private int nextId;
  private int oldestId;
  private int free;
  private int next;
  private int published;
  private int kicked;
  private int lastUsed;

  /// The second word of the descriptor at `published`, not written yet.
  private long first;

  private int outstanding;
  private long submissions;

  /// The id of the used descriptor that was read last, until its chain has been given out.
  private int named = NONE;

  private int namedWritten;
  private int usedId;
  private int usedToken;
  private int usedWritten;
  private RingFault fault = RingFault.NONE;

  /// Makes a fresh ring: clears its memory, so the device must not know it yet.
  ///
  /// @param ring     its memory, readable and writable by the device
  /// @param features negotiated, of which EVENT_IDX and IN_ORDER matter here
  /// @param tables   memory for indirect tables when INDIRECT_DESC was negotiated, otherwise null
  public PackedDriverQueue(PackedRing ring, long features, @Nullable IndirectTables tables) {
    size = ring.size();
    desc = ring.desc();
    driver = ring.driver();
    device = ring.device();
    eventIdx = Feature.EVENT_IDX.in(features);
    inOrder = Feature.IN_ORDER.in(features);
    this.tables = tables;
    if (tables != null) {
      tables.require(size);
    }
    desc.fill((byte) 0);
    driver.fill((byte) 0);
    device.fill((byte) 0);
    ids = new char[size];
    for (int i = 0; i < size; i++) {
      ids[i] = (char) i;
    }
    count = new char[size];
    token = new int[size];
    writable = new int[size];
    serial = new long[size];
    free = size;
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
    int room = 0;
    for (int i = 0; i < buffers; i++) {
      long flags = i < buffers - 1 ? PackedRing.NEXT : 0;
      if (i >= readable) {
        flags |= PackedRing.WRITE;
        room += length[i];
      }
      describe(address[i], length[i], flags);
    }
    return offer(buffers, room, label);
  }

  @Override
  public int addReadable(long address, int length, int label) {
    Lengths.check(length);
    if (free == 0) {
      return FULL;
    }
    describe(address, length, 0);
    return offer(1, 0, label);
  }

  @Override
  public int addWritable(long address, int length, int label) {
    Lengths.check(length);
    if (free == 0) {
      return FULL;
    }
    describe(address, length, PackedRing.WRITE);
    return offer(1, length, label);
  }

  @Override
  public int add(Burst from, int count, boolean write) {
    Objects.checkFromIndexSize(0, count, from.most());
    int most = Math.min(count, free);
    int done = 0;
    while (done < most) {
      // Not beyond the end of the ring, where the flags change, or that of the ids.
      int run = Math.min(most - done, size - Math.max(entry(next, size), nextId));
      describe(from, done, run, write);
      offer(from, done, run, write);
      done += run;
    }
    return most;
  }

  /// Writes the next descriptors, one for each of `run` buffers from `begin` on.
  private void describe(Burst from, int begin, int run, boolean write) {
    long flags = (write ? PackedRing.WRITE : 0) | PackedRing.available(next, size);
    int entry = entry(next, size);
    int cursor = nextId;
    describe(from.address[begin], from.length[begin], flags & PackedRing.WRITE);
    for (int i = 1; i < run; i++) {
      long at = (long) (entry + i) * DESC_BYTES;
      long word = (from.length[begin + i] & 0xffff_ffffL) | (long) ids[cursor + i] << 32 | flags;
      desc.set(U64, at, from.address[begin + i]);
      desc.set(U64, at + 8, word);
    }
    next = after(next, run - 1, size);
  }

  /// Notes those buffers as outstanding.
  private void offer(Burst from, int begin, int run, boolean write) {
    int cursor = nextId;
    long number = submissions;
    for (int i = 0; i < run; i++) {
      int id = ids[cursor + i];
      count[id] = 1;
      writable[id] = write ? from.length[begin + i] : 0;
      token[id] = from.head[begin + i];
      serial[id] = number + i;
    }
    nextId = entry(cursor + run, size);
    submissions = number + run;
    free -= run;
    outstanding += run;
  }

  private int addIndirect(
      IndirectTables indirect, long[] address, int[] length, int readable, int buffers, int label) {
    MemorySegment memory = indirect.memory();
    long table = (long) ids[nextId] * indirect.entries() * DESC_BYTES;
    int room = 0;
    for (int i = 0; i < buffers; i++) {
      room += i < readable ? 0 : length[i];
      memory.set(U64, table + (long) i * DESC_BYTES, address[i]);
      memory.set(
          U64,
          table + (long) i * DESC_BYTES + 8,
          (length[i] & 0xffff_ffffL) | (i < readable ? 0 : PackedRing.WRITE));
    }
    describe(indirect.address() + table, buffers * DESC_BYTES, PackedRing.INDIRECT);
    return offer(1, room, label);
  }

  /// Writes the next descriptor.
  private void describe(long address, int length, long flags) {
    int position = next;
    long at = (long) entry(position, size) * DESC_BYTES;
    long word =
        (length & 0xffff_ffffL)
            | (long) ids[nextId] << 32
            | flags
            | PackedRing.available(position, size);
    desc.set(U64, at, address);
    if (position == published) {
      first = word;
    } else {
      desc.set(U64, at + 8, word);
    }
    next = after(position, 1, size);
  }

  private int offer(int descriptors, int room, int label) {
    int id = ids[nextId];
    nextId = entry(nextId + 1, size);
    free -= descriptors;
    count[id] = (char) descriptors;
    writable[id] = room;
    token[id] = label;
    serial[id] = submissions++;
    outstanding++;
    return id;
  }

  @Override
  public void publish() {
    int position = published;
    if (position != next) {
      // Release: all that the device will read comes before the first descriptor's flags
      // (2.8.21.1).
      VarHandle.releaseFence();
      desc.set(U64, (long) entry(position, size) * DESC_BYTES + 8, first);
      published = next;
    }
  }

  @Override
  public boolean kickNeeded() {
    int before = kicked;
    int now = published;
    if (now == before) {
      return false;
    }
    kicked = now;
    // Full fence: our descriptors are out before we read what the device asked for (2.8.21.3.1).
    VarHandle.fullFence();
    return PackedRing.wanted(device, eventIdx, before, now, size);
  }

  /// The second word of the entry that the device uses next.
  private long look() {
    return SplitRing.u64Opaque(desc, (long) entry(lastUsed, size) * DESC_BYTES + 8);
  }

  private boolean used(long word) {
    long flags = word & (PackedRing.AVAIL | PackedRing.USED);
    return outstanding > 0 && flags == PackedRing.used(lastUsed, size);
  }

  @Override
  public int poll() {
    if (named == NONE) {
      int result = read();
      if (result != TAKEN) {
        return result;
      }
    }
    int id = inOrder ? oldestId : named;
    boolean last = id == named;
    usedId = id;
    usedToken = token[id];
    usedWritten = last ? namedWritten : writable[id];
    named = last ? NONE : named;
    lastUsed = after(lastUsed, count[id], size);
    free += count[id];
    count[id] = NOT_OUTSTANDING;
    ids[oldestId] = (char) id;
    oldestId = entry(oldestId + 1, size);
    outstanding--;
    return TAKEN;
  }

  @Override
  public int poll(Burst into, int max) {
    int most = fault == RingFault.NONE ? Math.min(Math.min(max, into.most()), outstanding) : 0;
    int done = 0;
    // Idle turns end here: they must not count in the profile of the loops.
    while (done < most && (named != NONE || read() == TAKEN)) {
      int run = inOrder && named != oldestId ? takeSkipped(into, done, most) : 0;
      if (run > 0) {
        done += run;
        continue;
      }
      poll();
      into.done(done++, usedToken, usedWritten);
      done += named == NONE ? takeEach(into, done, most) : 0;
    }
    return done;
  }

  /// Takes back chains of one entry, as long as the device has named each.
  ///
  /// @param from the first free place in the burst
  /// @return how many
  private int takeEach(Burst into, int from, int most) {
    int begin = entry(lastUsed, size);
    int cursor = oldestId;
    int end = Math.min(most - from, size - Math.max(begin, cursor));
    long flags = PackedRing.used(lastUsed, size);
    int done = 0;
    while (done < end) {
      long word = desc.get(U64, (long) (begin + done) * DESC_BYTES + 8);
      int id = (int) (word >>> 32) & 0xffff;
      long bytes = (word & PackedRing.WRITE) != 0 ? word & 0xffff_ffffL : 0;
      if ((word & (PackedRing.AVAIL | PackedRing.USED)) != flags
          || id >= size
          || count[id] != 1
          || bytes > writable[id]
          || (inOrder && id != cursor + done)) {
        break;
      }
      into.done(from + done, token[id], (int) bytes);
      count[id] = NOT_OUTSTANDING;
      ids[cursor + done] = (char) id;
      done++;
    }
    // Acquire: what the device wrote to buffers comes before the flags.
    VarHandle.acquireFence();
    return tookBack(done);
  }

  /// With IN_ORDER, takes back chains of one entry before the one that the device has named.
  ///
  /// @param from the first free place in the burst
  /// @return how many
  private int takeSkipped(Burst into, int from, int most) {
    int begin = oldestId;
    int end = Math.min(most - from, (named > begin ? named : size) - begin);
    int done = 0;
    while (done < end && count[begin + done] == 1) {
      into.done(from + done, token[begin + done], writable[begin + done]);
      count[begin + done] = NOT_OUTSTANDING;
      done++;
    }
    return tookBack(done);
  }

  /// Frees the entries and ids of so many chains of one entry, and returns that number.
  private int tookBack(int chains) {
    oldestId = entry(oldestId + chains, size);
    lastUsed = after(lastUsed, chains, size);
    free += chains;
    outstanding -= chains;
    return chains;
  }

  /// Reads the next used descriptor.
  private int read() {
    if (fault != RingFault.NONE) {
      return BROKEN;
    }
    long word = look();
    if (!used(word)) {
      return EMPTY;
    }
    // Acquire: what the device wrote to buffers comes before the flags.
    VarHandle.acquireFence();
    int id = (int) (word >>> 32) & 0xffff;
    if (id >= size) {
      return broken(RingFault.USED_ID_OUT_OF_RANGE);
    }
    if (count[id] == NOT_OUTSTANDING) {
      return broken(RingFault.USED_ID_NOT_OUTSTANDING);
    }
    // Without WRITE the length means nothing (2.8.4).
    long bytes = (word & PackedRing.WRITE) != 0 ? word & 0xffff_ffffL : 0;
    if (bytes > writable[id]) {
      return broken(RingFault.USED_LENGTH_TOO_LONG);
    }
    named = id;
    namedWritten = (int) bytes;
    return TAKEN;
  }

  private int broken(RingFault why) {
    fault = why;
    return BROKEN;
  }

  @Override
  public int usedToken() {
    return usedToken;
  }

  @Override
  public int usedHead() {
    return usedId;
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
    PackedRing.ask(driver, eventIdx, lastUsed, size);
    // The wish is out before the ring is read again, or both sides could miss each other.
    VarHandle.fullFence();
    return named != NONE || (fault == RingFault.NONE && used(look()));
  }

  @Override
  public void disarm() {
    PackedRing.askNot(driver);
  }

  @Override
  public int[] outstandingTokens() {
    return IntStream.range(0, size)
        .filter(id -> count[id] != NOT_OUTSTANDING)
        .boxed()
        .sorted(Comparator.comparingLong((Integer id) -> serial[id]))
        .mapToInt(id -> token[id])
        .toArray();
  }
}
