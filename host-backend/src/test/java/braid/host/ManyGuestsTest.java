package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.EventFd;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.port.Memory;
import braid.port.pipe.Echo;
import braid.virtio.ring.SplitRing;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.VhostUserCodec;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a guest costs, with as many as a host has; and what becomes of one too many.
@Timeout(300)
@Tag("extended")
class ManyGuestsTest {
  private static final int GUESTS = 256;

  /// The heap that `braid` starts with.
  private static final long HEAP = 96 << 20;

  private final TestNode node = new TestNode(4096);
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
    node.close();
  }

  /// A front-end that starts a receive and a transmit ring over a small file and offers frames.
  private final class Small implements AutoCloseable {
    private final UnixSocket socket;
    private final int size;
    private final MemFd file;
    private final Mapping map;
    private final EventFd kick = EventFd.create();
    private final EventFd call = EventFd.create();
    private final Arena arena = Arena.ofShared();

    Small(VhostNetDevice device, int size) {
      this.size = size;
      socket =
          UnixSocket.connect(node.socket(device))
              .timeouts(Duration.ofSeconds(30), Duration.ofSeconds(30));
      file = MemFd.createUnsealed("small", 2 * span() + 8192);
      map = file.map();
    }

    private long span() {
      return (SplitRing.bytes(size) + 4095) & -4096;
    }

    private void send(FrontendMessage message, braid.kernel.Fd... fds) {
      byte[] bytes = VhostUserCodec.encode(message, false);
      MemorySegment out = arena.allocate(bytes.length);
      MemorySegment.copy(bytes, 0, out, ValueLayout.JAVA_BYTE, 0, bytes.length);
      socket.send(out, List.of(fds));
    }

    void start() {
      send(new SetOwner());
      send(new SetFeatures(1L << 32 | 1L << 28 | 1L << 15));
      long bytes = map.segment().byteSize();
      send(new SetMemTable(List.of(new MemoryRegion(0, bytes, 0x7000_0000L, 0))), file.fd());
      for (int i = 0; i < 2; i++) {
        long at = 0x7000_0000L + i * span();
        send(new SetVringNum(i, size));
        send(new SetVringBase(i, 0));
        long avail = at + SplitRing.availOffset(size);
        send(new SetVringAddr(i, 0, at, at + SplitRing.usedOffset(size), avail, 0));
        send(new SetVringCall(i, true), call.fd());
        send(new SetVringKick(i, true), kick.fd());
      }
    }

    /// Transmits `count` frames of 200 bytes, all the same, and offers buffers for what comes back.
    void transmit(int count) {
      offer(0, count, 2 * span() + 4096, 2048 | (long) SplitRing.DESC_WRITE << 32);
      offer(1, count, 2 * span(), 212);
      kick.signal();
    }

    private void offer(int index, int count, long address, long rest) {
      long ring = map.address() + index * span();
      long avail = ring + SplitRing.availOffset(size);
      for (int i = 0; i < count; i++) {
        Memory.putLong(ring + 16L * i, address);
        Memory.putLong(ring + 16L * i + 8, rest);
        Memory.putShort(avail + 4 + 2L * i, (short) i);
      }
      Memory.putShort(avail + 2, (short) count);
    }

    int used() {
      return Memory.getShort(map.address() + span() + SplitRing.usedOffset(size) + 2) & 0xffff;
    }

    boolean gone() {
      return socket.receive(arena.allocate(1), new ArrayList<>()) == UnixSocket.END;
    }

    @Override
    public void close() {
      socket.close();
      map.close();
      file.close();
      kick.close();
      call.close();
      arena.close();
    }
  }

  private static long heap() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      System.gc();
      least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }
    return least;
  }

  /// What [Arena#allocate] took.
  private static long outside() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(each -> each.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }

  private static int descriptors() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return (int) all.count();
    }
  }

  private static int threads() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }

  @Test
  void aGuestWithRingsOf1024CostsAFractionOf2MegabytesAndTheHeapHolds256() throws Exception {
    GuestPool pool = new GuestPool(HEAP);
    guest(pool, 0, 1024);
    long heap = heap();
    long outside = outside();
    int descriptors = descriptors();
    int threads = threads();
    List<Small> guests = new ArrayList<>();
    for (int i = 1; i <= GUESTS; i++) {
      guests.add(guest(pool, i, 1024));
    }
    guests.forEach(each -> each.transmit(1024));
    VhostUserSessionTest.until(
        "all frames went through", () -> guests.stream().allMatch(each -> each.used() == 1024));
    long heapEach = (heap() - heap) / GUESTS;
    long outsideEach = (outside() - outside) / GUESTS;
    int descriptorsEach = (descriptors() - descriptors) / GUESTS;
    int threadsEach = (threads() - threads) / GUESTS;
    System.out.printf(
        "a guest: %,d bytes of heap, %,d outside, %d descriptors with its front-end, %d threads%n",
        heapEach, outsideEach, descriptorsEach, threadsEach);
    assertThat(heapEach + outsideEach).isLessThan(2 << 20);
    // With room for everything else that a node has.
    assertThat(GUESTS * heapEach).isLessThan(HEAP / 2);
    assertThat(heapEach).as("what is reserved").isLessThan(node.worker.call(pool::reserved) / 257);
    assertThat(threadsEach).as("control thread, outpost").isLessThanOrEqualTo(2);
    assertThat(descriptorsEach).isLessThanOrEqualTo(14);
  }

  @Test
  void twoGuestsWithTheLargestRingsFit() throws Exception {
    GuestPool pool = new GuestPool(HEAP);
    List<Small> guests = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      guests.add(guest(pool, i, 32_768));
    }
    guests.forEach(each -> each.transmit(32_768));
    VhostUserSessionTest.until(
        "all frames went through", () -> guests.stream().allMatch(each -> each.used() == 32_768));
    assertThat(node.worker.call(() -> pool.frames().made())).isLessThan(1024);
  }

  @Test
  void aGuestTooManyIsRefusedWithAReasonAndTheOthersGoOn() throws Exception {
    GuestPool pool = new GuestPool(2 << 20);
    Small first = guest(pool, 0, 1024);
    VhostUserEndpoint refused = null;
    for (int i = 1; i < 12; i++) {
      VhostNetDevice device = port(pool, i);
      VhostUserEndpoint server = node.serve(device, false);
      Small next = new Small(device, 1024);
      open.add(0, next);
      try {
        next.start();
      } catch (braid.kernel.LinuxException _) {
        // It hung up meanwhile.
      }
      VhostUserSessionTest.until(
          "served or refused",
          () ->
              VhostUserSessionTest.count(server, "refused_no_memory") > 0
                  || node.worker.call(() -> device.started(1)));
      if (VhostUserSessionTest.count(server, "refused_no_memory") > 0) {
        assertThat(next.gone()).isTrue();
        refused = server;
        break;
      }
    }
    assertThat(refused).as("some guest is one too many").isNotNull();
    assertThat(VhostUserSessionTest.count(refused, "protocol_errors")).isZero();
    first.transmit(1024);
    VhostUserSessionTest.until("the first is served", () -> first.used() == 1024);
    long full = node.worker.call(pool::reserved);
    first.close();
    open.remove(first);
    VhostUserSessionTest.until(
        "a guest that goes makes room", () -> node.worker.call(pool::reserved) < full);
    assertThat(node.worker.failure()).isNull();
  }

  @Test
  void aSessionGivesBackWhatItReserved() throws Exception {
    GuestPool pool = new GuestPool(HEAP);
    for (int i = 0; i < 60; i++) {
      Small small = new Small(once(pool, i), 32_768);
      small.start();
      small.transmit(100);
      VhostUserSessionTest.until("served", () -> small.used() == 100);
      small.close();
    }
    VhostUserSessionTest.until("all is free", () -> node.worker.call(pool::reserved) == 0);
    assertThat(node.worker.call(() -> pool.frames().out())).isZero();
  }

  private VhostNetDevice shared;

  private VhostNetDevice once(GuestPool pool, int i) {
    if (i == 0) {
      shared = port(pool, 0);
      node.serve(shared, false);
    }
    return shared;
  }

  private VhostNetDevice port(GuestPool pool, int i) {
    VhostNetDevice device = new VhostNetDevice("g" + i, Clock.SYSTEM, node.ring, pool, 1);
    node.worker.run(() -> node.worker.add(new Echo(device.pair(0))));
    return device;
  }

  /// A guest that is served.
  private Small guest(GuestPool pool, int i, int size) {
    VhostNetDevice device = port(pool, i);
    node.serve(device, false);
    Small small = new Small(device, size);
    open.add(0, small);
    small.start();
    VhostUserSessionTest.until("served", () -> node.worker.call(() -> device.started(1)));
    return small;
  }
}
