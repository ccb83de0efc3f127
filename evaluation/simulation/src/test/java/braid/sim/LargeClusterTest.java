package braid.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fifty nodes with four NICs each; `./dev sim --nodes 1000` takes minutes.
@Tag("extended")
class LargeClusterTest {
  private static final double SECOND = 1e9;

  @Test
  void fiftyNodesRecoverFromEachFaultAndTheirTrafficIsBounded() {
    LargeClusterRun.Outcome outcome = LargeClusterRun.run(50, 1, System.out::println);
    System.out.println(outcome.text());
    assertThat(outcome.rows()).hasSize(8);
    for (LargeClusterRun.Row row : outcome.rows()) {
      assertThat(row.maps() / SECOND).as(row.name()).isLessThan(10);
      assertThat(row.bonds() / SECOND).as(row.name()).isLessThan(20);
      assertThat(row.messages()).as(row.name()).isBetween(1.0, 100.0);
    }
    assertThat(outcome.frames()).isPositive();
  }
}
