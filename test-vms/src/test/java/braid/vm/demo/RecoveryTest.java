package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe.Mark;
import braid.vm.measure.UdpReport;
import braid.vm.measure.UdpReport.Range;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryTest {
  private static Recovery.Result toGuest(long highest, Range... missing) {
    return new Recovery(List.of(new Mark(100, 100, 0)), List.of(new Mark(400, 400, 0)))
        .in(List.of(new Traffic.Reports(report(highest, missing), report(999))));
  }

  private static UdpReport report(long highest, Range... missing) {
    return new UdpReport(0, 0, 0, 0, 0, highest, 0, 0, 0, List.of(missing), List.of(), List.of());
  }

  @Test
  void lossesOfTheFaultItselfDoNotCount() {
    assertThat(toGuest(999, new Range(10, 99))).isEqualTo(new Recovery.Result(600, 0, 300));
  }

  @Test
  void theWorseDirectionGivesTheLongestRun() {
    assertThat(toGuest(999, new Range(90, 109), new Range(200, 200), new Range(390, 500)))
        .isEqualTo(new Recovery.Result(600, 21, 189));
  }

  @Test
  void aDirectionThatNeverComesBackHasNoRun() {
    assertThat(toGuest(50)).isEqualTo(new Recovery.Result(600, 300, 0));
  }
}
