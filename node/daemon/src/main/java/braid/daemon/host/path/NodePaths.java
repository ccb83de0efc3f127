package braid.daemon.host.path;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.BridgeSpec;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.HostPort;
import braid.daemon.config.NodeConfig;
import braid.directory.Endpoint;
import braid.directory.HostAddresses;
import braid.directory.NicRecord;
import braid.directory.NodeAddress;
import braid.fabric.Fabric;
import braid.fabric.FabricPath;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows this host's addresses while the node runs: where its fabric and its directory listen,
/// and what it publishes of that.
///
/// **Thread**: [#refresh] and [#listen] the control thread, the others any.
public final class NodePaths implements HostAddresses {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private static final String ABSENT = "this host does not have that address now";

  private final List<String> alsoListen;
  private volatile @Nullable InetSocketAddress main;
  private volatile @Nullable InetSocketAddress directory;
  private volatile HostNetwork host;
  private volatile List<InetAddress> forDirectory;
  private volatile List<InetSocketAddress> listening = List.of();

  /// Why the node does not listen at an address that it should listen at.
  private volatile Map<InetSocketAddress, String> failures = Map.of();

  private boolean unbindable;
  private final List<String> excluded;
  private volatile LinkPolicy policy;
  private CorosyncConfig corosync = CorosyncConfig.NONE;

  /// Reads the host's network; listens nowhere yet.
  ///
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public NodePaths(NodeConfig config) {
    FabricSpec fabric = config.fabric();
    this.alsoListen = fabric == null ? List.of() : fabric.alsoListen();
    this.main = resolved(config.fabricListen());
    this.directory = resolved(config.directoryBind());
    this.host = HostNetwork.now();
    this.excluded = fabric == null ? List.of() : fabric.exclude();
    this.policy = fabric == null ? LinkPolicy.NONE : readPolicy();
    this.forDirectory = wanted(directory);
  }

  private LinkPolicy readPolicy() {
    CorosyncConfig now = CorosyncConfig.read(CorosyncConfig.FILE);
    if (!now.note().isEmpty() && !now.note().equals(corosync.note())) {
      LOG.warn("{}", now.note());
    }
    corosync = now;
    return LinkPolicy.of(host, excluded, now);
  }

  /// Looks up the configured host names again. At a boot the name service may come after the node.
  public void resolve(NodeConfig config) {
    main = resolved(config.fabricListen());
    directory = resolved(config.directoryBind());
    forDirectory = wanted(directory);
  }

  private static @Nullable InetSocketAddress resolved(@Nullable HostPort at) {
    return at == null ? null : at.resolve();
  }

  /// The host's network as last read.
  public HostNetwork host() {
    return host;
  }

  /// Whether it does not listen at some address yet that the host has, so that [#refresh] and
  /// [#listen] should be repeated soon. IPv6 first checks a new address for duplicates.
  public boolean pending() {
    return unbindable || !failures.isEmpty();
  }

  /// Takes the host's present network, and reads the links' speeds and Corosync's file again.
  public void refresh(HostNetwork now) {
    host = now;
    policy = readPolicy();
    unbindable =
        !now.addresses().stream()
            .filter(IpAddress::reachable)
            .map(IpAddress::address)
            .allMatch(HostNetwork::bindable);
    forDirectory = wanted(directory);
  }

  private List<InetAddress> wanted(@Nullable InetSocketAddress first) {
    if (first == null) {
      return List.of();
    }
    HostNetwork now = host;
    Stream<InetAddress> further =
        new AddressSelection(now, alsoListen)
            .selected().stream()
                .map(IpAddress::address)
                .filter(own -> !policy.excludesOwn(now, own));
    List<InetAddress> all =
        Stream.concat(Stream.ofNullable(first.getAddress()), further)
            .distinct()
            .filter(HostNetwork::bindable)
            .toList();
    return PathPlan.limited(all, address -> physical(now, address), NodeAddress.MAX);
  }

  private static String physical(HostNetwork host, InetAddress own) {
    return host.physical(host.linkOf(own).map(Link::name).orElse("lo"));
  }

  /// The address of `listen`; null without one, and while the host does not have it.
  public @Nullable InetSocketAddress mainIfPresent() {
    return main == null || main.isUnresolved() || HostNetwork.bindable(main.getAddress())
        ? main
        : null;
  }

  /// Lets the fabric listen at the addresses that the host has now.
  public void listen(Fabric fabric) {
    InetSocketAddress first = main;
    if (first == null) {
      return;
    }
    List<InetSocketAddress> wanted =
        wanted(first).stream()
            .filter(own -> !policy.excludesOwn(host, own))
            .map(at -> new InetSocketAddress(at, first.getPort()))
            .toList();
    failures = fabric.listenAt(wanted);
    List<InetSocketAddress> now = fabric.addresses();
    if (!now.equals(listening)) {
      listening = now;
      LOG.info("fabric listens at {}", now.stream().map(NodePaths::endpoint).toList());
    }
  }

  /// The address of `listen`, for nodes that use only one, whether or not the host has it now. Null
  /// without one, and while its port is still to be chosen.
  public @Nullable Endpoint mainAddress() {
    InetSocketAddress first = main;
    if (first == null) {
      return null;
    }
    int port =
        listening.stream().map(InetSocketAddress::getPort).findFirst().orElse(first.getPort());
    return port == 0 ? null : new Endpoint(first.getHostString(), port);
  }

  /// An address as people write it.
  public static Endpoint endpoint(InetSocketAddress at) {
    String host = at.isUnresolved() ? at.getHostString() : HostNetwork.text(at.getAddress());
    return new Endpoint(host, at.getPort());
  }

  /// The addresses to publish with a NIC.
  ///
  /// @param nicInterface the interface whose carrier is that NIC's
  public List<NodeAddress> published(String nicInterface) {
    HostNetwork now = host;
    String nicLink = now.physical(nicInterface);
    return listening.stream().map(at -> published(at, now, nicLink)).toList();
  }

  private NodeAddress published(InetSocketAddress at, HostNetwork host, String nicLink) {
    String physical = physical(host, at.getAddress());
    return new NodeAddress(
        endpoint(at),
        physical.replaceAll("[^!-~]", "?"),
        host.linkOf(at.getAddress()).map(Link::mtu).orElse(PathPlan.FULL_MTU),
        physical.equals(nicLink),
        policy.speed(physical));
  }

  /// The paths to a NIC of another node, best first.
  ///
  /// @param nic           has a fabric address
  /// @param nicInterfaces those of this node's own NICs
  public List<FabricPath> to(NicRecord nic, Collection<String> nicInterfaces) {
    HostNetwork now = host;
    Set<String> nicLinks = nicInterfaces.stream().map(now::physical).collect(Collectors.toSet());
    InetSocketAddress far = Objects.requireNonNull(nic.fabricAddress()).socketAddress();
    return PathPlan.to(far, nic.addresses(), now, nicLinks, policy);
  }

  /// The physical interfaces at which the paths to such a NIC leave this host; `?` when unknown.
  public List<String> linksTo(NicRecord nic) {
    return to(nic, List.of()).stream()
        .filter(path -> path.rank() != FabricPath.EXCLUDED)
        .map(PathPlan::ownLink)
        .toList();
  }

  /// Whether connections from an address of this host are to be paced; any thread.
  public boolean paces(InetAddress own) {
    return policy.paces(host, own);
  }

  /// What is wrong with the links that the fabric would use; any thread.
  public List<Condition> warnings(List<BridgeSpec> bridges, List<NicRecord> others) {
    return Stream.concat(policy.warnings(host).stream(), corosyncWarnings(bridges, others).stream())
        .toList();
  }

  /// A warning for each bridge without a rate whose failover would have to share Corosync's link.
  private List<Condition> corosyncWarnings(List<BridgeSpec> bridges, List<NicRecord> others) {
    Set<String> shared = policy.corosync();
    List<BridgeSpec> unlimited = bridges.stream().filter(one -> one.rateMbps() == 0).toList();
    if (shared.isEmpty() || unlimited.isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> links = new HashMap<>();
    others.forEach(nic -> links.computeIfAbsent(nic.node(), _ -> linksTo(nic)));
    return unlimited.stream()
        .map(BridgeSpec::name)
        .flatMap(
            name -> CorosyncWarning.of(name, host.physical(name), links.values(), shared).stream())
        .toList();
  }

  /// A path of a bond's member, for operators.
  public static NodeView.Path view(String member, FabricPath.Status status) {
    return new NodeView.Path(
        member,
        endpoint(status.path().address()).toString(),
        ownLink(status.path()),
        NodeView.word(status.use()),
        status.fault());
  }

  /// The physical interface at which a path leaves this host; empty when it is unknown.
  public static String ownLink(FabricPath path) {
    String link = PathPlan.ownLink(path);
    return link.equals(PathPlan.UNKNOWN) ? "" : link;
  }

  /// Whether a path leaves this host through one of the node's own NICs.
  public static boolean beginsOnNic(FabricPath path) {
    return PathPlan.beginsOnNic(path);
  }

  /// A warning for each configured address that is absent, and each address whose port is taken.
  public List<Condition> conditions() {
    Stream<Condition> absent =
        Stream.concat(
                Optional.ofNullable(main).filter(_ -> mainIfPresent() == null).stream(),
                Optional.ofNullable(directory)
                    .filter(at -> !at.isUnresolved() && !forDirectory.contains(at.getAddress()))
                    .stream())
            .map(at -> HostNetwork.text(at.getAddress()))
            .distinct()
            .map(at -> notListening(at, ABSENT, "It listens there as soon as the address is back"));
    Stream<Condition> refused =
        failures.entrySet().stream()
            .map(failure ->
                notListening(
                    endpoint(failure.getKey()).toString(),
                    failure.getValue(),
                    "See what listens there: 'ss -ltnp'"));
    return Stream.concat(absent, refused).toList();
  }

  private static Condition notListening(String at, String why, String remedy) {
    String text = "other nodes cannot reach this one at " + at + ": " + why;
    return Condition.of(Kind.LISTEN_ADDRESS, at, Level.WARNING, text, remedy);
  }

  @Override
  public List<InetAddress> listening() {
    return forDirectory;
  }

  @Override
  public boolean leadsTo(InetAddress address) {
    HostNetwork now = host;
    return now.route(address)
        .filter(route -> route.direct() && !policy.excludes(now, route.link()))
        .isPresent();
  }
}
