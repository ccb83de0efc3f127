package braid.daemon.cluster;

import braid.control.ClusterControl;
import braid.control.ClusterEvent;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.control.health.Nodes;
import braid.daemon.bond.RemoteMember;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.datapath.FabricEndpoints;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.path.NodePaths;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.NodeWorker;
import braid.daemon.warmup.FabricRehearsal;
import braid.directory.Directory;
import braid.directory.DirectoryException;
import braid.directory.Endpoint;
import braid.directory.FileDirectory;
import braid.directory.JGroupsDirectory;
import braid.directory.Membership;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.Roster;
import braid.fabric.Fabric;
import braid.fabric.FabricEvent;
import braid.fabric.FabricException;
import braid.fabric.RemoteNic;
import braid.kernel.socket.SocketFolder;
import braid.pki.NodeIdentity;
import braid.pki.PkiException;
import braid.pki.Revocations;
import braid.port.Clock;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This node's part in the cluster: the fabric, which carries frames to other nodes' NICs and lets
/// them use ours, and the directory, which lists all NICs. Either may be absent.
///
/// **Thread**: the control thread, except methods marked for any.
public final class Cluster implements AutoCloseable {
  private static final long ADDRESSES_MILLIS = 1_000;

  /// How often the port is tried while the node that this one replaces still has it.
  private static final long LISTEN_MILLIS = 20;

  /// No event tells of routes to single networks, or of Corosync's file. They are read at every so
  /// many checks of the addresses.
  private static final int SKIPS_MAX = 10;

  private final NodeThreads threads;
  private final String node;
  private final Peers peers;
  private final Map<String, NicExport> lenders = new LinkedHashMap<>();

  private final FabricEndpoints endpoints = new FabricEndpoints();
  private final NodePaths addresses;
  private final ClusterPaths paths;
  private final boolean lends;
  private boolean listens;
  private boolean awaitsPort;
  private long followedVersion = -1;
  private int skipped;
  private volatile @Nullable Fabric fabric;
  private volatile @Nullable Directory directory;
  private @Nullable AddressClaims claims;
  private volatile @Nullable Membership membership;

  /// What the fabric refuses.
  private volatile Revocations revocations = Revocations.NONE;

  private final Nodes nodes;

  /// Names of members by their addresses.
  private final Map<String, String> hosts = new HashMap<>();

  private volatile NicMap map = NicMap.EMPTY;
  private volatile NicMap newestMap = NicMap.EMPTY;
  private volatile Runnable newMap = () -> {};
  private volatile @Nullable CertificateWatch certificates;
  private volatile List<String> unclaimed = List.of();
  private Consumer<NicMap> changed = now -> {};

  /// A part that the node does not have until it joins: it is alone.
  public Cluster(NodeThreads threads, NodeConfig config) {
    this.threads = threads;
    this.node = config.node();
    this.peers = new Peers(threads.events(), InstantSource.system(), this::addressOf);
    DirectorySpec directory = config.directory();
    this.nodes = new Nodes(node, directory == null ? List.of() : directory.members().keySet());
    if (directory != null) {
      directory.members().forEach((name, at) -> hosts.put(at.host(), name));
    }

    this.addresses = new NodePaths(config);
    this.paths = new ClusterPaths(threads, addresses);
    this.lends = config.fabricListen() != null && directory != null;
  }

  /// Joins the cluster as configured; [#listen] is to follow.
  ///
  /// @throws braid.fabric.FabricException when a certificate, address or transport cannot be used
  /// @throws braid.directory.DirectoryException when the directory cannot, or the node's
  ///     name is taken
  public void join(NodeConfig config) {
    listenWhenFree();
    awaitsPort = false;
    addresses.resolve(config);
    FabricSpec settings = config.fabric();
    if (settings != null) {
      certificates =
          new CertificateWatch(
              settings.files(), node, InstantSource.system(), threads.events(), this::renewed);
    }
    DirectorySpec spec = config.directory();
    if (spec != null) {
      join(spec);
    }
    if (settings != null) {
      Fabric opened = fabric != null ? fabric : open(settings);
      followRoster();

      threads.every(ADDRESSES_MILLIS, () -> followAddresses(opened));
      threads.every(CertificateWatch.LOOK_MILLIS, Objects.requireNonNull(certificates)::look);
    }
  }

  private Fabric open(FabricSpec spec) {
    fabric =
        Fabric.open(
            spec.settings(node, null),
            threads.worker(),
            threads.ring(),
            threads.workers().stream().skip(1).map(NodeWorker::worker).toList(),
            new Random(),
            this::fabricEvent);
    fabric.paceFrom(addresses::paces);
    return fabric;
  }

  /// Before a takeover: opens the fabric without listening, for [#resume].
  public void prepare(NodeConfig config) {
    FabricSpec spec = config.fabric();
    // Shared memory has one place for each node, which the other process still holds.
    if (spec != null && spec.settings(node, null).shm() == null) {
      try {
        // Removed nodes must stay out while this one lends without the directory.
        NodeIdentity identity = NodeIdentity.load(spec.files(), Instant.now());
        Revocations stored = storedRevocations(config.directory(), identity);
        open(spec).renew(identity.refusing(stored));
        revocations = stored;
        FabricRehearsal.run(threads, spec, node, new Random());
      } catch (PkiException | FabricException | DirectoryException _) {
        // If it matters, joining fails for the same reason, and reports it.
      }
    }
  }

  private Revocations storedRevocations(@Nullable DirectorySpec spec, NodeIdentity identity) {
    return Optional.ofNullable(spec)
        .filter(one -> one.kind() == DirectorySpec.Kind.JGROUPS)
        .map(one -> one.settings(node, identity).log())
        .flatMap(folder -> Roster.read(folder, node))
        .map(Roster::revocations)
        .orElse(Revocations.NONE);
  }

  /// Whether the fabric accepts connections; any thread.
  public boolean listening() {
    Fabric open = fabric;
    return open != null && open.address() != null;
  }

  /// Accepts connections from now on. The NICs are lent first, or a node that waits for one of them
  /// would be refused.
  public void listen() {
    Fabric open = fabric;
    if (open != null) {
      listens = true;
      addresses.listen(open);
      followEndpoints();
    }
  }

  private void listenWhenFree() {
    if (awaitsPort) {
      listen();
      if (addresses.pending()) {
        threads.after(LISTEN_MILLIS, this::listenWhenFree);
      }
    }
  }

  private void followEndpoints() {
    Fabric open = fabric;
    endpoints.set(
        Stream.concat(
                open == null ? Stream.empty() : open.addresses().stream(),
                ClusterPaths.endpoints(map).stream().map(Endpoint::socketAddress))
            .toList());
  }

  /// Lends the NICs, and lets bonds connect to the [#members] of the node that this one replaces.
  /// Joining the directory takes a second or more, and can begin only when that node has ended.
  public void resume(List<NicRecord> members) {
    awaitsPort = true;
    listenWhenFree();
    if (fabric != null && !members.isEmpty()) {
      List<NicRecord> sorted =
          members.stream()
              .sorted(Comparator.comparing(NicRecord::node).thenComparing(NicRecord::nic))
              .toList();
      map =
          new NicMap(
              0,
              sorted.stream().map(NicRecord::node).distinct().toList(),
              0,
              sorted,
              List.of(),
              null);
      newestMap = map;
      followEndpoints();
      changed.accept(map);
    }
  }

  /// The NICs of other nodes that bonds use.
  public Collection<NicRecord> members() {
    return paths.records();
  }

  /// The interfaces of this host by which it can reach NICs of other nodes; `?` for an unknown one.
  public Set<String> linksToPeers() {
    return map.nics().stream()
        .filter(nic -> !nic.node().equals(node) && nic.fabricAddress() != null)
        .flatMap(nic -> addresses.linksTo(nic).stream())
        .collect(Collectors.toSet());
  }

  /// See [NodePaths#warnings]; any thread.
  public List<Condition> pathWarnings(NodeConfig config) {
    return addresses.warnings(
        config.bridges(),
        map.nics().stream()
            .filter(nic -> !nic.node().equals(node) && nic.fabricAddress() != null)
            .toList());
  }

  private void followAddresses(Fabric open) {
    HostSnapshot host = threads.host().current();
    if (host.version() == followedVersion && !addresses.pending() && ++skipped < SKIPS_MAX) {
      return;
    }
    followedVersion = host.version();
    skipped = 0;
    addresses.refresh(HostNetwork.of(host.links(), host.addresses(), host.routes().interfaces()));
    if (listens) {
      addresses.listen(open);
    }
    paths.follow(map);
  }

  private void join(DirectorySpec spec) {
    Directory joined =
        switch (spec.kind()) {
          case FILE -> {
            makeSocketFolder(spec.path());
            yield FileDirectory.open(spec.path(), node, Clock.sinceEpoch());
          }
          case JGROUPS ->
              JGroupsDirectory.open(
                  spec.settings(node, identity()),
                  Clock.sinceEpoch(),
                  trouble -> threads.events().publish(new ClusterEvent.DirectoryTrouble(trouble)),
                  addresses);
        };
    directory = joined;
    membership = joined instanceof JGroupsDirectory group ? group.membership() : null;
    claims = new AddressClaims(threads, joined);
    threads.later(this::reconcile); // the others wait for this node's addresses, if only none
    joined.watch(this::arrived);
  }

  /// On the directory's thread.
  private void arrived(NicMap now) {
    newestMap = now;
    newMap.run();
    threads.later(() -> onNicMap(now));
  }

  /// By default the folder is beside the guests' sockets, and is made first.
  private static void makeSocketFolder(Path folder) {
    try {
      SocketFolder.open(folder);
    } catch (IOException _) {
      // Making the folder itself will fail for the same reason, and report it.
    }
  }

  private NodeIdentity identity() {
    if (certificates == null) {
      throw new IllegalStateException("a directory of kind jgroups without certificates");
    }
    return certificates.identity();
  }

  /// Reads the certificate files again if they have changed.
  ///
  /// @return what has changed, in a line
  /// @throws braid.control.RefusedException when the new ones cannot be used; the old ones stay
  public Optional<String> renew() {
    CertificateWatch own = certificates;
    return own == null ? Optional.empty() : own.reload();
  }

  /// The certificate files in use; any thread.
  public List<NodeView.CertificateFile> certificates() {
    CertificateWatch own = certificates;
    return own == null ? List.of() : own.view();
  }

  private void renewed(NodeIdentity identity) {
    if (fabric != null) {
      fabric.renew(identity.refusing(revocations));
    }
    if (directory != null) {
      directory.renew(identity);
    }
  }

  /// Expects the present voters, and keeps removed nodes out of the fabric.
  private synchronized void followRoster() {
    Membership group = membership;
    Fabric open = fabric;
    if (group == null || open == null) {
      return;
    }
    Roster roster = group.roster();
    nodes.expect(roster.voters());
    if (!roster.revocations().equals(revocations)) {
      roster.revocations().since(revocations).forEach(one -> nodes.removed(one, Instant.now()));
      revocations = roster.revocations();
      open.renew(identity().refusing(revocations));
    }
  }

  /// For changes to the whole cluster; empty without voters. Any thread.
  public Optional<ClusterControl> control() {
    return Optional.ofNullable(membership).map(ClusterChanges::new);
  }

  /// On the worker.
  private void fabricEvent(FabricEvent event) {
    if (event.kind() == FabricEvent.Kind.PEER_CLOSED) {
      nodes.departed(event.node(), Instant.now());
    }
    peers.event(event);
  }

  /// See [Directory#majorityUnreachable]; any thread.
  public boolean majorityUnreachable() {
    Directory asked = directory;
    return asked != null && asked.majorityUnreachable();
  }

  /// Conditions of the other nodes and of our certificates; any thread but the worker.
  public List<Condition> judge(Instant now) {
    List<Condition> found = new ArrayList<>(addresses.conditions());
    Directory asked = directory;
    if (asked != null && map.version() > 0) {
      nodes.absent(map.members()).stream()
          .filter(asked::departed)
          .forEach(one -> nodes.departed(one, now));
      found.addAll(nodes.judge(map.members(), now, asked::missing));
      asked
          .refusedNode()
          .ifPresent(
              who -> found.add(Condition.of(Kind.PEER_REFUSED, "others", Level.WARNING, who)));
    }
    if (asked != null) {
      List<NoticeConditions.Drops> drops =
          threads.call(
              () -> lenders.values().stream().flatMap(one -> one.drops().stream()).toList());
      found.addAll(NoticeConditions.exchange(node, asked, drops));
    }
    Optional.ofNullable(asked)
        .flatMap(Directory::abstention)
        .map(why -> "this node does not vote, because " + why)
        .ifPresent(
            why -> found.add(Condition.of(Kind.DIRECTORY_LOG, "directory", Level.WARNING, why)));
    CertificateWatch own = certificates;
    if (own != null) {
      found.addAll(own.judge(now));
    }
    return found;
  }

  /// The configuration names that node; any thread.
  public boolean expects(String other) {
    return nodes.expects(other);
  }

  /// The member whose address the configuration gives as `host`, or `host` itself; any thread.
  public String member(String host) {
    return hosts.getOrDefault(host, host);
  }

  /// Guests whose address is neither granted nor refused yet; any thread.
  public List<String> unclaimed() {
    return unclaimed;
  }

  private void onNicMap(NicMap now) {
    NicMap before = map;
    map = now;
    if (!ClusterPaths.endpoints(now).equals(ClusterPaths.endpoints(before))) {
      followEndpoints();
    }
    if (!before.members().equals(now.members())) {
      nodes.present(now.members(), Instant.now());
    }
    var staleness = now.staleness();
    if (staleness != null && !before.stale() && before.version() > 0) {
      threads.events().publish(new ClusterEvent.DirectoryStale(staleness.reason()));
    } else if (!now.stale() && (before.stale() || !before.members().equals(now.members()))) {
      threads.events().publish(new ClusterEvent.DirectoryFresh(now.version(), now.members()));
    }
    if (!before.owners().equals(now.owners())
        || !before.members().equals(now.members())
        || before.stale() != now.stale()) {
      threads.addresses().ownedElsewhere(AddressClaims.ofOthers(now, node()));
      threads.run(() -> lenders.values().forEach(export -> export.owners(now)));
      reconcile();
    }
    paths.follow(now);
    changed.accept(now);
  }

  /// Sets the listener for new maps, on the control thread.
  public void onChange(Consumer<NicMap> listener) {
    changed = listener;
  }

  /// The last map of all NICs; any thread.
  public NicMap map() {
    return map;
  }

  /// The map as the directory has it, which may be ahead of [#map] while the control thread is
  /// busy; any thread.
  public NicMap newestMap() {
    return newestMap;
  }

  /// Sets what runs, on the directory's thread, when [#newestMap] has changed. It must not wait.
  public void onNewestMap(Runnable listener) {
    newMap = listener;
  }

  /// Where other nodes can use our NICs, null when they cannot; any thread.
  public @Nullable Endpoint address() {
    return fabric == null ? null : addresses.mainAddress();
  }

  /// This host's interfaces and addresses as last read; any thread.
  public HostNetwork host() {
    return addresses.host();
  }

  /// Where a node's NICs can be used, as far as the map shows; any thread.
  private String addressOf(String other) {
    return map.of(other).stream()
        .map(NicRecord::fabricAddress)
        .filter(Objects::nonNull)
        .map(Endpoint::toString)
        .findFirst()
        .orElse("an unknown address");
  }

  /// Lets other nodes use a NIC.
  public void lend(NicUnit nic) {
    paths.add(nic);
    Fabric open = fabric;
    if (open != null && lends) {
      NicExport export = new NicExport(threads, nic, this::map, endpoints);
      threads.run(() -> {
        if (lenders.putIfAbsent(nic.spec().name(), export) == null) {
          // A bond would take flooded fabric segments for traffic, and check its members faster.
          nic.switchUsers().hub().excludeFromFlooding(endpoints::matches);
          open.serve(nic.spec().name(), export);
        }
      });
    }
  }

  /// Moves the bonds of other nodes off a NIC that is about to go, within a second.
  public void moveBorrowers(String nic) {
    BorrowerDrain.run(threads, threads.call(() -> Stream.ofNullable(lenders.get(nic)).toList()));
  }

  /// The same for all NICs, because this process ends. It also frees the fabric's port.
  public void moveAllBorrowers() {
    Fabric open = fabric;
    if (open != null && listens) {
      listens = false;
      awaitsPort = false;
      BorrowerDrain.run(threads, threads.call(() -> List.copyOf(lenders.values())));
      open.listenAt(List.of());
    }
  }

  /// See [Fabric#endSessions].
  public void endSessions(boolean takeover) {
    Fabric open = fabric;
    if (open != null) {
      threads.run(() -> open.endSessions(takeover));
    }
  }

  /// Whether a node is absent without a goodbye, and has not been removed; any thread.
  public boolean lost(String other) {
    return nodes.lost(other, map.members());
  }

  /// The nodes that are absent after a goodbye, sorted; any thread.
  public List<String> stopped() {
    return nodes.stopped();
  }

  /// Stops lending it, and closes the sessions.
  public void withdraw(NicUnit nic, String reason) {
    paths.remove(nic);
    Fabric open = fabric;
    if (open != null) {
      threads.run(() -> {
        open.withdraw(nic.spec().name(), reason);
        lenders.remove(nic.spec().name());
      });
    }
  }

  /// The NIC is no longer lent, or is lent again; any thread but the worker.
  public void refresh(NicUnit nic) {
    threads.run(() -> {
      NicExport export = lenders.get(nic.spec().name());
      if (export != null) {
        export.refresh();
      }
    });
  }

  /// Frames that other nodes have sent through a NIC of ours; the worker.
  public long received(String nic) {
    NicExport export = lenders.get(nic);
    return export == null ? 0 : export.received();
  }

  /// The NICs whose unknown unicast recently exceeded a session's limit; the worker.
  public List<String> flooded() {
    return lenders.entrySet().stream()
        .filter(lender -> lender.getValue().flooded())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// A member on another node.
  ///
  /// @throws IllegalStateException without a fabric, which the configuration's check excludes
  public RemoteMember reach(String bond, NicRecord nic, MemberConfig config) {
    Fabric open = fabric;
    Endpoint at = nic.fabricAddress();
    if (open == null || at == null) {
      throw new IllegalStateException(config.name() + " cannot be reached");
    }
    RemoteNic remote = new RemoteNic(nic.node(), nic.nic(), at.socketAddress());
    RemoteMember member =
        new RemoteMember(open, bond, remote, config, open.memoryBytes(), endpoints);
    paths.add(member, nic);
    return member;
  }

  /// Publishes our NICs; any thread.
  public void publish(Collection<NicRecord> nics) {
    Directory open = directory;
    if (open != null) {
      open.publish(nics.stream().map(paths::withAddresses).toList());
    }
  }

  /// A guest's driver is ready, or gone.
  public void attached(GuestUnit guest, boolean up) {
    if (claims != null) {
      claims.attached(guest, up);
    }
  }

  /// A guest was removed.
  public void forget(GuestUnit guest) {
    if (claims != null) {
      claims.forget(guest);
    }
  }

  /// The guests go on in another process of this node, and keep their addresses.
  public void handedOver() {
    if (claims != null) {
      claims.handedOver();
    }
  }

  /// Reconciles the directory with the attached guests, and the fabric with the roster.
  public void reconcile() {
    followRoster();
    if (claims != null) {
      claims.reconcile();
      unclaimed = claims.unclaimed();
    }
  }

  /// The connections to other nodes; any thread.
  public List<NodeView.Peer> peers() {
    return peers.view(stopped());
  }

  /// Sessions' ports; the worker.
  public List<CapturePort> sessions() {
    List<CapturePort> points = new ArrayList<>();
    lenders.values().forEach(export -> points.addAll(export.points()));
    return points;
  }

  /// This node's name.
  public String node() {
    return node;
  }

  /// Leaves the cluster: first our NICs are withdrawn, then this node. Members on other nodes were
  /// removed before.
  @Override
  public void close() {
    if (fabric != null) {
      fabric.close();
    }
    if (directory != null) {
      directory.close();
    }
  }
}
