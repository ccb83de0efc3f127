package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import org.junit.jupiter.api.Test;

/// What the demo `cluster` says. `ClusterTest` runs it.
class ClusterDemoTest {
  @Test
  void itPoolsByTheQuickStartsCommand() {
    assertThat(Checkout.ROOT.resolve("docs/start.md"))
        .content()
        .contains("\nbraid " + ClusterDemo.POOL + "\n");
  }

  @Test
  void itSaysWhyItPassesDespiteMissedGoals() {
    assertThat(ClusterDemo.verdict(true, true, 0)).startsWith("Passed").doesNotContain("missed");
    assertThat(ClusterDemo.verdict(true, true, 2))
        .startsWith("Passed")
        .contains("missed: 2", "because");
  }

  @Test
  void itFailsWithoutPoolingOrWithDamagedData() {
    assertThat(ClusterDemo.verdict(true, false, 0)).startsWith("FAILED").contains("tenth");
    assertThat(ClusterDemo.verdict(false, true, 0)).startsWith("FAILED").contains("TCP");
  }
}
