package braid.vm.demo;

import braid.control.RefusedException;
import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.UplinkFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// `./dev soak bridge`: seeded faults of the uplinks and nodes of a [BridgeCluster], which overlap.
///
/// It checks that numbered broadcasts never circulate, and that each host with a working uplink,
/// and a silent container on it, answer the gateway in time. Exit status: 0 passed, 1 failed, 2
/// wrong arguments.
final class BridgeSoak {
  private static final Duration PROMISED = Duration.ofSeconds(5);
  private static final Pattern BROADCAST =
      Pattern.compile("IP (\\S+) > .* echo request, (id \\d+, seq \\d+)");

  /// A bond sends unacknowledged frames again through each of the two lenders.
  private static final int COPIES_MAX = 3;

  /// @param slowest    from the last fault until all had answered
  /// @param broadcasts different ones that reached the switch
  /// @param copies     the most of one of them
  record Result(Duration slowest, int broadcasts, long copies) {
    boolean loopFree() {
      return broadcasts > 0 && copies <= COPIES_MAX;
    }
  }

  private final Timeline timeline = new Timeline(System.out);
  private final BridgeCluster cluster;
  private final List<Machine> hosts;
  private final RandomGenerator random;
  private final Map<Machine, UplinkFault> broken = new HashMap<>();
  private final Set<Machine> stopped = new HashSet<>();

  private BridgeSoak(BridgeCluster cluster, long seed) {
    this.cluster = cluster;
    this.hosts = cluster.nodes().hosts();
    this.random = new SplittableRandom(seed);
  }

  private static final class Arguments {
    @Option(names = "--faults")
    int faults = 200;

    @Option(names = "--seed")
    int seed = 1;
  }

  public static void main(String[] args) {
    Arguments given = new Arguments();
    try {
      CommandLine line = new CommandLine(given).setOverwrittenOptionsAllowed(true);
      line.parseArgs(args);
      if (Math.min(given.faults, given.seed) < 1 || Math.max(given.faults, given.seed) > 999) {
        throw new CommandLine.ParameterException(line, "a number is out of range");
      }
    } catch (CommandLine.ParameterException e) {
      System.err.println(
          e.getMessage() + "\nusage: ./dev soak bridge [--faults 1..999] [--seed 1..999]");
      System.exit(2);
    }
    Result result;
    try (Testbed testbed = Testbed.open(Path.of("target", "bridge-soak-logs"))) {
      result = run(BridgeCluster.start(testbed).protect(), given.seed, given.faults);
    }
    System.out.printf(
        "back on the LAN after %d ms at most; %d broadcasts, each at most %d times; load average %s%n",
        result.slowest.toMillis(), result.broadcasts, result.copies, Environment.load());
    System.exit(result.loopFree() && result.slowest.compareTo(PROMISED) <= 0 ? 0 : 1);
  }

  /// Injects so many faults, besides their repairs, and leaves the cluster healthy.
  ///
  /// @throws TestbedException when a host stays off the LAN
  static Result run(BridgeCluster cluster, long seed, int faults) {
    return new BridgeSoak(cluster, seed).run(faults);
  }

  private Result run(int faults) {
    List<Child> traffic = startTraffic();
    Duration slowest = Duration.ZERO;
    int injected = 0;
    while (injected < faults) {
      Machine host = hosts.get(random.nextInt(hosts.size()));
      String event = change(host);
      injected += event.startsWith("fault") ? 1 : 0;
      timeline.say(host.name(), event);
      long at = System.nanoTime();
      Deadline.pause(Duration.ofMillis(1L << random.nextInt(12)));
      // Otherwise the next event meets this one's change-over.
      if (random.nextInt(3) > 0) {
        awaitHosts();
        Duration took = Duration.ofNanos(System.nanoTime() - at);
        slowest = took.compareTo(slowest) > 0 ? took : slowest;
        // A start takes longer than many events, which would find no node to act on them.
        hosts.stream().filter(this::runs).forEach(Machine::awaitNode);
      }
    }
    broken.forEach((host, fault) -> cluster.set(host, fault, false));
    broken.clear();
    awaitHosts();
    hosts.stream().filter(host -> !runs(host)).forEach(this::resume);
    hosts.forEach(Machine::awaitNode);
    hosts.forEach(host -> BridgeCluster.use(host, ""));
    cluster.awaitHealthy();
    awaitHosts();
    traffic.forEach(Child::stop);
    Collection<Long> copies = copies(traffic.getFirst().log());
    return new Result(slowest, copies.size(), copies.stream().reduce(0L, Math::max));
  }

  /// @return the capture at the switch, then the senders
  private List<Child> startTraffic() {
    Namespace lan = cluster.nodes().lan().namespace();
    List<Child> all = new ArrayList<>();
    all.add(
        cluster
            .testbed()
            .start(
                "broadcasts", lan, List.of("tcpdump", "-lnpi", "br0", "icmp and ether broadcast")));
    List<String> ping = List.of("ping", "-bq", "-i", "0.04", "10.77.0.255");
    all.add(cluster.testbed().start("broadcast-lan", lan, ping));
    for (Machine host : hosts) {
      cluster.container(host, container(host));
      all.add(
          cluster
              .testbed()
              .start(
                  "broadcast-" + host.name(),
                  cluster.container(host, "10.77.0." + (41 + hosts.indexOf(host))),
                  ping));
    }
    return all;
  }

  private String container(Machine host) {
    return "10.77.0." + (31 + hosts.indexOf(host));
  }

  private void awaitHosts() {
    hosts.stream()
        .filter(host -> !broken.containsKey(host))
        .flatMap(host -> Stream.of(container(host), cluster.address(host)))
        .forEach(this::awaitPing);
  }

  /// Names a slow address, so that the log shows the cause of a missed bound.
  private void awaitPing(String address) {
    long began = System.nanoTime();
    cluster.awaitPing(address);
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    if (took.toSeconds() >= 1) {
      timeline.say("gateway", address + " has answered after " + took.toMillis() + " ms");
    }
  }

  private boolean runs(Machine host) {
    return host.node().alive() && !stopped.contains(host);
  }

  /// Repairs are the more likely, so that most faults meet a cluster that can fail over.
  private String change(Machine host) {
    int draw = random.nextInt(12);
    List<UplinkFault> kinds = List.of(UplinkFault.values());
    UplinkFault kind = kinds.get(random.nextInt(kinds.size()));
    if (!runs(host) && draw >= 3) {
      return resume(host);
    }
    if (draw < 7) {
      UplinkFault present = broken.remove(host);
      if (present != null) {
        cluster.set(host, present, false);
        return "repair: uplink";
      }
      broken.put(host, kind);
      cluster.set(host, kind, true);
      return "fault: " + kind;
    }
    String state = random.nextBoolean() ? borrow(host) : "";
    if (draw < 11) {
      stopped.add(host);
      host.node().signal("STOP");
      return "fault: SIGSTOP" + state;
    }
    host.node().kill();
    return "fault: kill -9" + state;
  }

  /// A node that fails while it borrows and its uplink works has the most to leave behind.
  private String borrow(Machine host) {
    Machine next = hosts.get((hosts.indexOf(host) + 1) % hosts.size());
    Duration delay = Duration.ofMillis(1L << random.nextInt(9));
    try {
      BridgeCluster.use(host, next.name() + "/lan");
    } catch (RefusedException _) {
      return ""; // it is starting, or that NIC is not healthy
    }
    Deadline.pause(delay);
    return ", " + delay.toMillis() + " ms after a change to " + next.name();
  }

  private String resume(Machine host) {
    if (stopped.remove(host)) {
      host.node().signal("CONT");
      return "repair: SIGCONT";
    }
    host.startNode();
    return "repair: start";
  }

  private static Collection<Long> copies(Path capture) {
    try (Stream<String> lines = Files.lines(capture)) {
      return lines
          .map(BROADCAST::matcher)
          .filter(Matcher::find)
          .collect(
              Collectors.groupingBy(line -> line.group(1) + line.group(2), Collectors.counting()))
          .values();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
