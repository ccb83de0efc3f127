package braid.daemon.cluster;

import braid.daemon.config.MacAddresses;
import braid.daemon.datapath.FabricEndpoints;
import braid.daemon.datapath.FabricLoopGuard;
import braid.daemon.datapath.LagNotice;
import braid.daemon.datapath.LendingGate;
import braid.daemon.datapath.OwnerGuard;
import braid.daemon.nic.bypass.Bypass;
import braid.daemon.nic.load.LoadReporter;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeThreads;
import braid.directory.NicMap;
import braid.fabric.FabricPort;
import braid.fabric.PeerInfo;
import braid.fabric.SessionHandler;
import braid.port.Cable;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.plan.PlanRule;
import braid.ssi.vswitch.FloodLimit;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.SwitchPortConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets bonds of other nodes use a NIC of ours: each session gets a port of the NIC's switch and
/// answers continuity checks, so that the far bond sees carrier and silence as on a NIC of its own.
///
/// ```
///   FabricPort ── FabricLoopGuard ── LagNotice ── LoadReporter ── MepPort ── LendingGate
///       ── OwnerGuard ── switch
/// ```
/// **Thread**: the worker's.
final class NicExport implements SessionHandler {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final int CONTROL_FRAMES = 16;

  /// One connected session.
  private record LentSession(
      FabricPort session,
      String end,
      MepPort mep,
      OwnerGuard guard,
      FloodLimit flooding,
      CapturePort capturePort,
      Cable cable,
      ControlFrames control) {}

  private final NodeThreads threads;
  private final NicUnit nic;
  private final Supplier<NicMap> map;
  private final FabricEndpoints endpoints;
  private final List<LentSession> lent = new ArrayList<>();
  private boolean leaving;

  /// @param map the present map, with the owners of addresses; any thread
  NicExport(NodeThreads threads, NicUnit nic, Supplier<NicMap> map, FabricEndpoints endpoints) {
    this.endpoints = endpoints;
    this.threads = threads;
    this.nic = nic;
    this.map = map;
  }

  @Override
  public void opened(FabricPort session, PeerInfo peer) {
    String end = peer.node() + "/" + peer.user() + "@" + nic.spec().name();
    ControlFrames control = ControlFrames.of(CONTROL_FRAMES);
    var lag = new LagNotice.Listener(new FabricLoopGuard(session, endpoints), threads.clock());
    Port reporter = new LoadReporter(lag, nic, threads, control.pool());
    MepPort mep =
        new MepPort(
                reporter, Continuity.NODE, MacAddresses.of(end), control.pool(), threads.clock())
            .reflecting()
            .withGrace(session);
    OwnerGuard guard =
        new OwnerGuard(
            new LendingGate(mep, nic::borrowing, threads.clock()), peer.node(), threads.clock());
    guard.follow(map.get());
    CapturePort point = new CapturePort(guard);
    Port plugged =
        nic.switchUsers()
            .plug(
                end,
                SwitchPortConfig.OPEN.reserved(true),
                nic.ports().host().path()::borrower,
                state -> tell(session, mep, state));
    FloodLimit flooding =
        new FloodLimit(
            FloodLimit.DEFAULT,
            mac -> guard.owns(mac) || lag.aggregated(),
            threads.clock().nanos());
    nic.switchUsers().hub().limitFlooding(end, flooding);
    PortHooks.zone(nic.switchUsers().hub(), end, Bypass.BORROWED_ZONE);
    PortHooks.feed(nic.switchUsers().hub(), end, session);
    Cable cable = new Cable(point, plugged);
    threads.worker().add(cable);
    if (leaving) {
      session.announceLeaving();
    }
    lent.add(new LentSession(session, end, mep, guard, flooding, point, cable, control));
    LOG.info("nic {}: {} uses it from {}", nic.spec().name(), peer, peer.address());
  }

  @Override
  public void closed(FabricPort session, PeerInfo peer, String reason) {
    for (LentSession one : List.copyOf(lent)) {
      if (one.session == session) {
        lent.remove(one);
        threads.worker().remove(one.cable);
        nic.switchUsers().unplug(one.end);
        threads.later(() -> one.control.retire(threads));
        LOG.info("nic {}: {} no longer uses it ({})", nic.spec().name(), peer, reason);
      }
    }
  }

  /// A NIC that is drained, or has no network, is reported as down: the bonds of other nodes take
  /// back their unacknowledged frames and use another one.
  private void tell(FabricPort session, MepPort mep, LinkState state) {
    LinkState shown = nic.usage().lending() != PlanRule.LENT ? LinkState.DOWN : state;
    session.announce(shown);
    mep.uplink(shown);
  }

  /// The NIC is drained or connected to nothing, or used again.
  void refresh() {
    for (LentSession one : lent) {
      tell(one.session, one.mep, nic.switchUsers().link());
    }
  }

  /// The NIC is about to go: bonds of other nodes are to use another, while this one still works.
  ///
  /// @return for each connected session, what completes when its user knows
  List<CompletableFuture<Long>> leave() {
    leaving = true;
    List<CompletableFuture<Long>> answers = new ArrayList<>();
    for (LentSession one : lent) {
      one.session.announceLeaving();
      if (one.session.connected()) {
        answers.add(one.session.ping());
      }
      one.session.flush();
    }
    return answers;
  }

  /// Frames from and to other nodes so far.
  long carried() {
    return received() + lent.stream().mapToLong(one -> one.session.counters().txFrames.get()).sum();
  }

  /// The owners of addresses, or their presence, have changed.
  void owners(NicMap now) {
    lent.forEach(one -> one.guard.follow(now));
  }

  /// Where sessions' frames can be captured.
  List<CapturePort> points() {
    return lent.stream().map(LentSession::capturePort).toList();
  }

  /// A session recently lost unknown unicast to its limit.
  boolean flooded() {
    long now = threads.clock().nanos();
    return lent.stream().anyMatch(one -> one.flooding.exceeded(now));
  }

  /// The borrowers whose frames keep being dropped.
  List<NoticeConditions.Drops> drops() {
    List<NoticeConditions.Drops> all = new ArrayList<>();
    for (LentSession one : lent) {
      one.guard
          .keepsDropping()
          .ifPresent(source ->
              all.add(new NoticeConditions.Drops(nic.spec().name(), one.guard.node(), source)));
    }
    return all;
  }

  /// Frames from other nodes so far.
  long received() {
    return lent.stream().mapToLong(one -> one.session.counters().rxFrames.get()).sum();
  }
}
