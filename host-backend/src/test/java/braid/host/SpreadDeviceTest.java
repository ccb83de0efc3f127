package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Port;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.port.pipe.ThreadPipe;
import braid.virtio.Feature;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A guest's queues change their worker while frames go through them.
@Timeout(60)
class SpreadDeviceTest {
  private static final int WORKERS = 3;
  private static final int FRAMES = 16;

  @TempDir Path directory;

  private final List<Worker> workers = new ArrayList<>();
  private final List<SpreadDevice.Part> parts = new ArrayList<>();
  private final TestGuest guest = new TestGuest();
  private SpreadDevice device;
  private Port port;
  private VhostUserEndpoint server;

  @BeforeEach
  void start() {
    for (int i = 0; i < WORKERS; i++) {
      IoUring ring = IoUring.withFallback(64);
      Worker worker = new Worker("test " + i, Clock.SYSTEM, ring, 0);
      workers.add(worker.start());
      if (i > 0) {
        parts.add(new SpreadDevice.Part(new VhostNetDevice("vm", worker.clock(), ring), worker));
      }
    }
    Worker main = workers.getFirst();
    device = new SpreadDevice(parts, 1);
    ThreadPipe pipe =
        new ThreadPipe(
            device.part(0).device().pair(0),
            Arena.ofAuto().allocate(ThreadPipe.bytesFor(FRAMES)),
            device.part(0).worker()::wake,
            main::wake);
    port = device.join(List.of(pipe), main);
    main.run(() -> main.add(new Echo(port)));
    server =
        new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                "vm",
                directory.resolve("vm"),
                false,
                NetDevice.of(TestNode.MAC, 1500).withOffloads()),
            device,
            Clock.SYSTEM,
            () -> false);
    server.start();
  }

  @AfterEach
  void close() {
    server.close();
    device.close();
    workers.reversed().forEach(Worker::close);
    guest.close();
    assertThat(workers).allMatch(each -> each.failure() == null);
  }

  @Test
  void nothingIsLostWhileItsQueuesMoveFromWorkerToWorker() {
    try (TestFrontEnd frontEnd = new TestFrontEnd(directory.resolve("vm"), guest)) {
      frontEnd.likeQemu(~Feature.ACCESS_PLATFORM.mask());
      NumberedFrames frames = new NumberedFrames(frontEnd, port.counters());
      for (int i = 0; i < 200; i++) {
        frames.send();
        int owner = device.owner(0);
        VhostUserSessionTest.until("moved", () -> server.move(0, 1 - owner));
        assertThat(device.owner(0)).isEqualTo(1 - owner);
        frames.await();
      }
      int sent = frames.assertAllInOrder();
      long counted =
          port.counters().all().stream()
              .filter(each -> each.name().equals("rx_frames"))
              .mapToLong(Counter::get)
              .sum();
      assertThat(counted).as("frames of all parts").isEqualTo(sent);
    }
  }

  @Test
  void aDeviceWithoutASessionMovesToo() {
    assertThat(server.move(0, 0)).isTrue();
    assertThat(port.link().up()).isFalse();
    try (TestFrontEnd frontEnd = new TestFrontEnd(directory.resolve("vm"), guest)) {
      frontEnd.likeQemu(~Feature.ACCESS_PLATFORM.mask());
      VhostUserSessionTest.until("up", () -> port.link().up());
      assertThat(parts.get(0).device().started(1)).isTrue();
      assertThat(parts.get(1).device().started(1)).isFalse();
    }
  }

  /// The control queue is the first part's, and the pair of queues the second's.
  @Test
  void aCommandHoldsOnTheWorkerThatHasTheQueues() {
    try (TestFrontEnd frontEnd = new TestFrontEnd(directory.resolve("vm"), guest)) {
      frontEnd.likeUserModeLinux(~Feature.ACCESS_PLATFORM.mask());
      guest.command(new byte[] {0, 0, 0}, 1); // not promiscuous
      frontEnd.kicks[2].signal();
      VhostUserSessionTest.until("answered", () -> guest.queue(2).poll() == 1);
      guest.post(1, 2048);
      guest.transmit(new byte[60]);
      frontEnd.kicks[1].signal();
      VhostUserSessionTest.until(
          "filtered", () -> port.counters().shared("filtered_unicast").get() == 1);
    }
  }

  @Test
  void commandsAreAllAnsweredByAWorkerThatHasNoQueuesOfTheGuest() {
    try (TestFrontEnd frontEnd = new TestFrontEnd(directory.resolve("vm"), guest)) {
      frontEnd.likeUserModeLinux(~Feature.ACCESS_PLATFORM.mask());
      for (int i = 0; i < 100; i++) {
        guest.command(99, 0);
      }
      frontEnd.kicks[2].signal();
      for (int i = 0; i < 100; i++) {
        VhostUserSessionTest.until("answered", () -> guest.queue(2).poll() == 1);
      }
    }
  }

  @Test
  void aSessionCannotQueueCommandsWithoutEndForABusyWorker() throws InterruptedException {
    Semaphore busy = new Semaphore(0);
    parts.getFirst().worker().submit(busy::acquireUninterruptibly);
    Thread session =
        Thread.ofPlatform()
            .start(() -> {
              for (int i = 0; i < 10_000; i++) {
                device.post(_ -> {});
              }
            });
    try {
      assertThat(session.join(Duration.ofMillis(500))).as("all were queued").isFalse();
    } finally {
      busy.release();
      session.join();
    }
  }
}
