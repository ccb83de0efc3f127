package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `braid relay` between QEMU and a node: a guest boots through it, and what QEMU said is said to
/// another node.
@Tag("real")
@Tag("long")
class RelayedGuestTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final String HOST = "10.9.0.1";

  /// What QEMU says about a virtio-net device, in this order, with more in between.
  private static final List<String> STORY =
      List.of(
          "> GET_FEATURES",
          "< GET_FEATURES = CSUM|",
          "> SET_PROTOCOL_FEATURES MQ|",
          "> SET_OWNER",
          "> SET_FEATURES CSUM|",
          "> ADD_MEM_REG guest 0x0 to",
          "> SET_VRING_ADDR ring 0: descriptors 0x",
          "> SET_VRING_KICK index=1, hasFd=true");

  @Test
  void aGuestBootsThroughItAndTheTraceFitsAnotherNode() throws Exception {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "relayed"))) {
      Namespace host = testbed.namespace("host");
      node(testbed, host, "first", "br0");
      node(testbed, host, "second", "br1");
      host.address("br0", HOST + "/24");
      Path here = testbed.directory().resolve("relay");
      Path trace = testbed.directory().resolve("trace");
      Child relay =
          testbed.start(
              "relay",
              host,
              relay(testbed, "first", "--listen", here.toString(), "--trace", trace.toString()));
      relay.console().await(Pattern.compile("passes on"), WAIT);
      QemuVm vm =
          QemuVm.builder("stock")
              .nic(new Nic.VhostUser(here, "02:00:00:00:00:01"))
              .address("10.9.0.2/24")
              .start(testbed);
      vm.awaitReady(Guest.BOOT);
      new Pings(50, 10, HOST).assertAnswered(vm);
      vm.close();
      relay.stop();

      List<String> left = new ArrayList<>(STORY);
      for (String line : Files.readAllLines(trace)) {
        if (!left.isEmpty() && words(line).startsWith(left.getFirst())) {
          left.removeFirst();
        }
      }
      assertThat(left).as("not told in the trace").isEmpty();

      Child replay =
          testbed.start("replay", host, relay(testbed, "second", "--replay", trace.toString()));
      replay.console().await(Pattern.compile("answers, all as in the trace"), WAIT);
      assertThat(replay.awaitExit(WAIT)).isZero();
    }
  }

  /// Direction and text of a line.
  private static String words(String line) {
    String[] fields = line.split(" ", 8);
    return fields[2] + " " + fields[7];
  }

  private static List<String> relay(Testbed testbed, String node, String... more) {
    List<String> command = new ArrayList<>(BraidProgram.command("relay"));
    command.addAll(List.of("--connect", testbed.directory().resolve(node).toString()));
    command.addAll(List.of(more));
    return command;
  }

  private static void node(Testbed testbed, Namespace host, String name, String bridge) {
    BraidProgram.node(
        testbed,
        name,
        host,
        "--control",
        testbed.directory().resolve(name + ".control").toString(),
        "--nic",
        "a0=tap:" + name + ",bridge=" + bridge,
        "--guest",
        "vm=" + testbed.directory().resolve(name) + ",nic=a0");
  }
}
