package braid.tck.mutants;

import braid.host.GuestPool;
import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.MemoryFaults;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Pump;
import braid.port.Worker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// Two of our devices on one cable, in this process.
public final class OurDevice implements BiFunction<Path, Path, AutoCloseable> {
  private static final long MAC = 0x0200_0000_0101L;
  private static final long SPIN_NANOS = 20_000;
  private static final int PAIRS = 2;

  /// With the property `braid.slow`, frames move only every 25 ms. Requests are answered at once.
  private static final class SlowPump implements Pump {
    private static final long PAUSE_NANOS = 25_000_000;

    private final Cable cable;
    private long dueNanos = Clock.SYSTEM.nanos();

    SlowPump(Cable cable) {
      this.cable = cable;
    }

    @Override
    public int pump() {
      long now = Clock.SYSTEM.nanos();
      if (now < dueNanos) {
        return 0;
      }
      dueNanos = now + PAUSE_NANOS;
      return cable.pump();
    }

    @Override
    public boolean arm() {
      return cable.arm();
    }

    @Override
    public long deadline() {
      return cable.deadline();
    }
  }

  @Override
  public AutoCloseable apply(Path near, Path far) {
    IoUring ring = IoUring.withFallback(256);
    Worker worker = new Worker("devices", Clock.SYSTEM, ring, SPIN_NANOS);
    GuestPool pool = new GuestPool();
    List<VhostNetDevice> devices = new ArrayList<>();
    List<VhostUserEndpoint> servers = new ArrayList<>();
    for (Path socket : List.of(near, far)) {
      String name = socket.getFileName().toString();
      VhostNetDevice device = new VhostNetDevice(name, worker.clock(), ring, pool, PAIRS);
      NetDevice shown = NetDevice.of(MAC + devices.size(), 1500, PAIRS).withOffloads();
      devices.add(device);
      servers.add(
          new VhostUserEndpoint(
              new VhostUserEndpoint.Settings(name, socket, false, shown),
              device,
              worker,
              Clock.SYSTEM,
              () -> false));
    }
    Cable cable = new Cable(devices.getFirst().port(), devices.getLast().port());
    worker.add(Boolean.getBoolean("braid.slow") ? new SlowPump(cable) : cable);
    worker.faults(fault -> MemoryFaults.handle(fault, servers)).start();
    servers.forEach(VhostUserEndpoint::start);
    return () -> {
      servers.forEach(VhostUserEndpoint::close);
      worker.close();
    };
  }
}
