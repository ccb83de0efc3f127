package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.rtmsg;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Questions about routes that do not read the routing table, which has millions of entries on a
/// router.
///
/// **Thread**: any; the answers are for its network namespace.
public final class RouteQueries {
  /// Most routes of one interface and address family that are read.
  private static final int ROUTES_MAX = 1024;

  /// `RTM_F_FIB_MATCH` and `RTA_PRIORITY` of linux/rtnetlink.h.
  private static final int FIB_MATCH = Sys.RTM_F_FIB_MATCH();

  private static final int PRIORITY = Sys.RTA_PRIORITY();

  /// An address that is assigned to nobody, so that it takes the default route. Only looked up.
  private static final byte[] UNASSIGNED = InetAddress.ofLiteral("e000::1").getAddress();

  private record Default(Link link, long metric) {}

  private RouteQueries() {}

  /// The interfaces with an IPv6 default route, lowest metric first. The kernel lists such routes
  /// last, so each interface is asked for its own instead.
  ///
  /// @throws LinuxException when the interfaces cannot be listed
  public static List<Link> ipv6DefaultLinks() {
    try (Netlink netlink = new Netlink()) {
      return netlink.links().stream()
          .filter(link -> link.up() && link.master() == 0)
          .flatMap(link -> ipv6Default(netlink, link).stream())
          .sorted(Comparator.comparingLong(Default::metric))
          .map(Default::link)
          .toList();
    }
  }

  private static Optional<Default> ipv6Default(Netlink netlink, Link link) {
    NetlinkMessage lookup = new NetlinkMessage(Sys.RTM_GETROUTE(), Sys.NLM_F_ACK());
    MemorySegment question = lookup.body(rtmsg.sizeof());
    rtmsg.rtm_family(question, (byte) Sys.AF_INET6());
    rtmsg.rtm_flags(question, FIB_MATCH);
    lookup.attribute(Sys.RTA_DST(), UNASSIGNED).attribute(Sys.RTA_OIF(), link.index());
    List<Default> found = new ArrayList<>();
    try {
      netlink.read(
          lookup,
          "look up a route",
          1,
          body -> {
            if (IpRoute.leadsOut(body)
                && IpRoute.parse(body).anyMatch(new IpRoute(link.index(), 0, true)::equals)) {
              MemorySegment metric = NetlinkMessage.find(body.asSlice(rtmsg.sizeof()), PRIORITY);
              found.add(
                  new Default(link, Integer.toUnsignedLong(NetlinkMessage.number(metric, 0))));
            }
          });
    } catch (LinuxException _) {
      // No route, or no IPv6.
    }
    return found.stream().findFirst();
  }

  /// Routes through one interface, as by [Netlink#routes], of the first [#ROUTES_MAX] that the
  /// kernel has for each address family.
  ///
  /// @throws LinuxException when the kernel refuses
  public static List<IpRoute> through(int link) {
    Set<IpRoute> found = new LinkedHashSet<>();
    for (int family : Netlink.FAMILIES) {
      // A socket of its own: closing it is the only way to end a dump early.
      try (Netlink netlink = Netlink.filtering()) {
        netlink.read(
            NetlinkMessage.all(Sys.RTM_GETROUTE(), rtmsg.sizeof(), family)
                .attribute(Sys.RTA_OIF(), link),
            "list routes",
            ROUTES_MAX,
            body -> {
              if (IpRoute.leadsOut(body)) {
                IpRoute.parse(body).filter(route -> route.link() == link).forEach(found::add);
              }
            });
      }
    }
    return List.copyOf(found);
  }
}
