package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.hostile.SoakOptions;
import braid.vm.demo.ClusterSoak;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The soak `cluster` in small: enough to keep it working. Only the long one (`./dev soak cluster`)
/// shows whether memory stays flat.
@Tag("real")
@Tag("long")
@Tag("clusters")
class ClusterSoakTest {
  @ParameterizedTest
  @ValueSource(strings = {"balance-alb", "active-backup", "flowlet"})
  void nothingIsLostBetweenTheFaults(String mode) throws IOException {
    Path logs = Path.of("target", "logs", "cluster-soak-" + mode);
    var setup = new ClusterSoak.Setup(true, false, mode.equals("balance-alb"));
    ClusterSoak.Result result =
        ClusterSoak.run(logs, System.out, new SoakOptions(20, 4), setup, mode);
    System.out.println(result.summary());
    assertThat(result.faults()).isEmpty();
    assertThat(result.steps()).isGreaterThan(2);
    assertThat(result.packets()).isPositive();
  }
}
