package braid.daemon.host;

import braid.daemon.config.ConfigException;
import braid.daemon.config.DefaultRoute;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.kernel.net.Link;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Decides what `packet: auto` is on this host now: a packet socket on the interface of the default
/// route, or a TAP if that interface is a bridge.
///
/// Another interface may lead to another network, so the choice stays while its interface has any
/// default route. It also stays when the route moves while that interface has no carrier: that is
/// the host's own failover, and guests fail over by their bond. Otherwise it follows the route, if
/// there is one. The NIC of a protected bridge stays on that bridge.
///
/// **Thread**: one at a time.
public final class AutoUplink {
  private final Function<Predicate<String>, Optional<String>> defaultRoute;
  private String chosen = "";

  /// Where the route went while [#chosen] had no carrier.
  private String fallback = "";

  /// A bridge that has had a physical uplink. When that is gone, no guest's port stands in.
  private String hadUplink = "";

  /// Whether a bridge is protected. Its route does not show that one of its ports leads out.
  private Predicate<String> isProtected = _ -> false;

  /// For this host's routes.
  public AutoUplink() {
    this(DefaultRoute::interfaceName);
  }

  /// @param defaultRoute as [DefaultRoute#interfaceName]
  AutoUplink(Function<Predicate<String>, Optional<String>> defaultRoute) {
    this.defaultRoute = defaultRoute;
  }

  /// Takes this interface from now on, if it is usable and the present one has no default route: a
  /// reload has found the route there.
  public void prefer(String interfaceName) {
    if (!interfaceName.equals(NicSpec.AUTO) && !keepsRoute()) {
      chosen = interfaceName;
    }
  }

  private boolean keepsRoute() {
    return defaultRoute.apply(chosen::equals).isPresent();
  }

  /// The NIC with the interfaces that it is to use.
  ///
  /// @param nic   one of `config`; returned unchanged unless it is [NicSpec#auto]
  /// @param links all interfaces of the host
  /// @param where for the message
  /// @throws ConfigException when no interface qualifies
  public NicSpec resolve(NicSpec nic, NodeConfig config, List<Link> links, String where) {
    if (!nic.auto()) {
      return nic;
    }
    HostView host = new HostView(links, List.of(), List.of());
    isProtected = name -> config.bridge(name).isPresent();
    String fixed = nic.bridge();
    if (fixed != null) {
      return onBridge(nic, host, new BridgeCheck(fixed, links, where).bridge());
    }
    Predicate<String> usable = name -> obstacle(host, config, name).isEmpty();
    Optional<String> routed = defaultRoute.apply(usable);
    if (!usable.test(chosen)) {
      chosen = routed.orElseThrow(() -> none(nic, host, config, where));
      fallback = "";
    } else if (routed.isPresent()) {
      follow(host, routed.get());
    }
    Link link = host.link(chosen).orElseThrow();
    return isBridge(link) ? onBridge(nic, host, link) : nic.onInterface(chosen);
  }

  private NicSpec onBridge(NicSpec nic, HostView host, Link link) {
    if (Uplinks.of(link, host.links(), false).stream().anyMatch(Uplinks::physical)) {
      hadUplink = link.name();
    }
    Optional<Link> port = lanPort(host, link);
    // A bridge takes the smallest MTU of its ports: the TAP must not lower the host's.
    int mtu = Math.max(link.mtu(), port.map(Link::mtu).orElse(0));
    return nic.onBridge(link.name(), port.map(Link::name).orElse(null), mtu);
  }

  private void follow(HostView host, String routed) {
    if (routed.equals(chosen)) {
      fallback = "";
    } else if (!hasCarrier(host, host.link(chosen).orElseThrow())) {
      fallback = routed;
    } else if (keepsRoute()) {
      fallback = "";
    } else if (!routed.equals(fallback)) {
      chosen = routed;
      fallback = "";
    }
  }

  private static boolean isBridge(Link link) {
    return link.kind().equals("bridge");
  }

  private boolean hasCarrier(HostView host, Link link) {
    return isBridge(link) ? lanPort(host, link).filter(Link::carrier).isPresent() : link.carrier();
  }

  /// An uplink of the default route's bridge, one with carrier first.
  private Optional<Link> lanPort(HostView host, Link bridge) {
    List<Link> ports =
        (isProtected.test(bridge.name())
                ? BridgeCheck.uplinks(bridge, host.links())
                : Uplinks.of(bridge, host.links(), true))
            .stream()
                .filter(port -> !bridge.name().equals(hadUplink) || Uplinks.physical(port))
                .toList();
    return ports.stream().filter(Link::carrier).findFirst().or(() -> ports.stream().findFirst());
  }

  /// Why an interface cannot be chosen, empty when it can.
  private static String obstacle(HostView host, NodeConfig config, String name) {
    Link link = host.link(name).orElse(null);
    if (link == null || !link.ethernet()) {
      return "which is not an Ethernet interface";
    }
    if (link.master() != 0) {
      return "which is a port of another interface";
    }
    Link base = Uplinks.base(link, host.links());
    boolean bridged = Uplinks.of(base, host.links(), false).stream().anyMatch(Uplinks::physical);
    for (GuestSpec guest : config.guests()) {
      if (!bridged
          && host.link(guest.tap())
              .filter(tap -> Uplinks.through(tap, base, host.links()))
              .isPresent()) {
        return "which is behind " + guest;
      }
    }
    return config.nics().stream()
        .filter(other -> !other.auto())
        .filter(other -> name.equals(other.interfaceName()) || name.equals(other.uplink()))
        .map(other -> "which " + other + " uses")
        .findFirst()
        .orElse("");
  }

  private ConfigException none(NicSpec nic, HostView host, NodeConfig config, String where) {
    String found =
        defaultRoute
            .apply(name -> host.link(name).isPresent())
            .map(name -> "that is " + name + ", " + obstacle(host, config, name))
            .orElse("there is none");
    return new ConfigException(
        where,
        "'packet: auto' of " + nic + " means the interface of the default route, and " + found,
        "Add the route, or name an interface that 'ip link' shows");
  }
}
