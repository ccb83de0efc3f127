package braid.daemon.host;

import braid.kernel.net.Link;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Which ports of a bridge or kernel bond lead out of this host. Pure.
public final class Uplinks {
  /// Kinds of bridge ports that end at a physical NIC.
  private static final Set<String> PHYSICAL = Set.of("", "bond", "team", "vlan", "dsa");

  /// Bridge ports that container and VM managers make, apart from TAPs.
  private static final Pattern GUEST_PORT = Pattern.compile("(veth|vnet|fwpr|fwln).*");

  private Uplinks() {}

  /// All ports of a bond, and the physical ones of a bridge; oldest first. A bridge without any, as
  /// in a container, has at most one: its oldest port that is no guest's.
  ///
  /// @param links  all interfaces of the host
  /// @param routed `master` has a default route, so some port leads out, whatever its name
  public static List<Link> of(Link master, List<Link> links, boolean routed) {
    List<Link> ports =
        links.stream()
            .filter(port -> port.master() == master.index() && !port.kind().equals("tun"))
            .sorted(Comparator.comparingInt(Link::index))
            .toList();
    if (!master.kind().equals("bridge")) {
      return ports;
    }
    List<Link> physical = ports.stream().filter(port -> PHYSICAL.contains(port.kind())).toList();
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
}
