package example;

import braid.guest.TransportException;
import braid.guest.ssi.SsiStack;
import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.ssi.BondMode;
import braid.ssi.ip.IpConfig;
import java.nio.file.Path;
import java.util.List;

/// A guest without a kernel: it answers ping through all NICs of a cluster, and prints their states.
public final class BondedGuest {
  /// Runs until the process is ended. Without a socket it takes this machine's virtio NICs.
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length < 2) {
      System.err.println("usage: java -jar bonded-guest.jar ADDRESS[/PREFIX] MODE [SOCKET...]");
      System.exit(2);
    }
    try {
      start(arguments[0], arguments[1], List.of(arguments).subList(2, arguments.length));
    } catch (IllegalArgumentException | TransportException | LinuxException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
    Thread.currentThread().join();
  }

  private static void start(String address, String mode, List<String> sockets) {
    IpConfig ip = IpConfig.of(address.contains("/") ? address : address + "/24");
    SsiStack.Builder settings = SsiStack.builder().mode(BondMode.of(mode));
    if (sockets.isEmpty()) {
      settings.allPciDevices();
    } else {
      settings.sockets(sockets.stream().map(Path::of).toList());
    }
    Worker worker =
        new Worker("guest", Clock.SYSTEM, IoUring.withFallback(256), /* spinNanos= */ 0);
    SsiStack ssi = settings.open(worker.start());
    // Closing gives the NICs back to the kernel.
    Runtime.getRuntime().addShutdownHook(new Thread(ssi::close));
    ssi.host(ip);
    ssi.onChange(nics -> System.out.println(nics.isEmpty() ? ssi.devices() : nics));
  }
}
