package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import braid.bench.PairStatistics.Pair;
import braid.vm.measure.ResultFile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchTest {
  @Test
  void optionsHaveTheirDefaults() {
    DpdkOptions options = DpdkOptions.parse("ring", List.of());
    assertThat(options.forks()).isEqualTo(5);
    assertThat(options.pairs()).isEqualTo(8);
    assertThat(options.loads()).map(FrameLoad::bytes).containsExactly("64", "256", "1500");
  }

  @Test
  void aWrongOptionIsNamed() {
    assertThatThrownBy(() -> DpdkOptions.parse("ring", List.of("--sizes", "64,9000")))
        .hasMessageContaining("--sizes")
        .hasMessageContaining("9000");
    assertThatThrownBy(() -> DpdkOptions.parse("ring", List.of("--forks")))
        .hasMessageContaining("Missing required parameter for option '--forks'");
    assertThatThrownBy(() -> DpdkOptions.parse("ring", List.of("-x"))).hasMessageContaining("-x");
  }

  @Test
  void aPairIsInOneStateOnlyWhenAllThreeProbesAgree() {
    assertThat(MachineState.of(66, 68, 70)).isEqualTo(MachineState.NEAR);
    assertThat(MachineState.of(320, 315, 480)).isEqualTo(MachineState.MIXED);
    assertThat(MachineState.of(66, 320, 66)).isEqualTo(MachineState.MIXED);
    assertThat(MachineState.of(33, 34, 33)).isEqualTo(MachineState.SMT);
    assertThat(MachineState.of(510, 500, 520)).isEqualTo(MachineState.FAR);
    assertThat(MachineState.of(2_000, 2_000, 2_000)).isEqualTo(MachineState.MIXED);
  }

  @Test
  void rowsGiveTheMedianOfRatiosByState() {
    PairStatistics statistics = new PairStatistics();
    statistics.add(MachineState.NEAR, new Pair(1, 10, 10, 20));
    statistics.add(MachineState.NEAR, new Pair(1, 8, 10, 20));
    statistics.add(MachineState.NEAR, new Pair(2, 12, 10, 20));
    statistics.add(MachineState.FAR, new Pair(2, 3, 6, 20));
    assertThat(statistics.rows())
        .extracting("state", "median", "min", "max", "pairs", "forks")
        .containsExactlyInAnyOrder(
            tuple(MachineState.NEAR, 1.0, 0.8, 1.2, 3, 2),
            tuple(MachineState.FAR, 0.5, 0.5, 0.5, 1, 1));
    assertThat(statistics.rows().getFirst().relative()).isEqualTo(new Spread(0.5, 0.4, 0.6));
  }

  @Test
  void jsonQuotesWhatMustBeQuoted() {
    assertThat(ResultFile.text(Map.of("a\"b", List.of(1, 0.5, true, "x\ny"))))
        .isEqualTo("{\n  \"a\\\"b\": [\n    1,\n    0.500,\n    true,\n    \"x\\ny\"\n  ]\n}\n");
  }

  @ParameterizedTest
  @CsvSource({
    "ring --traffic uplink, --traffic",
    "'switch --traffic ipv4,uplink', --traffic",
    "switch --traffic uplink --flows 2, --traffic",
    "switch --traffic ipv6 --sizes 60, --sizes",
    "switch --sizes 64+, --sizes",
    "switch --bond, --bond",
    "ring --guests 40, --guests",
    "frontend --devices 16, --devices",
    "frontend --ring packed-in-order, --ring",
    "frontend --bond --mode balance-rr, --mode"
  })
  void whatCannotBeMeasuredIsRefused(String line, String option) {
    assertThatThrownBy(() -> Bench.check(List.of(line.split(" ", -1))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(option);
  }

  @Test
  void theListsVaryOneThingAtATime() {
    DpdkOptions options =
        DpdkOptions.parse(
            "switch", List.of("--sizes=64,64+64+1500", "--flows=1,10000", "--traffic=ipv4,vlan"));

    assertThat(options.loads())
        .map(load -> load.bytes() + load.variant())
        .containsExactly("64", "64+64+1500", "64, vlan", "64, 10,000 flows");
    assertThat(options.contest().variant()).isEqualTo(", anti-spoof off");
    assertThat(options.contest().base().variant()).isEmpty();
  }

  @Test
  void aPairInWhichAFrameWasLostDoesNotCount() {
    Side.Sample whole = new Side.Sample(1e6, 1, 0);

    assertThat(DpdkBench.flaw(MachineState.NEAR, List.of(whole, whole))).isEmpty();
    assertThat(DpdkBench.flaw(MachineState.NEAR, List.of(whole, new Side.Sample(1e6, 1, 1))))
        .isEqualTo("ours lost 1 frames");
  }
}
