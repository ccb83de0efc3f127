package braid.host;

import static braid.host.RawGuest.BUFFERS;
import static braid.host.RawGuest.INDIRECT;
import static braid.host.RawGuest.NEXT;
import static braid.host.RawGuest.TABLES;
import static braid.host.RawGuest.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.uring.IoUring;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetHeader;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a driver may put into its receive and its control queue, a row for each limit: the frame
/// arrives, or it alone is lost; the next arrives in every case.
class ReceiveLimitsTest {
  private static final long MERGEABLE = TestGuest.FEATURES & ~Feature.ACCESS_PLATFORM.mask();
  private static final long PLAIN = Features.of(Feature.VERSION_1, Feature.INDIRECT_DESC);
  private static final int RX = 0;
  private static final int CONTROL = 2;
  private static final int HEADER = Frame.HEADER_BYTES;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final Frame[] batch = new Frame[64];
  private final FramePool frames =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(4, 70_000), 64), 70_000, 0);

  /// One limit.
  ///
  /// @param features negotiated
  /// @param size     of the queue
  /// @param bytes    of the frame
  /// @param counter  of the reason for the drop; empty when it is to arrive
  /// @param offer    offers buffers, which lie one after the other from [RawGuest#BUFFERS] on
  record Row(long features, int size, int bytes, String counter, Consumer<RawGuest> offer) {}

  private static Arguments row(
      String name, long features, int size, int bytes, String counter, Consumer<RawGuest> offer) {
    return Arguments.of(name, new Row(features, size, bytes, counter, offer));
  }

  /// One buffer cut into descriptors of `step` bytes each.
  private static Arguments cut(String name, long features, int size, int bytes, int step) {
    return row(
        name,
        features,
        size,
        bytes,
        "",
        g -> g.offer(RX, g.chain(RX, BUFFERS, HEADER + bytes, step, WRITE)));
  }

  /// A frame that is lost, with buffers of `length` bytes each.
  private static Arguments lost(String name, long features, int length, int flags) {
    return row(
        name,
        features,
        256,
        300,
        "tx_drop_buffer_too_small",
        g -> {
          g.offer(RX, g.descriptor(RX, BUFFERS, length, flags, false));
        });
  }

  private static Stream<Arguments> limits() {
    int longest = 14 + 8 + 40 + 65_535;
    return Stream.of(
        cut("one descriptor", PLAIN, 256, 1514, 4096),
        cut("a descriptor for each byte of the header (5.1.6.3.1)", MERGEABLE, 256, 60, 1),
        cut("129 descriptors", MERGEABLE, 256, 1536 - 12, 12),
        cut("as many descriptors as the queue has, 256", PLAIN, 256, 65_524, 256),
        cut("1,500 descriptors of a byte (2.7.4)", PLAIN, 2048, 1488, 1),
        cut("32,768 descriptors", MERGEABLE, 32_768, 65_524, 2),
        cut("the longest packet there is (5.1.6.3)", PLAIN, 256, longest, 4096),
        row(
            "the smallest buffers that may be merged, 12 bytes (5.1.6.3.1)",
            MERGEABLE,
            32,
            300,
            "",
            g -> buffers(g, 26, 12)),
        row(
            "more than 255 buffers for a frame",
            MERGEABLE,
            1024,
            16_000,
            "",
            g -> buffers(g, 1001, 16)),
        row(
            "all the buffers a queue can have for one frame",
            MERGEABLE,
            256,
            4084,
            "",
            g -> buffers(g, 256, 16)),
        row(
            "a frame that all the buffers of a queue do not hold",
            MERGEABLE,
            256,
            4085,
            "tx_drop_buffer_too_small",
            g -> buffers(g, 256, 16)),
        row(
            "an indirect table as long as the queue",
            PLAIN,
            1024,
            61_428,
            "",
            g -> {
              for (int i = 0; i < 1024; i++) {
                g.entry(TABLES, i, BUFFERS + i * 60L, 60, WRITE | (i < 1023 ? NEXT : 0), i + 1);
              }
              g.offer(RX, g.descriptor(RX, TABLES, 16 * 1024, INDIRECT, false));
            }),
        row(
            "a buffer of 4 GiB",
            PLAIN,
            256,
            1514,
            "",
            g -> g.offer(RX, g.descriptor(RX, BUFFERS, 0xffff_ffffL, WRITE, false))),
        row(
            "descriptors of no bytes in a buffer",
            PLAIN,
            256,
            600,
            "",
            g -> {
              int head = g.descriptor(RX, 0, 0, WRITE, true);
              g.descriptor(RX, BUFFERS, 600, WRITE, true);
              g.descriptor(RX, -1, 0, WRITE, true);
              g.descriptor(RX, BUFFERS + 600, 12, WRITE, false);
              g.offer(RX, head);
            }),
        lost("a buffer of no bytes", MERGEABLE, 0, WRITE),
        lost("a buffer smaller than the header, merged (5.1.6.3.1)", MERGEABLE, 11, WRITE),
        lost("a buffer smaller than the header", PLAIN, 11, WRITE),
        lost("a buffer smaller than the frame", PLAIN, 100, WRITE),
        lost("a buffer to read", MERGEABLE, 2048, 0));
  }

  private static void buffers(RawGuest guest, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      guest.offer(RX, guest.descriptor(RX, BUFFERS + (long) i * bytes, bytes, WRITE, false));
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("limits")
  void aFrameArrivesOrIsTheOnlyOneLost(String name, Row row) throws Exception {
    try (RawGuest guest = new RawGuest(row.size, 16 << 20)) {
      start(guest, RX, row.features);
      row.offer.accept(guest);
      byte[] sent = random(row.bytes, row.bytes);
      give(sent);
      if (row.counter.isEmpty()) {
        assertThat(received(guest, BUFFERS)).as(name).isEqualTo(sent);
        assertThat(count("tx_frames")).isEqualTo(1);
      } else {
        assertThat(count(row.counter)).as(name).isEqualTo(1);
      }
      // What came back empty is offered again as it should be, beside what is there still.
      while (guest.take(RX) >= 0) {
        assertThat(row.counter).isNotEmpty();
      }
      rest();
      byte[] next = random(200, 1);
      if (!guest.full(RX)) {
        guest.offer(RX, guest.descriptor(RX, BUFFERS + 0x40_0000, 2048, WRITE, false));
      }
      long before = count("tx_frames");
      give(next);
      assertThat(count("tx_frames")).as("the queue goes on").isEqualTo(before + 1);
      assertThat(guest.returned(RX)).as("and the frame is there").isPositive();
      stop();
    }
  }

  /// A guest whose buffers take long to read has its next frames a little later.
  private void rest() {
    device.pair(0).room();
    clock.advance(10_000_000);
  }

  /// What came in, over the number of buffers in the header; they lie one after the other.
  private static byte[] received(RawGuest guest, int from) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    int count = guest.returned(RX);
    for (int i = 0; i < count; i++) {
      all.writeBytes(guest.get(from + all.size(), guest.take(RX)));
    }
    byte[] bytes = all.toByteArray();
    assertThat((bytes[10] & 0xff) | (bytes[11] & 0xff) << 8).as("num_buffers").isEqualTo(count);
    return Arrays.copyOfRange(bytes, HEADER, bytes.length);
  }

  @Test
  void aBufferTooSmallForEveryFrameIsNotInTheWayForEver() throws Exception {
    try (RawGuest guest = new RawGuest(256, 16 << 20)) {
      start(guest, RX, PLAIN);
      buffers(guest, 1, 60);
      guest.offer(RX, guest.descriptor(RX, BUFFERS + 4096, 1526, WRITE, false));
      give(random(1000, 1));
      assertThat(guest.take(RX)).as("given back with nothing in it").isZero();
      give(random(1514, 2));
      assertThat(guest.take(RX)).isEqualTo(1526);
      assertThat(count("tx_drop_buffer_too_small")).isEqualTo(1);
      stop();
    }
  }

  @Test
  void aBufferThatIsGoodEnoughForOthersStays() throws Exception {
    try (RawGuest guest = new RawGuest(256, 16 << 20)) {
      start(guest, RX, PLAIN);
      buffers(guest, 1, 1526);
      give(random(9000, 1));
      assertThat(guest.take(RX)).isEqualTo(-1);
      give(random(1514, 2));
      assertThat(guest.take(RX)).isEqualTo(1526);
      stop();
    }
  }

  @Test
  void aFrameWithTooFewBuffersIsNotTriedAgainBeforeThereAreMore() throws Exception {
    try (RawGuest guest = new RawGuest(1024, 16 << 20)) {
      start(guest, RX, MERGEABLE);
      buffers(guest, 10, 100);
      byte[] sent = random(1500, 1);
      give(sent);
      // A second look would find this and break the ring.
      guest.descriptor(RX, -0x2000_0000_0000L, 100, WRITE, false);
      assertThat(device.pair(0).room()).isZero();
      assertThat(device.pair(0).room()).isZero();
      assertThat(guest.returned(RX)).isZero();
      for (int i = 10; i < 16; i++) {
        guest.offer(RX, guest.descriptor(RX, BUFFERS + i * 100L, 100, WRITE, false));
      }
      assertThat(device.pair(0).room()).isZero();
      device.pair(0).flush();
      assertThat(received(guest, BUFFERS)).isEqualTo(sent);
      stop();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1448, 536, 496, 88, 28, 8})
  void aLargeTcpFrameIsCutDownToTheSmallestSegments(int mss) throws Exception {
    try (RawGuest guest = new RawGuest(16_384, 64 << 20)) {
      start(guest, RX, PLAIN);
      int segments = (65_000 + mss - 1) / mss;
      // One more than needed, so that there is room in the end.
      for (int i = 0; i <= segments; i++) {
        guest.offer(RX, guest.descriptor(RX, BUFFERS + i * 2048L, 2048, WRITE, false));
      }
      byte[] whole = OffloadTest.tcp(false, 0, 40, 65_000, 0x10, mss);
      giveTso(whole, mss);
      // In slices, so that other guests have their turn, and without sleeping between them.
      for (int i = 0; device.pair(0).room() == 0; i++) {
        assertThat(device.pair(0).arm()).isTrue();
        assertThat(i).isLessThan(segments);
      }
      device.pair(0).flush();
      assertThat(guest.returned(RX)).isEqualTo(segments);
      ByteArrayOutputStream payload = new ByteArrayOutputStream();
      int headers = whole.length - 65_000;
      for (int i = 0; i < segments; i++) {
        int written = guest.take(RX) - HEADER;
        byte[] one = guest.get(BUFFERS + i * 2048L + HEADER, written);
        payload.write(one, headers, one.length - headers);
      }
      assertThat(payload.toByteArray()).isEqualTo(Arrays.copyOfRange(whole, headers, whole.length));
      stop();
    }
  }

  /// A guest's frame has 128 bytes in its head, and the rest where its sender can still write.
  @ParameterizedTest
  @ValueSource(ints = {100, 111, 112, 113, 200, 1380})
  void aChecksumIsFinishedWhereverItLies(int start) throws Exception {
    try (RawGuest guest = new RawGuest(256, 16 << 20)) {
      start(guest, RX, PLAIN);
      buffers(guest, 1, 2048);
      byte[] sent = random(1400, start);
      sent[start + 16] = 0;
      sent[start + 17] = 0;
      FramePool split =
          new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 256), 64), 256, 2);
      Frame frame = split.take();
      frame.write(Arrays.copyOf(sent, 128));
      guest.put(BUFFERS + 0x1_0000, Arrays.copyOfRange(sent, 128, sent.length));
      frame.addPiece(guest.at(BUFFERS + 0x1_0000), sent.length - 128);
      Memory.putLong(frame.base(), NetHeader.first(NetHeader.F_NEEDS_CSUM, 0, 0, 0, start));
      Memory.putInt(frame.base() + 8, NetHeader.last(16, 1));
      send(frame);
      byte[] got = received(guest, BUFFERS);
      int sum = 0;
      for (int i = start; i < got.length; i += 2) {
        sum += (got[i] & 0xff) << 8 | (i + 1 < got.length ? got[i + 1] & 0xff : 0);
      }
      assertThat((sum & 0xffff) + (sum >>> 16)).isEqualTo(0xffff);
      assertThat(guest.get(BUFFERS + 0x1_0000, 1272))
          .as("the sender's memory")
          .isEqualTo(Arrays.copyOfRange(sent, 128, sent.length));
      stop();
    }
  }

  @Test
  void segmentsSmallerThanAnybodySendsCostTheirFrame() throws Exception {
    try (RawGuest guest = new RawGuest(256, 16 << 20)) {
      start(guest, RX, PLAIN);
      buffers(guest, 4, 2048);
      giveTso(OffloadTest.tcp(false, 0, 40, 65_000, 0x10, 7), 7);
      assertThat(count("tx_drop_bad_offload")).isEqualTo(1);
      give(random(100, 1));
      assertThat(guest.take(RX)).isEqualTo(112);
      stop();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 66, 200, 256})
  void aCommandInAnyNumberOfDescriptorsIsAnswered(int parts) throws Exception {
    try (RawGuest guest = new RawGuest(256, 16 << 20)) {
      int bytes = Math.max(2, parts - 1);
      guest.put(BUFFERS, new byte[] {3, 0});
      guest.put(BUFFERS + 1000, new byte[] {7, 7, 7});
      int step = (bytes + Math.max(1, parts - 1) - 1) / Math.max(1, parts - 1);
      int head = guest.descriptor(CONTROL, BUFFERS, Math.min(step, bytes), 0, true);
      for (int done = step; done < bytes; done += step) {
        guest.descriptor(CONTROL, BUFFERS + done, Math.min(step, bytes - done), 0, true);
      }
      guest.descriptor(CONTROL, BUFFERS + 1000, 3, WRITE, false);
      guest.offer(CONTROL, head);
      start(guest, CONTROL, MERGEABLE);
      assertThat(guest.take(CONTROL)).as("the acknowledgement").isEqualTo(1);
      assertThat(guest.get(BUFFERS + 1000, 3)).as("comes first (5.1.6.5)").containsExactly(0, 7, 7);
      stop();
    }
  }

  @Test
  void aGuestThatStallsInTheMiddleOfAFrameKeepsNoBufferOfItsSender() throws Exception {
    try (RawGuest guest = new RawGuest(64, 16 << 20)) {
      start(guest, RX, PLAIN);
      buffers(guest, 7, 2048);
      byte[] whole = OffloadTest.tcp(false, 0, 0, 20_000, 0x10, 1);
      int headers = whole.length - 20_000;
      giveTso(whole, 1_000);
      assertThat(frames.balanced()).isFalse();

      clock.advance(20_000_000);
      device.pair(0).flush();

      assertThat(frames.balanced()).isTrue();
      give(random(30_000, 2)); // overwrites the buffer that came back
      assertThat(frames.balanced()).as("further frames are copied at once").isTrue();
      for (int i = 7; i < 20; i++) {
        guest.offer(RX, guest.descriptor(RX, BUFFERS + i * 2048L, 2048, WRITE, false));
      }
      device.pair(0).room();
      device.pair(0).flush();
      ByteArrayOutputStream payload = new ByteArrayOutputStream();
      for (int i = 0; i < guest.returned(RX); i++) {
        payload.writeBytes(guest.get(BUFFERS + i * 2048L + HEADER + headers, 1_000));
      }
      assertThat(payload.toByteArray()).isEqualTo(Arrays.copyOfRange(whole, headers, whole.length));
      stop();
    }
  }

  private void give(byte[] bytes) {
    Frame frame = frames.take();
    frame.write(bytes);
    send(frame);
  }

  private void giveTso(byte[] bytes, int mss) {
    Frame frame = frames.take();
    frame.write(bytes);
    OffloadTest.tso(frame, mss);
    send(frame);
  }

  private void send(Frame frame) {
    batch[0] = frame;
    device.pair(0).send(batch, 1);
    device.pair(0).flush();
  }

  private void start(RawGuest guest, int index, long features) throws Exception {
    ring.start();
    device.attach(PortListener.NOBODY);
    device.memory(guest.memory());
    device.enable(index, true);
    device.start(index, new QueueSetup(guest.place(index), features, 0, null, null));
    device.enable(index, true);
  }

  private void stop() {
    device.detach();
    ring.close();
    assertThat(frames.balanced()).isTrue();
  }

  private static byte[] random(int bytes, long seed) {
    byte[] frame = new byte[bytes];
    new Random(seed).nextBytes(frame);
    return frame;
  }

  private long count(String name) {
    return VhostUserSessionTest.count(device, name);
  }
}
