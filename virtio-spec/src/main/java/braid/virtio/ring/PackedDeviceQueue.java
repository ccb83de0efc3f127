package braid.virtio.ring;

import static braid.virtio.ring.PackedRing.after;
import static braid.virtio.ring.PackedRing.distance;
import static braid.virtio.ring.PackedRing.entry;
import static braid.virtio.ring.SplitRing.DESC_BYTES;
import static braid.virtio.ring.SplitRing.U64;

import braid.virtio.Feature;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The device half of a packed virtqueue.
///
/// **Theory of operation.** Four positions in the ring (see [PackedRing]), in this order:
/// ```
///   published       oldest            next              seen
///     │ given back,    │  taken, not     │  offered, not    │  not looked at
///     │ not yet written│  given back     │  taken           │
/// ```
/// There is no index: the driver's flags in the entry at `next` say whether there is a chain. A
/// chain is named by the entry it begins at. [#complete] may be called in any order, but chains are
/// given back **in the order they were offered**, so a used descriptor always overwrites the first
/// entry of its own chain, and [#base] is one position for both directions.
///
/// [#publish] writes all used descriptors since the last time in one go, because the driver waits
/// on the first one's cache line. It reads the ring in order, so the first is written last, and
/// until then the driver sees none of them: a frame in several buffers never appears by halves
/// (2.8.9). With IN_ORDER one descriptor stands for all, if they were only read (2.8.8).
///
/// After [#markSkipped] the entries that the driver skips, in such a batch or in a list of
/// descriptors, are marked as used all the same; see [PackedRestart].
///
/// **Trust.** The driver may write anything at any time, into entries that we have too. What we
/// need later of a chain we took is kept in own memory.
public final class PackedDeviceQueue implements DeviceQueue {
  /// In [#used], where a flag of the lap will be: the caller has completed the chain, and it waits
  /// for older ones.
  private static final long DONE = PackedRing.AVAIL;

  private final int size;
  private final boolean inOrder;
  private final PackedWalk walk;
  private final PackedCalls calls;
  private final AddressSpace memory;

  /// Per entry at which a taken chain begins: the used descriptor's second word, without the flags
  /// that tell the lap.
  private final long[] used;

  /// Per entry at which a taken chain begins or ends: how many it has.
  private final char[] entries;

  private int taken;
  private int givenBack;

  private MemorySegment desc;
  private @Nullable CopiedPackedRing original;
  private boolean suspended;

  private int published;
  private int oldest;
  private int next;
  private int seen;

  /// Entries between `published` and `next`, which may be all.
  private int out;

  /// Chains between `next` and `seen`.
  private int ready;

  /// Of the chains between `published` and `next`, some have several entries. It stays so until
  /// none are out.
  private boolean lists;

  /// The same: some can be written to.
  private boolean writable;

  private boolean held;
  private boolean marksSkipped;
  private RingFault fault = RingFault.NONE;

  /// Takes over a ring.
  ///
  /// @param ring     its memory
  /// @param features negotiated, of which EVENT_IDX, INDIRECT_DESC and IN_ORDER matter here
  /// @param memory   what addresses in descriptors mean
  /// @param base     the entry of the first chain to take, and in bit 15 the wrap counter there
  /// @param scratch  shared by queues of the same thread
  public PackedDeviceQueue(
      PackedRing ring, long features, AddressSpace memory, int base, IndirectScratch scratch) {
    size = ring.size();
    if (!RingFormat.PACKED.validBase(size, base)) {
      throw new IllegalArgumentException("base " + base + " of " + size + " entries");
    }
    desc = ring.desc();
    original = ring.original();
    inOrder = Feature.IN_ORDER.in(features);
    this.memory = memory;
    walk = new PackedWalk(ring, Feature.INDIRECT_DESC.in(features), memory, scratch);
    used = new long[size];
    entries = new char[size];
    oldest = PackedRing.position(base, size);
    published = oldest;
    next = oldest;
    seen = oldest;
    calls = new PackedCalls(ring, Feature.EVENT_IDX.in(features), oldest);
  }

  @Override
  public void markSkipped() {
    marksSkipped = true;
  }

  @Override
  public int size() {
    return size;
  }

  /// The second word of an entry: length, id, flags.
  private long word(int entry) {
    if (original != null) {
      original.fetch(entry);
    }
    return SplitRing.u64Opaque(desc, (long) entry * DESC_BYTES + 8);
  }

  /// Reads the chain that begins at an entry which was seen to be offered.
  private int read(int entry, long word, Chain into) {
    if (original != null) {
      original.fetchList(entry);
    }
    // The descriptors were written before their first one's flags (2.8.21.1).
    VarHandle.acquireFence();
    return walk.read(entry, word, into);
  }

  private boolean offered(long word, int position) {
    return (word & (PackedRing.AVAIL | PackedRing.USED)) == PackedRing.available(position, size);
  }

  @Override
  public boolean busy() {
    return ready > 0
        || fault != RingFault.NONE
        || (out < size && offered(word(entry(next, size)), next));
  }

  @Override
  public int next(Chain into) {
    if (fault != RingFault.NONE) {
      return BROKEN;
    }
    int position = next;
    if (out == size) {
      return EMPTY;
    }
    int entry = entry(position, size);
    long word = word(entry);
    if (!offered(word, position)) {
      return ready > 0 ? broken(RingFault.DESCRIPTOR_TAKEN_BACK) : EMPTY;
    }
    int result = read(entry, word, into);
    if (result == MISS) {
      held = true;
      return MISS;
    }
    if (result != TAKEN) {
      return broken(walk.fault());
    }
    if (walk.entries() > size - out) {
      return broken(RingFault.HEAD_ALREADY_TAKEN);
    }
    int count = walk.entries();
    used[entry] = (long) walk.id() << 32;
    lists |= count > 1;
    writable |= into.writableBytes() > 0;
    entries[entry] = (char) count;
    entries[entry(after(position, count - 1, size), size)] = (char) count;
    went(after(position, count, size), 1, count);
    return TAKEN;
  }

  private void went(int to, int many, int count) {
    taken += many;
    next = to;
    out += count;
    ready = Math.max(0, ready - many);
    if (ready == 0) {
      seen = to;
    }
    held = false;
  }

  @Override
  public int take(Burst into, int max, boolean write) {
    if (fault != RingFault.NONE || original != null) {
      return 0;
    }
    int position = next;
    int begin = entry(position, size);
    // Not beyond the ring's end, where the flags change; the next call goes on there.
    int most = Math.min(Math.min(max, into.most()), Math.min(size - out, size - begin));
    long wanted = PackedRing.available(position, size) | (write ? PackedRing.WRITE : 0);
    writable |= write;
    MemorySegment table = desc;
    int count = 0;
    // All flags before any address: their cache misses overlap.
    while (count < most) {
      long word = table.get(U64, (long) (begin + count) * DESC_BYTES + 8);
      if ((word & PackedRing.KIND) != wanted || (int) word <= 0) {
        break;
      }
      into.length[count] = (int) word;
      used[begin + count] = word & PackedRing.ID;
      count++;
    }
    VarHandle.acquireFence();
    int done = 0;
    while (done < count) {
      int entry = begin + done;
      long address = table.get(U64, (long) entry * DESC_BYTES);
      long there = memory.direct(address, into.length[done], write);
      if (there == 0) {
        break;
      }
      into.head[done] = entry;
      into.address[done] = there;
      entries[entry] = 1;
      done++;
    }
    if (done > 0) {
      went(after(position, done, size), done, done);
    }
    return done;
  }

  private int broken(RingFault why) {
    fault = why;
    ready = 0;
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

  /// To know that there are chains is to have read them.
  @Override
  public void prefetch(int count) {}

  @Override
  public void preview(int count, Chain into) {
    int many = available();
    int position = next;
    int left = count;
    for (int i = 0; i < many && left > 0; i++) {
      int entry = entry(position, size);
      if (read(entry, word(entry), into) == BROKEN) {
        // For next() to find, when its turn comes.
        return;
      }
      position = after(position, walk.entries(), size);
      left -= into.descriptors();
    }
  }

  @Override
  public void suspend() {
    suspended = true;
  }

  @Override
  public void resume(RingAreas ring) {
    if (!(ring instanceof PackedRing packed) || ring.size() != size) {
      throw new IllegalArgumentException(ring + " instead of a packed ring of " + size);
    }
    desc = packed.desc();
    original = packed.original();
    calls.move(packed);
    walk.move(packed);
    suspended = false;
    giveBack();
  }

  /// Looks at the entries from `seen` on, as far as they can be the driver's.
  private void look() {
    if (fault != RingFault.NONE) {
      return;
    }
    int position = seen;
    int room = size - out - distance(next, position, size);
    while (room > 0) {
      long word = word(entry(position, size));
      if (!offered(word, position)) {
        break;
      }
      int count = 1;
      if ((word & PackedRing.NEXT) == 0 && original == null) {
        count += singles(position, room);
        ready += count - 1;
      }
      while ((word & PackedRing.NEXT) != 0 && count < room) {
        word = word(entry(after(position, count, size), size));
        count++;
      }
      position = after(position, count, size);
      room -= count;
      ready++;
    }
    seen = position;
  }

  /// Counts the offered chains of one entry that directly follow a position, up to the ring's end.
  ///
  /// @param room entries that can be the driver's, from that position on
  private int singles(int position, int room) {
    int begin = entry(position, size) + 1;
    int end = Math.min(begin - 1 + room, size);
    long wanted = PackedRing.available(position, size);
    MemorySegment table = desc;
    int at = begin;
    while (at < end
        && (table.get(U64, (long) at * DESC_BYTES + 8)
                & (PackedRing.AVAIL | PackedRing.USED | PackedRing.NEXT))
            == wanted) {
      at++;
    }
    return at - begin;
  }

  @Override
  public int available() {
    look();
    return ready;
  }

  @Override
  public int ready() {
    return ready;
  }

  @Override
  public int outstanding() {
    return taken - givenBack;
  }

  @Override
  public void rewind(int count) {
    Objects.checkFromIndexSize(0, count, outstanding());
    for (int i = 0; i < count; i++) {
      int last = entry(after(next, 2 * size - 1, size), size);
      next = after(next, 2 * size - entries[last], size);
      assert (used[entry(next, size)] & DONE) == 0 : "rewind of a completed chain";
      out -= entries[last];
      taken--;
    }
    if (fault == RingFault.NONE) {
      ready += count;
    } else {
      seen = next;
    }
  }

  @Override
  public void complete(int head, int bytes) {
    Objects.checkIndex(head, size);
    Lengths.check(bytes);
    done(head, bytes);
    if (!suspended && head == entry(oldest, size)) {
      giveBack();
    }
  }

  @Override
  public void complete(Burst burst, int count) {
    Objects.checkFromIndexSize(0, count, burst.most());
    int begin = entry(oldest, size);
    int most = suspended ? 0 : Math.min(count, size - begin);
    int i = 0;
    // Nearly always the oldest ones, in order, each in one entry.
    while (i < most && burst.head[i] == begin + i && entries[begin + i] == 1) {
      done(begin + i, burst.length[i]);
      i++;
    }
    givenBack += i;
    oldest = after(oldest, i, size);
    for (; i < count; i++) {
      done(burst.head[i], burst.length[i]);
    }
    if (!suspended) {
      giveBack();
    }
  }

  private void done(int entry, int bytes) {
    long word = used[entry];
    assert (word & DONE) == 0 : "entry " + entry + " completed twice";
    used[entry] = DONE | (bytes > 0 ? (word & PackedRing.ID) | PackedRing.WRITE | bytes : word);
  }

  /// Passes over the chains that are done, up to the first that is not.
  private void giveBack() {
    int position = oldest;
    int entry = entry(position, size);
    int left = taken - givenBack;
    while (left > 0 && (used[entry] & DONE) != 0) {
      left--;
      position = after(position, entries[entry], size);
      entry = entry(position, size);
    }
    givenBack = taken - left;
    oldest = position;
  }

  @Override
  public void publish() {
    int begin = published;
    int count = distance(begin, oldest, size);
    if (count == 0) {
      return;
    }
    int head = entry(begin, size);
    long first = used[head];
    if (inOrder && !writable) {
      int last = after(begin, count - 1, size);
      first = used[entry(after(last, 2 * size + 1 - entries[entry(last, size)], size), size)];
    }
    boolean others = marksSkipped || !inOrder || writable;
    if (others && (lists || original != null)) {
      publishEach(begin);
    } else if (others) {
      int here = Math.min(count, size - head);
      publish(head + 1, head + here, PackedRing.used(begin, size));
      publish(0, count - here, PackedRing.used(after(begin, here, size), size));
    }
    out -= count;
    published = oldest;
    lists &= out > 0;
    writable &= out > 0;
    // Release: what was written to buffers and later entries comes before the first entry's flags.
    VarHandle.releaseFence();
    desc.set(U64, (long) head * DESC_BYTES + 8, shown(first, PackedRing.used(begin, size)));
    show(head);
  }

  /// Writes the used descriptors of chains of one entry each.
  private void publish(int from, int to, long lap) {
    MemorySegment table = desc;
    for (int i = from; i < to; i++) {
      table.set(U64, (long) i * DESC_BYTES + 8, shown(used[i], lap));
    }
  }

  private static long shown(long word, long lap) {
    return (word & ~DONE) | lap;
  }

  /// Writes the entries behind `begin`, each with the used descriptor of its chain.
  private void publishEach(int begin) {
    int at = begin;
    while (at != oldest) {
      int head = entry(at, size);
      for (int i = 0; i < entries[head]; i++) {
        if (at != begin && (i == 0 || marksSkipped)) {
          int entry = entry(at, size);
          desc.set(
              U64, (long) entry * DESC_BYTES + 8, shown(used[head], PackedRing.used(at, size)));
          show(entry);
        }
        at = after(at, 1, size);
      }
    }
  }

  private void show(int entry) {
    if (original != null) {
      original.show(entry);
    }
  }

  @Override
  public boolean callNeeded() {
    return calls.needed(published);
  }

  @Override
  public boolean arm() {
    calls.ask(next);
    return !held && fault == RingFault.NONE && out < size && offered(word(entry(next, size)), next);
  }

  @Override
  public boolean armForMore() {
    int before = seen;
    calls.ask(before);
    look();
    return seen != before;
  }

  @Override
  public void disarm() {
    calls.askNot();
  }

  @Override
  public int base() {
    return PackedRing.encodePosition(oldest, size);
  }

  @Override
  public int position() {
    return PackedRing.encodePosition(next, size);
  }
}
