package braid.daemon.nic.beacon;

import braid.daemon.host.LastGateway;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.nic.uplink.ProtectedBridge;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.ssi.beacon.BeaconSettings;
import braid.ssi.beacon.BeaconSettings.Host;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.NicFacts.BeaconAddress;
import braid.ssi.plan.PortEvidence;
import braid.ssi.plan.Reach;
import java.util.List;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The beacons of one NIC of this node. Its socket is opened once there is another NIC to probe,
/// and again for another interface.
///
/// **Thread**: the control thread; [#facts] and [#tell] any.
final class NicBeacons {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final NodeThreads threads;
  private final NicUnit nic;
  private final LongPredicate guests;
  private final Runnable changed;
  private final UplinkLoad load = new UplinkLoad();
  private volatile @Nullable Link wire;
  private volatile Host host = Host.NONE;
  private volatile List<Long> stations = List.of();
  private volatile BeaconSettings.Cluster cluster = BeaconSettings.Cluster.NONE;
  private volatile @Nullable BeaconAddress address;
  private volatile @Nullable BeaconLink running;
  private List<Integer> vlans = List.of();

  /// The gateway that an earlier process has saved; null once this one knows better.
  private volatile @Nullable LastGateway savedGateway;

  private boolean answered;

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
  /// @return whether it is another one, or beacons have another source on it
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
    BeaconAddress own = address;
    if (other || !wanted || (own != null && own.mac() != mac)) {
      close();
    }
    if (address == null && wanted) {
      address = new BeaconAddress(mac, UUID.randomUUID());
      return true;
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

  /// The MAC address of the standby port if this NIC is on the uplink of a protected bridge, and
  /// otherwise 0.
  long standbyMac() {
    Link link = wire;
    long mac = link == null ? 0 : source(link);
    return link == null || mac == link.mac() ? 0 : mac;
  }

  /// Network managers remove the routes of an interface without carrier, so the last ones are kept.
  void host(Host next) {
    if (nic.link().up() || next.gateway() != 0 || host.mac() != next.mac()) {
      host = next;
    }
  }

  /// Saves the gateway that answers, or recalls it while nothing has answered this process.
  void followGateway() {
    PortEvidence port = report();
    answered |= port.reach() == Reach.CONFIRMED;
    savedGateway = answered ? null : nic.lastGateway().orElse(null);
    if (port.gatewayAnswers() && host.gateway() != 0 && port.gatewayMac() != 0) {
      nic.gatewayAnswers(new LastGateway(host.gateway(), port.gatewayMac()));
    }
  }

  /// Sets [NicFacts#stations].
  void stations(List<Long> macs) {
    stations = macs;
  }

  /// Sets the VLANs to test.
  void vlans(List<Integer> ids) {
    vlans = ids;
  }

  /// Passes on the plan's part for the monitor.
  synchronized void tell(BeaconSettings.Cluster next) {
    cluster = next;
    BeaconLink open = running;
    if (open != null) {
      open.configure(open.settings().with(next));
    }
  }

  /// Starts the monitor, or tells it what has changed on the host.
  ///
  /// @return whether the NIC has just been found unable to take beacons
  boolean open() {
    Link link = wire;
    BeaconAddress own = address;
    if (link == null || own == null) {
      return false;
    }
    // A bridge that filters VLANs does not pass tagged frames to its own device.
    var settings =
        new BeaconSettings(
            own.mac(),
            link.mtu(),
            host,
            cluster,
            link.kind().equals("bridge") ? List.of() : vlans,
            load.of(nic, link, standbyMac() != 0, Clock.SYSTEM.nanos()));
    try {
      if (running == null && cluster.peers().stream().anyMatch(peer -> peer.mac() != own.mac())) {
        running = new BeaconLink(threads, nic, link, own.key(), settings, guests, changed);
      }
      BeaconLink open = running;
      if (open != null) {
        open.receiveFor(settings.host().mac());
        configure(open, settings);
      }
      return false;
    } catch (LinuxException e) {
      LOG.warn("{} takes no beacons: {}", nic, e.getMessage());
      refused = true;
      close();
      return true;
    }
  }

  private synchronized void configure(BeaconLink open, BeaconSettings settings) {
    open.configure(settings.with(cluster));
  }

  /// What the monitor has found.
  PortEvidence report() {
    Link link = wire;
    BeaconLink open = running;
    return open != null ? open.report() : PortEvidence.none(link == null ? 0 : link.mtu());
  }

  /// Whether the monitor runs and has a carrier, but gets no answers.
  boolean lacksWitness() {
    return running != null && nic.link().up() && report().reach() != Reach.CONFIRMED;
  }

  /// What is known now.
  NicFacts facts(String node) {
    String name = nic.spec().name();
    int gateway = host.gateway();
    PortEvidence port = report();
    LastGateway saved = savedGateway;
    if (saved != null && port.gatewayMac() == 0 && (gateway == 0 || gateway == saved.address())) {
      gateway = saved.address();
      port = port.withGatewayMac(saved.mac());
    }
    return new NicFacts(
        name,
        node + "/" + name,
        nic.link().up() && nic.usage().unconnected().isEmpty(),
        false,
        true,
        address,
        nic.spec().network(),
        gateway,
        port,
        stations,
        List.of(),
        List.of());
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
