package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.uring.IoUring;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// The port on the one side, the driver half of the rings on the other, real memory between them.
@ParameterizedClass
@EnumSource
class QueuePairTest {
  private final long all;
  private final long plain;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final TestGuest guest;
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(256, 70_000), 64), 70_000, 0);
  private final Frame[] batch = new Frame[64];

  QueuePairTest(RingFormat format) {
    guest = new TestGuest(format);
    all = guest.accepted(TestGuest.FEATURES & ~Feature.ACCESS_PLATFORM.mask());
    plain = guest.accepted(Features.of(Feature.VERSION_1, Feature.RING_PACKED));
  }

  @BeforeEach
  void ring() {
    ring.start();
  }

  @AfterEach
  void everythingIsBack() {
    device.detach();
    ring.close();
    guest.close();
    assertThat(pool.balanced()).isTrue();
  }

  private void connect(long features) throws Exception {
    connect(device, 0, features);
  }

  /// Starts the guest's two rings as queues `first` and `first` + 1.
  private void connect(VhostNetDevice to, int first, long features) throws Exception {
    to.attach(PortListener.NOBODY);
    Region region =
        Region.map(
            new Region.Place(TestGuest.GUEST, TestGuest.BYTES, TestGuest.USER, 0), guest.file.fd());
    to.memory(GuestMemory.of(List.of(region)));
    for (int i = 0; i < 2; i++) {
      to.start(first + i, new QueueSetup(guest.place(i), features, 0, null, null));
      to.enable(first + i, true);
    }
  }

  @Test
  void eachPairOfADeviceIsAPortOfItsOwn() throws Exception {
    VhostNetDevice two = new VhostNetDevice("two", clock, ring, new GuestPool(), 2);
    assertThat(two.queues()).isEqualTo(5);
    connect(two, 2, all);
    assertThat(two.pair(0).link().up()).isFalse();
    assertThat(two.pair(1).link().up()).isTrue();
    byte[] sent = frame(600, 4);
    guest.transmit(sent);
    assertThat(two.pair(0).receive(batch, 64)).isZero();
    assertThat(two.pair(1).receive(batch, 64)).isEqualTo(1);
    assertThat(batch[0].toBytes()).isEqualTo(sent);
    guest.post(1, 1536);
    two.pair(1).send(batch, 1);
    two.pair(1).flush();
    assertThat(guest.received()).hasSize(1);
    two.detach();
    assertThat(two.pair(0).link().up()).isFalse();
  }

  private static byte[] frame(int bytes, long seed) {
    byte[] frame = new byte[bytes];
    new Random(seed).nextBytes(frame);
    return frame;
  }

  private Frame give(byte[] bytes) {
    Frame frame = pool.take();
    frame.write(bytes);
    batch[0] = frame;
    device.pair(0).send(batch, 1);
    device.pair(0).flush();
    return frame;
  }

  @Test
  void withoutASessionTheLinkIsDownAndFramesAreDropped() {
    assertThat(device.pair(0).link().up()).isFalse();
    give(frame(60, 1));
    assertThat(device.pair(0).receive(batch, 64)).isZero();
    assertThat(counter("tx_drop_link_down")).isEqualTo(1);
  }

  @Test
  void aFrameComesOutOfTheGuestWithItsHeadCopiedAndItsRestInPlace() throws Exception {
    connect(all);
    byte[] sent = frame(1514, 2);
    guest.transmit(new byte[12], sent, 12, 400);
    assertThat(device.pair(0).receive(batch, 64)).isEqualTo(1);
    assertThat(batch[0].toBytes()).isEqualTo(sent);
    assertThat(batch[0].headLength()).isEqualTo(Frame.HEAD_BYTES);
    assertThat(batch[0].pieces()).isEqualTo(2);
    device.pair(0).flush();
    assertThat(guest.transmitted()).isZero();
    batch[0].release();
    device.pair(0).flush();
    assertThat(guest.transmitted()).isEqualTo(1);
  }

  @Test
  void theGuestGetsItsBuffersBackInTheOrderItGaveThem() throws Exception {
    connect(all);
    for (int i = 0; i < 4; i++) {
      guest.transmit(frame(60, i));
    }
    assertThat(device.pair(0).receive(batch, 64)).isEqualTo(4);
    int[] released = {2, 0, 3, 1};
    int[] back = {0, 1, 0, 3};
    for (int i = 0; i < 4; i++) {
      batch[released[i]].release();
      device.pair(0).flush();
      assertThat(guest.transmitted()).isEqualTo(back[i]);
    }
  }

  @Test
  void framesGoIntoOneBufferAndIntoMany() throws Exception {
    connect(all);
    guest.post(200, 1536);
    for (int bytes : new int[] {14, 60, 1514, 1524, 1525, 4000, 65_000}) {
      byte[] sent = frame(bytes, bytes);
      give(sent);
      List<TestGuest.Received> got = guest.received();
      assertThat(got).hasSize(1);
      assertThat(got.get(0).frame()).isEqualTo(sent);
      assertThat(got.get(0).buffers()).isEqualTo((12 + bytes + 1535) / 1536);
    }
  }

  @Test
  void aFrameWaitsForTheBuffersItNeeds() throws Exception {
    connect(all);
    guest.post(3, 1536);
    byte[] sent = frame(9000, 3);
    give(sent);
    assertThat(device.pair(0).room()).isZero();
    assertThat(guest.received()).isEmpty();
    guest.post(3, 1536);
    assertThat(device.pair(0).room()).isZero();
    device.pair(0).flush();
    List<TestGuest.Received> got = guest.received();
    assertThat(got).hasSize(1);
    assertThat(got.get(0).frame()).isEqualTo(sent);
  }

  @Test
  void aFrameThatWaitsTooLongIsDropped() throws Exception {
    connect(all);
    guest.post(1, 1536);
    give(frame(9000, 3));
    clock.advance(ReceivePath.HELD_NANOS);
    assertThat(device.pair(0).room()).isEqualTo(1);
    assertThat(counter("tx_drop_no_buffer")).isEqualTo(1);
  }

  @Test
  void withoutMergeableBuffersAFrameTakesOneBufferOrNone() throws Exception {
    connect(plain);
    guest.post(2, 1536);
    give(frame(1600, 4));
    give(frame(1500, 5));
    List<TestGuest.Received> got = guest.received();
    assertThat(got).hasSize(1);
    assertThat(got.get(0).frame()).isEqualTo(frame(1500, 5));
    assertThat(counter("tx_drop_buffer_too_small")).isEqualTo(1);
  }

  @Test
  void aDisabledQueueIsProcessedWithoutEffect() throws Exception {
    connect(all);
    device.enable(1, false);
    guest.transmit(frame(60, 6));
    assertThat(device.pair(0).receive(batch, 64)).isZero();
    device.pair(0).flush();
    assertThat(guest.transmitted()).isEqualTo(1);
    assertThat(counter("rx_drop_queue_disabled")).isEqualTo(1);
  }

  @Test
  void framesThatAreOutWhenTheSessionEndsComeBackToNobody() throws Exception {
    connect(all);
    guest.transmit(frame(600, 7));
    assertThat(device.pair(0).receive(batch, 64)).isEqualTo(1);
    device.detach();
    assertThat(device.space().snapshots()).hasSize(2);
    assertThat(batch[0].toBytes()).isEqualTo(frame(600, 7));
    batch[0].release();
    device.pair(0).flush();
    assertThat(guest.transmitted()).isZero();
    device.memory(GuestMemory.empty());
    assertThat(device.space().snapshots()).hasSize(1);
  }

  @Test
  void aRingThatIsStoppedGoesOnWhereItStopped() throws Exception {
    connect(all);
    guest.transmit(frame(60, 8));
    guest.transmit(frame(60, 9));
    assertThat(device.pair(0).receive(batch, 1)).isEqualTo(1);
    batch[0].release();
    int base = device.stop(1);
    assertThat(base).isEqualTo(guest.format == RingFormat.PACKED ? 0x8001 : 1);
    assertThat(guest.transmitted()).isEqualTo(1);
    device.start(1, new QueueSetup(guest.place(1), all, base, null, null));
    assertThat(device.pair(0).receive(batch, 64)).isEqualTo(1);
    assertThat(batch[0].toBytes()).isEqualTo(frame(60, 9));
    batch[0].release();
  }

  private long counter(String name) {
    return device.pair(0).counters().all().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .get();
  }
}
