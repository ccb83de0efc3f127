package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.demo.VtdDemo;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/// A node that drives its NICs itself, behind VT-d: the demo, which judges itself.
@Tag("real")
@Tag("extended")
class VfioUplinkTest {
  @Test
  void framesGoBetweenTheGuestsPagesAndTheNics() {
    ObjectNode result = new VtdDemo(System.out).run(Path.of("target", "logs", "vtd"));
    assertThat(result.path("fault").asString()).contains("fault addr");
    assertThat(result.path("ok").booleanValue(false)).as(result.toString()).isTrue();
  }
}
