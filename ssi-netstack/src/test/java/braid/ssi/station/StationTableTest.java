package braid.ssi.station;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StationTableTest {
  private static final long MAC = 0x0200_0000_0000L;
  private static final StationPort TRUNK =
      new StationPort() {
        @Override
        public boolean carries(int segment) {
          return true;
        }

        @Override
        public void deliver(Frame frame, long now) {
          throw new AssertionError("a table sends nothing");
        }
      };

  @Test
  void aPortKeepsItsStationsAndSomeRoomWhenOthersHaveFilledTheTable() {
    StationTable table = new StationTable(65_536, 300_000_000_000L, 1);
    PortStations early = table.add(TRUNK);
    table.seen(early, 0, MAC, 0);
    long next = MAC + 1;
    for (int flooder = 0; flooder < 6; flooder++) {
      PortStations port = table.add(TRUNK);
      for (int i = 0; i < 20_000; i++) {
        table.seen(port, 0, next++, 0);
      }
    }
    PortStations late = table.add(TRUNK);
    for (int i = 0; i < 64; i++) {
      table.seen(late, 0, next++, 0);
    }
    assertThat(table.peek(0, MAC, 0)).isSameAs(early);
    assertThat(late.stations).hasSize(64);
    assertThat(late.overflowed(0)).isFalse();
    assertThat(table.learned()).isEqualTo(65_536 + 3 * 64);
  }

  @Test
  void theMapAgreesWithTheJdks() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      LongMap<Integer> map = new LongMap<>(seed);
      Map<Long, Integer> model = new HashMap<>();
      for (int step = 0; step < 5_000; step++) {
        long key = random.nextLong(4L << seed % 8);
        assertThat(map.get(key)).as("seed %d", seed).isEqualTo(model.get(key));
        if (random.nextBoolean()) {
          map.put(key, step);
          model.put(key, step);
        } else {
          map.remove(key);
          model.remove(key);
        }
      }
    }
  }
}
