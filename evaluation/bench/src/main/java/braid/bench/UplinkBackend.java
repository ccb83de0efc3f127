package braid.bench;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.Worker;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.io.IOException;
import java.nio.file.Path;

/// A switch as a process, whose guest and uplink are both vhost-user devices. A node's uplink is a
/// NIC, and the kernel's work for that would hide the cost of the switch.
///
/// It answers the commands of a [LoopBackend], and sleeps by itself between measurements.
final class UplinkBackend {
  private static final int MTU = 1500;
  private static final int URING_OPERATIONS = 64;

  private UplinkBackend() {}

  /// See the class.
  ///
  /// @param args the sockets of the guest and of the uplink
  public static void main(String[] args) throws IOException {
    IoUring ring = new IoUring(URING_OPERATIONS);
    try (Worker worker =
        new Worker(LoopBackend.WORKER, Clock.SYSTEM, ring, Bench.NODE_SPIN_NANOS)) {
      Switch hub = new Switch("uplink", SwitchConfig.DEFAULT, worker.clock());
      hub.carrier(LinkState.UP);
      Port port = hub.attach("guest", SwitchPortConfig.guest(Testpmd.address(0)));
      try (VhostUserEndpoint guest =
              connect(port, Path.of(args[0]), Testpmd.address(0), worker, ring);
          VhostUserEndpoint lan =
              connect(hub.uplink(), Path.of(args[1]), Testpmd.address(1), worker, ring)) {
        worker.start();
        guest.start();
        lan.start();
        IO.println("ready");
        for (String line = IO.readln(); line != null; line = IO.readln()) {
          IO.println(
              line.equals("note") ? "note the guest's port: " + port.counters() : "done " + line);
        }
      }
    }
  }

  private static VhostUserEndpoint connect(
      Port port, Path socket, long mac, Worker worker, IoUring ring) {
    VhostNetDevice device = new VhostNetDevice(port.name(), worker.clock(), ring);
    worker.add(new Cable(device.pair(0), port));
    var settings =
        new VhostUserEndpoint.Settings(
            port.name(), socket, false, NetDevice.of(mac, MTU).withOffloads());
    return new VhostUserEndpoint(settings, device, worker, Clock.SYSTEM, () -> false);
  }
}
