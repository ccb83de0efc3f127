package braid.daemon.host.path;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.DidYouMean;
import braid.daemon.host.Speeds;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// What makes one interface of this host a better path to other nodes than another. Immutable; any
/// thread.
///
/// @param excluded the interfaces that the configuration keeps the fabric off
/// @param speeds   Mbit/s of the physical interfaces below the host's addresses; 0 when unknown
/// @param corosync the physical interfaces below the addresses that corosync.conf names
record LinkPolicy(List<String> excluded, Map<String, Integer> speeds, Set<String> corosync) {
  /// Mbit/s. Above that, pacing can cost more processor time than a host has, and queues drain
  /// fast.
  private static final int PACED_SPEED_MAX = 1000;

  /// All interfaces are equal.
  static final LinkPolicy NONE = new LinkPolicy(List.of(), Map.of(), Set.of());

  /// Asks the drivers for the speeds, which may wait for the kernel's configuration lock.
  static LinkPolicy of(HostNetwork host, List<String> excluded, CorosyncConfig corosync) {
    return of(host, excluded, corosync.addresses(), Speeds::of);
  }

  static LinkPolicy of(
      HostNetwork host,
      List<String> excluded,
      Set<InetAddress> corosync,
      ToIntFunction<String> speedOf) {
    Map<String, Integer> speeds = new HashMap<>();
    for (IpAddress address : host.addresses()) {
      if (address.reachable()) {
        // A connection uses one port of a kernel bond, whose own speed is the sum of all.
        speeds.computeIfAbsent(
            host.physical(host.linkName(address)),
            link -> host.cables(link).stream().mapToInt(speedOf).min().orElse(0));
      }
    }
    Set<String> shared =
        corosync.stream()
            .flatMap(address -> host.linkOf(address).stream())
            .map(link -> host.physical(link.name()))
            .collect(Collectors.toUnmodifiableSet());
    return new LinkPolicy(excluded, Map.copyOf(speeds), shared);
  }

  /// Mbit/s of a physical interface; 0 when unknown.
  int speed(String physical) {
    return speeds.getOrDefault(physical, 0);
  }

  /// Whether connections from an address of this host must keep the queues on their path short: its
  /// link is slow, or Corosync uses it.
  boolean paces(HostNetwork host, InetAddress own) {
    return host.linkOf(own)
        .map(link -> host.physical(link.name()))
        .filter(
            link -> corosync.contains(link) || (speed(link) > 0 && speed(link) <= PACED_SPEED_MAX))
        .isPresent();
  }

  /// The interface is excluded, or one below it is.
  boolean excludes(HostNetwork host, Link link) {
    return !excluded.isEmpty() && host.stack(link.name()).stream().anyMatch(excluded::contains);
  }

  /// A warning for each excluded interface that the host lacks, because a mistyped name would leave
  /// the intended link in use.
  List<Condition> warnings(HostNetwork host) {
    List<String> names = host.links().stream().map(Link::name).toList();
    return excluded.stream()
        .filter(name -> !names.contains(name))
        .map(name ->
            Condition.of(
                Kind.EXCLUDED_MISSING,
                name,
                Level.WARNING,
                "'exclude' names " + name + ", which is no interface of this host",
                "Correct it, and restart the node. " + DidYouMean.didYouMean(name, names)))
        .toList();
  }

  /// An address of this host is on an excluded interface.
  boolean excludesOwn(HostNetwork host, InetAddress own) {
    return host.linkOf(own).filter(link -> excludes(host, link)).isPresent();
  }
}
