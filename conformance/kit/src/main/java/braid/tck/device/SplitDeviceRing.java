package braid.tck.device;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A split virtqueue (VIRTIO 2.7): descriptors, available ring, used ring.
final class SplitDeviceRing extends DeviceRing {
  private final MemorySegment table;
  private final MemorySegment available;
  private final MemorySegment used;
  private final BitSet held = new BitSet();
  private int taken;
  private int seen;
  private int given;

  SplitDeviceRing(
      Terms terms, MemorySegment table, MemorySegment available, MemorySegment used, int base) {
    super(terms);
    this.table = table;
    this.available = available;
    this.used = used;
    this.taken = base;
    this.seen = base;
    this.given = u16(used, 2);
    events.opened(size, false, base, given);
    if (base == 0 && given == 0) {
      watch.see(
          DriverRule.THE_USED_RINGS_FLAGS_ARE_0_AT_FIRST,
          u16(used, 0) == 0,
          () -> "flags " + u16(used, 0));
    }
    if (!eventIndex) {
      // Means nothing without the feature, so it may be anything.
      put(used, 4 + 8L * size, 0x7777);
    }
  }

  private static Descriptor read(MemorySegment from, long at) {
    int flags = from.get(ValueLayout.JAVA_SHORT_UNALIGNED, at + 12) & 0xffff;
    int next = from.get(ValueLayout.JAVA_SHORT_UNALIGNED, at + 14) & 0xffff;
    return Descriptor.read(from, at).with(flags, next);
  }

  @Override
  boolean waiting() {
    return u16(available, 2) != taken;
  }

  @Override
  int offered() {
    return u16(available, 2);
  }

  @Override
  int backlog() {
    int shown = offered();
    int waiting = (shown - taken) & 0xffff;
    if (shown != seen) {
      int before = seen;
      boolean forward = ((shown - before) & 0xffff) < 0x8000 || size == 0x8000;
      watch.must(
          DriverRule.THE_AVAILABLE_INDEX_DOES_NOT_GO_BACK,
          forward,
          () -> "index " + shown + " after " + before);
      watch.must(
          DriverRule.BUFFERS_ARE_NOT_OFFERED_TWICE,
          waiting <= size,
          () -> "available index %d: %d buffers in a queue of %d".formatted(shown, waiting, size));
      look(shown);
    }
    return waiting;
  }

  @Override
  @Nullable Chain next() {
    if (backlog() == 0) {
      return null;
    }
    int flags = u16(available, 0);
    if (eventIndex) {
      watch.see(
          DriverRule.WITH_EVENT_IDX_AVAILABLE_FLAGS_ARE_0, flags == 0, () -> "flags " + flags);
    } else {
      watch.see(DriverRule.AVAILABLE_FLAGS_ARE_0_OR_1, flags <= 1, () -> "flags " + flags);
    }
    int head = u16(available, 4 + 2L * (taken % size));
    List<Entry> entries = new ArrayList<>();
    Chain chain = new Chain(head, walk(head, entries), 1, taken, entries);
    unchanged(DriverRule.BUFFERS_IN_USE_ARE_NOT_CHANGED, entries.getFirst());
    check(
        chain,
        DriverRule.WHAT_IS_WRITTEN_COMES_LAST,
        DriverRule.CHAINS_ARE_NO_LONGER_THAN_THE_QUEUE);
    watch.see(DriverRule.BUFFERS_HAVE_FEW_DESCRIPTORS, chain.parts().size() <= 64, chain::toString);
    watch.must(
        DriverRule.CHAINS_END, chain.readable() + chain.writable() <= 1L << 32, chain::toString);
    taken = (taken + 1) & 0xffff;
    return chain;
  }

  /// Looks at what is offered since the last time: none of it may be with us.
  private void look(int shown) {
    while (seen != shown) {
      int head = u16(available, 4 + 2L * (seen % size));
      events.offered(head, shown);
      watch.must(
          DriverRule.BUFFERS_ARE_NOT_OFFERED_TWICE,
          !held.get(head),
          () ->
              "descriptor %d is offered again while the device has it, among %d buffers in a queue of %d"
                  .formatted(head, held.cardinality(), size));
      held.set(head);
      if (head < size) {
        remember(head, read(table, 16L * head));
      }
      seen = (seen + 1) & 0xffff;
    }
  }

  private List<Descriptor> walk(int head, List<Entry> entries) {
    List<Descriptor> parts = new ArrayList<>();
    int index = head;
    boolean more = true;
    while (more) {
      int at = index;
      watch.must(
          DriverRule.ADDRESSES_LIE_IN_MEMORY, at < size, () -> "descriptor " + at + " of " + size);
      watch.must(DriverRule.CHAINS_END, entries.size() < size, () -> "a loop from " + head);
      Descriptor part = read(table, 16L * index);
      entries.add(new Entry(index, part));
      if (part.has(INDIRECT)) {
        watch.must(DriverRule.TABLES_ARE_USED_WITH_THEIR_FEATURE, indirect, part::toString);
        watch.must(DriverRule.A_TABLE_ENDS_ITS_CHAIN, !part.has(NEXT), part::toString);
        table(part, parts);
        more = false;
      } else {
        parts.add(part);
        more = part.has(NEXT);
        index = part.extra();
        if (more && inOrder) {
          watch.see(
              DriverRule.WITH_IN_ORDER_NEXT_IS_THE_NEXT,
              part.extra() == (at + 1) % size,
              () -> part.extra() + " after " + at);
        }
      }
    }
    return parts;
  }

  private void table(Descriptor reference, List<Descriptor> parts) {
    long count = reference.length() / 16;
    watch.must(
        DriverRule.ADDRESSES_LIE_IN_MEMORY,
        count > 0 && reference.length() % 16 == 0 && count <= 65_536,
        () -> "a table of " + reference.length() + " bytes");
    MemorySegment memory = buffer(reference.address(), reference.length());
    long index = 0;
    boolean more = true;
    while (more) {
      long at = index;
      watch.must(
          DriverRule.ADDRESSES_LIE_IN_MEMORY, at < count, () -> "entry " + at + " of " + count);
      watch.must(
          DriverRule.CHAINS_ARE_NO_LONGER_THAN_THE_QUEUE, parts.size() <= size, parts::toString);
      Descriptor part = read(memory, 16 * index);
      watch.must(DriverRule.TABLES_HOLD_NO_TABLES, !part.has(INDIRECT), part::toString);
      parts.add(part);
      more = part.has(NEXT);
      index = part.extra();
      if (more && inOrder) {
        watch.see(
            DriverRule.WITH_IN_ORDER_TABLES_ARE_FILLED_IN_ORDER,
            index == at + 1,
            () -> part.extra() + " after " + at);
      }
    }
  }

  @Override
  void rewind(Chain chain) {
    taken = chain.position();
  }

  @Override
  boolean give(List<Done> done) {
    int before = given;
    for (Done each : done) {
      held.clear(each.chain().id());
      for (Entry entry : each.chain().entries()) {
        Descriptor now = read(table, 16L * entry.index());
        watch.see(
            DriverRule.BUFFERS_IN_USE_ARE_NOT_CHANGED,
            now.equals(entry.descriptor()),
            () -> entry + " became " + now);
      }
      long at = 4 + 8L * (given % size);
      used.set(ValueLayout.JAVA_INT, at, each.chain().id());
      used.set(ValueLayout.JAVA_INT, at + 4, (int) each.written());
      given = (given + 1) & 0xffff;
      events.used(each.chain().id(), given);
    }
    return publish(before);
  }

  @Override
  boolean giveBatch(List<Chain> chains) {
    int before = given;
    chains.forEach(chain -> held.clear(chain.id()));
    used.set(ValueLayout.JAVA_LONG_UNALIGNED, 4 + 8L * (before % size), chains.getLast().id());
    given = (before + chains.size()) & 0xffff;
    chains.forEach(chain -> events.used(chain.id(), given));
    return publish(before);
  }

  private boolean publish(int before) {
    put(used, 2, given);
    VarHandle.fullFence();
    if (!eventIndex) {
      return (u16(available, 0) & 1) == 0;
    }
    int event = u16(available, 4 + 2L * size);
    return ((given - event - 1) & 0xffff) < ((given - before) & 0xffff);
  }

  @Override
  void wantKickAt(int position) {
    if (eventIndex) {
      put(used, 4 + 8L * size, position);
    }
    put(used, 0, eventIndex && onlyEventIndex && given != 0 ? 1 : 0);
    VarHandle.fullFence();
  }

  @Override
  void wantKicks(boolean wanted) {
    if (eventIndex) {
      put(used, 0, onlyEventIndex && given != 0 ? 1 : 0);
      put(used, 4 + 8L * size, wanted ? taken : taken - 1);
    } else {
      put(used, 0, wanted ? 0 : 1);
    }
    VarHandle.fullFence();
  }

  @Override
  long base() {
    return taken;
  }
}
