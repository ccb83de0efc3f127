package braid.daemon.nic.hostpath;

import braid.daemon.config.MacAddresses;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.HostView;
import braid.daemon.nic.hostpath.HostPath.Sharing;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.nic.HostInjector;
import braid.port.Clock;
import braid.port.Port;
import braid.ssi.vswitch.Switch;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps a NIC's [HostPath], its helper TAP and its socket's filter in step with the host.
///
/// The socket leaves out the host's unicast, which includes the fabric, unless a station behind the
/// NIC's switch uses the host's address. The host cannot be reached through the NIC then.
///
/// **Thread**: the control thread; [#failure] any.
public final class HostAccess {
  /// Each attempt makes and removes an interface, which udev and network managers look at.
  private static final long RETRY_NANOS = 60_000_000_000L;

  private final NodeThreads threads;
  private final Switch hub;
  private final HostPath path;
  private final UpperStations uppers;
  private @Nullable PacketSocket socket;
  private @Nullable HostInjector injector;
  private Sharing inForce = Sharing.NONE;

  /// Index of the interface that [#injector] leads to.
  private int target;

  private long hostMac;
  private boolean hostUnicast;

  /// In the socket's filter; null when that is still to be set.
  private int @Nullable [] filtered;

  /// What a node that this one replaces had in the filter.
  private int[] inherited = {};

  private volatile String failure = "";
  private long failedAt;

  /// @param nic the NIC's first port
  public HostAccess(NodeThreads threads, Switch hub, Port nic) {
    this.threads = threads;
    this.hub = hub;
    this.path = new HostPath(hub, nic, () -> threads.later(this::filter));
    this.uppers = new UpperStations(threads);
    hub.excludeFromFlooding(uppers::isDestination);
  }

  /// The data path.
  public HostPath path() {
    return path;
  }

  /// Why guests that should reach the host do not, empty when they do.
  public String failure() {
    return failure;
  }

  /// Follows the host and the configuration; after each change of the NIC, and once a second.
  ///
  /// @param wire the NIC's packet socket, null when it has none
  /// @param up   the NIC's link
  /// @param host read after the last call
  /// @throws LinuxException when the kernel refuses the filter
  public void update(
      NicSpec nic, NodeConfig config, @Nullable PacketSocket wire, boolean up, HostView host) {
    String shared = wire != null ? nic.interfaceName() : nic.auto() ? nic.bridge() : null;
    if (wire != socket) {
      close();
      socket = wire;
      inherited = wire == null ? new int[0] : wire.stations();
    }
    if (shared == null) {
      close();
      return;
    }
    List<Link> links = host.links();
    Link link = links.stream().filter(one -> HostView.named(one, shared)).findFirst().orElse(null);
    if (wire != null && link != null) {
      uppers.follow(link);
    }
    long mac = link == null ? 0 : link.mac();
    boolean taken = threads.call(() -> hub.contains(mac));
    if (mac != hostMac || taken != hostUnicast) {
      filtered = null;
    }
    hostMac = mac;
    hostUnicast = taken;
    if (link == null || taken || !addressed(link, links, host.addresses())) {
      share(Sharing.NONE, null);
    } else {
      boolean needed = wire != null && (nic.hostAccess() || config.fabricListen() != null);
      HostInjector next = needed ? injectorFor(link, links) : null;
      // A plain packet socket separates by itself.
      boolean local = nic.hostAccess() || (wire != null && next == null);
      share(new Sharing(mac, local, next == null ? null : next::inject), next);
    }
    sweep(up);
    filter();
  }

  /// The host has an address on the interface, or on one of its VLANs.
  private static boolean addressed(Link link, List<Link> links, List<IpAddress> addresses) {
    return links.stream()
        .filter(
            one -> one.equals(link) || (one.lower() == link.index() && one.kind().equals("vlan")))
        .anyMatch(
            one -> addresses.stream().anyMatch(at -> at.link() == one.index() && at.reachable()));
  }

  private @Nullable HostInjector injectorFor(Link link, List<Link> links) {
    if (injector != null && target == link.index() && injector.intact(links)) {
      return injector;
    }
    long now = Clock.SYSTEM.nanos();
    if (!failure.isEmpty() && now - failedAt < RETRY_NANOS) {
      return null;
    }
    try {
      target = link.index();
      return HostInjector.open(link, MacAddresses.of("host " + link.mac()));
    } catch (LinuxException e) {
      failure = String.valueOf(e.getMessage());
      failedAt = now;
      return null;
    }
  }

  private void share(Sharing sharing, @Nullable HostInjector next) {
    if (!sharing.equals(inForce)) {
      threads.run(() -> path.share(sharing));
      inForce = sharing;
    }
    if (injector != null && injector != next) {
      injector.close();
    }
    injector = next;
    if (next != null || sharing.mac() == 0) {
      failure = "";
    }
  }

  /// Without a link all users leave, and are not heard doing so.
  private void sweep(boolean up) {
    int[] known = inherited;
    inherited = new int[0];
    if (injector == null) {
      return; // The table is empty without one.
    }
    threads.run(() -> {
      Stations stations = path.stations();
      Arrays.stream(known).forEach(stations::add);
      if (up) {
        stations.sweep();
      } else {
        stations.clear();
      }
    });
  }

  private void filter() {
    int[] stations = injector == null ? new int[0] : threads.call(() -> path.stations().toArray());
    if (socket == null || Arrays.equals(stations, filtered)) {
      return;
    }
    if (hostUnicast) {
      socket.receiveHostUnicast(true);
    } else {
      socket.receiveFromHost(hostMac, stations);
    }
    filtered = stations;
  }

  /// Removes the helper TAP. The socket stays as it is, since a successor may have it.
  public void close() {
    share(Sharing.NONE, null);
    uppers.close();
    socket = null;
    filtered = null;
  }
}
