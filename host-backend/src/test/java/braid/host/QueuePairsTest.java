package braid.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.uring.IoUring;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.flow.ToeplitzHash;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import braid.virtio.ring.DriverQueue;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A guest with two pairs of queues behind one port.
class QueuePairsTest {
  private static final long FEATURES =
      TestGuest.FEATURES & ~(Feature.ACCESS_PLATFORM.mask() | Feature.RING_PACKED.mask());
  private static final int FLOWS = 64;
  private static final int AT = 0x10_0000;
  private static final int SPAN = 0x1000;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device =
      new VhostNetDevice("guest", clock, ring, new GuestPool(), 2);
  private final TestGuest guest = new TestGuest();
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(FLOWS, 2048), 64), 2048, 0);
  private final Frame[] batch = new Frame[FLOWS];
  private int slot;

  @BeforeEach
  void start() throws Exception {
    ring.start();
    start(true);
  }

  private void start(boolean buffers) throws Exception {
    device.attach(PortListener.NOBODY);
    Region.Place place = new Region.Place(TestGuest.GUEST, TestGuest.BYTES, TestGuest.USER, 0);
    device.memory(GuestMemory.of(List.of(Region.map(place, guest.file.fd()))));
    for (int i = 0; i < 4; i++) {
      device.start(i, new QueueSetup(guest.place(i), FEATURES, 0, null, null));
      device.enable(i, true);
    }
    for (int queue = 0; buffers && queue < 4; queue += 2) {
      for (int i = 0; i < FLOWS; i++) {
        guest.queue(queue).addWritable(next(), 2048, i);
      }
      guest.queue(queue).publish();
    }
  }

  @AfterEach
  void everythingIsBack() {
    device.detach();
    ring.close();
    guest.close();
    assertThat(pool.balanced()).isTrue();
  }

  /// The guest's address of a buffer that nothing else uses.
  private long next() {
    return TestGuest.GUEST + AT + (long) slot++ * SPAN;
  }

  /// A UDP frame of a flow, from the guest or to it.
  private Frame frame(int flow, boolean fromGuest) {
    Frame frame = pool.take();
    Ethernet.write(frame, 60, 1, 2, Ethernet.TYPE_IPV4);
    long ip = frame.head() + Ethernet.HEADER_BYTES;
    Memory.putByte(ip, (byte) 0x45);
    Memory.putByte(ip + 9, (byte) 17);
    Memory.putInt(ip + (fromGuest ? 12 : 16), 0x0200_000a);
    Memory.putInt(ip + (fromGuest ? 16 : 12), 0x0100_000a);
    Memory.putShort(ip + (fromGuest ? 20 : 22), (short) flow);
    Memory.putShort(ip + (fromGuest ? 22 : 20), (short) 53);
    return frame;
  }

  /// The guest sends a frame of each flow, on the pair that `pair` says.
  private void transmit(java.util.function.IntUnaryOperator pair) {
    for (int flow = 0; flow < FLOWS; flow++) {
      Frame frame = frame(flow, true);
      byte[] bytes = frame.toBytes();
      frame.release();
      long to = next();
      Memory.write(bytes, 0, guest.at((int) (to - TestGuest.GUEST) + 12), bytes.length);
      DriverQueue queue = guest.queue(2 * pair.applyAsInt(flow) + 1);
      queue.addReadable(to, 12 + bytes.length, flow);
      queue.publish();
    }
    int got = 0;
    for (int i = 0; i < 4; i++) {
      int some = device.port().receive(batch, FLOWS);
      Frame.release(batch, 0, some);
      got += some;
    }
    device.port().flush();
    assertThat(got).isEqualTo(FLOWS);
  }

  /// A frame of each flow for the guest.
  private void answer() {
    for (int flow = 0; flow < FLOWS; flow++) {
      batch[flow] = frame(flow, false);
    }
    device.port().send(batch, FLOWS);
    device.port().flush();
  }

  /// Frames that arrived on a pair since the last call.
  private int arrived(int pair) {
    int count = 0;
    while (guest.queue(2 * pair).poll() == DriverQueue.TAKEN) {
      count++;
    }
    return count;
  }

  @Test
  void aFlowIsAnsweredWhereItCameFrom() {
    device.port().receive(batch, 0);
    transmit(_ -> 1);
    answer();
    assertThat(List.of(arrived(0), arrived(1))).containsExactly(0, FLOWS);
    transmit(_ -> 0);
    answer();
    assertThat(List.of(arrived(0), arrived(1))).containsExactly(FLOWS, 0);
  }

  /// Orders so many pairs.
  ///
  /// @return the device's acknowledgement: 0 is OK
  private int want(int pairs) {
    return order(new byte[] {4, 0, (byte) pairs, (byte) (pairs >> 8)});
  }

  private int order(byte[] command) {
    int at = AT - SPAN;
    int answer = SPAN / 2;
    Memory.write(command, 0, guest.at(at), command.length);
    Memory.putByte(guest.at(at + answer), (byte) 0x55);
    long address = TestGuest.GUEST + at;
    guest
        .queue(4)
        .add(new long[] {address, address + answer}, new int[] {command.length, 1}, 1, 1, 0);
    guest.queue(4).publish();
    device.port().receive(batch, 0);
    assertThat(guest.queue(4).poll()).isEqualTo(DriverQueue.TAKEN);
    return Memory.getByte(guest.at(at + answer));
  }

  private static final byte[] KEY = "forty bytes that a driver has from chance".getBytes(UTF_8);

  /// The command VIRTIO_NET_CTRL_MQ_RSS_CONFIG.
  private static byte[] scaling(int types, int unclassified, int sending, int... table) {
    ByteBuffer out = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
    out.put((byte) 4).put((byte) 1).putInt(types);
    out.putShort((short) (table.length - 1)).putShort((short) unclassified);
    for (int each : table) {
      out.putShort((short) each);
    }
    out.putShort((short) sending).put((byte) 40).put(KEY, 0, 40);
    return Arrays.copyOf(out.array(), out.position());
  }

  private void startControl() throws Exception {
    device.start(4, new QueueSetup(guest.place(4), FEATURES, 0, null, null));
    device.enable(4, true);
  }

  private void post() {
    for (int queue = 0; queue < 4; queue += 2) {
      for (int i = guest.queue(queue).outstanding(); i < FLOWS; i++) {
        guest.queue(queue).addWritable(next(), 2048, i);
      }
      guest.queue(queue).publish();
    }
  }

  @Test
  void aTableSaysWhichPairGetsAFlow() throws Exception {
    startControl();
    int udp = ToeplitzHash.UDPV4;
    int[] table = {0, 1, 1, 1};
    assertThat(order(scaling(udp, 0, 2, table))).isZero();
    ToeplitzHash hash = new ToeplitzHash(udp, Arrays.copyOf(KEY, 40));
    int second = 0;
    for (int flow = 0; flow < FLOWS; flow++) {
      Frame frame = frame(flow, false);
      assertThat(hash.of(frame)).isEqualTo(udp);
      second += table[hash.value() & 3];
      frame.release();
    }
    assertThat(second).isBetween(1, FLOWS - 1);
    answer();
    assertThat(List.of(arrived(0), arrived(1))).containsExactly(FLOWS - second, second);

    post();
    assertThat(order(scaling(0, 1, 2, 0))).as("no hash is wanted").isZero();
    answer();
    assertThat(List.of(arrived(0), arrived(1))).containsExactly(0, FLOWS);

    post();
    assertThat(want(1)).as("back to automatic steering").isZero();
    answer();
    assertThat(List.of(arrived(0), arrived(1))).containsExactly(FLOWS, 0);
  }

  /// Both ways the header has 20 bytes.
  @Test
  void aDriverThatWantsHashesFindsThemBehindTheHeader() throws Exception {
    long features = FEATURES | Feature.HASH_REPORT.mask();
    for (int i = 0; i < 5; i++) {
      device.start(
          i, new QueueSetup(guest.place(i), features, Math.max(0, device.stop(i)), null, null));
      device.enable(i, true);
    }
    ByteBuffer command = ByteBuffer.allocate(55).order(ByteOrder.LITTLE_ENDIAN);
    command.put((byte) 4).put((byte) 2).putInt(ToeplitzHash.UDPV4).putLong(0).put((byte) 40);
    assertThat(order(command.put(KEY, 0, 40).array())).isZero();
    ToeplitzHash hash = new ToeplitzHash(ToeplitzHash.UDPV4, Arrays.copyOf(KEY, 40));
    Frame frame = frame(7, false);
    assertThat(hash.of(frame)).isEqualTo(ToeplitzHash.UDPV4);
    byte[] bytes = frame.toBytes();
    batch[0] = frame;
    long first = TestGuest.GUEST + AT;
    device.pair(0).send(batch, 1);
    device.pair(0).flush();
    assertThat(guest.queue(0).poll()).isEqualTo(DriverQueue.TAKEN);
    assertThat(guest.queue(0).usedWritten()).isEqualTo(20 + bytes.length);
    long at = guest.at((int) (first - TestGuest.GUEST));
    assertThat(Memory.getInt(at + 12)).isEqualTo(hash.value());
    assertThat(Memory.getInt(at + 16)).as("UDP over IPv4").isEqualTo(3);
    byte[] got = new byte[bytes.length];
    Memory.read(at + 20, got, 0, got.length);
    assertThat(got).isEqualTo(bytes);

    for (int pieces : new int[] {1, 2}) {
      guest
          .queue(1)
          .add(
              new long[] {first, first + 5},
              pieces == 1 ? new int[] {20 + bytes.length} : new int[] {5, 15 + bytes.length},
              pieces,
              0,
              0);
      guest.queue(1).publish();
      assertThat(device.port().receive(batch, FLOWS)).isEqualTo(1);
      assertThat(batch[0].toBytes()).as("in " + pieces).isEqualTo(bytes);
      assertThat(batch[0].hasPlainHeader()).isTrue();
      batch[0].release();
      device.port().flush();
    }
  }

  @Test
  void aTableThatTheDeviceDidNotOfferIsRefusedAndChangesNothing() throws Exception {
    startControl();
    assertThat(order(scaling(0, 1, 2, 0))).isZero();
    byte[] good = scaling(0, 0, 2, 0, 0);
    List<byte[]> wrong = new ArrayList<>();
    wrong.add(scaling(1 << 6, 0, 2, 0));
    wrong.add(scaling(0, 2, 2, 0));
    wrong.add(scaling(0, 0, 2, 0, 2));
    wrong.add(scaling(0, 0, 2, 0, 0, 0));
    wrong.add(scaling(0, 0, 0, 0));
    wrong.add(scaling(0, 0, 3, 0));
    for (int length = 2; length < good.length; length++) {
      wrong.add(Arrays.copyOf(good, length));
    }
    for (byte[] each : wrong) {
      assertThat(order(each)).as(Arrays.toString(each)).isEqualTo(1);
    }
    answer();
    assertThat(List.of(arrived(0), arrived(1))).containsExactly(0, FLOWS);
  }

  @Test
  void theDriverSaysHowManyPairsItWants() throws Exception {
    startControl();
    transmit(flow -> flow % 2);
    answer();
    assertThat(List.of(arrived(0), arrived(1))).as("at first").containsExactly(FLOWS, 0);
    for (int wrong : new int[] {0, 3, 0x8000}) {
      assertThat(want(wrong)).as(wrong + " pairs").isEqualTo(1);
    }
    assertThat(want(2)).isZero();
    for (int i = 0; i < FLOWS; i++) {
      guest.queue(0).addWritable(next(), 2048, i);
    }
    guest.queue(0).publish();
    answer();
    int first = arrived(0);
    // Some flows share a place in the table.
    assertThat(first).isBetween(FLOWS / 4, 3 * FLOWS / 4);
    assertThat(arrived(1)).isEqualTo(FLOWS - first);
  }

  @Test
  void whatADriverWantedIsForgottenWithIt() throws Exception {
    device.start(4, new QueueSetup(guest.place(4), FEATURES, 0, null, null));
    device.stop(4);
    device.newDriver(0);
    answer();
    assertThat(arrived(1)).isPositive();
  }

  @Test
  void flowsThatTheGuestDidNotBeginAreSpread() {
    answer();
    int first = arrived(0);
    assertThat(first).isBetween(FLOWS / 4, 3 * FLOWS / 4);
    assertThat(arrived(1)).isEqualTo(FLOWS - first);
  }

  /// Queues of one worker share memory to note a frame's buffers in, which grows for a large frame.
  @Test
  void largeFramesGoIntoTheBuffersOfTheirOwnQueue() {
    int bytes = 60_000;
    FramePool large =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 2 * bytes)), 2 * bytes, 0);
    // So that the two do not use the same buffers.
    batch[0] = frame(1, false);
    device.pair(1).send(batch, 1);
    device.pair(1).flush();
    assertThat(arrived(1)).isEqualTo(1);
    for (int round = 0; round < 2; round++) {
      for (int pair = 0; pair < 2; pair++) {
        batch[0] = large.take();
        batch[0].write(new byte[bytes]);
        device.pair(pair).send(batch, 1);
        device.pair(pair).flush();
        DriverQueue queue = guest.queue(2 * pair);
        int buffers = (12 + bytes + 2047) / 2048;
        for (int i = 0; i < buffers; i++) {
          assertThat(queue.poll()).isEqualTo(DriverQueue.TAKEN);
          assertThat(queue.usedToken()).isEqualTo(pair + round * buffers + i);
        }
        assertThat(queue.poll()).isNotEqualTo(DriverQueue.TAKEN);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aPairThatIsNotEnabledGetsNothing(int off) {
    transmit(flow -> flow % 2);
    device.enable(2 * off, false);
    assertThat(device.port().link().up()).isTrue();
    answer();
    assertThat(arrived(1 - off)).isEqualTo(FLOWS);
    device.enable(2 * off, true);
    answer();
    assertThat(arrived(off)).isPositive();
    device.enable(0, false);
    device.enable(2, false);
    assertThat(device.port().link().up()).isFalse();
  }

  @Test
  void aPairThatSendsWithoutEndDoesNotSilenceTheOther() {
    for (int i = 0; i < 60; i++) {
      guest.queue(1).addReadable(next(), 72, i);
    }
    guest.queue(1).publish();
    guest.queue(3).addReadable(next(), 73, 0);
    guest.queue(3).publish();
    int turns = 0;
    boolean came = false;
    while (!came) {
      int some = device.port().receive(batch, 4);
      for (int i = 0; i < some; i++) {
        came |= batch[i].length() == 61;
        batch[i].release();
      }
      turns++;
    }
    assertThat(turns).isLessThanOrEqualTo(3);
    int some;
    do {
      some = device.port().receive(batch, 64);
      Frame.release(batch, 0, some);
    } while (some > 0);
  }

  @Test
  void aQueueWithoutBuffersHoldsBackTheOthersOnlyForAWhile() {
    for (int i = 0; i < FLOWS; i++) {
      batch[i] = frame(i, false);
    }
    device.pair(1).send(batch, FLOWS);
    device.port().flush();
    assertThat(arrived(1)).isEqualTo(FLOWS);
    assertThat(device.port().room()).as("the guest may be late").isZero();
    assertThat(device.port().deadline()).isLessThanOrEqualTo(ReceivePath.HELD_NANOS);

    clock.advance(ReceivePath.HELD_NANOS);
    assertThat(device.port().room()).isPositive();
    answer();
    int first = arrived(0);
    assertThat(first).isBetween(FLOWS / 4, 3 * FLOWS / 4);
    assertThat(VhostUserSessionTest.count(device, "tx_drop_no_buffer")).isEqualTo(FLOWS - first);
    assertThat(pool.balanced()).as("no frame of another port is kept").isTrue();

    post();
    assertThat(device.port().room()).isPositive();
    answer();
    assertThat(arrived(1)).isEqualTo(FLOWS - first);
  }

  @Test
  void aQueueThatWaitsForTheFrontEndIsNotTakenForStalled() throws Exception {
    int base = device.pause(2);
    assertThat(device.port().room()).isZero();

    clock.advance(Pauses.NANOS_MAX - 1);
    assertThat(device.port().room()).as("its frames would be dropped").isZero();

    device.start(2, new QueueSetup(guest.place(2), FEATURES, base, null, null));
    assertThat(device.port().room()).isPositive();
  }

  /// Rings are started again whenever the memory table changes.
  @Test
  void theNumberOfPairsOutlivesARestartOfTheControlQueue() throws Exception {
    startControl();
    assertThat(want(2)).isZero();
    device.start(4, new QueueSetup(guest.place(4), FEATURES, device.pause(4), null, null));
    answer();
    assertThat(arrived(1)).isPositive();
  }

  @Test
  void theNextGuestIsNotAnnouncedWithTheAddressOfTheLastOne() throws Exception {
    device.pair(0).announce(0x02_00_00_00_00_01L);
    device.detach();
    start(false);
    assertThat(device.port().receive(batch, FLOWS)).isZero();
  }
}
