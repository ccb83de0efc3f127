package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.DmaMemory;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Our driver on our device over a socket, each with a worker that sleeps when it has nothing to
/// do: kicks, calls, configuration changes and hang-ups are all that wakes them.
class DriverMeetsDeviceTest {
  private static final long MAC = 0x0200_0000_0042L;
  private static final long SEED = 42;

  @TempDir Path folder;

  private final DmaMemory memory = DmaMemory.shared(16 << 20);
  private final FramePool pool = new FramePool(memory.take(1 << 20, 64), 2048, 0);
  private final IoUring hostRing = IoUring.withFallback(1024);
  private final IoUring guestRing = IoUring.withFallback(64);
  private final Worker host = new Worker("host", Clock.SYSTEM, hostRing, 0);
  private final Worker guest = new Worker("guest", Clock.SYSTEM, guestRing, 0);
  private final VhostNetDevice device = new VhostNetDevice("device", host.clock(), hostRing);
  private final PipePort hostPipe = new PipePort("near", "echo", 256);
  private final PipePort guestPipe = new PipePort("near", "test", 256);
  private final Frame[] batch = new Frame[64];
  private final Semaphore notifications = new Semaphore(0);
  private VhostUserEndpoint server;
  private VirtioNetPort driver;

  @BeforeEach
  void plugIn() {
    System.out.println("seed " + SEED);
    host.add(new Cable(device.pair(0), hostPipe));
    host.add(new Echo(hostPipe.far()));
    host.start();
    server = serve();
    VhostUserTransport transport =
        VhostUserTransport.connect(
            folder.resolve("s"), memory, 1, this::notifyDriver, Duration.ofSeconds(20));
    driver =
        new VirtioNetPort(
                "driver", transport, memory, guest.clock(), new VirtioNetPort.Options(256, 128, 0))
            .withOffloads();
    driver.open();
    guest.submit(() -> driver.watch(guestRing));
    guest.add(new Cable(driver, guestPipe));
    guest.start();
  }

  @AfterEach
  void everythingComesBack() {
    guest.call(() -> {
      driver.close();
      guestPipe.drain();
      return 0;
    });
    guest.close();
    server.close();
    host.close();
    assertThat(guest.failure()).isNull();
    assertThat(host.failure()).isNull();
    assertThat(driver.heldBuffers()).isZero();
    assertThat(pool.balanced()).isTrue();
    memory.close();
  }

  private VhostUserEndpoint serve() {
    return new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                "vm", folder.resolve("s"), false, NetDevice.of(MAC, 1500).withOffloads()),
            device,
            host,
            Clock.SYSTEM,
            () -> false)
        .start();
  }

  private void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!guest.call(condition::getAsBoolean)) {
      assertThat(System.nanoTime() - end).as(what).isNegative();
      Thread.onSpinWait();
    }
  }

  private void notifyDriver(Runnable event) {
    guest.submit(event);
    notifications.release();
  }

  private void awaitNotifications(int count) throws InterruptedException {
    assertThat(notifications.tryAcquire(count, 30, TimeUnit.SECONDS)).isTrue();
  }

  private void link(boolean up) {
    await("link " + (up ? "up" : "down"), () -> driver.link().up() == up);
  }

  private static byte[] content(int number) {
    Random random = new Random(SEED + number);
    byte[] bytes = new byte[60 + random.nextInt(1441)];
    random.nextBytes(bytes);
    return bytes;
  }

  /// Sends frames in batches and checks that each comes back.
  private void echo(int frames) {
    for (int first = 0; first < frames; first += 32) {
      int from = first;
      guest.call(() -> {
        for (int i = 0; i < 32; i++) {
          Frame frame = pool.take();
          frame.write(content(from + i));
          batch[i] = frame;
        }
        guestPipe.far().send(batch, 32);
        return 0;
      });
      int[] back = {0};
      await(
          "frames back",
          () -> {
            int count = guestPipe.far().receive(batch, 64);
            for (int i = 0; i < count; i++) {
              assertThat(batch[i].toBytes()).isEqualTo(content(from + back[0]++));
              batch[i].release();
            }
            return back[0] == 32;
          });
    }
  }

  @Test
  void framesGoThereAndBackUnaltered() {
    link(true);
    assertThat(driver.config().mac()).isEqualTo(MAC);
    echo(4096);
  }

  @Test
  void theCarrierOfTheUplinkReachesTheDriver() {
    link(true);
    echo(64);
    server.link(LinkState.DOWN);
    link(false);
    server.link(LinkState.UP);
    link(true);
    echo(64);
  }

  /// A back-end reports no change while the driver has not yet accepted STATUS.
  @Test
  void aCarrierThatComesBetweenTheConnectionAndTheStartIsSeen() {
    guest.run(driver::close);
    server.link(LinkState.DOWN);
    VhostUserTransport transport =
        VhostUserTransport.connect(
            folder.resolve("s"), memory, 1, this::notifyDriver, Duration.ofSeconds(20));
    server.link(LinkState.UP);

    try (VirtioNetPort late =
        new VirtioNetPort(
                "late", transport, memory, Clock.SYSTEM, new VirtioNetPort.Options(256, 128, 0))
            .withOffloads()) {
      late.open();

      assertThat(late.link().up()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aDeviceThatRestartsWhileTheDriverIsBusyIsUsedAgain(int restarts) throws Exception {
    awaitNotifications(2); // connected, and started
    link(true);
    echo(64);
    guest.run(() -> {
      for (int i = 0; i < restarts; i++) {
        server.close();
        server = serve();
        awaitNotifications(2); // disconnected, and connected again
      }
    });
    link(true);
    echo(64);
  }

  @Test
  void aDeviceThatRestartsWhileTheLinkIsDownIsUsedAgain() {
    link(true);
    echo(64);
    server.link(LinkState.DOWN);
    link(false);
    server.close();
    server = serve();
    link(true);
    echo(64);
  }

  @Test
  void aDeviceThatGoesAwayAndComesBackIsUsedAgain() {
    for (int i = 0; i < 5; i++) {
      link(true);
      echo(64);
      server.close();
      link(false);
      server = serve();
    }
    link(true);
    echo(64);
  }
}
