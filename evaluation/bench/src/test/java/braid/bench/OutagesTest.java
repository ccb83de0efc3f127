package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import braid.bench.Outages.Window;
import braid.vm.measure.UdpProbe.Mark;
import org.junit.jupiter.api.Test;

class OutagesTest {
  private static final Window CALM = window(new Mark(100, 200, 0), new Mark(5100, 5200, 5000));

  private static Window window(Mark from, Mark to) {
    return new Window(from, from.atMillis(), to);
  }

  @Test
  void calmTimeIsCutToAsManyPacketsEachWay() {
    Window join = window(new Mark(9000, 9100, 9000), new Mark(11_900, 12_100, 12_000));

    assertThat(CALM.cutTo(join)).isEqualTo(window(CALM.from(), new Mark(3000, 3200, 3000)));
  }

  @Test
  void itNeverReachesIntoTheFaultAfterIt() {
    Window slow = window(new Mark(9000, 9000, 9000), new Mark(19_000, 19_000, 19_000));

    assertThat(CALM.cutTo(slow)).isEqualTo(CALM);
  }
}
