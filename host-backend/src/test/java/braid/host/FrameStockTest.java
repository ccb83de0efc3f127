package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.uring.IoUring;
import braid.port.Frame;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Guests share their frames, and none can take what another needs.
class FrameStockTest {
  private static final long FEATURES = TestGuest.FEATURES & ~Feature.ACCESS_PLATFORM.mask();
  private static final int TX = 1;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final Frame[] batch = new Frame[64];

  /// 300 frames in all.
  private final GuestPool pool = new GuestPool(4L * 300 * GuestFrame.HEAP_BYTES);

  private VhostNetDevice port(String name, RawGuest guest) throws Exception {
    VhostNetDevice device = new VhostNetDevice(name, clock, ring, pool, 1);
    device.attach(PortListener.NOBODY);
    device.memory(guest.memory());
    device.start(TX, new QueueSetup(guest.place(TX), FEATURES, 0, null, null));
    device.enable(TX, true);
    return device;
  }

  private static void transmit(RawGuest guest, int count) {
    for (int i = 0; i < count; i++) {
      guest.offer(TX, guest.descriptor(TX, RawGuest.BUFFERS, 100, 0, false));
    }
  }

  private List<Frame> takeAll(VhostNetDevice device) {
    List<Frame> out = new ArrayList<>();
    for (int count = device.pair(0).receive(batch, 64);
        count > 0;
        count = device.pair(0).receive(batch, 64)) {
      out.addAll(Arrays.asList(batch).subList(0, count));
    }
    return out;
  }

  @Test
  void aGuestWhoseFramesDoNotComeBackLeavesTheOthersTheirShare() throws Exception {
    ring.start();
    try (RawGuest one = new RawGuest(1024, 8 << 20);
        RawGuest two = new RawGuest(1024, 8 << 20)) {
      VhostNetDevice greedy = port("greedy", one);
      VhostNetDevice other = port("other", two);
      transmit(one, 1024);
      transmit(two, 100);
      List<Frame> kept = takeAll(greedy);
      assertThat(kept).hasSize(300 - FrameStock.PROMISED);
      assertThat(greedy.pair(0).arm()).as("the rest waits on its ring").isFalse();
      assertThat(greedy.pair(0).deadline()).as("and is looked at again").isLessThan(Long.MAX_VALUE);
      List<Frame> given = takeAll(other);
      assertThat(given).hasSize(FrameStock.PROMISED);
      given.forEach(Frame::release);
      assertThat(takeAll(other)).hasSize(36).allSatisfy(Frame::release);
      kept.removeLast().release();
      assertThat(greedy.pair(0).arm()).isTrue();
      assertThat(takeAll(greedy)).hasSize(1).allSatisfy(Frame::release);
      kept.forEach(Frame::release);
      greedy.detach();
      other.detach();
      assertThat(pool.frames().out()).isZero();
      assertThat(pool.reserved()).isZero();
    }
    ring.close();
  }

  /// New frames are made in the middle of a batch.
  @Test
  void framesThatAreTakenTogetherAreAllDifferent() throws Exception {
    ring.start();
    try (RawGuest one = new RawGuest(1024, 8 << 20)) {
      VhostNetDevice device = port("one", one);
      transmit(one, 40);
      List<Frame> kept = takeAll(device);
      transmit(one, 200);
      kept.addAll(takeAll(device));
      assertThat(kept).hasSize(240).doesNotHaveDuplicates();
      kept.forEach(Frame::release);
      assertThat(pool.frames().out()).isZero();
      device.detach();
    }
    ring.close();
  }

  @Test
  void framesOfAGuestThatIsGoneComeBackToAll() throws Exception {
    ring.start();
    try (RawGuest one = new RawGuest(1024, 8 << 20);
        RawGuest two = new RawGuest(1024, 8 << 20)) {
      VhostNetDevice first = port("first", one);
      transmit(one, 300);
      List<Frame> kept = takeAll(first);
      assertThat(kept).hasSize(300);
      assertThat(pool.frames().promise()).as("no share is left for another queue").isFalse();
      first.detach();
      kept.forEach(Frame::release);
      VhostNetDevice next = port("next", two);
      transmit(two, 300);
      List<Frame> again = takeAll(next);
      assertThat(again).hasSize(300);
      assertThat(pool.frames().made()).as("the same ones").isEqualTo(320);
      again.forEach(Frame::release);
      next.detach();
    }
    ring.close();
  }
}
