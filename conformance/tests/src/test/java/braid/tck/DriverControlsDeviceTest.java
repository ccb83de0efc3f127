package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.DmaMemory;
import braid.guest.RxFilter;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.host.GuestPool;
import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.port.pipe.PipePort;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our driver sets our device up through the control queue, over a socket. The device returns every
/// frame, so what comes back is what its filter passes. Both workers sleep when they are idle.
class DriverControlsDeviceTest {
  private static final long MAC = 0x0200_0000_0042L;
  private static final long LISTED = 0x0200_0000_0043L;
  private static final long OTHER = 0x0200_0000_0044L;
  private static final long GROUP = 0x0100_5e00_0001L;
  private static final int UNTAGGED = -1;

  /// What a frame is sent to.
  private record To(long mac, int vlan) {}

  private static final List<To> ALL =
      List.of(
          new To(OTHER, UNTAGGED),
          new To(GROUP, UNTAGGED),
          new To(MAC, 8),
          new To(MAC, 7),
          new To(LISTED, UNTAGGED),
          new To(MAC, UNTAGGED));

  @TempDir Path folder;

  private final DmaMemory memory = DmaMemory.shared(16 << 20);
  private final FramePool pool = new FramePool(memory.take(1 << 20, 64), 2048, 0);
  private final IoUring guestRing = IoUring.withFallback(64);
  private final Worker guest = new Worker("guest", Clock.SYSTEM, guestRing, 0);
  private final PipePort pipe = new PipePort("near", "test", 256);
  private final Semaphore announcements = new Semaphore(0);
  private Worker host;
  private VhostUserEndpoint server;
  private VirtioNetPort driver;

  @BeforeEach
  void plugIn() {
    startDevice(3);
    VhostUserTransport transport =
        VhostUserTransport.connect(
            folder.resolve("s"), memory, 1, guest::submit, Duration.ofSeconds(20));
    VirtioNetPort.Options options = new VirtioNetPort.Options(256, 128, 0);
    driver =
        new VirtioNetPort("driver", transport, memory, guest.clock(), options, 4).withOffloads();
    driver.onAnnounce(announcements::release);
    driver.open();
    guest.submit(() -> driver.watch(guestRing));
    guest.add(new Cable(driver, pipe));
    guest.start();
    awaitPairs(3);
  }

  @AfterEach
  void everythingComesBack() {
    guest.run(() -> {
      driver.close();
      pipe.drain();
    });
    guest.close();
    stopDevice();
    assertThat(guest.failure()).isNull();
    assertThat(counter("control_refused")).isZero();
    assertThat(driver.heldBuffers()).isZero();
    assertThat(pool.balanced()).isTrue();
    memory.close();
  }

  private void startDevice(int pairs) {
    IoUring ring = IoUring.withFallback(1024);
    host = new Worker("host", Clock.SYSTEM, ring, 0);
    VhostNetDevice device =
        new VhostNetDevice("device", host.clock(), ring, new GuestPool(), pairs);
    PipePort echo = new PipePort("near", "echo", 256);
    host.add(new Cable(device.port(), echo));
    host.add(new Echo(echo.far()));
    host.start();
    NetDevice shown = NetDevice.of(MAC, 1500, pairs).withOffloads();
    var settings = new VhostUserEndpoint.Settings("vm", folder.resolve("s"), false, shown);
    server = new VhostUserEndpoint(settings, device, host, Clock.SYSTEM, () -> false).start();
  }

  private void stopDevice() {
    server.close();
    host.close();
    assertThat(host.failure()).isNull();
  }

  private void restartDevice(int pairs) {
    stopDevice();
    await("link down", () -> !driver.link().up());
    startDevice(pairs);
    awaitPairs(pairs);
  }

  private void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!guest.call(condition::getAsBoolean)) {
      assertThat(System.nanoTime() - end).as(what).isNegative();
      Thread.onSpinWait();
    }
  }

  private void awaitPairs(int pairs) {
    await(
        pairs + " pairs", () -> driver.link().up() && driver.settled() && driver.pairs() == pairs);
  }

  private long counter(String name) {
    return driver.counters().shared(name).get();
  }

  /// @param flow a UDP source port, or 0 for a frame that is not IP
  private static byte[] frame(To to, int flow) {
    ByteBuffer frame = ByteBuffer.allocate(80).putShort((short) (to.mac >>> 32));
    frame.putInt((int) to.mac).putShort((short) (MAC >>> 32)).putInt((int) MAC);
    if (to.vlan != UNTAGGED) {
      frame.putShort((short) 0x8100).putShort((short) to.vlan);
    }
    frame.putShort((short) (flow == 0 ? 0x88b5 : 0x0800)).putInt(0x4500_0030).putInt(0);
    return frame.putInt(0x4011_0000).putInt(1).putInt(2).putShort((short) flow).array();
  }

  /// Sends frames, and collects what comes back up to the last of them.
  private List<byte[]> echo(List<byte[]> frames) {
    Frame[] batch = new Frame[1];
    guest.run(() -> {
      for (byte[] content : frames) {
        batch[0] = pool.take();
        batch[0].write(content);
        pipe.far().send(batch, 1);
      }
    });
    List<byte[]> back = new ArrayList<>();
    await(
        "the last frame",
        () -> {
          while (pipe.far().receive(batch, 1) == 1) {
            back.add(batch[0].toBytes());
            batch[0].release();
          }
          return !back.isEmpty() && Arrays.equals(back.getLast(), frames.getLast());
        });
    return back;
  }

  private static List<byte[]> frames(List<To> all) {
    return all.stream().map(to -> frame(to, 0)).toList();
  }

  private void assertPasses(List<To> passed) {
    assertThat(echo(frames(ALL))).containsExactlyElementsOf(frames(passed));
  }

  private void filter(RxFilter wanted) {
    guest.run(() -> driver.filter(wanted));
    awaitPairs(3);
  }

  private void assertFlowsUse(int pairs) {
    List<Long> before = new ArrayList<>();
    for (int pair = 0; pair < pairs; pair++) {
      before.add(counter("rx_queue_" + pair + "_frames"));
    }
    for (int flow = 1; flow <= 32; flow++) {
      assertThat(echo(List.of(frame(ALL.getLast(), flow)))).hasSize(1);
    }
    for (int pair = 0; pair < pairs; pair++) {
      assertThat(counter("rx_queue_" + pair + "_frames")).isGreaterThan(before.get(pair));
    }
  }

  @Test
  void theFilterHoldsAcrossARestartAndCanBeTakenAway() {
    assertPasses(ALL);
    filter(new RxFilter(false, false, Set.of(LISTED), Set.of(7)));
    assertPasses(ALL.subList(3, 6));
    restartDevice(3);
    assertPasses(ALL.subList(3, 6));
    filter(new RxFilter(false, true, Set.of(LISTED), Set.of(7, 8)));
    assertPasses(ALL.subList(1, 6));
    filter(RxFilter.PROMISCUOUS);
    assertPasses(ALL);
  }

  @Test
  void rssFollowsADeviceThatComesBackWithAnotherNumberOfPairs() {
    assertFlowsUse(3);
    restartDevice(2);
    assertFlowsUse(2);
    restartDevice(1);
    assertPasses(ALL);
  }

  @Test
  void speedAndRequestsForAnnouncementsReachTheDriver() throws InterruptedException {
    server.link(new LinkState(true, 25_000));
    await("the speed", () -> driver.link().speedMbps() == 25_000);
    server.announce();
    assertThat(announcements.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    awaitPairs(3);
    // The acknowledgement has cleared the request.
    server.link(new LinkState(true, 1000));
    await("the new speed", () -> driver.link().speedMbps() == 1000);
    assertThat(driver.config().announce()).isFalse();
  }
}
