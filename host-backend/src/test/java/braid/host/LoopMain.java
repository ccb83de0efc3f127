package braid.host;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.port.pipe.Echo;
import java.nio.file.Path;

/// A node that sends every frame of its guest back, for measuring by hand. Arguments: socket path,
/// spin time in nanoseconds (default: never sleep). Ends with its standard input.
final class LoopMain {
  private LoopMain() {}

  public static void main(String[] args) throws java.io.IOException {
    IoUring ring = IoUring.withFallback(256);
    long spin = args.length > 1 ? Long.parseLong(args[1]) : Long.MAX_VALUE;
    Worker worker = new Worker("loop", Clock.SYSTEM, ring, spin);
    VhostNetDevice device = new VhostNetDevice("loop", worker.clock(), ring);
    worker.add(new Echo(device.pair(0)));
    worker.start();
    VhostUserEndpoint server =
        new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                "loop",
                Path.of(args[0]),
                false,
                NetDevice.of(0x02_00_00_00_00_01L, 1500).withOffloads()),
            device,
            worker,
            Clock.SYSTEM,
            () -> true);
    server.start();
    System.out.println("listening at " + args[0]);
    while (System.in.read() >= 0) {
      System.out.println(device.pair(0).counters() + " " + server.counters());
    }
    server.close();
    worker.close();
  }
}
