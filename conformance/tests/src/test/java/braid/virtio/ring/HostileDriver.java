package braid.virtio.ring;

import braid.virtio.Feature;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// A driver that writes anything into its ring, and a device half that works on it all the same.
///
/// ```
/// input   0 u8 settings: 1 EVENT_IDX, 2 INDIRECT, 4 buffers in pieces of 64 bytes
///         1 u8 base     2 the ring and, behind it, room for indirect tables, 512 bytes
///         then steps, each u8 what, u8 with what
/// ```
/// **What must hold**: no exception; every piece of a chain in the guest's memory; no chain twice,
/// nor more of them than the ring has entries; what was taken is given back once, in order; a
/// broken ring stays broken; the device never writes what is the driver's.
final class HostileDriver {
  private static final int SIZE = 8;
  private static final int IMAGE = 512;
  private static final GuardedMemory GUEST = new GuardedMemory();

  /// A chain that the device has.
  private static final class Taken {
    final int head;

    /// How many entries of a packed ring it has at least.
    final int entries;

    /// Bytes that the device may write.
    final int room;

    int written = -1;

    Taken(int head, int entries, long room) {
      this.head = head;
      this.entries = entries;
      this.room = (int) Math.min(SIZE, room);
    }
  }

  private final RingFormat format;
  private final ByteBuffer input;
  private final DeviceQueue device;
  private final RingAreas ring;

  /// A split ring's first two areas are the driver's; a packed ring belongs to both.
  private final MemorySegment drivers;

  private final byte[] image = new byte[IMAGE];
  private final List<Taken> taken = new ArrayList<>();
  private final Chain chain = new Chain(2);
  private final Burst burst = new Burst(4);
  private final boolean indirect;

  /// A later chain's descriptor may stand for one that was only read.
  private final boolean inOrder;

  private int usedIdx;

  private HostileDriver(RingFormat format, ByteBuffer input) {
    this.format = format;
    this.input = input;
    int settings = input.get();
    int base = input.get();
    indirect = (settings & 2) != 0;
    GUEST.border = (settings & 4) != 0 ? 64 : GuardedMemory.BYTES;
    input.get(image, 0, Math.min(IMAGE, input.remaining()));
    MemorySegment.copy(MemorySegment.ofArray(image), 0, GUEST.page, 0, IMAGE);
    ring = format.ring(SIZE, GUEST.page.asSlice(0, format.bytes(SIZE)));
    drivers = GUEST.page.asSlice(0, ring.deviceArea().address() - GUEST.page.address());
    inOrder = (settings & 8) != 0;
    long features =
        ((settings & 1) != 0 ? Feature.EVENT_IDX.mask() : 0)
            | (indirect ? Feature.INDIRECT_DESC.mask() : 0)
            | (inOrder ? Feature.IN_ORDER.mask() : 0);
    device =
        format.device(
            ring,
            features,
            GUEST,
            format == RingFormat.SPLIT ? base & 0xff : (base & (SIZE - 1)) | (base & 0x80) << 8,
            new IndirectScratch());
    usedIdx = split() ? SplitRing.u16Acquire(ring.deviceArea(), SplitRing.IDX) : 0;
  }

  /// Runs one input.
  static void run(RingFormat format, byte[] input) {
    if (input.length > 2) {
      new HostileDriver(format, ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN)).run();
    }
  }

  private boolean split() {
    return format == RingFormat.SPLIT;
  }

  private void run() {
    take();
    while (input.remaining() >= 2) {
      RingFault before = device.fault();
      step(input.get() & 7, input.get() & 0xff);
      require(before == RingFault.NONE || device.fault() == before, "a broken ring works again");
      require(device.outstanding() == taken.size(), "outstanding " + device.outstanding());
      int entries = taken.stream().mapToInt(one -> one.entries).sum();
      require(entries <= SIZE, "chains of " + entries + " entries");
    }
    for (int i = taken.size() - 1; i >= 0; i--) {
      complete(i, 1);
    }
    publish();
    require(device.outstanding() == 0, "chains are left");
    if (split()) {
      require(
          drivers.mismatch(MemorySegment.ofArray(image).asSlice(0, drivers.byteSize())) < 0,
          "the driver's part was written");
    }
  }

  private void step(int what, int with) {
    switch (what) {
      case 0 -> take();
      case 1 -> takeTogether(with);
      case 2 -> {
        complete(with & 7, 1 + (with >> 3 & 3));
        publish();
      }
      case 3 -> rewind(with & 7);
      case 4 -> {
        device.arm();
        device.armForMore();
      }
      case 5 -> {
        device.preview(with, chain);
        device.prefetch(device.ready());
        device.disarm();
      }
      case 6 -> write(with);
      default -> {
        device.suspend();
        complete(0, with & 7);
        device.resume(ring);
        publish();
      }
    }
  }

  private void take() {
    int result = device.next(chain);
    require((result == DeviceQueue.BROKEN) == (device.fault() != RingFault.NONE), "fault");
    if (result != DeviceQueue.TAKEN) {
      return;
    }
    require(chain.descriptors() <= SIZE, "a chain longer than the ring");
    long readable = 0;
    long all = 0;
    for (int i = 0; i < chain.pieces(); i++) {
      GUEST.check(chain.address(i), chain.length(i));
      all += chain.length(i);
      readable += i < chain.readablePieces() ? chain.length(i) : 0;
    }
    require(chain.readableBytes() == readable, "readable bytes");
    require(chain.writableBytes() == all - readable, "writable bytes");
    taken(chain.head(), split() || indirect ? 1 : chain.descriptors(), chain.writableBytes());
  }

  private void takeTogether(int with) {
    boolean write = (with & 8) != 0;
    int count = device.take(burst, with & 7, write);
    require(count <= burst.most() && count <= (with & 7), "too many");
    for (int i = 0; i < count; i++) {
      GUEST.check(burst.address(i), burst.length(i));
      taken(burst.head(i), 1, write ? burst.length(i) : 0);
    }
  }

  private void taken(int head, int entries, long room) {
    require(taken.stream().noneMatch(one -> one.head == head), "chain " + head + " came twice");
    taken.add(new Taken(head, entries, room));
  }

  /// Completes up to `count` chains from the `first` on, in whatever order that is.
  private void complete(int first, int count) {
    for (int i = first; i < Math.min(taken.size(), first + count); i++) {
      Taken one = taken.get(i);
      if (one.written < 0) {
        one.written = Math.min(i, one.room);
        device.complete(one.head, one.written);
      }
    }
  }

  /// What is done, up to the oldest that is not, has come back to the driver, in order.
  private void publish() {
    device.publish();
    device.callNeeded();
    while (!taken.isEmpty() && taken.getFirst().written >= 0) {
      Taken one = taken.removeFirst();
      if (split()) {
        int at = SplitRing.RING + SplitRing.USED_BYTES * (usedIdx & (SIZE - 1));
        usedIdx = (usedIdx + 1) & 0xffff;
        long entry = ring.deviceArea().get(SplitRing.U64_UNALIGNED, at);
        require(entry == ((long) one.written << 32 | one.head), "another chain came back");
      } else if (one.written > 0 || !inOrder) {
        long word = GUEST.page.get(SplitRing.U64, 16L * one.head + 8);
        long flags = word & (PackedRing.AVAIL | PackedRing.USED);
        require(flags == 0 || flags == (PackedRing.AVAIL | PackedRing.USED), "not used");
        require((int) word == one.written, "another length");
      }
    }
    if (split()) {
      int idx = SplitRing.u16Acquire(ring.deviceArea(), SplitRing.IDX);
      require(idx == usedIdx, "used index " + idx + " after " + usedIdx + " chains");
    }
  }

  private void rewind(int most) {
    int count = 0;
    while (count < Math.min(most, taken.size())
        && taken.get(taken.size() - 1 - count).written < 0) {
      count++;
    }
    device.rewind(count);
    taken.subList(taken.size() - count, taken.size()).clear();
  }

  /// The driver changes 16 bits of what is its own.
  private void write(int where) {
    int at = 2 * where;
    boolean its = !split() || at < drivers.byteSize() || at >= format.bytes(SIZE);
    if (its && input.remaining() >= 2) {
      short value = input.getShort();
      GUEST.page.set(SplitRing.U16, at, value);
      image[at] = (byte) value;
      image[at + 1] = (byte) (value >> 8);
    }
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }
}
