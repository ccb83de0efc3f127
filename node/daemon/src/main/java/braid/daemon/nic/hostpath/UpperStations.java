package braid.daemon.nic.hostpath;

import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.link.StackedDevices;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stations that the kernel serves through a `packet` NIC's interface: its macvlans, macvtaps
/// and VLAN devices in any namespace, and those behind a bridge on one of them.
///
/// The packet socket gets their frames, but not those that they send. So the NIC's switch cannot
/// learn them, and would flood all their traffic to guests and to other nodes.
///
/// The kernel does not announce a new one. So they are read once a second, and at once when the
/// switch floods unknown unicast.
///
/// **Thread**: the control thread; [#isDestination] the worker.
final class UpperStations {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final Set<String> UPPER_KINDS = Set.of("vlan", "macvlan");
  private static final long PAUSE_MIN_NANOS = Duration.ofMillis(10).toNanos();

  /// A pause is this many times as long as the reading before it, since guests can fill an FDB.
  private static final int PAUSE_FACTOR = 20;

  private final NodeThreads threads;
  private final CoalescedTask readSoon;
  private @Nullable StackedDevices devices;
  private boolean failed;

  /// The index of the interface, 0 for none.
  private volatile int lower;

  /// Sorted.
  private volatile long[] macs = {};

  private volatile long pausedUntil = Clock.SYSTEM.nanos();

  UpperStations(NodeThreads threads) {
    this.threads = threads;
    this.readSoon = new CoalescedTask(threads, this::read);
  }

  /// Whether a frame that the switch is about to flood is for one of them.
  boolean isDestination(Frame frame) {
    if (Arrays.binarySearch(macs, frame.mac(Ethernet.DESTINATION)) >= 0) {
      return true;
    }
    if (lower != 0 && Clock.SYSTEM.nanos() - pausedUntil >= 0) {
      readSoon.run();
    }
    return false;
  }

  /// Reads those of this interface, now and from now on.
  void follow(Link link) {
    if (link.index() != lower) {
      lower = link.index();
      pausedUntil = Clock.SYSTEM.nanos();
    }
    read();
  }

  private void read() {
    long began = Clock.SYSTEM.nanos();
    if (lower == 0 || began - pausedUntil < 0) {
      return;
    }
    try {
      devices = devices == null ? new StackedDevices() : devices;
      Set<Long> all = new HashSet<>(devices.secondaryMacs(lower));
      List<Link> links = threads.host().current().links();
      for (Link upper : links) {
        if (upper.lower() == lower && upper.master() != 0 && UPPER_KINDS.contains(upper.kind())) {
          addBridged(all, upper, links);
        }
      }
      macs = all.stream().mapToLong(Long::longValue).sorted().toArray();
      failed = false;
    } catch (LinuxException e) {
      if (!failed) {
        LOG.warn("cannot read the stations above interface {}: {}", lower, e.getMessage());
      }
      failed = true;
    }
    long now = Clock.SYSTEM.nanos();
    pausedUntil = now + Math.max(PAUSE_MIN_NANOS, PAUSE_FACTOR * (now - began));
  }

  /// Adds the bridge that `uplink` is a port of, and the stations behind its other ports.
  private static void addBridged(Set<Long> all, Link uplink, List<Link> links) {
    links.stream()
        .filter(link -> link.index() == uplink.master())
        .forEach(bridge -> all.add(bridge.mac()));
    List<Integer> ports =
        links.stream()
            .filter(port -> port.master() == uplink.master() && port.index() != uplink.index())
            .map(Link::index)
            .toList();
    try (Netlink netlink = new Netlink()) {
      new BridgeDatabase(netlink, uplink.master())
          .stations(ports)
          .forEach(entry -> all.add(entry.mac()));
    }
  }

  /// Forgets them until the next [#follow].
  void close() {
    lower = 0;
    macs = new long[0];
    if (devices != null) {
      devices.close();
      devices = null;
    }
  }
}
