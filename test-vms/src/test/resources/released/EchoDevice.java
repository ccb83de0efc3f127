package example;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.MemoryFaults;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import java.nio.file.Path;
import java.util.List;

/// A vhost-user network device that sends every frame back to its guest.
public final class EchoDevice implements Pump {
  private static final long MAC = 0x02_00_00_00_00_01L;
  private static final int MTU = 1500;

  private final Port guest;
  private final Frame[] batch = new Frame[32];

  private EchoDevice(Port guest) {
    this.guest = guest;
  }

  /// The worker calls this in a loop. A device of your own handles its frames here, and either
  /// sends or releases each of them.
  @Override
  public int pump() {
    int count = guest.receive(batch, batch.length);
    // Like a wire, it drops what the guest has no room for, so the guest can always transmit.
    int fitting = Math.min(count, guest.room());
    guest.send(batch, fitting);
    Frame.release(batch, fitting, count);
    guest.flush();
    return count;
  }

  /// Asks the guest for a notification before the worker sleeps; true means that work is waiting.
  @Override
  public boolean arm() {
    return guest.arm();
  }

  @Override
  public long deadline() {
    return guest.deadline();
  }

  /// Listens at the socket that the argument names, until the process is ended.
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 1) {
      System.err.println("usage: java -jar echo-device.jar SOCKET");
      System.exit(2);
    }
    Path socket = Path.of(arguments[0]);
    IoUring ring = IoUring.withFallback(256);
    Worker worker = new Worker("echo", Clock.SYSTEM, ring, /* spinNanos= */ 0);
    VhostNetDevice device = new VhostNetDevice("echo", worker.clock(), ring);
    worker.add(new EchoDevice(device.port()));

    var settings =
        new VhostUserEndpoint.Settings("echo", socket, /* client= */ false, NetDevice.of(MAC, MTU));
    var endpoint =
        new VhostUserEndpoint(
            settings, device, worker, Clock.SYSTEM, /* hangUpOnLinkDown= */ () -> false);
    // A VMM that takes its memory away ends only its own session, and not the worker.
    worker.faults(fault -> MemoryFaults.handle(fault, List.of(endpoint))).start();
    endpoint.start();
    Runtime.getRuntime().addShutdownHook(new Thread(endpoint::close));

    System.out.println("listening at " + socket);
    Thread.currentThread().join();
  }
}
