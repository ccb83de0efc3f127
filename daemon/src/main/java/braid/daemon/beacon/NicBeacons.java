package braid.daemon.beacon;

import braid.daemon.runtime.NodeThreads;
import braid.daemon.uplink.NicUnit;
import braid.daemon.uplink.ProtectedBridge;
import braid.directory.NicLan;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.ssi.beacon.BeaconPeer;
import braid.ssi.beacon.BeaconReport;
import braid.ssi.beacon.BeaconSettings;
import braid.ssi.beacon.Reach;
import java.util.List;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The beacons of one NIC of this node. Its socket is opened once there is another NIC to probe,
/// and again for another interface.
///
/// **Thread**: the control thread; [#lan] any.
final class NicBeacons {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final NodeThreads threads;
  private final NicUnit nic;
  private final LongPredicate guests;
  private final Runnable changed;
  private volatile @Nullable Link wire;
  private volatile HostRoute route = HostRoute.NONE;
  private volatile NicLan.@Nullable Address address;
  private volatile @Nullable BeaconLink running;

  /// The kernel has refused the socket on this interface.
  private boolean refused;

  NicBeacons(NodeThreads threads, NicUnit nic, LongPredicate guests, Runnable changed) {
    this.threads = threads;
    this.nic = nic;
    this.guests = guests;
    this.changed = changed;
  }

  /// Sets the interface that leads to the LAN, null for none.
  ///
  /// @return whether it is another one
  boolean wire(@Nullable Link next) {
    Link before = wire;
    wire = next;
    boolean other =
        next == null
            ? before != null
            : before == null || next.index() != before.index() || next.mac() != before.mac();
    refused &= !other;
    long mac = next == null ? 0 : source(next);
    boolean wanted = nic.spec().beacons() && !refused && mac != 0;
    NicLan.Address own = address;
    if (other || !wanted || (own != null && own.mac() != mac)) {
      close();
    }
    if (address == null && wanted) {
      address = new NicLan.Address(mac, UUID.randomUUID());
    }
    return other;
  }

  private long source(Link link) {
    ProtectedBridge bridge = nic.bridge();
    return bridge == null || link.master() == 0 ? link.mac() : bridge.beaconMac(nic);
  }

  @Nullable Link wire() {
    return wire;
  }

  /// Network managers remove the routes of an interface without carrier, so the last ones are kept.
  void route(HostRoute next) {
    route = nic.link().up() || next.gateway() != 0 ? next : route;
  }

  /// Starts the monitor, or tells it what has changed.
  ///
  /// @param peers all NICs of the cluster that take beacons, this one among them
  /// @param vlans to be tested
  void configure(List<BeaconPeer> peers, List<Integer> vlans) {
    Link link = wire;
    NicLan.Address own = address;
    if (link == null || own == null) {
      return;
    }
    ProtectedBridge bridge = nic.bridge();
    boolean alias = own.mac() != link.mac();
    // Some gateways answer only ARP from their subnet, so it is the host's as long as it can be.
    boolean asHost = !alias || !nic.borrowing();
    // A bridge that filters VLANs does not pass tagged frames to its own device.
    var settings =
        new BeaconSettings(
            own.mac(),
            link.mtu(),
            asHost ? route.address() : 0,
            route.prefix(),
            route.gateway(),
            peers,
            link.kind().equals("bridge") ? List.of() : vlans,
            asHost ? link.mac() : own.mac(),
            alias && bridge != null && bridge.busy());
    BeaconLink open = running;
    if (open != null) {
      open.configure(settings);
    } else if (peers.stream().anyMatch(peer -> peer.mac() != own.mac())) {
      try {
        running = new BeaconLink(threads, nic, link, own.key(), settings, guests, changed);
      } catch (LinuxException e) {
        LOG.warn("{} takes no beacons: {}", nic, e.getMessage());
        refused = true;
        address = null;
      }
    }
  }

  /// What is known now.
  ///
  /// @param vlans that the node's guests use
  NicLan lan(List<Integer> vlans) {
    Link link = wire;
    BeaconLink open = running;
    BeaconReport report =
        open != null
            ? open.report()
            : new BeaconReport(Reach.UNCONFIRMED, 0, link == null ? 0 : link.mtu(), List.of());
    return new NicLan(
        nic.spec().network(),
        report.segment(),
        NicLan.State.valueOf(report.reach().name()),
        report.mtu(),
        route.gateway(),
        vlans,
        report.missingVlans(),
        address,
        nic.link().up() && nic.withheld());
  }

  void close() {
    BeaconLink open = running;
    running = null;
    address = null;
    if (open != null) {
      open.close();
    }
  }
}
