package braid.daemon;

import braid.control.ClusterControl;
import braid.control.ControlClient;
import braid.control.ControlServer;
import braid.control.DrillReport;
import braid.control.DropWatch;
import braid.control.EventHub;
import braid.control.NodeControl;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.Provisioning;
import braid.control.RefusedException;
import braid.control.Tracer;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Level;
import braid.daemon.bond.BondUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.cluster.MapWatchers;
import braid.daemon.config.ConfigException;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeChecks;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.SourceLocations;
import braid.daemon.diagnosis.Diagnosis;
import braid.daemon.diagnosis.HealthEvents;
import braid.daemon.diagnosis.NodeViews;
import braid.daemon.diagnosis.drill.Drill;
import braid.daemon.diagnosis.drill.StandbyChecks;
import braid.daemon.diagnosis.drops.DropMonitor;
import braid.daemon.diagnosis.drops.DropWarnings;
import braid.daemon.frontend.GuestFrontEnd;
import braid.daemon.frontend.StoredTap;
import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.VhostAttachment;
import braid.daemon.host.Preflight;
import braid.daemon.host.SocketFiles;
import braid.daemon.nic.uplink.NicInterfaces;
import braid.daemon.nic.uplink.NicLoads;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.HangDetector;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.NodeWorker;
import braid.daemon.state.LayeredConfig;
import braid.daemon.state.Provisioner;
import braid.daemon.vmm.Vmm;
import braid.daemon.warmup.GuestRehearsal;
import braid.daemon.wiring.Bonds;
import braid.daemon.wiring.LinkReports;
import braid.daemon.wiring.NicRecords;
import braid.daemon.wiring.Nics;
import braid.daemon.wiring.Reconfiguration;
import braid.daemon.wiring.Wiring;
import braid.daemon.wiring.start.WaitingGuests;
import braid.daemon.wiring.start.WaitingParts;
import braid.daemon.wiring.takeover.Predecessor;
import braid.daemon.wiring.takeover.Successor;
import braid.daemon.wiring.view.NicListPublisher;
import braid.host.session.MemoryFaults;
import braid.kernel.LinuxException;
import braid.port.Clock;
import braid.port.wrap.CapturePort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running node: guests' devices on one side, this host's NICs and other nodes' on the other.
///
/// ```
///   guest vm1 ─ GuestUnit ─┐                        ┌─ LocalMember a0 ─┐
///   guest vm2 ─ GuestUnit ─┤ Switch ═ BondUnit ─────┤                  Switch ═ NicUnit a0
///                          └                        └─ RemoteMember b/b0   │
///                                    other nodes' sessions ── NicExport ───┘
/// ```
/// **Start**: first the checks ([Preflight]), then the worker, the cluster, and everything that the
/// configuration names, in the same way as a later change. The guests' sockets come last, after the
/// parallel [WarmUp], because QEMU stands still from connecting until it gets an answer. What the
/// host is not ready for waits, as a health condition ([WaitingParts], [NicUnit]). **End**:
/// the reverse; the node removes everything that it made.
///
/// **Threads**: see [NodeThreads]. Methods of [NodeControl] are for any thread: they run on the
/// control thread and wait.
public final class Node implements NodeControl, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final long TICK_MILLIS = 1_000;

  /// While no condition holds and no interface changes, health is checked at every so many ticks.
  /// Each request for the status checks it too.
  private static final int HEALTHY_TICKS = 3;

  private static final String CLUSTER = "cluster";

  private final Source source;
  private final Instant startedAt = Instant.now();
  private final EventHub events = new EventHub(InstantSource.system());
  private final ClosingStack undo = new ClosingStack(LOG);
  final NodeThreads threads;
  private final NicInterfaces bridges;
  private final Cluster cluster;
  final Wiring wiring;
  private final NicLoads loads;
  private final NodeViews views;
  private final NicListPublisher lists;
  private final Optional<GuestFrontEnd> frontEnd;
  private final MapWatchers watchers = new MapWatchers();
  private @Nullable LinkReports links;

  /// The node is closing.
  private volatile boolean ending;

  /// Other nodes could use the NICs that this one publishes.
  private volatile boolean lendable;

  private final Reconfiguration changes;
  private final WaitingParts waiting = new WaitingParts();
  private final LayeredConfig layers;
  private final Provisioner provisioner;
  private final Drill drill;
  private final StandbyChecks standbyChecks;
  private final Health health = new Health(InstantSource.system(), new HealthEvents(events));
  private final Diagnosis diagnosis;
  private final DropWarnings drops;
  private final AtomicInteger ticksToDiagnosis = new AtomicInteger();
  private volatile String refused = "";
  private volatile String door = "";
  private final StoredTap storedTap;
  private final HangDetector hangs;
  private final Runnable over;
  private volatile @Nullable Successor successor;

  /// Where a configuration comes from.
  ///
  /// @param name  the file, or "command line"
  /// @param again reads it again; null when it cannot be
  public record Source(String name, @Nullable Supplier<LocatedConfig> again) {}

  /// @param apart the cluster is joined later
  private Node(NodeConfig config, Source source, Runnable over, boolean apart) {
    this.source = source;
    this.over = over;
    undo.own(events);
    this.threads = undo.own(new NodeThreads(config.workers(), config.spinMicros(), events));
    this.hangs = new HangDetector(Clock.SYSTEM, threads::later);
    threads.onFailure(over);
    // Before the directory, which sends events at once.
    threads.start(this::onFault);
    this.storedTap = undo.own(StoredTap.of(config));
    try {
      this.bridges = undo.own(new NicInterfaces(threads, config.node(), storedTap.inherited()));
      this.cluster = undo.own(new Cluster(threads, config));
      if (!apart) {
        cluster.join(config);
      }
    } catch (RuntimeException e) {
      undo.close();
      throw e;
    }
    this.wiring = new Wiring(threads, bridges, cluster);
    this.lists = new NicListPublisher(threads, wiring, cluster);
    wiring.onDevicesFollowed(lists::publishSoon);
    this.frontEnd =
        Optional.ofNullable(config.frontEnd())
            .map(spec -> new GuestFrontEnd(threads, wiring, config.node(), spec, storedTap));
    this.loads = new NicLoads();
    wiring.planning().onPlan(this::publishRecords);
    this.changes =
        new Reconfiguration(
            config.withoutUnits(),
            startedAt,
            wiring,
            events,
            this::publish,
            () -> links().settle());
    this.layers =
        new LayeredConfig(
            config,
            changes,
            new WaitingGuests(changes, waiting, source.name, storedTap::holds),
            threads.kvmGuests());
    this.provisioner = new Provisioner(threads, wiring, layers);
    this.standbyChecks = new StandbyChecks(threads, wiring, config.node());
    this.drill = new Drill(threads, wiring, config.node(), standbyChecks);
    this.views = new NodeViews(threads, wiring, cluster);
    this.drops =
        new DropWarnings(
            threads, new DropMonitor(wiring::guests), wiring::guests, layers::automatic);
    this.diagnosis = new Diagnosis(threads, wiring, cluster);
  }

  /// Starts a node; when this returns, all of its sockets answer.
  ///
  /// @param wanted its configuration
  /// @param source where the configuration is from
  /// @param over   called when the node can no longer work, or another process has taken over
  /// @throws LinuxException  when the kernel refuses
  /// @throws ConfigException when another process holds its sockets or TAPs
  public static Node start(LocatedConfig wanted, Source source, Runnable over) {
    NodeConfig config = wanted.config();
    Preflight.checkStart(config, wanted.places());
    Optional<ConfigException> alone = clusterObstacle(wanted);
    try (WarmUp warmUp = WarmUp.begin(alone.isEmpty() ? config : config.beforeStart())) {
      Node node = new Node(config, source, over, alone.isPresent());
      alone.ifPresent(
          why -> node.waiting.postpone(CLUSTER, Level.FAULT, why, () -> node.join(wanted)));
      return node.opened(() -> node.open(wanted, warmUp, null));
    }
  }

  private static Optional<ConfigException> clusterObstacle(LocatedConfig wanted) {
    try {
      Preflight.checkCluster(wanted.config(), wanted.places());
      return Optional.empty();
    } catch (ConfigException e) {
      return Optional.of(e);
    }
  }

  /// Starts a node in the place of the one that runs with this configuration, or a similar one. Its
  /// guests stay connected, and lose no frame; the other process ends. Where none runs, it is an
  /// ordinary start.
  ///
  /// @throws RefusedException when that one cannot hand everything on; it goes on then
  public static Node takeOver(LocatedConfig wanted, Source source, Runnable over) {
    NodeConfig config = wanted.config();
    Path control = Predecessor.control(config);
    if (!SocketFiles.answers(control)) {
      LOG.info("no node runs at {}, so there is none to take over from", control);
      return start(wanted, source, over);
    }
    if (config.frontEnd() != null) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT,
          "a front-end cannot hand its devices to another process",
          "Restart it instead: its interface keeps its addresses.");
    }
    try (WarmUp warmUp = WarmUp.begin(config)) {
      warmUp.await();
      GuestRehearsal.thorough();
      Node node = new Node(config, source, over, true);
      return node.opened(() -> {
        node.layers.beforeTakeover(wanted);
        node.cluster.prepare(config);
        try (Predecessor before = Predecessor.ask(control)) {
          node.wiring.inherit(before);
          node.open(wanted, warmUp, before);
        }
      });
    }
  }

  private Node opened(Runnable opening) {
    try {
      opening.run();
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void open(LocatedConfig written, WarmUp warmUp, @Nullable Predecessor before) {
    NodeConfig wanted = layers.first(written, before);
    links = undo.own(new LinkReports(wiring, this::linksChanged));
    undo.own(() -> threads.onControl(this::takeDown));
    undo.own(standbyChecks).start();
    List<String> failures =
        threads.onControl(() -> {
          cluster.onChange(map -> {
            wiring.follow();
            watchers.tell(this::nics);
          });
          List<String> wrong = changes.first(wanted, warmUp::await);
          links().watch();
          if (wrong.isEmpty()) {
            frontEnd.ifPresent(GuestFrontEnd::start);
          }
          lists.publish();
          hangs.alive();
          if (wanted.fabric() != null) {
            // The first look takes long; with the first tick other nodes' traffic is here.
            diagnosis.look(about(), Instant.now());
          }
          lendable = true;
          publish();
          return wrong;
        });
    if (!failures.isEmpty()) {
      throw new ConfigException(source.name, failures.getFirst(), "Fix it and start again");
    }
    if (before != null) {
      replace(before, written);
    }
    threads.later(layers::followDomains);
    hangs.alive();
    threads.every(TICK_MILLIS, this::tick);
    serve(wanted);
    LOG.info("node is ready: {}", wiring.describe());
    events.publish(new NodeEvent.NodeChanged(wanted.node(), "ready", ""));
  }

  private void replace(Predecessor before, LocatedConfig wanted) {
    events.publish(new NodeEvent.NodeChanged(wanted.config().node(), "taking over", ""));
    before.go();
    threads.onControl(() -> {
      wiring.inherited();
      return true;
    });
    threads.later(() -> cluster.resume(before.members()));
    before.awaitEnd();
    threads.onControl(() -> {
      waiting.open(CLUSTER, Level.FAULT, () -> join(wanted));
      return true;
    });
  }

  /// Joins the cluster after the wiring was opened; the control thread.
  private void join(LocatedConfig wanted) {
    if (cluster.listening()) {
      Preflight.checkDirectory(wanted.config(), wanted.places());
    } else {
      Preflight.checkCluster(wanted.config(), wanted.places());
    }
    lendable = false;
    try {
      cluster.join(wanted.config());
      wiring.joined();
    } finally {
      lendable = true;
    }
    publish();
  }

  @Override
  public ClusterControl cluster() {
    return cluster.control().orElseThrow(ClusterControl::none);
  }

  @Override
  public Provisioning provisioning() {
    return provisioner;
  }

  @Override
  public List<DrillReport> drill(String name, String target, boolean full) {
    return drill.run(name, target, full);
  }

  @Override
  public void handOver(Path socket) {
    GuestRehearsal.whole();
    // All on the control thread: the caller is interrupted when the control socket stops waiting,
    // and the other process waits for the end of this one.
    threads.onControl(() -> {
      List<NicUnit> open = wiring.nics().stream().filter(nic -> !nic.waiting()).toList();
      wiring.suspendOffload(true);
      try {
        successor =
            Successor.give(
                threads,
                open,
                wiring.guests(),
                wiring.protection().all(),
                cluster.members(),
                () -> {
                  wiring.bonds().forEach(BondUnit::suspendPooling);
                  cluster.moveAllBorrowers();
                },
                socket);
      } catch (RuntimeException e) {
        wiring.suspendOffload(false);
        throw e;
      }
      cluster.handedOver();
      wiring.handedOver();
      ending = true;
      LOG.info("another process has taken over");
      over.run();
      return true;
    });
  }

  /// Opens the control socket and the web pages. If the default socket is taken by another node,
  /// this one has none.
  private void serve(NodeConfig wanted) {
    Path socket = wanted.control();
    try {
      undo.own(ControlServer.open(socket == null ? ControlClient.DEFAULT : socket, this));
    } catch (RefusedException e) {
      if (socket != null) {
        throw e;
      }
      door = "no command reaches this node: " + e.getMessage() + " Name one by 'control'";
    }
    undo.own(new WebPages()).open(wanted, this, waiting);
    undo.own(DropWatch.start(this::sampleDrops, DropWarnings::event, events));
  }

  /// On the worker `on`: ends the session of a peer that took its memory away; any other fault
  /// stops the worker.
  private boolean onFault(NodeWorker on, Throwable fault) {
    boolean handled =
        MemoryFaults.handle(
            fault,
            wiring.vhosts().stream()
                .filter(guest -> guest.device().has(on.worker()))
                .map(VhostAttachment::server)
                .toList());
    if (!handled) {
      threads.fail();
    }
    return handled;
  }

  /// Once a second, on the control thread: follows rates, and tries again what has failed.
  private void tick() {
    if (ending) {
      return;
    }
    waiting.retry();
    layers.followDomains();
    links().watch();
    wiring.guests().forEach(GuestUnit::settle);
    cluster.reconcile();
    wiring.tick();
    wiring.follow();
    wiring.followGuests();
    wiring.vhosts().forEach(vhost -> vhost.server().recoverLink());
    lists.publish();
    frontEnd.ifPresent(GuestFrontEnd::follow);
    threads.sweep();
    hangs.alive();
    if (ticksToDiagnosis.decrementAndGet() <= 0) {
      ticksToDiagnosis.set(conditions(about()).isEmpty() ? HEALTHY_TICKS : 1);
    }
  }

  /// Once a second; one reading of the counters serves the events and the warnings.
  private List<NodeView.Port> sampleDrops() {
    List<NodeView.Port> ports = views.portsWithFaults();
    drops.monitor().sample(ports);
    return ports;
  }

  private List<Condition> conditions(Diagnosis.About about) {
    List<Condition> found = new ArrayList<>(diagnosis.look(about, Instant.now()));
    found.addAll(drops.conditions(cluster.map()));
    found.addAll(waiting.conditions());
    found.addAll(layers.conditions());
    found.addAll(cluster.pathWarnings(changes.config()));
    frontEnd.ifPresent(devices -> devices.amend(found));
    return health.update(found);
  }

  /// Whether it can serve guests, as [NodeView.Status#ready] says, but without collecting the
  /// status. Any thread; waits for the worker.
  ///
  /// @throws IllegalStateException when the worker has ended, or the caller is interrupted
  public boolean ready() {
    threads.run(() -> {});
    return Diagnosis.ready(about());
  }

  private Diagnosis.About about() {
    return new Diagnosis.About(changes.problems(), refused, door, threads.failure(), hangs.hang());
  }

  private LinkReports links() {
    return Objects.requireNonNull(links);
  }

  private void linksChanged() {
    ticksToDiagnosis.set(0);
    frontEnd.ifPresent(GuestFrontEnd::followSoon);
  }

  private void publish() {
    wiring.planning().replan();
  }

  /// After each plan, on the thread that made it.
  private void publishRecords() {
    if (lendable && !ending) {
      cluster.publish(
          NicRecords.of(wiring, cluster.node(), cluster.address(), loads.percent(wiring.nics())));
    }
  }

  // Changes

  /// Changes the configuration in force.
  private void change(String what, UnaryOperator<NodeConfig> change) {
    threads.onRequest(() -> {
      NodeConfig next = change.apply(changes.config());
      SourceLocations places = new SourceLocations(what);
      return changes.apply(new LocatedConfig(NodeChecks.consistent(next, places), places), what);
    });
  }

  @Override
  public List<String> reload() {
    Supplier<LocatedConfig> again = source.again;
    if (again == null) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT,
          "this node was started from the command line, so there is no file to read again",
          "Start it with --config FILE.");
    }
    return threads.onControl(() -> {
      try {
        List<String> changed = new ArrayList<>(layers.reload(again.get()));
        refused = "";
        cluster.renew().ifPresent(changed::add);
        return changed;
      } catch (ConfigException | LinuxException e) {
        String why = String.valueOf(e.getMessage());
        refused = "config " + source.name + " was refused, the one before stays: " + why;
        events.publish(new NodeEvent.ConfigRefused(source.name, why));
        throw new RefusedException(RefusedException.Kind.INVALID, why);
      }
    });
  }

  /// On SIGHUP: errors are reported as an event.
  public void reloadQuietly() {
    try {
      reload();
    } catch (RefusedException e) {
      LOG.warn("reload: {}", e.getMessage());
    }
  }

  @Override
  public void setActive(String bond, String member) {
    Bonds.setActive(threads, wiring, bond, member);
  }

  @Override
  public void setMode(String bond, String mode) {
    change("set-mode " + bond, now -> Bonds.with(now, bond, Map.of("mode", mode)));
  }

  @Override
  public void setOptions(String bond, Map<String, String> options) {
    change("set " + bond, now -> Bonds.with(now, bond, options));
  }

  @Override
  public void addNic(NodeView.NicSpec nic) {
    change("nic add " + nic.name(), now -> Nics.added(now, nic));
    events.publish(new NodeEvent.NicChanged(nic.name(), NodeEvent.NicChange.ADDED));
  }

  @Override
  public void removeNic(String name, boolean force) {
    threads.onControl(() -> {
      Nics.require(wiring, name);
      if (wiring.protection().madeFor(name)) {
        throw new RefusedException(
            RefusedException.Kind.CONFLICT,
            "nic '" + name + "' belongs to a protected bridge",
            "Use 'braid unprotect'.");
      }
      if (!force) {
        Nics.refuseLast(threads, wiring, name);
      }
      return true;
    });
    change("nic remove " + name, now -> Nics.removed(now, name));
    events.publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.REMOVED));
  }

  @Override
  public void drainNic(String name, Duration patience) {
    NicUnit nic = Nics.require(wiring, name);
    threads.onControl(() -> {
      wiring.drain(nic, true);
      return true;
    });
    events.publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.DRAINING));
    Nics.awaitDrained(threads, wiring, cluster, nic, patience);
    events.publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.DRAINED));
  }

  @Override
  public void undrainNic(String name) {
    NicUnit nic = Nics.require(wiring, name);
    threads.onControl(() -> {
      wiring.drain(nic, false);
      return true;
    });
    events.publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.RESUMED));
  }

  // Questions

  @Override
  public NodeView.Status status() {
    wiring.offload().refresh();
    Diagnosis.About about = about();
    return views.status(
        new NodeViews.About(
            changes.config(),
            source.name,
            startedAt,
            changes.appliedAt(),
            Diagnosis.ready(about),
            conditions(about),
            layers.unsaved(),
            frontEnd.map(GuestFrontEnd::view).orElse(NodeView.FrontEnd.NONE)));
  }

  @Override
  public Tracer ways() {
    return new NodeTracer(threads, wiring, cluster, config());
  }

  @Override
  public NodeView.NicMap nics() {
    return frontEnd.map(devices -> NodeViews.nics(devices.view())).orElseGet(views::nics);
  }

  @Override
  public Watch watchNics(Consumer<NodeView.NicMap> listener) {
    return watchers.add(listener, nics());
  }

  @Override
  public EventHub events() {
    return events;
  }

  @Override
  public Map<String, CapturePort> taps() {
    return views.taps();
  }

  /// Whether the kernel would go on forwarding for a front-end if this process died now. Any
  /// thread.
  public boolean forwardsWithoutProcess() {
    return storedTap.stored();
  }

  /// The worker stopped by itself.
  public boolean failed() {
    return !threads.failure().isEmpty();
  }

  /// The configuration in force.
  NodeConfig config() {
    return changes.config();
  }

  /// Arguments for a VMM, ready to paste.
  public String instructions() {
    return Vmm.ofNode(config());
  }

  private boolean takeDown() {
    ending = true;
    events.publish(new NodeEvent.NodeChanged(config().node(), "stopping", ""));
    wiring.suspendOffload(true);
    frontEnd.ifPresent(GuestFrontEnd::close);
    wiring.close();
    return true;
  }

  /// Takes everything down in reverse order.
  @Override
  public void close() {
    undo.close();
    Successor next = successor;
    if (next != null) {
      next.close();
    }
  }
}
