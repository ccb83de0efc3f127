package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.demo.FailoverDemo;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Plain `braid guest`, end to end: a guest with our driver behind an emulated VT-d, two node
/// processes, every kind of fault and its repair. How long it took is the demo's business, not the
/// test's.
@Tag("real")
@Tag("long")
class FailoverTest {
  private static final int TCP_MEGABYTES = 10;

  // On a busy host the emulated guest moves a fifth of the demo's traffic and drops the rest, the
  // answers to its probes included. The test must not depend on its speed.
  private static final int RATE = 150;
  private static final List<String> PROBES = List.of("--arp-interval", "50");

  @Test
  void ssi0OutlivesACableANodeProcessAndASilentPathAndGoesBackAfterEach() {
    ObjectNode result =
        new FailoverDemo(System.out, TCP_MEGABYTES, RATE)
            .run(Path.of("target", "logs", "failover"), 1, PROBES);

    assertThat(result.path("tcp").path("sha256_equal").booleanValue(false)).isTrue();
    assertThat(result.path("tcp").path("bytes").longValue(0))
        .isGreaterThan(2 * TCP_MEGABYTES * 1_000_000L);
    List<JsonNode> faults = result.path("faults").valueStream().toList();
    assertThat(faults.stream().map(fault -> fault.path("name").stringValue("")))
        .contains(
            "carrier off",
            "fail-back from carrier off",
            "kill -9",
            "fail-back from kill -9",
            "silent blackhole",
            "fail-back from silent blackhole");
    FaultAssertions.assertTrafficRecovers(result.path("faults"));
    assertThat(faults)
        .allSatisfy(fault -> {
          assertThat(fault.path("sent").longValue(0)).isPositive();
          assertThat(fault.path("lost").longValue(-1))
              .isLessThan(fault.path("sent").longValue(0) / 2);
        });
  }
}
