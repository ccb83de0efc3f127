package braid.daemon.nic.bypass;

import braid.daemon.config.MacAddresses;
import braid.daemon.nic.queues.InterfaceQueues;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.bpf.StationPrograms;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.nic.HostInjector;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Connects borrowed stations to the wire side of a bridge's uplink without a tc filter there, and
/// without the NIC's TAP.
///
/// A packet socket exchanges their frames with the LAN, and receives what the bridge sends to them.
/// A [HostInjector] gives the bridge a copy of their frames as if the uplink had received it. The
/// socket sees that copy too, so multicast has one echo. Nothing of this outlasts the process.
///
/// **Thread**: one at a time, and no worker; [#port] is the worker's. **Errors**: [LinuxException].
final class UplinkSocket implements AutoCloseable {
  /// Each attempt makes and removes an interface, which udev and network managers look at.
  private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

  private final NodeThreads threads;
  private final Link uplink;
  private final PacketSocket socket;
  private final InterfaceQueues queues;
  private final Port port;
  private volatile @Nullable HostInjector injector;

  /// The sorted keys of the stations that the bridge has learned at its uplink.
  private volatile long[] direct = {};

  private String failure = "";
  private long retryAt = Clock.SYSTEM.nanos();

  /// One that receives nothing until [#stations], and reaches only the LAN until [#connectBridge].
  UplinkSocket(NodeThreads threads, Link uplink) {
    this.threads = threads;
    this.uplink = uplink;
    this.socket = PacketSocket.openBothWays(uplink);
    this.queues = new InterfaceQueues(threads, uplink.name(), socket, true);
    this.port =
        new ThroughPort(queues.port()) {
          @Override
          public void send(Frame[] frames, int count) {
            copyToBridge(frames, count);
            super.send(frames, count);
          }
        };
  }

  Port port() {
    return port;
  }

  private void copyToBridge(Frame[] frames, int count) {
    HostInjector bridge = injector;
    for (int i = 0; bridge != null && i < count; i++) {
      if (!atUplink(frames[i], Ethernet.DESTINATION) || !atUplink(frames[i], Ethernet.SOURCE)) {
        bridge.injectUnchanged(frames[i]);
      }
    }
  }

  private boolean atUplink(Frame frame, int offset) {
    long key = SeenStations.key(frame.mac(offset), BypassPort.vlan(frame));
    return Arrays.binarySearch(direct, key) >= 0;
  }

  /// Makes the injector, unless it is intact.
  ///
  /// @return why borrowed frames do not reach the bridge; empty when they do
  String connectBridge() {
    HostInjector before = injector;
    long now = Clock.SYSTEM.nanos();
    if (before == null ? now - retryAt >= 0 : !before.intact(threads.host().current().links())) {
      closeInjector();
      try {
        injector = HostInjector.open(uplink, MacAddresses.of("bypass " + uplink.mac()));
        failure = "";
      } catch (LinuxException e) {
        failure = String.valueOf(e.getMessage());
        retryAt = now + RETRY_NANOS;
      }
    }
    return failure;
  }

  /// How often a multicast frame that is sent comes back.
  int echoes() {
    return injector == null ? 0 : 1;
  }

  /// Receives multicast, and at least the unicast for these stations.
  void stations(Collection<Station> stations) {
    if (!select(stations)) {
      // The socket's memory may suffice once the former filter is gone.
      receiveAll();
      select(stations);
    }
  }

  private boolean select(Collection<Station> stations) {
    try {
      socket.select(StationPrograms.groupOrTo(stations));
      return true;
    } catch (LinuxException _) {
      return false;
    }
  }

  /// Receives every frame, for more stations than a filter can list.
  void receiveAll() {
    socket.select(StationPrograms.all());
  }

  /// Keeps the frames between these stations from the bridge, which has them all at its uplink.
  void direct(Collection<Station> borrowed, Collection<Station> onLan) {
    direct =
        Stream.concat(borrowed.stream(), onLan.stream())
            .mapToLong(station -> SeenStations.key(station.mac(), station.vlan()))
            .sorted()
            .toArray();
  }

  private void closeInjector() {
    HostInjector before = injector;
    if (before != null) {
      threads.run(() -> injector = null); // on the worker, so that no write is under way
      before.close();
    }
  }

  /// The worker must no longer use [#port].
  @Override
  public void close() {
    closeInjector();
    threads.run(queues.port()::close);
    threads.later(queues::retire);
  }
}
