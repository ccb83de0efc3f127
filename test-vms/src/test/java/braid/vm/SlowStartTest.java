package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A node that gets no processor for a long time while it starts is healthy afterwards.
@Tag("real")
@Tag("long")
@Tag("clusters")
class SlowStartTest {
  /// Longer than a control thread may be silent.
  private static final Duration STARVED = Duration.ofSeconds(16);

  @Test
  void theControlThreadIsNotTakenForHung() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "slow-start"))) {
      Machine host = new Machine(testbed, "alpha");
      Lan.create(testbed, "lan").attach("to-alpha", host.network(), "eth0");
      host.shell("ip address add 10.77.0.11/24 dev eth0; ip route add default via 10.77.0.1");
      host.install(Path.of("..", "packaging", "debian", "braid.yaml"));
      host.startNode();
      host.node().console().await(Pattern.compile("member lan down -> up"), Duration.ofMinutes(2));

      host.node().signal("STOP");
      Deadline.pause(STARVED);
      host.node().signal("CONT");
      host.awaitNode();

      JsonNode status = host.ask("status");
      assertThat(status.required("failures")).isEmpty();
      assertThat(status.required("ready").booleanValue()).isTrue();
      assertThat(host.node().console().lines()).noneMatch(line -> line.contains("control thread"));
    }
  }
}
