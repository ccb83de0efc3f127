package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.MemoryFaults;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.port.pipe.ThreadPipe;
import braid.port.wake.LostWakeUps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A worker with guests' ports on it, and their servers, as a node has them.
final class TestNode implements AutoCloseable {
  static final long MAC = 0x02_00_00_00_00_07L;
  private static final int PIPE_FRAMES = 32;

  final Path directory;
  final IoUring ring;
  final Worker worker;
  final List<VhostUserEndpoint> servers = new ArrayList<>();
  volatile boolean hangUp = true;

  /// With several workers: the one that sends frames back, in the place of the switch.
  private @Nullable Worker switching;

  /// With three workers: the one that has the control queues, and its io_uring.
  private @Nullable Worker leading;

  private @Nullable IoUring leadingRing;
  private final Map<VhostNetDevice, SpreadDevice> spread = new HashMap<>();
  private final List<VhostUserEndpoint> spreadServers = new CopyOnWriteArrayList<>();

  TestNode() {
    this(256);
  }

  /// @param operations of the worker's io_uring at a time
  TestNode(int operations) {
    ring = IoUring.withFallback(operations);
    worker = new Worker("test worker", Clock.SYSTEM, ring, 0);
    try {
      directory = Files.createTempDirectory("braid-host");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    worker.faults(fault -> MemoryFaults.handle(fault, servers));
    worker.start();
  }

  /// A node that spreads the guests of [#loop] as one with `workers: count` does. Their pair of
  /// queues is always on [#worker].
  ///
  /// @param count 1 to 3
  static TestNode withWorkers(int count) {
    TestNode node = new TestNode();
    if (count > 1) {
      node.switching = new Worker("test switch", Clock.SYSTEM, IoUring.withFallback(64), 0).start();
    }
    if (count > 2) {
      node.leadingRing = IoUring.withFallback(256);
      node.leading = new Worker("test control", Clock.SYSTEM, node.leadingRing, 0);
      node.leading.faults(fault -> MemoryFaults.handle(fault, node.spreadServers)).start();
    }
    return node;
  }

  VhostNetDevice port(String name) {
    return new VhostNetDevice(name, worker.clock(), ring);
  }

  /// A guest whose frames come back to it.
  VhostNetDevice loop(String name) {
    VhostNetDevice device = port(name);
    Worker far = switching;
    if (far == null) {
      worker.run(() -> worker.add(new Echo(device.pair(0))));
      return device;
    }
    List<SpreadDevice.Part> parts = new ArrayList<>();
    if (leading != null && leadingRing != null) {
      VhostNetDevice first = new VhostNetDevice(name, leading.clock(), leadingRing);
      parts.add(new SpreadDevice.Part(first, leading));
    }
    parts.add(new SpreadDevice.Part(device, worker));
    SpreadDevice whole = new SpreadDevice(parts, parts.size() - 1);
    MemorySegment frames = Arena.ofAuto().allocate(ThreadPipe.bytesFor(PIPE_FRAMES));
    ThreadPipe pipe = new ThreadPipe(device.pair(0), frames, worker::wake, far::wake);
    Echo echo = new Echo(whole.join(List.of(pipe), far));
    far.run(() -> far.add(echo));
    spread.put(device, whole);
    return device;
  }

  VhostUserEndpoint serve(VhostNetDevice device, boolean client) {
    return serve(device, client, 1500);
  }

  VhostUserEndpoint serve(VhostNetDevice device, boolean client, int mtu) {
    BooleanSupplier hang = () -> hangUp;
    VhostUserEndpoint server =
        new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                device.pair(0).name(),
                socket(device),
                client,
                NetDevice.of(MAC, mtu).withOffloads()),
            spread.containsKey(device) ? spread.get(device) : new SpreadDevice(device, worker),
            Clock.SYSTEM,
            hang);
    servers.add(server);
    if (spread.containsKey(device)) {
      spreadServers.add(server);
    }
    return server.start();
  }

  Path socket(VhostNetDevice device) {
    return directory.resolve(device.pair(0).name() + ".sock");
  }

  @Override
  public void close() {
    servers.forEach(VhostUserEndpoint::close);
    spread.values().forEach(SpreadDevice::close);
    Stream.of(worker, leading, switching).filter(Objects::nonNull).forEach(Worker::close);
    try {
      Files.deleteIfExists(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(LostWakeUps.PROCESS.count()).as("lost wake-ups").isZero();
  }
}
