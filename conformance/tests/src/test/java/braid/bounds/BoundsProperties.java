package braid.bounds;

import braid.fabric.ByteRing;
import braid.guest.DmaMemory;
import braid.host.memory.GuestAddresses;
import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.kernel.net.XdpRing;
import braid.kernel.net.XdpRings;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.PortCounters;
import braid.port.offload.Checksum;
import braid.virtio.ProtocolException;
import braid.virtio.ring.AddressSpace;
import braid.virtio.ring.Burst;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.IndirectScratch;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Calls the methods that docs/library.md lists under "Wrong offsets" with random arguments around
/// their limits. Each must accept the valid ones, refuse all others, and write only where it may.
///
/// The only argument is the seed. The first third of the rounds has no extreme values, so that code
/// without checks reports its violations before it crashes.
final class BoundsProperties {
  private static final int ROUNDS = 1500;
  private static final int PAGE = 4096;
  private static final int ENTRIES = 8;

  private final Verdicts verdicts = new Verdicts();
  private final Arena arena = Arena.global();
  private final MemorySegment memory = arena.allocate(3 * PAGE, 64);
  private final MemorySegment before = arena.allocate(3 * PAGE);
  private final long elsewhere = arena.allocate(PAGE).address();
  private final Random random;
  private boolean extremes;

  private BoundsProperties(long seed) {
    random = new Random(seed);
  }

  public static void main(String[] args) throws ProtocolException {
    boolean assertions =
        Stream.of(Frame.class, Chain.class, ByteRing.class).anyMatch(Class::desiredAssertionStatus);
    System.out.println("assertions: " + assertions);
    if (!new BoundsProperties(Long.parseLong(args[0])).hold()) {
      System.exit(1);
    }
    System.out.println("all properties hold");
  }

  private boolean hold() throws ProtocolException {
    MemFd file = MemFd.create("bounds", 4 * PAGE);
    Region region = Region.map(new Region.Place(0, PAGE, 0, 0), file.fd());
    GuestMemory guest = GuestMemory.of(List.of(region));
    for (int round = 0; round < ROUNDS; round++) {
      extremes = round > ROUNDS / 3;
      head();
      pieces();
      release();
      chainAndBurst();
      for (RingFormat format : RingFormat.values()) {
        driverQueue(format);
        deviceQueue(format, guest);
      }
      byteRing();
      guestMemory(guest, region);
      kernelMemory(file);
    }
    return verdicts.allHold();
  }

  /// A value near 0, near `limit`, between them, or at an end of `int`.
  private int around(int limit) {
    int near = random.nextInt(-9, 10);
    return switch (random.nextInt(extremes ? 5 : 3)) {
      case 0 -> near;
      case 1 -> limit + near;
      case 2 -> random.nextInt(limit + 1);
      case 3 -> Integer.MAX_VALUE + near;
      default -> random.nextInt();
    };
  }

  private static boolean within(long offset, long bytes, long limit) {
    return offset >= 0 && bytes >= 0 && offset + bytes <= limit;
  }

  /// A frame in the middle page of [#memory].
  private Frame frame(int headCapacity) {
    return new Frame(_ -> {}, memory.address() + PAGE, Frame.HEADER_BYTES + headCapacity, 4)
        .open(0);
  }

  private void head() {
    int capacity = random.nextInt(200);
    Frame frame = frame(capacity);
    frame.headLength(random.nextInt(capacity + 1));
    access(frame, "u8", 1, frame::u8);
    access(frame, "u16", 2, frame::u16);
    access(frame, "i32", 4, frame::i32);
    access(frame, "mac", 6, frame::mac);
    access(frame, "i64", 8, frame::i64);
    access(frame, "put8", 1, at -> frame.put8(at, -1));
    access(frame, "put16", 2, at -> frame.put16(at, -1));
    access(frame, "put32", 4, at -> frame.put32(at, -1));
    access(frame, "putMac", 6, at -> frame.putMac(at, -1));
    access(frame, "put64", 8, at -> frame.put64(at, -1));
    int start = around(frame.headLength());
    int offset = around(8);
    boolean inHead = start >= 0 && within(offset, start + 2L, frame.headLength());
    verdicts.falseUnless(
        inHead, "Checksum.complete", start, () -> Checksum.complete(frame, start, offset));
    int bytes = around(capacity);
    boolean fits = within(0, bytes, capacity);
    verdicts.throwsUnless(fits, "Frame.headLength", bytes, () -> frame.headLength(bytes));
    if (capacity >= Ethernet.HEADER_BYTES) {
      verdicts.throwsUnless(
          fits, "Ethernet.write", bytes, () -> Ethernet.write(frame, bytes, 1, 2, 3));
    }
  }

  private void access(Frame frame, String name, int width, IntConsumer call) {
    int at = around(frame.headCapacity());
    boolean valid = within(at, width, frame.headCapacity());
    String method = "Frame." + name;
    memory.fill((byte) 0);
    before.fill((byte) 0);
    verdicts.throwsUnless(valid, method, at, () -> call.accept(at));
    if (valid && name.startsWith("put")) {
      before.asSlice(PAGE + Frame.HEADER_BYTES + at, width).fill((byte) -1);
    }
    verdicts.require(memory.mismatch(before) < 0, method, "writes other bytes for " + at);
  }

  private void pieces() {
    Frame frame = frame(64);
    frame.headLength(32);
    frame.addPiece(elsewhere, 1000);
    frame.addPiece(elsewhere, 1000);
    int i = around(2);
    verdicts.throwsUnless(within(i, 1, 2), "Frame.pieceAddress", i, () -> frame.pieceAddress(i));
    verdicts.throwsUnless(within(i, 1, 2), "Frame.pieceLength", i, () -> frame.pieceLength(i));
    int capacity = random.nextInt(64);
    Frame other = new Frame(_ -> {}, elsewhere, Frame.HEADER_BYTES + capacity, 4).open(0);
    int own = around(32);
    boolean fits = within(0, own, Math.min(32, capacity));
    verdicts.throwsUnless(fits, "Frame.share", own, () -> other.share(frame, own));
    int bytes = around(100);
    boolean countable = within(64 + 2000, bytes, Integer.MAX_VALUE);
    verdicts.falseUnless(countable, "Frame.addPiece", bytes, () -> frame.addPiece(1, bytes));
  }

  private void release() {
    FramePool pool = new FramePool(memory.asSlice(0, FramePool.bytesFor(8, 64)), 64, 0);
    Frame[] taken = {pool.take(), pool.take(), pool.take(), pool.take(), pool.take()};
    Frame one = taken[4];
    boolean held = random.nextBoolean();
    if (!held) {
      one.release();
    }
    verdicts.throwsUnless(held, "Frame.release", "a frame", one::release);
    Frame[] batch = {taken[0], taken[random.nextInt(5)], taken[random.nextInt(5)]};
    boolean valid = Stream.of(batch).filter(Frame::held).distinct().count() == 3;
    verdicts.throwsUnless(valid, "Frame.release[]", "a batch", () -> Frame.release(batch, 0, 3));
    long out = Stream.of(taken).filter(Frame::held).count();
    verdicts.require(out == (valid ? 1 : 4), "Frame.release[]", "leaves " + out + " held");
    verdicts.require(pool.available() == 8 - out, "FramePool", "has lost count");
  }

  private void chainAndBurst() {
    Chain chain = new Chain(ENTRIES);
    chain.append(elsewhere, 1);
    int i = around(ENTRIES);
    verdicts.throwsUnless(i == 0, "Chain.address", i, () -> chain.address(i));
    verdicts.throwsUnless(i == 0, "Chain.length", i, () -> chain.length(i));
    int bytes = around(100);
    verdicts.throwsUnless(bytes >= 0, "Chain.append", bytes, () -> chain.append(1, bytes));
    Burst burst = new Burst(ENTRIES);
    boolean valid = within(i, 1, ENTRIES) && bytes >= 0;
    verdicts.throwsUnless(valid, "Burst.offer", bytes, () -> burst.offer(i, 0, 1, bytes));
    verdicts.throwsUnless(valid, "Burst.done", bytes, () -> burst.done(i, 0, bytes));
  }

  private RingAreas ring(RingFormat format) {
    return format.ring(ENTRIES, memory);
  }

  private void driverQueue(RingFormat format) {
    int bytes = around(100);
    offer(format, bytes >= 0, "addReadable", queue -> queue.addReadable(0, bytes, 0) >= 0);
    offer(format, bytes >= 0, "addWritable", queue -> queue.addWritable(0, bytes, 0) >= 0);
    int readable = random.nextBoolean() ? 1 : around(2);
    int writing = random.nextBoolean() ? 1 : around(2);
    boolean valid = within(readable, writing, 2) && (readable + writing < 2 || bytes >= 0);
    int[] lengths = {1, bytes};
    offer(format, valid, "add", queue -> queue.add(new long[2], lengths, readable, writing, 0) < 9);
    int count = around(4);
    offer(format, within(0, count, 4), "add(Burst)", q -> q.add(new Burst(4), count, true) < 9);
  }

  private void offer(RingFormat format, boolean valid, String name, Predicate<DriverQueue> call) {
    DriverQueue queue = format.driver(ring(format), 0, null);
    String method = format + " DriverQueue." + name;
    before.copyFrom(memory);
    verdicts.falseUnless(valid, method, "its arguments", () -> call.test(queue));
    boolean unchanged = queue.free() == ENTRIES && memory.mismatch(before) < 0;
    verdicts.require(valid || unchanged, method, "changes the ring although it refuses");
  }

  /// A device that has taken all chains of its ring.
  private DeviceQueue busyDevice(RingFormat format, GuestMemory guest, Burst taken) {
    DriverQueue driver = format.driver(ring(format), 0, null);
    DeviceQueue device =
        format.device(ring(format), 0, guest, format.firstBase, new IndirectScratch());
    for (int i = 0; i < ENTRIES; i++) {
      driver.addWritable(0, 100, i);
    }
    driver.publish();
    verdicts.require(device.take(taken, ENTRIES, true) == ENTRIES, "take", "takes too few");
    return device;
  }

  private void deviceQueue(RingFormat format, GuestMemory guest) {
    Burst taken = new Burst(ENTRIES);
    String name = format + " DeviceQueue.";
    int n = around(ENTRIES);
    int bytes = around(100);
    boolean counts = within(0, n, ENTRIES);
    DeviceQueue first = busyDevice(format, guest, taken);
    verdicts.throwsUnless(counts, name + "rewind", n, () -> first.rewind(n));
    DeviceQueue second = busyDevice(format, guest, taken);
    verdicts.throwsUnless(counts, name + "complete(Burst)", n, () -> second.complete(taken, n));
    DeviceQueue third = busyDevice(format, guest, taken);
    boolean valid = within(n, 1, ENTRIES) && bytes >= 0;
    verdicts.throwsUnless(valid, name + "complete", bytes, () -> third.complete(n, bytes));
  }

  private ByteRing emptyByteRing() {
    return new ByteRing(memory.asSlice(PAGE, 64));
  }

  private void byteRing() {
    int at = around(64);
    int bytes = around(64);
    boolean fits = within(0, bytes, 64);
    verdicts.throwsUnless(fits, "ByteRing.put", bytes, () -> emptyByteRing().put(elsewhere, bytes));
    verdicts.throwsUnless(fits, "ByteRing.advance", bytes, () -> emptyByteRing().advance(bytes));
    verdicts.throwsUnless(fits, "ByteRing.consume", bytes, () -> emptyByteRing().consume(bytes));
    ByteRing ring = emptyByteRing();
    verdicts.throwsUnless(within(at, 4, 64), "ByteRing.getInt", at, () -> ring.getInt(at));
    verdicts.throwsUnless(within(at, 8, 64), "ByteRing.getLong", at, () -> ring.getLong(at));
    verdicts.throwsUnless(
        within(at, bytes, 64), "ByteRing.copy", bytes, () -> ring.copy(at, elsewhere, bytes));
  }

  private void guestMemory(GuestMemory guest, Region region) {
    int at = around(PAGE);
    int bytes = around(16) | 1;
    boolean valid = within(at, bytes, PAGE);
    GuestAddresses addresses =
        new GuestAddresses(() -> 0, new PortCounters(), new Chain(1), (_, _) -> {});
    addresses.memory(guest);
    for (AddressSpace space : List.of(guest, addresses)) {
      String name = space.getClass().getSimpleName();
      verdicts.falseUnless(
          valid, name + ".direct", bytes, () -> space.direct(at, bytes, true) != 0);
      verdicts.falseUnless(
          valid,
          name + ".translate",
          bytes,
          () -> space.translate(at, bytes, true, new Chain(1)) == AddressSpace.OK);
    }
    verdicts.throwsUnless(valid, "Region.bringIn", at, () -> region.bringIn(at, bytes));
  }

  private void kernelMemory(MemFd file) {
    int i = around(ENTRIES);
    try (Arena own = Arena.ofConfined();
        Mapping window = Mapping.window(ENTRIES * PAGE);
        DmaMemory dma = DmaMemory.shared(PAGE)) {
      XdpRing ring = XdpRings.writer(own, ENTRIES);
      verdicts.throwsUnless(within(i, 1, ENTRIES), "XdpRing.entry", i, () -> ring.entry(i));
      verdicts.throwsUnless(within(0, i, ENTRIES), "XdpRing.pass", i, () -> ring.pass(i));
      verdicts.throwsUnless(
          within(i, 1, ENTRIES),
          "Mapping.show",
          i,
          () -> window.show((long) i * PAGE, file.fd(), 0, PAGE));
      int size = (int) dma.left();
      int at = around(size);
      int bytes = around(size);
      long start = dma.memory().address();
      verdicts.falseUnless(
          within(at, bytes, size),
          "DmaMemory.contains",
          bytes,
          () -> dma.contains(start + at, bytes));
      verdicts.throwsUnless(
          within(0, bytes, size), "DmaMemory.take", bytes, () -> dma.take(bytes, 1));
    }
  }
}
