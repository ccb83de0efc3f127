package braid.tck.device;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A virtqueue as its device sees it. Each descriptor is read once.
abstract sealed class DeviceRing permits SplitDeviceRing, PackedDeviceRing {
  static final int NEXT = 1;
  static final int WRITE = 2;
  static final int INDIRECT = 4;

  /// A descriptor.
  record Descriptor(long address, long length, int flags, int extra) {
    static Descriptor read(MemorySegment table, long at) {
      MemorySegment copy = MemorySegment.ofArray(new byte[16]);
      copy.copyFrom(table.asSlice(at, 16));
      return new Descriptor(
          copy.get(ValueLayout.JAVA_LONG_UNALIGNED, 0),
          Integer.toUnsignedLong(copy.get(ValueLayout.JAVA_INT_UNALIGNED, 8)),
          0,
          0);
    }

    Descriptor with(int newFlags, int newExtra) {
      return new Descriptor(address, length, newFlags, newExtra);
    }

    boolean has(int flag) {
      return (flags & flag) != 0;
    }

    @Override
    public String toString() {
      return "%d %s bytes at 0x%x (flags 0x%x, next or id %d)"
          .formatted(length, has(WRITE) ? "writable" : "readable", address, flags, extra);
    }
  }

  /// A buffer that the driver offers.
  ///
  /// @param id       by which it goes back
  /// @param parts    in their order, tables resolved
  /// @param slots    descriptors that it takes in the ring
  /// @param position of the first in the ring
  /// @param entries  the ring's own descriptors, as they were read
  record Chain(int id, List<Descriptor> parts, int slots, int position, List<Entry> entries) {
    /// The same buffer, without the descriptors that are checked when it goes back.
    Chain unchecked() {
      return new Chain(id, parts, slots, position, List.of());
    }

    @Override
    public String toString() {
      int shown = Math.min(parts.size(), 4);
      return "buffer %d, which has %s%s"
          .formatted(
              id,
              parts.subList(0, shown),
              shown < parts.size() ? " of " + parts.size() + " descriptors" : "");
    }

    long writable() {
      return parts.stream().filter(part -> part.has(WRITE)).mapToLong(Descriptor::length).sum();
    }

    long readable() {
      return parts.stream().filter(part -> !part.has(WRITE)).mapToLong(Descriptor::length).sum();
    }
  }

  /// A descriptor of the ring.
  record Entry(int index, Descriptor descriptor) {
    @Override
    public String toString() {
      return "descriptor " + index + " with " + descriptor;
    }
  }

  /// What both sides have agreed on for a ring, and who looks at how the driver keeps to it.
  record Terms(
      int size,
      boolean eventIndex,
      boolean indirect,
      boolean inOrder,
      Watch watch,
      RingEvents events,
      Buffers at) {}

  /// A buffer that goes back.
  record Done(Chain chain, long written) {}

  final int size;
  final boolean eventIndex;
  final boolean indirect;
  final boolean inOrder;
  final Watch watch;
  final RingEvents events;
  private final Buffers buffers;

  /// Descriptors as they were when the device first saw them offered, by their index.
  private final @Nullable Descriptor[] firstSeen;

  /// See [Conduct#onlyEventIndex].
  boolean onlyEventIndex;

  /// Gives memory to a buffer's address.
  @FunctionalInterface
  interface Buffers {
    /// The memory.
    MemorySegment at(long address, long length);
  }

  DeviceRing(Terms terms) {
    size = terms.size;
    eventIndex = terms.eventIndex;
    indirect = terms.indirect;
    inOrder = terms.inOrder;
    watch = terms.watch;
    events = terms.events;
    buffers = terms.at;
    firstSeen = new Descriptor[size];
  }

  /// Notes an offered descriptor that the device does not take yet.
  final void remember(int index, Descriptor descriptor) {
    firstSeen[index] = descriptor;
  }

  final boolean remembers(int index) {
    return firstSeen[index] != null;
  }

  /// Checks that a descriptor has not changed while it waited in the ring.
  final void unchanged(DriverRule rule, Entry entry) {
    Descriptor before = firstSeen[entry.index];
    firstSeen[entry.index] = null;
    if (before != null) {
      watch.see(rule, before.equals(entry.descriptor), () -> before + " became " + entry);
    }
  }

  final MemorySegment buffer(long address, long length) {
    return buffers.at(address, length);
  }

  /// Takes the next buffer.
  ///
  /// @return null when there is none
  /// @throws Breach when the ring or the chain is not as it must be
  abstract @Nullable Chain next();

  /// Something is offered that was not taken yet.
  abstract boolean waiting();

  /// How many entries of the ring are offered and not taken yet.
  abstract int backlog();

  /// The position at which the driver will offer its next buffer.
  abstract int offered();

  /// Asks for a notification when the driver offers a buffer at this position.
  abstract void wantKickAt(int position);

  /// Gives buffers back with one used entry, as IN_ORDER allows. Nothing was written to them.
  ///
  /// @return the driver wants to be notified
  abstract boolean giveBatch(List<Chain> chains);

  /// Puts back what was taken last, so that it is next again.
  abstract void rewind(Chain chain);

  /// Gives buffers back; the driver sees them all at once.
  ///
  /// @return the driver wants to be notified
  abstract boolean give(List<Done> done);

  /// Whether the driver shall notify when it offers more. Afterwards the ring has to be looked at
  /// once more.
  abstract void wantKicks(boolean wanted);

  /// Where the device is, as GET_VRING_BASE tells it.
  abstract long base();

  /// What the device writes comes after what it reads, and a chain fits the queue.
  final void check(Chain chain, DriverRule order, DriverRule length) {
    boolean writes = false;
    boolean sorted = true;
    for (Descriptor part : chain.parts) {
      sorted &= part.has(WRITE) || !writes;
      writes |= part.has(WRITE);
    }
    if (!sorted || (writes && !chain.parts.getFirst().has(WRITE))) {
      watch.must(order, sorted, chain::toString);
    }
    watch.must(length, chain.parts.size() <= size, chain::toString);
  }

  /// Reads what the driver writes: what comes after in the program comes after.
  ///
  /// By plain access: when the driver takes its memory away, that ends as an error, but a volatile
  /// access ends the virtual machine.
  static int u16(MemorySegment memory, long at) {
    int value = Short.toUnsignedInt(memory.get(ValueLayout.JAVA_SHORT, at));
    VarHandle.acquireFence();
    return value;
  }

  /// Writes what the driver reads: what was written before comes before.
  static void put(MemorySegment memory, long at, int value) {
    VarHandle.releaseFence();
    memory.set(ValueLayout.JAVA_SHORT, at, (short) value);
  }
}
