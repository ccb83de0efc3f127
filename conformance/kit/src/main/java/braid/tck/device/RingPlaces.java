package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.MessageSocket;
import braid.tck.wire.PayloadBytes;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;

/// Finds the memory of rings and buffers for a session, and asks the front-end for translations
/// that are missing. Used with the session's lock held.
final class RingPlaces {
  private static final long PAGE = 4096;

  /// A miss is repeated no sooner, because a busy front-end does not read its channel.
  private static final long REPEAT_NANOS = 100_000_000;

  /// How long a front-end that is not judged may take for a translation.
  private static final long UNJUDGED_MILLIS = 10_000;

  private final BackEnd session;

  RingPlaces(BackEnd session) {
    this.session = session;
  }

  boolean packed() {
    return (session.features & Bits.PACKED) != 0;
  }

  boolean platform() {
    return (session.features & Bits.ACCESS_PLATFORM) != 0;
  }

  /// SET_VRING_ADDR: 0 index u32 | 4 flags u32 | 8 descriptors u64 | 16 used u64 | 24 available u64
  /// | 32 log u64. Without an IOMMU a wrong place shows at once.
  void address(QueueSide queue, ByteBuffer data) {
    queue.forget();
    queue.descriptors = data.getLong(8);
    queue.used = data.getLong(16);
    queue.available = data.getLong(24);
    queue.logsUsed = (data.getInt(4) & 1) != 0;
    session.watch.must(
        packed() ? DriverRule.PACKED_RINGS_ARE_ALIGNED : DriverRule.SPLIT_RINGS_ARE_ALIGNED,
        queue.descriptors % 16 == 0
            && queue.used % 4 == 0
            && queue.available % (packed() ? 4 : 2) == 0,
        () -> "0x%x, 0x%x, 0x%x".formatted(queue.descriptors, queue.used, queue.available));
    if (!platform()) {
      parts(queue);
    }
    queue.addressed = true;
  }

  private List<MemorySegment> parts(QueueSide queue) {
    long size = queue.size;
    return List.of(
        ring(queue.descriptors, 16 * size),
        ring(queue.available, packed() ? 4 : 6 + 2 * size),
        ring(queue.used, packed() ? 4 : 6 + 8 * size));
  }

  /// A part of a ring.
  MemorySegment ring(long address, long length) {
    return platform() ? translated(address, length, true) : session.memory.byUser(address, length);
  }

  /// A part of a buffer, for reading.
  MemorySegment buffer(long address, long length) {
    return buffer(address, length, false);
  }

  private MemorySegment buffer(long address, long length, boolean writes) {
    if (platform()) {
      return translated(address, length, writes);
    }
    try {
      MemorySegment memory = session.memory.byGuest(address, length);
      session.watch.see(DriverRule.ADDRESSES_LIE_IN_MEMORY, true, () -> "");
      return memory;
    } catch (Breach e) {
      session.watch.see(DriverRule.ADDRESSES_LIE_IN_MEMORY, false, e::toString);
      throw e;
    }
  }

  /// Takes a part of a buffer that lies together.
  @FunctionalInterface
  interface Piece {
    /// Takes one.
    ///
    /// @param offset in the buffer
    void take(MemorySegment memory, int offset);
  }

  /// How many bytes from this address on surely lie in one piece.
  private long together(long address) {
    return platform() ? PAGE - (address & (PAGE - 1)) : session.memory.restOfRegion(address);
  }

  /// An indirect table, which is copied if it lies in several pieces.
  private MemorySegment table(long address, long length) {
    if (length <= together(address)) {
      return buffer(address, length);
    }
    MemorySegment copy = MemorySegment.ofArray(new long[(int) Math.ceilDiv(length, Long.BYTES)]);
    pieces(address, (int) length, false, (from, offset) -> copy.asSlice(offset).copyFrom(from));
    return copy;
  }

  /// Goes through a buffer, which may span regions, or pages that an IOMMU has scattered.
  void pieces(long address, int length, boolean writes, Piece piece) {
    int done = 0;
    do {
      long at = address + done;
      int part = (int) Math.min(together(at), length - done);
      piece.take(buffer(at, part, writes), done);
      done += part;
    } while (done < length);
  }

  private MemorySegment translated(long address, long length, boolean writes) {
    long millis = session.conduct.judges ? session.conduct.kickMillis : UNJUDGED_MILLIS;
    long deadline = System.nanoTime() + millis * 1_000_000;
    long missing = session.memory.missing(address, length);
    while (missing >= 0) {
      Breach.unless(System.nanoTime() < deadline, "a translation that never comes");
      ask(missing, writes);
      missing = session.memory.missing(address, length);
    }
    return session.memory.byIova(address, length);
  }

  /// Asks the front-end for a translation, and lets its answer in.
  private void ask(long page, boolean writes) {
    // A guest may map what it sends for reading only.
    int access = writes ? 3 : 1;
    MessageSocket channel = Breach.missing(session.channel, "no channel to ask for a translation");
    byte[] miss = new PayloadBytes().u64(page).u64(0).u64(0).u64(access | 1 << 8).done();
    Breach.unless(channel.send(1, miss), "a channel that is closed");
    try {
      long start = System.nanoTime();
      while (session.memory.missing(page, 1) >= 0 && System.nanoTime() - start < REPEAT_NANOS) {
        session.wait(20);
      }
    } catch (InterruptedException e) {
      throw new Breach("interrupted");
    }
  }

  /// The ring of a queue that has started.
  DeviceRing open(QueueSide queue) {
    DeviceRing ring = queue.ring;
    if (ring == null) {
      List<MemorySegment> parts = parts(queue);
      DeviceRing.Terms terms =
          new DeviceRing.Terms(
              queue.size,
              (session.features & Bits.EVENT_IDX) != 0,
              (session.features & Bits.INDIRECT) != 0,
              (session.features & Bits.IN_ORDER) != 0,
              session.watch,
              queue.events,
              this::table);
      ring =
          packed()
              ? new PackedDeviceRing(terms, parts.get(0), parts.get(1), parts.get(2), queue.base)
              : new SplitDeviceRing(
                  terms, parts.get(0), parts.get(1), parts.get(2), (int) queue.base);
      queue.ring = ring;
      if (!session.ran) {
        session.resumed =
            packed()
                ? queue.base != 0x8000_8000L
                : (queue.base != 0 || DeviceRing.u16(parts.get(2), 2) != 0);
        session.ran = true;
      }
      ring.wantKicks(true);
    }
    return ring;
  }
}
