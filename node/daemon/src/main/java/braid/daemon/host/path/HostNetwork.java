package braid.daemon.host.path;

import braid.daemon.config.DefaultRoute;
import braid.daemon.host.Uplinks;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// This host's interfaces and addresses at one moment. Immutable; any thread.
///
/// @param defaultLinks indexes of the interfaces with a default route, IPv4's first
/// @param sourceFor    the address that this host would send from; empty without a route
public record HostNetwork(
    List<Link> links,
    List<IpAddress> addresses,
    List<Integer> defaultLinks,
    Function<InetAddress, Optional<InetAddress>> sourceFor) {
  /// Kinds of interfaces that send through one below them.
  private static final Set<String> STACKED = Set.of("vlan", "macvlan", "macvtap", "ipvlan");

  private static final int DEPTH_MAX = 8;
  private static final int DISCARD_PORT = 9;

  /// How this host reaches an address.
  ///
  /// @param link   the interface
  /// @param direct the address is in that interface's subnet, or the interface has no default route
  record Route(Link link, boolean direct) {}

  /// Asks the kernel.
  ///
  /// @throws braid.kernel.LinuxException when it refuses
  public static HostNetwork now() {
    try (Netlink netlink = new Netlink()) {
      return of(netlink.links(), netlink.addresses(), DefaultRoute.interfaceNames());
    }
  }

  /// From tables that were read already.
  ///
  /// @param routed the names of the interfaces with a default route, best first
  public static HostNetwork of(List<Link> links, List<IpAddress> addresses, List<String> routed) {
    List<Integer> defaults =
        routed.stream()
            .flatMap(name -> links.stream().filter(link -> link.name().equals(name)))
            .map(Link::index)
            .toList();
    return new HostNetwork(links, addresses, defaults, HostNetwork::source);
  }

  /// Connecting a datagram socket looks the route up, and sends nothing.
  private static Optional<InetAddress> source(InetAddress to) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(to, DISCARD_PORT));
      return Optional.of(socket.getLocalAddress());
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /// Whether a socket can be bound to this address now. Not so while IPv6 still checks it for
  /// duplicates.
  public static boolean bindable(InetAddress address) {
    try (DatagramSocket _ = new DatagramSocket(0, address)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// The interface with this index.
  public Optional<Link> link(int index) {
    return links.stream().filter(link -> link.index() == index).findFirst();
  }

  /// The interface that has this address; empty when the host does not have it.
  public Optional<Link> linkOf(InetAddress address) {
    return own(address).flatMap(own -> link(own.link()));
  }

  /// The name of the interface that has this address.
  public String linkName(IpAddress address) {
    return link(address.link()).map(Link::name).orElse("?");
  }

  private Optional<IpAddress> own(InetAddress address) {
    return addresses.stream().filter(each -> each.address().equals(address)).findFirst();
  }

  /// The route to another host's address; empty when there is none, or the address is ours.
  Optional<Route> route(InetAddress to) {
    return own(to).isPresent()
        ? Optional.empty()
        : sourceFor.apply(to).flatMap(this::own).flatMap(from -> route(from, to));
  }

  private Optional<Route> route(IpAddress from, InetAddress to) {
    return link(from.link())
        .map(link -> new Route(link, inSubnet(from, to) || !defaultLinks.contains(link.index())));
  }

  /// Whether a further address of another node is worth trying. Those behind the default gateway
  /// are not: they are mostly the far ends of other nodes' direct cables.
  boolean leadsTo(InetAddress to) {
    return route(to).filter(Route::direct).isPresent();
  }

  private static boolean inSubnet(IpAddress own, InetAddress other) {
    byte[] one = own.address().getAddress();
    byte[] two = other.getAddress();
    for (int bit = 0; one.length == two.length && bit < own.prefix(); bit++) {
      if (((one[bit / 8] ^ two[bit / 8]) & (0x80 >> (bit % 8))) != 0) {
        return false;
      }
    }
    return one.length == two.length;
  }

  /// The ports of a bridge or bond that lead out of this host.
  List<Link> uplinks(Link master) {
    return Uplinks.of(master, links, defaultLinks.contains(master.index()));
  }

  /// The interface whose failure takes this one with it: what is below a VLAN, or the only uplink
  /// of a bridge, or of a TAP's bridge. Otherwise the name itself.
  public String physical(String name) {
    return chain(name).getLast();
  }

  /// Whether packets to an address pass a bridge and then leave by this interface.
  public boolean bridgedOver(InetSocketAddress to, String uplink) {
    List<String> way =
        Optional.ofNullable(to.getAddress())
            .flatMap(this::route)
            .map(route -> chain(route.link().name()))
            .orElse(List.of());
    return way.contains(uplink)
        && links.stream()
            .anyMatch(link -> link.kind().equals("bridge") && way.contains(link.name()));
  }

  /// The name, and then the interfaces below it down to the [#physical] one.
  private List<String> chain(String name) {
    List<String> found = new ArrayList<>(List.of(name));
    Optional<Link> at =
        links.stream().filter(link -> link.name().equals(name)).findFirst().flatMap(this::below);
    while (at.isPresent() && found.size() < DEPTH_MAX) {
      found.add(at.get().name());
      at = below(at.get());
    }
    return found;
  }

  /// The interface and all those through which it sends, down to its [#cables].
  List<String> stack(String name) {
    return Stream.concat(chain(name).stream(), cables(name).stream()).distinct().toList();
  }

  /// The physical interfaces of which any one keeps this one working: the ports with a link of a
  /// kernel bond, or of a bridge with several uplinks. Otherwise only [#physical].
  List<String> cables(String name) {
    String physical = physical(name);
    List<String> ports =
        links.stream()
            .filter(link -> link.name().equals(physical))
            .flatMap(link -> uplinks(link).stream())
            .filter(Link::carrier)
            .map(port -> physical(port.name()))
            .toList();
    return ports.isEmpty() ? List.of(physical) : ports;
  }

  private Optional<Link> below(Link link) {
    if (STACKED.contains(link.kind())) {
      // One that was moved in from another namespace has an index of that one.
      return link(link.lower()).filter(lower -> !lower.name().equals("lo"));
    }
    if (link.kind().equals("tun")) {
      return link(link.master());
    }
    List<Link> ports = uplinks(link);
    return ports.size() == 1 ? Optional.of(ports.getFirst()) : Optional.empty();
  }

  /// An address as people write it.
  public static String text(InetAddress address) {
    return new IpAddress(0, address, 0).toString().replaceFirst("/0$", "");
  }
}
