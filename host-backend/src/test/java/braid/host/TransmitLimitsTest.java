package braid.host;

import static braid.host.RawGuest.BUFFERS;
import static braid.host.RawGuest.INDIRECT;
import static braid.host.RawGuest.NEXT;
import static braid.host.RawGuest.TABLES;
import static braid.host.RawGuest.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.uring.IoUring;
import braid.port.Frame;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What a driver may put into its transmit queue, a row for each limit that there is: it becomes a
/// frame, or costs that one frame; the next goes through in every case.
class TransmitLimitsTest {
  private static final long FEATURES = TestGuest.FEATURES & ~Feature.ACCESS_PLATFORM.mask();
  private static final int TX = 1;
  private static final int HEADER = Frame.HEADER_BYTES;

  /// The largest IPv6 packet (40 and 65,535) behind an Ethernet header with two tags.
  private static final int LONGEST = 14 + 8 + 40 + 65_535;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final Frame[] batch = new Frame[64];

  /// One limit.
  ///
  /// @param size   of the queue
  /// @param bytes  of the frame
  /// @param counter of the reason for the drop; empty when it is to arrive
  /// @param write  makes the chain, gives its head
  record Row(int size, int bytes, String counter, ToIntFunction<RawGuest> write) {}

  private static Arguments row(
      String name, int size, int bytes, String counter, ToIntFunction<RawGuest> write) {
    return Arguments.of(name, new Row(size, bytes, counter, write));
  }

  /// Cut into descriptors of `step` bytes each.
  private static Arguments cut(String name, int size, int bytes, int step) {
    return row(name, size, bytes, "", g -> g.chain(TX, BUFFERS, HEADER + bytes, step, 0));
  }

  private static Stream<Arguments> limits() {
    return Stream.of(
        cut("one descriptor (2.7.4)", 256, 1514, 4096),
        cut("a descriptor for each byte of the header", 256, 60, 1),
        cut("67 descriptors (2.7.5: as many as the queue has)", 256, 1514, 23),
        cut("as many descriptors as the queue has, 256", 256, 65_524, 256),
        cut("1,500 descriptors of a byte (2.7.4)", 2048, 1488, 1),
        cut("32,768 descriptors", 32_768, 65_524, 2),
        cut("the longest packet there is (5.1.6.3)", 256, LONGEST, 4096),
        row(
            "one byte longer",
            256,
            LONGEST + 1,
            "rx_drop_too_long",
            g -> g.chain(TX, BUFFERS, HEADER + LONGEST + 1, 4096, 0)),
        row(
            "an indirect table as long as the queue (2.7.5.3)",
            1024,
            61_428,
            "",
            g -> {
              table(g, 0, 1024, HEADER + 61_428, 60);
              return g.descriptor(TX, TABLES, 16 * 1024, INDIRECT, false);
            }),
        row(
            "an indirect table with more entries than its chain uses",
            256,
            1514,
            "",
            g -> {
              table(g, 0, 70, HEADER + 1514, 22);
              return g.descriptor(TX, TABLES, 16 * 4096, INDIRECT | WRITE, false);
            }),
        row(
            "descriptors before an indirect one (2.7.5.3.2)",
            256,
            1514,
            "",
            g -> {
              int head = g.descriptor(TX, BUFFERS, 5, 0, true);
              g.descriptor(TX, BUFFERS + 5, 9, 0, true);
              table(g, 14, 76, HEADER + 1514 - 14, 20);
              g.descriptor(TX, TABLES, 16 * 76, INDIRECT, false);
              return head;
            }),
        row(
            "descriptors of no bytes, which 2.7.5 does not forbid",
            256,
            1514,
            "",
            g -> {
              int head = g.descriptor(TX, 0, 0, 0, true);
              g.descriptor(TX, BUFFERS, HEADER, 0, true);
              g.descriptor(TX, -1, 0, 0, true);
              g.descriptor(TX, BUFFERS + HEADER, 1514, 0, true);
              g.descriptor(TX, 0, 0, 0, false);
              return head;
            }),
        row(
            "descriptors of no bytes only",
            256,
            0,
            "rx_drop_too_short",
            g -> {
              int head = g.descriptor(TX, BUFFERS, 0, 0, true);
              g.descriptor(TX, BUFFERS, 0, 0, false);
              return head;
            }),
        row(
            "a part to write behind the frame (2.7.4.2)",
            256,
            64,
            "rx_drop_writable_descriptor",
            g -> {
              int head = g.descriptor(TX, BUFFERS, HEADER + 64, 0, true);
              g.descriptor(TX, BUFFERS + 4096, 16, WRITE, false);
              return head;
            }),
        row(
            "2^31 bytes",
            256,
            0,
            "rx_drop_too_long",
            g -> g.descriptor(TX, BUFFERS, 1L << 31, 0, false)),
        row(
            "2^32 bytes, the most a chain may have (2.7.5.2)",
            256,
            0,
            "rx_drop_too_long",
            g -> {
              int head = g.descriptor(TX, BUFFERS, 0xffff_ffffL, 0, true);
              g.descriptor(TX, BUFFERS, 1, 0, false);
              return head;
            }));
  }

  private static void table(RawGuest g, int from, int entries, int bytes, int step) {
    for (int i = 0; i < entries; i++) {
      int at = i * step;
      int here = i == entries - 1 ? bytes - at : step;
      g.entry(TABLES, i, BUFFERS + from + at, here, i < entries - 1 ? NEXT : 0, i + 1);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("limits")
  void aChainIsAFrameOrCostsOne(String name, Row row) throws Exception {
    try (RawGuest guest = new RawGuest(row.size, 16 << 20)) {
      start(guest);
      byte[] frame = frame(row.bytes, row.bytes);
      guest.put(BUFFERS, new byte[HEADER]);
      guest.put(BUFFERS + HEADER, frame);
      guest.offer(TX, row.write.applyAsInt(guest));
      int count = device.pair(0).receive(batch, 64);
      if (row.counter.isEmpty()) {
        assertThat(count).as(name).isEqualTo(1);
        assertThat(batch[0].toBytes()).isEqualTo(frame);
        batch[0].release();
      } else {
        assertThat(count).as(name).isZero();
        assertThat(count(row.counter)).isEqualTo(1);
      }
      device.pair(0).flush();
      assertThat(guest.take(TX)).as("given back, nothing written").isZero();
      goesOn(guest);
      stop();
    }
  }

  @Test
  void framesInManyPiecesWaitForEachOtherAndNoneIsLost() throws Exception {
    try (RawGuest guest = new RawGuest(4096, 16 << 20)) {
      start(guest);
      List<byte[]> sent = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        sent.add(frame(9000, i));
        guest.put(BUFFERS + i * 0x4000L, new byte[HEADER]);
        guest.put(BUFFERS + i * 0x4000L + HEADER, sent.get(i));
        guest.offer(TX, guest.chain(TX, BUFFERS + i * 0x4000L, HEADER + 9000, 90, 0));
      }
      List<Frame> out = new ArrayList<>();
      int seen = 0;
      for (int round = 0; round < 40 && seen < 40; round++) {
        int count = device.pair(0).receive(batch, 64);
        for (int i = 0; i < count; i++) {
          assertThat(batch[i].toBytes()).isEqualTo(sent.get(seen++));
          out.add(batch[i]);
        }
        if (count == 0) {
          assertThat(device.pair(0).arm()).as("nothing to stay awake for").isFalse();
          out.forEach(Frame::release);
          out.clear();
          assertThat(device.pair(0).arm()).as("the next can be taken").isTrue();
        }
      }
      assertThat(seen).isEqualTo(40);
      out.forEach(Frame::release);
      device.pair(0).flush();
      assertThat(guest.returned(TX)).isEqualTo(40);
      stop();
    }
  }

  @Test
  void aChainOfMoreThanTwoToThe32BytesIsTheDriversFault() throws Exception {
    try (RawGuest guest = new RawGuest(256, 16 << 20)) {
      start(guest);
      int head = guest.descriptor(TX, BUFFERS, 0xffff_ffffL, 0, true);
      guest.descriptor(TX, BUFFERS, 2, 0, false);
      guest.offer(TX, head);
      assertThat(device.pair(0).receive(batch, 64)).isZero();
      assertThat(count("ring_fault_chain_too_many_bytes")).isEqualTo(1);
      stop();
    }
  }

  private void goesOn(RawGuest guest) {
    // A chain that takes long to read is paid for with a rest.
    clock.advance(10_000_000);
    byte[] frame = frame(777, 9);
    guest.put(BUFFERS, new byte[HEADER]);
    guest.put(BUFFERS + HEADER, frame);
    guest.offer(TX, guest.chain(TX, BUFFERS, HEADER + 777, 4096, 0));
    assertThat(device.pair(0).receive(batch, 64)).as("the queue goes on").isEqualTo(1);
    assertThat(batch[0].toBytes()).isEqualTo(frame);
    batch[0].release();
  }

  private void start(RawGuest guest) throws Exception {
    ring.start();
    device.attach(PortListener.NOBODY);
    device.memory(guest.memory());
    device.start(TX, new QueueSetup(guest.place(TX), FEATURES, 0, null, null));
    device.enable(TX, true);
  }

  private void stop() {
    device.detach();
    ring.close();
  }

  private static byte[] frame(int bytes, long seed) {
    byte[] frame = new byte[bytes];
    new Random(seed).nextBytes(frame);
    return frame;
  }

  private long count(String name) {
    return VhostUserSessionTest.count(device, name);
  }
}
