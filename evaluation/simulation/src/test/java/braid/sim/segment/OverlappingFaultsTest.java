package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Faults of ports and restarts of nodes in any order, on a LAN with a gateway.
class OverlappingFaultsTest {
  private static final int GATEWAY = 0x0a00_0001;
  private static final int EVENTS = 30;

  private enum Event {
    REPAIR,
    RESTART,
    CABLE,
    SILENT,
    NO_RECEIVE,
    NO_TRANSMIT
  }

  @Test
  void everyBondEndsOnAWorkingNicIfThereIsOne() {
    for (int seed = 0; seed < Integer.getInteger("seeds", 100); seed++) {
      run(seed);
    }
  }

  private static void run(int seed) {
    RandomGenerator random = new SplittableRandom(seed);
    SegmentWorld world = new SegmentWorld(random);
    world.lans.host(0, GATEWAY);
    for (int i = random.nextInt(2, 5); i > 0; i--) {
      world.node().nic(0).gateway = GATEWAY;
    }
    List<String> story = new ArrayList<>();
    for (int i = 0; i < EVENTS; i++) {
      BeaconNic nic = world.nics.get(random.nextInt(world.nics.size()));
      Event event =
          random.nextInt(3) == 0
              ? Event.REPAIR
              : Event.values()[random.nextInt(Event.values().length)];
      apply(event, nic);
      boolean settle = random.nextInt(3) == 0;
      long millis = settle ? 7 * SECOND / MS : 1L << random.nextInt(12);
      story.add(nic.name + " " + event + " " + millis + " ms");
      world.run(millis * MS);
      if (settle && world.nics.stream().anyMatch(each -> each.jack.works())) {
        assertThat(world.nodes)
            .filteredOn(node -> !node.active().jack.works())
            .extracting(
                node -> node.name + " on " + node.active().name + ": " + node.plan().members())
            .as("seed %d: %s", seed, story)
            .isEmpty();
      }
    }
  }

  private static void apply(Event event, BeaconNic nic) {
    if (event == Event.RESTART) {
      nic.node.restart();
    } else {
      nic.jack.carrier = event != Event.CABLE;
      nic.jack.dropsIn = event == Event.SILENT || event == Event.NO_RECEIVE;
      nic.jack.dropsOut = event == Event.SILENT || event == Event.NO_TRANSMIT;
    }
  }
}
