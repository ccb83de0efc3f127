package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;
import static braid.sim.segment.SegmentWorld.require;

import braid.sim.segment.SwitchedLans.Jack;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One seed: two to four nodes on a LAN with or without a gateway, some with a second NIC on it and
/// some with one on a cluster network, and a few faults, one at a time.
///
/// **Rules.**
/// - NICs of one LAN agree on a segment, and NICs of different LANs never do.
/// - No bond ever moves from a member that works to one that does not, or onto the cluster network.
/// - Every bond leaves a failed member, unless only two NICs and no gateway can tell.
/// - A late process and a dead gateway move no bond.
/// - After the repair every bond is back on its own node's NIC.
public final class SegmentRun {
  private static final int LAN = 0;
  private static final int CLUSTER = 1;
  private static final int GATEWAY = 0x0a00_0001;
  private static final int FAULTS = 3;

  /// For an idle NIC: its round of probes, a peer's time, and ARP that waits for its budget.
  private static final long DETECTION = 2_500 * MS;

  /// A lost gateway's retry, and the hold time, which repeated faults double.
  private static final long RECOVERY = 4 * SECOND;

  private enum Trouble {
    SILENT,
    SENDS_NOTHING,
    RECEIVES_NOTHING,
    BLOCKED_ON_RETURN,
    LATE_PROCESS,
    DEAD_GATEWAY,
    RESTART
  }

  private final RandomGenerator random;
  private final SegmentWorld world;
  private final List<BeaconNic> onLan = new ArrayList<>();
  private final Map<BeaconNode, BeaconNic> active = new HashMap<>();
  private final List<String> story = new ArrayList<>();
  private final @Nullable Jack gateway;

  private SegmentRun(RandomGenerator random) {
    this.random = random;
    this.world = new SegmentWorld(random);
    this.gateway = random.nextInt(4) == 0 ? null : world.lans.host(LAN, GATEWAY);
    for (int i = random.nextInt(2, 5); i > 0; i--) {
      BeaconNode node = world.node();
      onLan.add(node.nic(LAN));
      onLan.getLast().gateway = gateway == null ? 0 : GATEWAY;
      if (random.nextInt(3) == 0) {
        onLan.add(node.nic(LAN));
      }
      if (random.nextBoolean()) {
        node.nic(CLUSTER);
      }
    }
    world.nics.forEach(nic -> story.add(nic.name + " on LAN " + nic.jack.lan));
    story.add(gateway == null ? "no gateway" : "a gateway");
  }

  /// Runs one seed.
  ///
  /// @throws AssertionError naming the broken rule, the wiring and the faults
  public static void run(RandomGenerator random) {
    SegmentRun run = new SegmentRun(random);
    try {
      run.faults();
    } catch (AssertionError e) {
      throw new AssertionError("segments: " + e.getMessage() + " after " + run.story, e);
    }
  }

  private void faults() {
    world.run(RECOVERY);
    checkRecovered();
    world.observer = this::checkMoves;
    for (int i = 0; i < FAULTS; i++) {
      world.busy = random.nextInt(3) == 0;
      world.run(random.nextLong(MS, SECOND));
      Trouble trouble = Trouble.values()[random.nextInt(Trouble.values().length)];
      BeaconNic nic = onLan.get(random.nextInt(onLan.size()));
      story.add(trouble + " at " + nic.name + (world.busy ? ", busy" : ""));
      inject(trouble, nic);
      world.busy = false;
      nic.jack.silent(false);
      world.run(RECOVERY);
      checkRecovered();
    }
  }

  private void inject(Trouble trouble, BeaconNic nic) {
    int changes = changes();
    switch (trouble) {
      case SILENT, SENDS_NOTHING, RECEIVES_NOTHING -> {
        nic.jack.dropsOut = trouble != Trouble.RECEIVES_NOTHING;
        nic.jack.dropsIn = trouble != Trouble.SENDS_NOTHING;
        world.run(DETECTION);
        if (gateway != null || onLan.size() > 2) {
          checkWorking();
        }
      }
      case BLOCKED_ON_RETURN -> {
        nic.jack.carrier = false;
        nic.jack.silent(true);
        world.run(random.nextLong(10 * MS, 2 * SECOND));
        nic.jack.carrier = true;
        world.run(random.nextLong(SECOND, 6 * SECOND));
        checkWorking();
      }
      case LATE_PROCESS -> {
        nic.node.stalledUntil = world.clock.nanos() + random.nextLong(140 * MS);
        world.run(SECOND);
        require(changes() == changes, () -> "a bond moved");
      }
      case DEAD_GATEWAY -> {
        if (gateway != null) {
          gateway.silent(true);
          world.run(6 * SECOND);
          gateway.silent(false);
          world.run(2 * SECOND);
        }
        require(changes() == changes, () -> "a bond moved");
      }
      case RESTART -> nic.node.restart();
    }
  }

  private int changes() {
    return world.nodes.stream().mapToInt(node -> node.changes).sum();
  }

  private static boolean good(BeaconNic nic) {
    return nic.jack.lan == LAN && nic.jack.works();
  }

  private void checkMoves() {
    for (BeaconNode node : world.nodes) {
      BeaconNic now = node.via();
      if (now == null) {
        continue; // its process is just starting
      }
      BeaconNic before = active.put(node, now);
      boolean harm = before != null && good(before) && !good(now);
      require(!harm && now.jack.lan == LAN, () -> node.name + " moved to " + now.name);
    }
  }

  private void checkWorking() {
    for (BeaconNode node : world.nodes) {
      require(good(node.active()), () -> node.name + " stays on " + node.active().name);
    }
  }

  private void checkRecovered() {
    for (BeaconNic nic : world.nics) {
      for (BeaconNic other : world.nics) {
        boolean together =
            nic.report().segment() != 0 && nic.report().segment() == other.report().segment();
        require(
            nic.equals(other) || together == (nic.jack.lan == other.jack.lan),
            () -> nic.facts() + " and " + other.facts());
      }
    }
    for (BeaconNode node : world.nodes) {
      require(
          node.nics.contains(node.active()) && good(node.active()),
          () -> node.name + " is still on " + node.active().name);
    }
  }
}
