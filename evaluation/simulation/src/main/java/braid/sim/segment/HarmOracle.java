package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.SECOND;
import static braid.sim.segment.SegmentWorld.require;
import static braid.sim.segment.SiteOracle.NEVER;
import static braid.sim.segment.SiteOracle.RECOVERY_NANOS;

import braid.sim.segment.SiteFault.Kind;
import braid.sim.segment.SwitchedLans.Jack;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the property *no harm* for the moves of one host: it leaves a working uplink only with a
/// reason, loses nothing by that, and does not flap.
final class HarmOracle {
  /// The longest hold time, or the memory of lost probes, and the time for a verdict.
  private static final long MEMORY_NANOS = 35 * SECOND;

  /// The hold time grows only for failures within 5 s of a return. So in the 60 s of a fault that
  /// comes and goes it allows twelve failovers, each with its return.
  private static final int INTERMITTENT_MOVES = 24;

  /// A failover and its return, and twice a lender that turns out to have the same fault.
  private static final int STEADY_MOVES = 6;

  private final SiteNetwork network;
  private final SegmentWorld world;
  private final SiteEvidence evidence;
  private final BeaconNode node;
  private final BeaconNic uplink;
  private final Set<Excuse> excuses;

  /// From when on the node must know that each reliable witness answers its uplink.
  private final Map<Jack, Long> witnesses = new HashMap<>();

  private List<Jack> lastWitnesses = List.of();
  private long worksSince = NEVER;

  private long disturbedAt = NEVER;
  private int movesLeft;
  private int lateMoves;

  /// @param excuses gets those that a move needs
  HarmOracle(SiteNetwork network, SiteEvidence evidence, BeaconNode node, Set<Excuse> excuses) {
    this.network = network;
    this.world = network.world;
    this.evidence = evidence;
    this.node = node;
    this.uplink = node.nics.getFirst();
    this.excuses = excuses;
    evidence.reliableWitnesses(uplink).forEach(witness -> witnesses.put(witness, NEVER));
    for (SiteFault fault : network.site.faults()) {
      movesLeft +=
          switch (fault.kind()) {
            case FLAPPING, LOSS -> INTERMITTENT_MOVES;
            // The NICs notice their silence one after the other, so a host may try each. Then it
            // moves to the gateway's host and back.
            case HUNG_SWITCH -> Math.max(STEADY_MOVES, world.nics.size() + 2);
            default -> STEADY_MOVES;
          };
    }
  }

  /// Notes the present state of the uplink.
  void follow() {
    long now = world.clock.nanos();
    boolean works = node.running() && evidence.works(uplink) && !uplink.jack.disturbed();
    worksSince = works ? Math.min(worksSince, now) : Long.MAX_VALUE;
    List<Jack> present = works ? evidence.reliableWitnesses(uplink) : List.of();
    if (!present.equals(lastWitnesses)) {
      lastWitnesses = present;
      witnesses.keySet().retainAll(present);
      present.forEach(witness -> witnesses.putIfAbsent(witness, now + timeToFind(witness)));
    }
    if (uplink.jack.disturbed() || uplink.jack.queueNanos > 0) {
      disturbedAt = now;
    }
  }

  /// A LAN host that has been away is asked only every 5 s.
  private long timeToFind(Jack witness) {
    boolean peer = world.nics.stream().anyMatch(nic -> nic.jack.equals(witness));
    return peer ? RECOVERY_NANOS : SiteOracle.SLOW_RECOVERY_NANOS;
  }

  /// Whether the uplink has at some time lost only a part of its frames.
  boolean wasDisturbed() {
    return disturbedAt != NEVER;
  }

  /// The state of the network has changed.
  void changed() {
    lateMoves = 0;
  }

  /// Checks a move.
  ///
  /// @param late the time for a recovery from the last change is over
  void moved(BeaconNic from, BeaconNic to, boolean late) {
    // A port that has only just been mended is not yet known to work.
    if (from.equals(uplink) && world.clock.nanos() - RECOVERY_NANOS >= worksSince) {
      leftWorkingUplink(to);
    }
    // When nothing changes, a host moves at most once more: back, after its hold time.
    lateMoves += late ? 1 : 0;
    int allowed = network.has(Kind.SATURATED) ? 2 : 1;
    require(lateMoves <= allowed, () -> "no harm: " + node.name + " flaps while nothing changes");
    // A host that is cut off may follow the only way to the gateway as often as that comes back.
    movesLeft -= to.jack.flaps && evidence.beyondSplit(from) && !evidence.beyondSplit(to) ? 0 : 1;
    require(movesLeft >= 0, () -> "no harm: " + node.name + " moves too often");
  }

  private void leftWorkingUplink(BeaconNic to) {
    boolean hadGateway = network.reachesGateway(node, uplink);
    boolean hasGateway = network.reachesGateway(node, to);
    if (!hadGateway && hasGateway) {
      return; // the uplink is cut off from the gateway, so this is a recovery
    }

    if (world.lans.split && !hadGateway && network.has(Kind.FLAPPING)) {
      excuses.add(Excuse.FLAPPING_PORT); // only that port shows where the gateway is
      return;
    }
    if (world.lans.split && !network.gatewayWorks() && network.has(Kind.HOSTILE_GUEST)) {
      excuses.add(Excuse.IMITATED_GATEWAY);
      require(!SiteOracle.healthOk(node), () -> "honesty: " + node.name + " moves without warning");
      return;
    }
    String move = "no harm: " + node.name + " left its working uplink for " + to.name;
    require(
        !hadGateway || hasGateway || !evidence.witnessed(uplink),
        () -> move + " and lost the gateway");
    for (Jack pc : evidence.knownPcs(uplink)) {
      require(network.reaches(node, to, pc), () -> move + " and lost a PC");
    }
    long now = world.clock.nanos();
    boolean proven = witnesses.values().stream().anyMatch(since -> since <= now);
    require(!proven || now < disturbedAt + MEMORY_NANOS, () -> move + " needlessly");
    excuses.add(Excuse.DOUBTED_UPLINK);
  }
}
