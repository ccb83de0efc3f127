package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `ethtool -S` in a guest shows what the node has counted for each queue: Linux asks for that from
/// 6.11 on. Its own count of kicks is the witness.
@Tag("real")
@Tag("long")
class StatisticsGuestTest {
  private static final int PINGS = 50;
  private static final Pattern LINE = Pattern.compile(" *(\\w+): (\\d+)");

  private static Map<String, Long> statistics(UmlVm vm) {
    return vm.check("ethtool -S eth0")
        .lines()
        .map(LINE::matcher)
        .filter(line -> line.matches())
        .collect(Collectors.toMap(line -> line.group(1), line -> Long.valueOf(line.group(2))));
  }

  @Test
  void theGuestSeesWhatTheNodeHasCountedOnWhicheverWorker() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "StatisticsGuestTest"))) {
      Namespace host = testbed.namespace("host");
      Path socket = testbed.directory().resolve("vm1.sock");
      BraidProgram.node(
          testbed,
          "node",
          host,
          "--control",
          testbed.directory().resolve("control").toString(),
          "--workers",
          "3",
          "--nic",
          "a0=tap:brd-a0,bridge=br0",
          "--guest",
          "vm1=" + socket + ",queues=2,nic=a0");
      host.address("br0", "10.9.0.1/24");
      UmlVm vm =
          UmlVm.start(
              testbed,
              new UmlVm.Options("uml", 192, List.of(socket), "10.9.0.2/24", UmlVm.Kernel.NEW));
      vm.awaitReady(Guest.BOOT);
      // Both pairs, and all that arrives to the second one: another worker has it.
      vm.check("ethtool -L eth0 combined 2 && ethtool -X eth0 weight 0 1");
      Map<String, Long> before = statistics(vm);
      host.run("ping", "-q", "-c", "" + PINGS, "-i", "0.01", "10.9.0.2");
      Map<String, Long> after = statistics(vm);

      assertThat(after.get("rx1_hw_packets") - before.get("rx1_hw_packets"))
          .isBetween((long) PINGS, PINGS + 10L);
      assertThat(after.get("tx_hw_packets") - before.get("tx_hw_packets"))
          .isBetween((long) PINGS, PINGS + 10L);
      assertThat(after.get("rx1_hw_interrupts")).isPositive();
      assertThat(after.get("cq_hw_command_num")).isGreaterThan(before.get("cq_hw_command_num"));
      // Two kicks may wake the node once.
      assertThat(after.get("tx_hw_notifications")).isBetween(1L, after.get("tx_kicks"));
    }
  }
}
