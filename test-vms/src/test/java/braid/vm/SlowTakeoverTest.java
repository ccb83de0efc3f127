package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.wiring.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A takeover that is late, as on a busy host, gets the priority of a node before it is complete.
@Tag("real")
@Tag("long")
class SlowTakeoverTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  @Test
  void aLateProcessIsRaisedAndTakesOver() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "slow-takeover"))) {
      Machine host = new Machine(testbed, "alpha");
      Lan.create(testbed, "lan").attach("to-alpha", host.network(), "eth0");
      host.shell("ip address add 10.77.0.11/24 dev eth0; ip route add default via 10.77.0.1");
      host.install(BraidProgram.source("packaging/debian/braid.yaml"));
      host.startNode();
      host.awaitNode();

      host.node().signal("STOP");
      Child next = host.start("next", "braid node --takeover --config " + Machine.CONFIGURATION);
      try {
        await().until(() -> host.run("ps -o nice= -p " + next.pid()).strip().equals("-10"));
      } finally {
        host.node().signal("CONT");
      }

      next.console().await(Pattern.compile("node is ready"), WAIT);
      assertThat(host.node().awaitExit(WAIT)).isZero();
    }
  }
}
