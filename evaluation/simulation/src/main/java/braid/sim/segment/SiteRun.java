package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;

import braid.ssi.plan.PlanRule;
import braid.ssi.plan.PortEvidence;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Runs one [Site] in virtual time under its [SiteOracle].
final class SiteRun implements AutoCloseable {
  /// The NICs have found each other and the LAN's hosts after this time.
  private static final long SETTLE_NANOS = 8 * SECOND;

  /// With traffic, some of it flows before the first fault.
  private static final long LEAD_NANOS = 2 * SECOND;

  private static final long CHECK_NANOS = 250 * MS;
  private static final long TRACE_NANOS = 10 * MS;

  final SegmentWorld world;
  final SiteNetwork network;
  private final Site site;
  private final Arena arena = Arena.ofConfined();
  private final SiteOracle oracle;
  private final long startAt;
  private Consumer<String> trace = _ -> {};
  private boolean tracing;
  private String traced = "";

  /// Builds the site, lets it settle, and schedules its faults.
  SiteRun(Site site) {
    this.site = site;
    this.world = new SegmentWorld(new SplittableRandom(site.seed()), arena);
    this.network = new SiteNetwork(site, world);
    this.oracle = new SiteOracle(network);
    boolean firewall = site.hosts().stream().anyMatch(Site.Host::firewall);
    world.run(SETTLE_NANOS + (firewall ? SiteNetwork.CHECK_NANOS : 0));
    SiteFaults faults = new SiteFaults(network, oracle::changed);
    site.faults().forEach(fault -> faults.schedule(fault, LEAD_NANOS));
    this.startAt = world.clock.nanos() + LEAD_NANOS;
    oracle.begin();
  }

  /// Runs a site to its end.
  ///
  /// @return the excuses that it has needed
  /// @throws AssertionError that names the broken property
  static Set<Excuse> check(Site site) {
    try (SiteRun run = new SiteRun(site)) {
      return run.finish();
    }
  }

  /// Schedules an overload, whose time counts as that of a fault does.
  void schedule(Overload load) {
    PortTraffic.schedule(world, load, startAt - world.clock.nanos());
  }

  /// Tells `lines` each change of the nodes' views from now on.
  void trace(Consumer<String> lines) {
    trace = lines;
    tracing = true;
  }

  /// Runs until so many milliseconds after the time from which the faults count.
  void until(long millis) {
    long end = startAt + millis * MS;
    while (world.clock.nanos() < end) {
      step(Math.min(CHECK_NANOS, end - world.clock.nanos()));
    }
  }

  private void step(long nanos) {
    if (tracing) {
      for (long left = nanos; left > 0; left -= TRACE_NANOS) {
        traceViews();
        world.pass(Math.min(left, TRACE_NANOS));
      }
    } else {
      world.pass(nanos);
    }
    oracle.check();
  }

  /// Runs through the faults, and until everything is as at the start.
  Set<Excuse> finish() {
    int last = site.faults().stream().mapToInt(SiteFault::atMillis).max().orElse(0);
    until(last + SiteFault.LASTS_NANOS / MS + SiteOracle.RECOVERY_NANOS / MS + 250);
    while (!oracle.returned()) {
      step(SECOND);
    }
    return oracle.excuses();
  }

  /// Tells the present view of each node, if it has changed.
  void traceViews() {
    String views = world.nodes.stream().map(SiteRun::view).collect(Collectors.joining(" | "));
    if (!views.equals(traced)) {
      traced = views;
      double seconds = (world.clock.nanos() - startAt) / (double) SECOND;
      trace.accept(String.format(Locale.ROOT, "%8.3f s  %s", seconds, views));
    }
  }

  private static String view(BeaconNode node) {
    BeaconNic via = node.via();
    if (!node.running() || via == null) {
      return node.name + (node.running() ? " has no member" : " is off");
    }
    List<String> ports = node.nics.stream().map(nic -> view(nic.report())).toList();
    String demoted =
        node.plan().members().entrySet().stream()
            .filter(member -> member.getValue().rule() != PlanRule.NO_OBJECTION)
            .map(member -> " " + member.getKey() + ":" + member.getValue().rule().text())
            .sorted()
            .collect(Collectors.joining());
    return node.name + " via " + via.name + " " + ports + demoted;
  }

  private static String view(PortEvidence port) {
    boolean loss = port.peerLoss().seen() || port.hostLoss().seen();
    return port.rule().text() + (loss ? " loss " + port.peerLoss() + "/" + port.hostLoss() : "");
  }

  @Override
  public void close() {
    arena.close();
  }
}
