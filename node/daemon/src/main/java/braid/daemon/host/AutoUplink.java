package braid.daemon.host;

import braid.daemon.config.ConfigException;
import braid.daemon.config.DefaultRoute;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.port.text.Failures;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what `packet: auto` is on this host: a packet socket on the interface of the default
/// route, or a TAP if that interface is a bridge.
///
/// Another interface may lead to another network, so the choice is made once and saved. Routes do
/// not move it, and an interface that is absent is waited for. Only when the host puts the same port
/// into a bridge or bond, or takes it out, does the NIC go where that port's default route is. The
/// NIC of a protected bridge stays on that bridge.
///
/// **Thread**: one at a time.
public final class AutoUplink {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private static final long GATEWAY_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private final Function<Predicate<String>, Optional<String>> defaultRoute;
  private final Predicate<String> hasMetricZero;
  private final Clock clock;
  private @Nullable UplinkChoice choice;

  /// The last choice that was read from the file or written to it.
  private @Nullable UplinkChoice saved;

  /// The choice that could not be written, so that this is logged once.
  private @Nullable UplinkChoice unsaved;

  private @Nullable LastGateway gateway;

  /// When [#saveGateway] may write again, in nanoseconds; a guest can forge the gateway's replies.
  private long gatewayWriteAt = Long.MIN_VALUE;

  private String inherited = "";

  /// Gives the host's addresses; null unless a first choice waits for leases.
  private @Nullable Supplier<List<IpAddress>> addresses;

  private @Nullable LeaseWait leases;

  /// A bridge that has had a physical uplink. When that is gone, no guest's port stands in.
  private String hadUplink = "";

  /// Whether a bridge is protected. Its route does not show that one of its ports leads out.
  private Predicate<String> isProtected = _ -> false;

  /// For this host's routes.
  public AutoUplink() {
    this(DefaultRoute::interfaceName, DefaultRoute::hasMetricZero, Clock.SYSTEM);
  }

  /// @param defaultRoute  as [DefaultRoute#interfaceName]
  /// @param hasMetricZero as [DefaultRoute#hasMetricZero]
  AutoUplink(
      Function<Predicate<String>, Optional<String>> defaultRoute,
      Predicate<String> hasMetricZero,
      Clock clock) {
    this.defaultRoute = defaultRoute;
    this.hasMetricZero = hasMetricZero;
    this.clock = clock;
  }

  /// The node starts, perhaps with its host, so a first choice waits for late DHCP leases.
  ///
  /// @param former the interface or bridge on which the node that this one replaces has the NIC; it
  ///               counts before a saved choice
  /// @param hostAddresses gives the present ones of all interfaces
  public void starting(Optional<String> former, Supplier<List<IpAddress>> hostAddresses) {
    addresses = hostAddresses;
    inherited = former.orElse("");
  }

  /// The NIC with the interfaces that it is to use. This writes nothing.
  ///
  /// @param nic   one of `config`; returned unchanged unless it is [NicSpec#auto]
  /// @param links all interfaces of the host
  /// @param where for the message
  /// @throws ConfigException when no interface qualifies now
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
    if (choice == null) {
      choice = host.link(inherited).map(link -> choiceOf(link, host)).orElse(null);
    }
    if (choice == null) {
      saved = UplinkChoice.read(UplinkChoice.file(config, nic)).orElse(null);
      choice = saved;
      gateway = saved == null ? null : LastGateway.read(gatewayFile(nic, config)).orElse(null);
    }
    Link link =
        choice == null ? first(nic, config, host, where) : kept(choice, nic, config, host, where);
    choice = choiceOf(link, host);
    return isBridge(link) ? onBridge(nic, host, link) : nic.onInterface(link.name());
  }

  /// Saves the choice of [#resolve] if it is new. A failure is logged, and the next call tries again.
  public void save(NicSpec nic, NodeConfig config) {
    if (choice == null || choice.equals(saved)) {
      unsaved = null;
      return;
    }
    Path file = UplinkChoice.file(config, nic);
    try {
      choice.write(file);
      saved = choice;
      unsaved = null;
    } catch (IOException e) {
      if (choice.equals(unsaved)) {
        return;
      }
      unsaved = choice;
      LOG.warn(
          "cannot write {}: {}. The next start may choose another interface than {} for {}",
          file,
          Failures.words(e),
          choice.device().name(),
          nic);
    }
  }

  /// The gateway that last answered the chosen interface, perhaps before the host's boot.
  public Optional<LastGateway> gateway() {
    return Optional.ofNullable(gateway);
  }

  /// Saves the gateway that answers now, if the choice is saved. It writes at most once a minute.
  public void saveGateway(LastGateway next, NicSpec nic, NodeConfig config) {
    if (saved == null || next.equals(gateway) || clock.nanos() < gatewayWriteAt) {
      return;
    }
    gatewayWriteAt = clock.nanos() + GATEWAY_PAUSE_NANOS;
    Path file = gatewayFile(nic, config);
    try {
      next.write(file);
      gateway = next;
    } catch (IOException e) {
      LOG.warn(
          "cannot write {}: {}. If the node starts with a dead port, {} may borrow from another LAN",
          file,
          Failures.words(e),
          nic);
    }
  }

  private static Path gatewayFile(NicSpec nic, NodeConfig config) {
    return LastGateway.file(UplinkChoice.file(config, nic));
  }

  /// Whether the last [#save] has failed.
  public boolean unsaved() {
    return unsaved != null;
  }

  /// Removes the saved choice of a NIC that was removed, or that names its interface now.
  public static void forget(NicSpec nic, NodeConfig config) {
    Path file = UplinkChoice.file(config, nic);
    gatewayFile(nic, config).toFile().delete();
    // The folder goes with the last file in it.
    if (file.toFile().delete()) {
      file.resolveSibling("").toFile().delete();
    }
  }

  private Link first(NicSpec nic, NodeConfig config, HostView host, String where) {
    Predicate<String> usable = name -> obstacle(host, config, name).isEmpty();
    String routed = defaultRoute.apply(usable).orElseThrow(() -> none(nic, host, config, where));
    if (addresses != null && !hasMetricZero.test(routed)) {
      List<IpAddress> present = addresses.get();
      leases = leases == null ? new LeaseWait(clock) : leases;
      Optional<String> late =
          leases.awaited(
              host.links().stream()
                  .filter(link -> !link.name().equals(routed) && mayGetLease(link, host, present))
                  .filter(link -> usable.test(link.name()))
                  .toList());
      if (late.isPresent()) {
        throw new ConfigException(
            where,
            "'packet: auto' of %s has not chosen yet: %s may still get a better default route than %s"
                .formatted(nic, late.get(), routed),
            "Wait for up to a minute, or name the interface in place of 'auto'");
      }
    }
    return host.link(routed).orElseThrow();
  }

  private static boolean mayGetLease(Link link, HostView host, List<IpAddress> present) {
    return link.up()
        && (Uplinks.physical(link)
            || Uplinks.of(link, host.links(), false).stream().anyMatch(Uplinks::physical))
        && present.stream()
            .noneMatch(at ->
                at.link() == link.index()
                    && at.address() instanceof Inet4Address
                    && at.reachable());
  }

  private Link kept(
      UplinkChoice chosen, NicSpec nic, NodeConfig config, HostView host, String where) {
    Predicate<String> usable = name -> obstacle(host, config, name).isEmpty();
    Optional<Link> device = chosen.device().find(host.links());
    return device
        .filter(link -> usable.test(link.name()))
        .or(() ->
            chosen
                .port()
                .find(host.links())
                .map(port -> top(port, host))
                .filter(link -> usable.test(link.name()))
                .filter(link -> defaultRoute.apply(link.name()::equals).isPresent()))
        .orElseThrow(() ->
            new ConfigException(
                where,
                "'packet: auto' of %s has chosen %s, %s"
                    .formatted(
                        nic,
                        chosen.device(),
                        device
                            .map(link -> obstacle(host, config, link.name()))
                            .orElse("which is absent")),
                "Bring it back, or name another interface in place of 'auto'"));
  }

  /// The interface itself, or the outermost bridge or bond that it is a port of.
  private static Link top(Link port, HostView host) {
    return host.link(port.master()).map(master -> top(master, host)).orElse(port);
  }

  /// The known port stays while it is below `device` or nothing replaces it, so that a failover
  /// between two ports writes nothing.
  private UplinkChoice choiceOf(Link device, HostView host) {
    InterfaceIdentity own = InterfaceIdentity.of(device);
    Optional<InterfaceIdentity> known = Optional.ofNullable(choice).map(UplinkChoice::port);
    InterfaceIdentity port =
        known
            .flatMap(one -> one.find(host.links()))
            .filter(link -> !link.equals(device) && top(link, host).equals(device))
            .or(() ->
                Uplinks.of(device, host.links(), false).stream()
                    .filter(Uplinks::physical)
                    .findFirst())
            .map(InterfaceIdentity::of)
            .or(() -> known.filter(_ -> isBridge(device)))
            .orElse(own);
    return new UplinkChoice(own, port);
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

  private static boolean isBridge(Link link) {
    return link.kind().equals("bridge");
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
