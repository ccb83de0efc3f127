package braid.daemon.host;

import braid.kernel.link.PhysicalLinks;
import braid.kernel.net.Link;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Which ports of a bridge or kernel bond lead out of this host. Pure.
public final class Uplinks {
  private static final Set<String> STACKED = Set.of("vlan", "macvlan", "macvtap", "ipvlan");
  private static final int DEPTH_MAX = 8;

  /// Bridge ports that container and VM managers make, apart from TAPs.
  private static final Pattern GUEST_PORT = Pattern.compile("(veth|vnet|fwpr|fwln).*");

  private Uplinks() {}

  /// Whether an interface is, or ends at, a NIC.
  public static boolean physical(Link link) {
    return PhysicalLinks.includes(link);
  }

  /// Whether `link` is that bridge, a port of it, or a VLAN or macvlan device on it.
  public static boolean through(Link link, Link bridge, List<Link> links) {
    return link.master() == bridge.index() || base(link, links).index() == bridge.index();
  }

  /// The interface below all VLAN and macvlan devices that `link` may be.
  static Link base(Link link, List<Link> links) {
    Link at = link;
    for (int depth = 0; depth < DEPTH_MAX && STACKED.contains(at.kind()); depth++) {
      int lower = at.lower();
      at = links.stream().filter(one -> one.index() == lower).findFirst().orElse(at);
    }
    return at;
  }

  /// All ports of a bond, and the physical ones of a bridge; oldest first. A bridge without any, as
  /// in a container, has at most one: its oldest port that is no guest's.
  ///
  /// @param links  all interfaces of the host
  /// @param routed `master` has a default route, so some port leads out, whatever its name
  public static List<Link> of(Link master, List<Link> links, boolean routed) {
    List<Link> ports =
        links.stream()
            .filter(port -> port.master() == master.index())
            .filter(port -> !base(port, links).kind().equals("tun"))
            .sorted(Comparator.comparingInt(Link::index))
            .toList();
    if (!master.kind().equals("bridge")) {
      return ports;
    }
    List<Link> physical = ports.stream().filter(Uplinks::physical).toList();
    if (!physical.isEmpty()) {
      return physical;
    }
    return ports.stream()
        .filter(port -> !GUEST_PORT.matcher(port.name()).matches())
        .findFirst()
        .or(() -> ports.stream().filter(_ -> routed).findFirst())
        .stream()
        .toList();
  }

  /// The interfaces that the frames of an uplink also pass: the one below a VLAN device, and the
  /// ports of a kernel bond.
  public static List<Link> below(Link uplink, List<Link> links) {
    Link base = base(uplink, links);
    return Stream.concat(Stream.of(base), of(base, links, false).stream())
        .filter(link -> link.index() != uplink.index())
        .toList();
  }

  /// The indexes of a bridge's uplinks, and of the bonds and NICs below them.
  public static Set<Integer> layers(Link bridge, List<Link> links) {
    Set<Integer> all = new HashSet<>();
    for (Link uplink : of(bridge, links, true)) {
      all.add(uplink.index());
      below(uplink, links).forEach(lower -> all.add(lower.index()));
    }
    return all;
  }
}
