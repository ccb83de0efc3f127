package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.FaultAssertions;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A guest, a container and the host keep their connections on a protected bridge.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BridgeDemoTest {
  @Test
  void noConnectionBreaks() {
    JsonNode result = BridgeDemo.run(System.out, Path.of("target", "logs", "bridge-demo"));

    assertThat(result.required("tcp_intact").valueStream())
        .hasSize(4)
        .allMatch(JsonNode::booleanValue);
    FaultAssertions.assertTrafficRecovers(result.required("faults"));
  }
}
