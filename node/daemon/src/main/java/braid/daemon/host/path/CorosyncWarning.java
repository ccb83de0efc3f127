package braid.daemon.host.path;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Finds out whether a bridge's failover would have to use an interface that Corosync uses. Pure.
final class CorosyncWarning {
  private CorosyncWarning() {}

  /// A warning if there is a node to which every path but that by the uplink is Corosync's.
  ///
  /// @param uplink   the physical interface below the bridge
  /// @param toNodes  for each other node, the physical interfaces at which its paths leave this
  ///     host
  /// @param corosync the physical interfaces that Corosync uses
  static Optional<Condition> of(
      String bridge, String uplink, Collection<List<String>> toNodes, Set<String> corosync) {
    Set<String> shared = new TreeSet<>();
    for (List<String> links : toNodes) {
      List<String> remaining = links.stream().filter(link -> !link.equals(uplink)).toList();
      if (corosync.containsAll(remaining)) {
        shared.addAll(remaining);
      }
    }
    if (shared.isEmpty()) {
      return Optional.empty();
    }
    String text =
        "a failover of "
            + bridge
            + " would send its traffic over "
            + String.join(" and ", shared)
            + ", which corosync.conf names, and a host that loses Corosync may fence itself";
    return Optional.of(
        Condition.of(
            Kind.COROSYNC_PATH,
            bridge,
            Level.WARNING,
            text,
            "Add another link between the hosts, or leave room on this one: 'braid protect "
                + bridge
                + " rate=500Mbit'"));
  }
}
