package braid.vm.sockets;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.process.ThreadPriority;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.LinkState;
import braid.port.Worker;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A LAN in this JVM. Each port is a virtio-net device on a vhost-user socket, to which a node or
/// QEMU connects, and a [LanSwitch] joins them on a thread of its own. One thread may use it.
public final class SocketLan implements AutoCloseable {
  /// The address at which the switch answers ARP.
  public static final String ADDRESS = "10.77.0.254";

  private static final long FIRST_MAC = 0x0200_0000_0c00L;
  private static final int MTU = 1500;

  /// A logger keeps its level only as long as it is referred to.
  private static final Logger SESSIONS = Logger.getLogger(VhostUserEndpoint.class.getName());

  private final IoUring ring = IoUring.withFallback(256);
  private final Worker worker = new Worker("lan", Clock.SYSTEM, ring, 0);
  private final Arena arena = Arena.ofShared();
  private final LanSwitch lanSwitch = new LanSwitch(worker.clock(), arena);
  private final List<VhostUserEndpoint> endpoints = new ArrayList<>();

  /// Starts a LAN without ports.
  public SocketLan() {
    // Each connection would be reported on this program's terminal.
    SESSIONS.setLevel(Level.WARNING);
    worker.add(lanSwitch);
    worker.start();
    // A real switch does not wait for a processor, and a node would take the delay for a fault.
    worker.submit(ThreadPriority::raise);
  }

  /// Adds a port that has a carrier and listens at `socket`.
  public Jack addPort(String name, Path socket) {
    long mac = FIRST_MAC + endpoints.size();
    // Without checksum offload there is no segmentation offload either, as on a wire.
    long features = NetDevice.of(mac, MTU).features();
    VhostNetDevice device = worker.call(() -> new VhostNetDevice(name, worker.clock(), ring));
    VhostUserEndpoint endpoint =
        new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                name, socket, false, new NetDevice(mac, MTU, 1, features)),
            device,
            worker,
            Clock.SYSTEM,
            () -> true);
    LanSwitch.Link link = worker.call(() -> lanSwitch.add(device.port()));
    endpoints.add(endpoint);
    endpoint.start().link(LinkState.UP);
    return new Jack(endpoint, link, mac);
  }

  @Override
  public void close() {
    endpoints.forEach(VhostUserEndpoint::close);
    worker.close();
    arena.close();
  }

  /// One port of the switch.
  public final class Jack {
    private final VhostUserEndpoint endpoint;
    private final LanSwitch.Link link;
    private final long mac;
    private boolean carrier = true;
    private boolean silent;

    private Jack(VhostUserEndpoint endpoint, LanSwitch.Link link, long mac) {
      this.endpoint = endpoint;
      this.link = link;
      this.mac = mac;
    }

    /// Returns the MAC address of the device at this port.
    public String mac() {
      return "%012x".formatted(mac).replaceAll("(..)(?!$)", "$1:");
    }

    /// Sets the carrier, which the device reports in its status.
    public void setCarrier(boolean on) {
      carrier = on;
      block();
      endpoint.link(on ? LinkState.UP : LinkState.DOWN);
    }

    /// Sets whether the port drops all frames while it has a carrier.
    public void setSilent(boolean on) {
      silent = on;
      block();
    }

    private void block() {
      boolean blocked = silent || !carrier;
      worker.run(() -> link.block(blocked));
    }

    /// Limits each direction to that many Mbit/s; 0 lifts the limit.
    public void limit(int megabits) {
      worker.run(() -> link.limit(megabits));
    }

    /// Returns the bytes that the switch has taken from this port.
    public long bytesFromCable() {
      return worker.call(link::bytesIn);
    }

    /// Returns the bytes that the switch has sent through this port.
    public long bytesToCable() {
      return worker.call(link::bytesOut);
    }
  }
}
