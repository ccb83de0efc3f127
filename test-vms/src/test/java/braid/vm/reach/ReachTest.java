package braid.vm.reach;

import braid.vm.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// With Braid, everybody reaches exactly whom they reached without it, and overhears nobody else.
/// `-Dbraid.seed=N` and `-Dbraid.seeds=COUNT` choose other hosts.
@Tag("real")
class ReachTest {
  @Test
  void generatedHostsDeliverWhatTheyDeliverWithoutBraid() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "reach"))) {
      new ReachRun(testbed, false)
          .seeds(Long.getLong("braid.seed", 1), Integer.getInteger("braid.seeds", 4));
    }
  }
}
