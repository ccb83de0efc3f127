package braid.tck.device;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A packed virtqueue (VIRTIO 2.8): one ring of descriptors, an area of the driver's and one of the
/// device's. A position is an index with the wrap counter in bit 15.
final class PackedDeviceRing extends DeviceRing {
  private static final int AVAIL = 1 << 7;
  private static final int USED = 1 << 15;
  private static final int WRAP = 1 << 15;

  private final MemorySegment ring;
  private final MemorySegment driver;
  private final MemorySegment device;
  private int taken;
  private int given;

  PackedDeviceRing(
      Terms terms, MemorySegment ring, MemorySegment driver, MemorySegment device, long base) {
    super(terms);
    this.ring = ring;
    this.driver = driver;
    this.device = device;
    this.taken = (int) base & 0xffff;
    this.given = (int) (base >>> 16) & 0xffff;
    Breach.unless((taken & ~WRAP) < size && (given & ~WRAP) < size, "a position beyond the ring");
    events.opened(size, true, taken, given);
  }

  private int advance(int position, int by) {
    int index = (position & ~WRAP) + by;
    int wrap = position & WRAP;
    return index < size ? index | wrap : index - size | (wrap ^ WRAP);
  }

  private boolean isAvailable(int position) {
    int flags = u16(ring, 16L * (position & ~WRAP) + 14);
    boolean wrap = (position & WRAP) != 0;
    return (flags & AVAIL) != 0 == wrap && (flags & USED) != 0 != wrap;
  }

  private static Descriptor read(MemorySegment from, long at) {
    int id = from.get(ValueLayout.JAVA_SHORT_UNALIGNED, at + 12) & 0xffff;
    int flags = from.get(ValueLayout.JAVA_SHORT_UNALIGNED, at + 14) & 0xffff;
    return Descriptor.read(from, at).with(flags, id);
  }

  @Override
  boolean waiting() {
    return isAvailable(taken);
  }

  @Override
  int backlog() {
    int count = 0;
    for (int at = taken; count < size && isAvailable(at); at = advance(at, 1)) {
      if (!remembers(at & ~WRAP)) {
        Descriptor offered = read(ring, 16L * (at & ~WRAP));
        remember(at & ~WRAP, offered);
        noteOffer(offered, at);
      }
      count++;
    }
    return count;
  }

  @Override
  int offered() {
    return advance(taken, backlog());
  }

  @Override
  @Nullable Chain next() {
    if (!isAvailable(taken)) {
      return null;
    }
    List<Descriptor> parts = new ArrayList<>();
    List<Entry> entries = new ArrayList<>();
    int position = taken;
    Descriptor part;
    do {
      int at = position;
      watch.must(
          DriverRule.LISTS_ARE_NO_LONGER_THAN_THE_QUEUE,
          entries.size() < size,
          () -> "a list longer than " + size);
      if (!entries.isEmpty()) {
        watch.must(
            DriverRule.A_LIST_IS_AVAILABLE_AS_A_WHOLE,
            isAvailable(at),
            () -> "descriptor " + (at & ~WRAP) + " is not");
      }
      part = read(ring, 16L * (position & ~WRAP));
      entries.add(new Entry(position & ~WRAP, part));
      if (!remembers(position & ~WRAP)) {
        noteOffer(part, position);
      }
      unchanged(DriverRule.DESCRIPTORS_IN_USE_ARE_NOT_CHANGED, entries.getLast());
      if (part.has(INDIRECT)) {
        watch.must(DriverRule.PACKED_TABLES_ARE_USED_WITH_THEIR_FEATURE, indirect, part::toString);
        boolean alone = entries.size() == 1 && !part.has(NEXT);
        watch.must(DriverRule.PACKED_TABLES_ARE_NOT_IN_LISTS, alone, entries::toString);
        table(part, parts);
      } else {
        parts.add(part);
      }
      position = advance(position, 1);
    } while (part.has(NEXT));
    Chain chain = new Chain(part.extra(), parts, entries.size(), taken, entries);
    check(
        chain,
        DriverRule.IN_A_LIST_WHAT_IS_WRITTEN_COMES_LAST,
        DriverRule.LISTS_ARE_NO_LONGER_THAN_THE_QUEUE);
    taken = position;
    return chain;
  }

  /// The last descriptor of a list has the buffer's id.
  private void noteOffer(Descriptor descriptor, int position) {
    if (!descriptor.has(NEXT)) {
      events.offered(descriptor.extra(), advance(position, 1));
    }
  }

  private void table(Descriptor reference, List<Descriptor> parts) {
    long count = reference.length() / 16;
    watch.must(
        DriverRule.ADDRESSES_LIE_IN_MEMORY,
        count > 0 && count <= size && reference.length() % 16 == 0,
        () -> "a table of " + reference.length() + " bytes");
    MemorySegment memory = buffer(reference.address(), reference.length());
    for (long i = 0; i < count; i++) {
      Descriptor part = read(memory, 16 * i);
      watch.see(
          DriverRule.PACKED_TABLES_HAVE_ONLY_WRITE_FLAGS,
          (part.flags() & ~WRITE) == 0,
          part::toString);
      parts.add(part.with(part.flags() & WRITE, 0));
    }
  }

  @Override
  void rewind(Chain chain) {
    taken = chain.position();
  }

  /// The first descriptor becomes visible last, and with it the others.
  @Override
  boolean give(List<Done> done) {
    int first = given;
    int position = given;
    List<Integer> positions = new ArrayList<>();
    for (Done each : done) {
      for (Entry entry : each.chain().entries()) {
        Descriptor now = read(ring, 16L * entry.index());
        watch.see(
            DriverRule.DESCRIPTORS_IN_USE_ARE_NOT_CHANGED,
            now.equals(entry.descriptor()),
            () -> entry + " became " + now);
      }
      positions.add(position);
      position = advance(position, each.chain().slots());
      events.used(each.chain().id(), position);
    }
    for (int i = done.size() - 1; i >= 0; i--) {
      long at = 16L * (positions.get(i) & ~WRAP);
      ring.set(ValueLayout.JAVA_INT, at + 8, (int) done.get(i).written());
      ring.set(ValueLayout.JAVA_SHORT, at + 12, (short) done.get(i).chain().id());
      boolean wrap = (positions.get(i) & WRAP) != 0;
      int flags = (wrap ? AVAIL | USED : 0) | (done.get(i).written() > 0 ? WRITE : 0);
      put(ring, at + 14, flags);
    }
    given = position;
    VarHandle.fullFence();
    return wanted(first);
  }

  @Override
  boolean giveBatch(List<Chain> chains) {
    int slots = chains.stream().mapToInt(Chain::slots).sum();
    Chain batch = new Chain(chains.getLast().id(), List.of(), slots, given, List.of());
    return give(List.of(new Done(batch, 0)));
  }

  private boolean wanted(int first) {
    int flags = u16(driver, 2);
    if (flags != 2 || !eventIndex) {
      return flags != 1;
    }
    int event = u16(driver, 0);
    int span = distance(first, given);
    return distance(first, event) < span;
  }

  private int distance(int from, int to) {
    int distance = (to & ~WRAP) - (from & ~WRAP);
    return (from & WRAP) == (to & WRAP) && distance >= 0 ? distance : distance + size;
  }

  @Override
  void wantKickAt(int position) {
    put(device, 0, position);
    put(device, 2, eventIndex && onlyEventIndex ? 2 : 0);
    VarHandle.fullFence();
  }

  @Override
  void wantKicks(boolean wanted) {
    if (wanted && onlyEventIndex) {
      wantKickAt(taken);
      return;
    }
    put(device, 2, wanted ? 0 : 1);
    VarHandle.fullFence();
  }

  @Override
  long base() {
    return taken | (long) given << 16;
  }
}
