package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import braid.bench.SsiOptions.Part;
import braid.bench.StartRates.Rates;
import braid.bench.StartRates.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The options of `bench ssi`, and which samples count for the start.
class SsiBenchTest {
  @Test
  void optionsSelectAPart() {
    assertThat(SsiOptions.parse(List.of()).parts()).containsExactly(Part.values());

    SsiOptions options =
        SsiOptions.parse(List.of("--part", "steady", "--processors", "1", "--forks", "1"));

    assertThat(options.parts()).containsExactly(Part.STEADY);
    assertThat(options.processors()).containsExactly(1);
    assertThat(options.turns().forks()).isEqualTo(1);
  }

  @Test
  void aWrongPartIsRefusedWithTheChoices() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SsiOptions.parse(List.of("--part", "udp")))
        .withMessageContaining("start, steady, kernel, uplinks, ways or transparent");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SsiOptions.parse(List.of("--part")))
        .withMessageContaining("Missing required parameter for option '--part'");
  }

  @Test
  void onlySamplesThatEndInTimeCount() {
    List<Sample> samples =
        List.of(
            new Sample(14, false, 10),
            new Sample(16, true, 20),
            new Sample(19, false, 30),
            new Sample(21, true, 40));

    assertThat(StartRates.before("a", samples, 20)).isEqualTo(new Rates("a", 30, 20));
    assertThat(StartRates.before("b", samples, 15)).isEqualTo(new Rates("b", 10, 0));
  }
}
