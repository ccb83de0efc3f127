package braid.daemon.host.path;

import braid.directory.NodeAddress;
import braid.fabric.FabricPath;
import braid.kernel.net.Link;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Ranks the paths to a NIC of another node. Pure.
///
/// | a path is worse when | because |
/// |---|---|
/// | Corosync uses its interface | a host fences itself when Corosync's messages are late |
/// | more so when its slower end is slower | a failover moves all guests' traffic onto it |
/// | more so when it ends on that NIC | each frame would cross that cable twice |
/// | more so when it begins on a NIC of this node | it is needed just when that NIC has failed |
/// | more so when either end has an MTU below 1500 | it is a tunnel, or set up wrongly |
/// | most when the node does not publish it | it may not have that address now |
///
/// A path by an excluded interface is left out.
final class PathPlan {
  /// Smallest MTU of a path that is not ranked behind the others, bytes.
  static final int FULL_MTU = 1500;

  private static final int COROSYNC = 1;

  /// Added for each Mbit/s that a path has less than [#SPEED_MAX].
  private static final int SLOWER = 2;

  private static final int SPEED_MAX = (1 << 20) - 1;

  /// Mbit/s that count for a path on which neither driver tells the speed.
  private static final int SPEED_UNKNOWN = 1000;

  private static final int ENDS_ON_NIC = 1 << 21;
  private static final int BEGINS_ON_NIC = 1 << 22;
  private static final int SMALL_MTU = 1 << 23;
  private static final int UNPUBLISHED = 1 << 24;

  /// In place of an interface's name.
  static final String UNKNOWN = "?";

  private PathPlan() {}

  /// The paths to try, best first; 1 to [FabricPath#MAX]. If all are excluded, it is the main one
  /// with the rank [FabricPath#EXCLUDED].
  ///
  /// @param main      the node's main address, which is tried whatever the routes are
  /// @param published all of its addresses; none from a node that knows only the main one
  /// @param nicLinks  the physical interfaces of this node's own NICs
  static List<FabricPath> to(
      InetSocketAddress main,
      List<NodeAddress> published,
      HostNetwork host,
      Set<String> nicLinks,
      LinkPolicy policy) {
    Map<InetSocketAddress, FabricPath> paths = new LinkedHashMap<>();
    for (NodeAddress far : published) {
      InetSocketAddress at = far.socketAddress();
      if (at.equals(main)) {
        // As configured: that may have a name, or a scope.
        paths.putIfAbsent(main, path(main, far, host, nicLinks, policy));
      } else if (host.leadsTo(at.getAddress())) {
        paths.putIfAbsent(at, path(at, far, host, nicLinks, policy));
      }
    }
    paths.computeIfAbsent(main, _ -> path(main, null, host, nicLinks, policy));
    List<FabricPath> allowed =
        paths.values().stream().filter(path -> path.rank() != FabricPath.EXCLUDED).toList();
    if (allowed.isEmpty()) {
      return List.of(paths.get(main));
    }
    Comparator<FabricPath> byRank = Comparator.comparingInt(FabricPath::rank);
    List<FabricPath> ranked = allowed.stream().sorted(byRank).toList();
    return limited(ranked, FabricPath::links, FabricPath.MAX).stream().sorted(byRank).toList();
  }

  /// At most `most` of them. The first of each link comes before all second ones, so that a link
  /// with many addresses does not crowd out another.
  static <T> List<T> limited(List<T> all, Function<T, String> link, int most) {
    List<T> first = new ArrayList<>();
    List<T> further = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    all.forEach(each -> (seen.add(link.apply(each)) ? first : further).add(each));
    return Stream.concat(first.stream(), further.stream()).limit(most).toList();
  }

  /// The physical interface at which a path leaves this host, or [#UNKNOWN].
  static String ownLink(FabricPath path) {
    return path.links().replaceFirst(" .*", "");
  }

  /// Whether a path leaves this host through one of the node's own NICs.
  static boolean beginsOnNic(FabricPath path) {
    return path.rank() < UNPUBLISHED && (path.rank() & BEGINS_ON_NIC) != 0;
  }

  private static FabricPath path(
      InetSocketAddress at,
      @Nullable NodeAddress far,
      HostNetwork host,
      Set<String> nicLinks,
      LinkPolicy policy) {
    // With a source address on lo or a dummy, only a routing daemon knows the interface.
    Optional<Link> link =
        Optional.ofNullable(at.getAddress())
            .flatMap(host::route)
            .map(HostNetwork.Route::link)
            .filter(own -> !own.name().equals("lo") && !own.kind().equals("dummy"));
    String own = link.map(Link::name).map(host::physical).orElse(UNKNOWN);
    if (link.filter(out -> policy.excludes(host, out)).isPresent()) {
      return new FabricPath(at, UNKNOWN + " " + UNKNOWN, FabricPath.EXCLUDED);
    }
    if (far == null) {
      return new FabricPath(at, own + " " + UNKNOWN, UNPUBLISHED);
    }
    boolean small = Math.min(far.mtu(), link.map(Link::mtu).orElse(FULL_MTU)) < FULL_MTU;
    int rank =
        (far.onNic() ? ENDS_ON_NIC : 0)
            + (nicLinks.contains(own) ? BEGINS_ON_NIC : 0)
            + (small ? SMALL_MTU : 0)
            + SLOWER * (SPEED_MAX - speed(policy.speed(own), far.speedMbps()))
            + (policy.corosync().contains(own) ? COROSYNC : 0);
    return new FabricPath(at, own + " " + far.link(), rank);
  }

  private static int speed(int own, int far) {
    int slower = IntStream.of(own, far).filter(end -> end > 0).min().orElse(SPEED_UNKNOWN);
    return Math.min(slower, SPEED_MAX);
  }
}
