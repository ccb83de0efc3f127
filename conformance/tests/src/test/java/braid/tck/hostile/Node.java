package braid.tck.hostile;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.MemoryFaults;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.tck.report.Subject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node as `braid node` makes it, with echoes in place of uplinks: one worker, one socket and
/// port for each guest.
final class Node implements AutoCloseable {
  private static final long SPIN_NANOS = 20_000;
  private static final int PATIENCE_MILLIS = 15_000;

  private final Worker worker;
  private final List<VhostUserEndpoint> servers = new ArrayList<>();
  private final List<VhostNetDevice> devices = new ArrayList<>();

  Node(Path directory, String... guests) {
    this(directory, /* client= */ false, guests);
  }

  /// @param client it connects, and does not listen
  Node(Path directory, boolean client, String... guests) {
    IoUring ring = IoUring.withFallback(256);
    worker = new Worker("node", Clock.SYSTEM, ring, SPIN_NANOS);
    for (String guest : guests) {
      VhostNetDevice device = new VhostNetDevice(guest, worker.clock(), ring);
      worker.add(new Echo(device.pair(0)));
      devices.add(device);
      NetDevice shown = NetDevice.of(0x020000000000L + servers.size(), 1500).withOffloads();
      servers.add(
          new VhostUserEndpoint(
              new VhostUserEndpoint.Settings(guest, directory.resolve(guest), client, shown),
              device,
              worker,
              Clock.SYSTEM,
              () -> false));
    }
    worker.faults(fault -> MemoryFaults.handle(fault, servers)).start();
    servers.forEach(VhostUserEndpoint::start);
  }

  static Subject subject(Path directory, String guest) {
    return new Subject(directory.resolve(guest), PATIENCE_MILLIS, true);
  }

  Worker worker() {
    return worker;
  }

  /// All counters of guest `i` that count something wrong and are not 0.
  Map<String, Long> wrongs(int i) {
    Map<String, Long> wrongs = new TreeMap<>();
    List<Counter> all = new ArrayList<>(servers.get(i).counters());
    all.addAll(devices.get(i).pair(0).counters().all());
    for (Counter counter : all) {
      if (counter.name().matches(".*(drop|fault|error|refused|lost|miss).*") && counter.get() > 0) {
        wrongs.put(counter.name(), counter.get());
      }
    }
    return wrongs;
  }

  @Override
  public void close() {
    servers.forEach(VhostUserEndpoint::close);
    worker.close();
  }
}
