package braid.daemon.host;

import braid.kernel.net.IpAddress;
import braid.kernel.net.IpRoute;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.RouteQueries;
import braid.kernel.process.HeldName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A snapshot of this host's interfaces, and of how the host is reached through them.
///
/// @param links     all interfaces
/// @param addresses all IP addresses
/// @param routes    routes to other hosts, as far as they were asked for
public record HostView(List<Link> links, List<IpAddress> addresses, List<IpRoute> routes) {
  private static final String PROCESS = "braid/";

  public HostView {
    links = List.copyOf(links);
    addresses = List.copyOf(addresses);
    routes = List.copyOf(routes);
  }

  /// The present state with all routes, which takes seconds on a router.
  static HostView now() {
    try (Netlink netlink = new Netlink()) {
      return new HostView(netlink.links(), netlink.addresses(), netlink.routes());
    }
  }

  /// The present interfaces and addresses; any thread.
  ///
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public static HostView withoutRoutes() {
    try (Netlink netlink = new Netlink()) {
      return new HostView(netlink.links(), netlink.addresses(), List.of());
    }
  }

  /// With the present routes of an interface, and of the bridges that may have taken them over.
  HostView withRoutesOf(int index) {
    Link link = link(index).orElseThrow();
    Stream<Integer> moved =
        HostMark.of(link).stream()
            .filter(mark -> mark.did() == HostMark.Did.HOST)
            .map(HostMark::detail);
    return new HostView(
        links,
        addresses,
        Stream.concat(Stream.of(index, link.master()), moved)
            .filter(each -> each != 0)
            .distinct()
            .flatMap(each -> RouteQueries.through(each).stream())
            .toList());
  }

  /// The name that a process of ours holds while it lives.
  public static String nameOf(String process) {
    return PROCESS + process;
  }

  /// The process that made a mark lives.
  public static boolean living(HostMark mark) {
    return HeldName.held(nameOf(mark.process()));
  }

  /// The state after undoing `leftovers`.
  HostView without(StaleChanges leftovers) {
    List<Link> next = new ArrayList<>(links);
    List<IpAddress> at = new ArrayList<>(addresses);
    List<IpRoute> ways = new ArrayList<>(routes);
    for (StaleChanges.Undo undo : leftovers.undone()) {
      Link link = undo.link();
      Link from = undo.addresses();
      if (from != null) {
        at.replaceAll(one ->
            one.link() == from.index() && one.reachable()
                ? new IpAddress(link.index(), one.address(), one.prefix())
                : one);
        ways.replaceAll(one ->
            one.link() == from.index()
                ? new IpRoute(link.index(), one.prefix(), one.beyond())
                : one);
      }
      next.remove(link);
      if (!undo.remove()) {
        next.add(plain(link, undo.bridge() == null ? link.master() : 0));
      }
    }
    return new HostView(next, at, ways);
  }

  private static Link plain(Link link, int master) {
    return new Link(
        link.index(),
        link.name(),
        link.flags(),
        link.mac(),
        link.mtu(),
        master,
        link.kind(),
        link.carrier(),
        link.lower(),
        link.altnames().stream().filter(name -> HostMark.parse(name).isEmpty()).toList(),
        link.permanentMac());
  }

  /// The interface of that name, also one of its other names.
  public Optional<Link> link(String name) {
    return links.stream().filter(link -> named(link, name)).findFirst();
  }

  /// It is the interface's name, or one of its other names.
  public static boolean named(Link link, String name) {
    return link.name().equals(name) || link.altnames().contains(name);
  }

  /// The interface with that index.
  Optional<Link> link(int index) {
    return links.stream().filter(link -> link.index() == index).findFirst();
  }

  /// The names of all interfaces.
  Collection<String> names() {
    return links.stream().map(Link::name).toList();
  }

  /// How this host is reached through an interface: `address 10.0.0.5/24 and default route`; empty
  /// when it is not. Link-local addresses do not count.
  String reached(Link link) {
    List<String> own =
        addresses.stream()
            .filter(one -> one.link() == link.index() && one.reachable())
            .map(IpAddress::toString)
            .toList();
    List<IpRoute> ways =
        routes.stream().filter(one -> one.link() == link.index() && one.beyond()).toList();
    String address =
        own.isEmpty()
            ? null
            : (own.size() == 1 ? "address " : "addresses ") + String.join(", ", own);
    String route =
        ways.isEmpty()
            ? null
            : ways.stream().anyMatch(way -> way.prefix() == 0) ? "default route" : "routes";
    return String.join(" and ", Stream.of(address, route).filter(Objects::nonNull).toList());
  }
}
