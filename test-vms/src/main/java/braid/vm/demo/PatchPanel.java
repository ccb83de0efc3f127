package braid.vm.demo;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.PacketSocket;
import braid.kernel.process.ThreadPriority;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Interfaces of a namespace as NICs of a virtual machine, each with everything that comes by its
/// wire: a bridge would keep LACP to itself. A program of its own, so that it can run there.
///
/// Arguments: the directory for the sockets, and the interfaces, whose names the sockets get. Ends
/// with its input.
final class PatchPanel {
  private static final int FRAMES = 256;
  private static final long FIRST_MAC = 0x0200_0000_0c00L;
  private static final int MTU = 1500;

  private final IoUring ring = new IoUring(512);
  private final Worker worker = new Worker("panel", Clock.SYSTEM, ring, 0);
  private final List<VhostUserEndpoint> servers = new ArrayList<>();

  private PatchPanel() {}

  private void wire(Link wire, Path directory, int number) {
    VhostNetDevice device = new VhostNetDevice(wire.name(), worker.clock(), ring);
    KernelPort port =
        new KernelPort(
            wire.name(),
            PacketSocket.open(wire),
            ring,
            worker.clock(),
            Arena.global().allocate(KernelPort.memoryFor(FRAMES), 4096));
    worker.add(new Cable(device.pair(0), port));
    servers.add(
        new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                wire.name(),
                directory.resolve(wire.name()),
                false,
                NetDevice.of(FIRST_MAC + number, MTU).withOffloads()),
            device,
            worker,
            Clock.SYSTEM,
            () -> false));
  }

  public static void main(String[] arguments) throws IOException {
    PatchPanel panel = new PatchPanel();
    try (Netlink netlink = new Netlink()) {
      for (int i = 1; i < arguments.length; i++) {
        panel.wire(netlink.requireLink(arguments[i]), Path.of(arguments[0]), i);
      }
    }
    panel.worker.start();
    panel.worker.submit(ThreadPriority::raise); // a wire waits for no processor
    panel.servers.forEach(VhostUserEndpoint::start);
    System.out.println("the panel is wired");
    while (System.in.read() >= 0) {
      // Nothing is to be said to it.
    }
    panel.servers.forEach(VhostUserEndpoint::close);
    panel.worker.close();
  }
}
