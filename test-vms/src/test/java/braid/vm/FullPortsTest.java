package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.NamespaceGuest;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Three hosts with the packaged configuration, whose ports are full by turns and have no fault.
/// `-Dseconds=900` sets how long that goes on, and `-Dseed=2` chooses other turns.
@Tag("real")
@Tag("long")
class FullPortsTest {
  private static final Pattern LISTENING = Pattern.compile("Server listening");
  private static final Pattern OVERLIMITS = Pattern.compile("overlimits (\\d+)");

  /// Linux drops all frames while it replaces a qdisc, which is a fault. So each port keeps its
  /// shaper, and only the settings change.
  private static final String UNLIMITED = "tbf rate 20gbit burst 4mb latency 5ms";

  private static final Duration FULL = Duration.ofSeconds(5);

  /// The traffic of one turn, through a token bucket with a FIFO in each direction.
  ///
  /// @param limitLater the port is limited only after the traffic has begun
  private record Turn(
      int host,
      int megabits,
      int bucketKilobytes,
      int queueMillis,
      boolean udp,
      String direction,
      boolean limitLater) {
    static Turn next(RandomGenerator random) {
      return new Turn(
          random.nextInt(3),
          anyOf(random, List.of(2, 2, 5, 10, 20, 50)),
          anyOf(random, List.of(16, 70)),
          anyOf(random, List.of(5, 25, 100, 230)),
          random.nextInt(3) == 0,
          anyOf(random, List.of("", " --reverse", " --bidir")),
          random.nextBoolean());
    }

    private static <T> T anyOf(RandomGenerator random, List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    /// The bucket adds to the FIFO, which is to stay within about 300 ms.
    String shaper() {
      int latency = Math.clamp(305 - 8 * bucketKilobytes / megabits, 5, queueMillis);
      return "tbf rate %dmbit burst %dkb latency %dms"
          .formatted(megabits, bucketKilobytes, latency);
    }

    /// TCP is paced too, so that it leaves the nodes a processor while the port has no limit.
    String options() {
      return (udp
              ? "-u -b %dM".formatted(2 * megabits)
              : "-C cubic -P 6 -b %dM".formatted(megabits))
          + direction;
    }
  }

  private Testbed testbed;
  private DefaultCluster cluster;
  private final List<NamespaceGuest> guests = new ArrayList<>();

  @Test
  void noMemberIsGivenUp() {
    try (Testbed opened = Testbed.open(Path.of("target", "full-ports-logs"))) {
      testbed = opened;
      cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
      cluster.hosts().forEach(host -> shape(host, UNLIMITED));
      var alpha = NamespaceGuest.Host.of(cluster.alpha());
      guests.add(NamespaceGuest.perNic(testbed, alpha, 101, "active-backup", Map.of()));
      for (Machine host : cluster.others()) {
        int number = 101 + guests.size();
        guests.add(
            NamespaceGuest.oneDevice(testbed, NamespaceGuest.Host.of(host), number, Map.of()));
      }
      cluster.await(
          "the guest on its own host's NIC",
          () -> guests.getFirst().activeNics().equals(List.of("alpha/lan")));
      Map<String, Long> before = failures();
      assertThat(before).as("three members in each of four bonds").hasSize(12);

      RandomGenerator random = new SplittableRandom(Long.getLong("seed", 1));
      Deadline end = Deadline.in(Duration.ofSeconds(Long.getLong("seconds", 120)));
      Turn turn = new Turn(0, 2, 70, 25, false, "", false); // as in the demo
      for (int number = 0; !end.passed(); number++, turn = Turn.next(random)) {
        System.out.println("turn " + number + ": " + turn);
        fill(turn, 5200 + number);
        assertThat(failures()).as("failures after turn %d, %s", number, turn).isEqualTo(before);
      }
    }
  }

  private void fill(Turn turn, int port) {
    Machine host = cluster.hosts().get(turn.host);
    Namespace lan = cluster.lan().namespace();
    Child server =
        testbed.start("server-" + port, lan, words("iperf3 -s -1 -i 0 --forceflush -p " + port));
    server.console().await(LISTENING, Duration.ofMinutes(1));
    long before = overlimits(host);
    if (!turn.limitLater) {
      shape(host, turn.shaper());
    }
    String command =
        "iperf3 -t 0 -i 0 -p %d -c %s %s".formatted(port, Topology.GATEWAY, turn.options());
    Child client = testbed.start("client-" + port, guests.get(turn.host).network(), words(command));
    if (turn.limitLater) {
      Deadline.pause(Duration.ofSeconds(2));
      shape(host, turn.shaper());
    }
    Deadline.pause(FULL);
    assertThat(overlimits(host) - before).as("%s fills the port", turn).isGreaterThan(9);
    client.kill();
    server.kill();
    shape(host, UNLIMITED);
    Deadline.pause(Duration.ofMillis(500));
  }

  /// How often the shapers of both directions have held a frame back.
  private long overlimits(Machine host) {
    String statistics =
        host.network().run("tc", "-s", "qdisc", "show", "dev", cluster.topology().lanNic())
            + cluster
                .lan()
                .namespace()
                .run("tc", "-s", "qdisc", "show", "dev", Topology.port(host));
    return OVERLIMITS
        .matcher(statistics)
        .results()
        .mapToLong(it -> Long.parseLong(it.group(1)))
        .sum();
  }

  private void shape(Machine host, String shaper) {
    String command = "tc qdisc replace dev %s root handle 1: " + shaper;
    host.network().run(command.formatted(cluster.topology().lanNic()).split(" ", -1));
    cluster.lan().namespace().run(command.formatted(Topology.port(host)).split(" ", -1));
  }

  private static List<String> words(String command) {
    return List.of(command.split(" ", -1));
  }

  /// How often each bond has given each of its members up.
  private Map<String, Long> failures() {
    List<Machine> machines = new ArrayList<>(cluster.hosts());
    machines.add(guests.getFirst().machine());
    Map<String, Long> failures = new TreeMap<>();
    for (Machine machine : machines) {
      for (JsonNode member : DefaultCluster.bond(machine).required("members")) {
        failures.put(
            machine.name() + ": " + member.required("name").stringValue(),
            member.required("failures").longValue());
      }
    }
    return failures;
  }
}
