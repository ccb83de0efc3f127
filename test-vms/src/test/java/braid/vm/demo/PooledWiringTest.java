package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.Testbed;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each wiring outlasts the faults of [WiringScenario] with pooling, as it does without.
@Tag("real")
@Tag("long")
@Tag("clusters")
class PooledWiringTest {
  @ParameterizedTest
  @EnumSource
  void aPooledClusterKeepsThePromisesOfADefaultOne(Topology topology) {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "pooled-" + topology.label()))) {
      DefaultCluster cluster = DefaultCluster.start(testbed, topology);
      cluster.hosts().forEach(host -> host.run("braid bond set all mode=balance-alb --save"));
      var result = new WiringScenario(testbed, cluster, new Timeline(System.out)).run();
      assertThat(result.at("/tcp/bytes").longValue()).isPositive();
      assertThat(result.required("faults")).isNotEmpty();
    }
  }
}
