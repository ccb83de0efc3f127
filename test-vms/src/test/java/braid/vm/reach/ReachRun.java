package braid.vm.reach;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import braid.control.RefusedException;
import braid.vm.Testbed;
import braid.vm.reach.Stations.Reception;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/// Gives the three hosts of a cluster random [Setting]s, lets two of them borrow from the third, and
/// compares who reaches and overhears whom with a site that has the same settings and no Braid.
///
/// The nodes keep running from seed to seed, and each seed undoes its settings.
public final class ReachRun {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<Integer> HOSTS = List.of(0, 1, 2);

  /// The settings of one host.
  ///
  /// @param late those that it gets during the failover
  private record Host(int index, List<Setting> early, List<Setting> late) {}

  private final boolean debian;
  private final BridgeCluster cluster;
  private final Site plain;
  private final Site braid;
  private final Map<String, Integer> tally = new TreeMap<>();
  private String story = "";

  /// @param debian see [Setting#all]
  ReachRun(Testbed testbed, boolean debian) {
    this.debian = debian;
    cluster =
        debian
            ? BridgeCluster.start(testbed, ReachRun::turnBeaconsOff)
            : BridgeCluster.start(testbed);
    List<Machine> machines = cluster.nodes().hosts();
    braid =
        new Site(
            testbed,
            "braid",
            cluster.nodes().lan(),
            machines.stream().map(Machine::network).toList(),
            machines.stream().map(Topology::port).toList());
    plain = Site.plain(testbed);
    if (debian) {
      braid.trunkPorts();
      plain.trunkPorts();
    }
    HOSTS.forEach(this::protect);
    cluster.awaitHealthy();
  }

  /// Beacons find a port silent after 25 ms. In user-mode Linux all nodes, switches and stations
  /// share one processor, and a bridge would fail over in the middle of an exchange.
  private static void turnBeaconsOff(Machine host) {
    host.shell("sed -i 's/packet: auto/&, beacons: off, network: lan/' " + Machine.CONFIGURATION);
  }

  /// Runs in a Debian kernel.
  ///
  /// @param args the folder for logs, the first seed, and their number
  public static void main(String[] args) {
    try (Testbed testbed = Testbed.open(Path.of(args[0]))) {
      ReachRun run = new ReachRun(testbed, true);
      run.seeds(Long.parseLong(args[1]), Integer.parseInt(args[2]));
    }
  }

  /// Runs some seeds, and prints what became of the borrowers.
  void seeds(long first, int count) {
    for (long seed = first; seed < first + count; seed++) {
      long began = System.nanoTime();
      run(seed);
      System.out.printf("passed in %d ms: %s%n", (System.nanoTime() - began) / 1_000_000, story);
    }
    tally.forEach((what, hosts) -> System.out.println(hosts + " hosts: " + what));
    System.out.println("all seeds passed");
  }

  private void run(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int lender = random.nextInt(HOSTS.size());
    List<Host> hosts = HOSTS.stream().map(i -> compose(i, i == lender, random)).toList();
    List<Host> borrowers = hosts.stream().filter(host -> host.index != lender).toList();
    Host first = borrowers.get(random.nextInt(borrowers.size()));
    boolean cable = random.nextInt(5) == 0;
    boolean beforeProtect = random.nextInt(20) == 0;
    story =
        "seed %d: lender %d, %s%s%s"
            .formatted(
                seed,
                lender,
                hosts,
                cable ? ", cable of " + first.index : "",
                beforeProtect ? ", before 'protect' of " + first.index : "");

    if (beforeProtect) {
      machine(first.index).ask("bridge.unprotect", Json.object().put("name", BridgeCluster.BRIDGE));
    }
    hosts.forEach(host -> change(host, host.early, Setting::apply));
    boolean refused = beforeProtect && !protect(first.index);
    compare("idle", true);

    borrowers.stream()
        .filter(host -> !(refused && host == first))
        .forEach(it -> borrow(it, lender));
    if (cable) {
      braid.cable(first.index, false);
      plain.cable(first.index, failedOver(first.index));
    }
    compare("in the failover", true);
    assertThat(refused).as(story).isEqualTo(beforeProtect && closed(first.early));
    borrowers.forEach(
        host -> assertThat(failedOver(host.index)).as(story).isNotEqualTo(closed(host.early)));
    changeDuringFailover(hosts, borrowers, cable ? first : null);

    if (cable) {
      braid.cable(first.index, true);
      plain.cable(first.index, true);
    }
    borrowers.stream().filter(host -> !(refused && host == first)).forEach(this::giveBack);
    compare("after the return", true);
    hosts.forEach(host -> change(host, all(host), Setting::undo));
    assertThat(!refused || protect(first.index)).as(story).isTrue();
    borrowers.forEach(this::count);
  }

  private void changeDuringFailover(List<Host> hosts, List<Host> borrowers, Host unplugged) {
    if (hosts.stream().allMatch(host -> host.late.isEmpty())) {
      return;
    }
    hosts.forEach(host -> change(host, host.late, Setting::apply));
    if (unplugged != null && closed(all(unplugged))) {
      plain.cable(unplugged.index, false);
    }
    for (Host host : borrowers) {
      await("follow its new settings", () -> failedOver(host.index) != closed(all(host)));
    }
    // The node learns of a setting when it is in force already.
    compare("soon after a change in the failover", false);
    compare("after a change in the failover", true);
  }

  private Host compose(int index, boolean lends, SplittableRandom random) {
    Host host = new Host(index, new ArrayList<>(), new ArrayList<>());
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      // Most hosts must fail over, or the test would show little.
      boolean closed = random.nextInt(9) == 0;
      boolean vlan = debian && left == 1 && random.nextBoolean();
      List<Setting> choice =
          Setting.all(random, debian).stream()
              .filter(one -> vlan ? one.place().equals("vlan") : one.closed() == closed)
              .filter(one -> !(lends && one.concernsBorrowers()))
              .filter(one -> all(host).stream().noneMatch(had -> had.place().equals(one.place())))
              .toList();
      if (!choice.isEmpty()) {
        boolean late = random.nextInt(5) == 0;
        Setting chosen = choice.get(random.nextInt(choice.size()));
        (late && !chosen.differsOnTheWay() ? host.late : host.early).add(chosen);
      }
    }
    return host;
  }

  private static List<Setting> all(Host host) {
    List<Setting> all = new ArrayList<>(host.early);
    all.addAll(host.late);
    return all;
  }

  private static boolean closed(List<Setting> settings) {
    return settings.stream().anyMatch(Setting::closed);
  }

  private void count(Host host) {
    tally.merge(closed(all(host)) ? "failed closed" : "failed over", 1, Integer::sum);
    all(host).stream()
        .filter(Setting::closed)
        .forEach(one -> tally.merge("failed closed with " + one, 1, Integer::sum));
  }

  private void change(Host host, List<Setting> settings, Function<Setting, String> commands) {
    String script = settings.stream().map(commands).collect(Collectors.joining("\n"));
    plain.run(host.index, script);
    braid.run(host.index, script);
  }

  private Machine machine(int host) {
    return cluster.nodes().hosts().get(host);
  }

  private boolean protect(int host) {
    var request = Json.object().put("name", BridgeCluster.BRIDGE);
    var settings = request.putObject("settings").put("flap", "0").put("hold", "100ms");
    if (debian) {
      // All nodes share the one processor of user-mode Linux, which stands still for far longer.
      settings.put("ccm", "1s");
    }
    try {
      machine(host).ask("bridge.protect", request);
      return true;
    } catch (RefusedException e) {
      assertThat(e).hasMessageContaining("accept=");
      return false;
    }
  }

  private boolean failedOver(int host) {
    return BridgeCluster.bridge(machine(host)).path("state").stringValue("").equals("failed-over");
  }

  /// Orders a failover until it has happened, or the node says that it rightly does not.
  private void borrow(Host host, int lender) {
    Machine machine = machine(host.index);
    String member = machine(lender).name() + "/lan";
    await(
        "fail over or name a difference",
        () -> {
          JsonNode status = machine.ask("status");
          if (status.path("bridges").path(0).path("via").stringValue("").equals(member)
              || (closed(host.early) && status.path("conditions").toString().contains("accept="))) {
            return true;
          }
          use(machine, member);
          return false;
        });
  }

  private void giveBack(Host host) {
    Machine machine = machine(host.index);
    await("return", () -> use(machine, "lan") && !failedOver(host.index));
    use(machine, "");
  }

  private static boolean use(Machine machine, String member) {
    try {
      BridgeCluster.use(machine, member);
      return true;
    } catch (RefusedException _) {
      return false; // it is no member yet, or not up
    }
  }

  /// Exchanges packets until Braid's site has delivered all that the plain one has. The unfiltered
  /// ones go first, from which the bridges learn.
  ///
  /// @param strict a packet that only Braid's site delivers fails at once
  private void compare(String phase, boolean strict) {
    plain.forget();
    braid.forget();
    plain.exchange(false);
    BitSet learned = plain.exchange(false);
    BitSet expected = plain.exchange(true);
    assertThat(addressed(expected).cardinality()).isGreaterThan(100);
    settle(phase, strict, addressed(learned), false);
    settle(phase, strict, expected, true);
  }

  private void settle(String phase, boolean strict, BitSet expected, boolean all) {
    long end = System.nanoTime() + PATIENCE.toNanos() / (debian ? 1 : 3);
    for (int round = 1; ; round++) {
      BitSet got = all ? braid.exchange(true) : addressed(braid.exchange(false));
      List<Reception> surplus = without(got, expected);
      List<Reception> missing = without(addressed(expected), got);
      if (surplus.isEmpty() && missing.isEmpty()) {
        return;
      }
      // A macvlan without an IP address is not announced, and is reached from the second round on.
      // In user-mode Linux the first can take all of the time.
      if ((strict && !surplus.isEmpty()) || (round > 1 && System.nanoTime() > end)) {
        throw new AssertionError(
            "%s%n%s, only with Braid: %s%nonly without it: %s"
                .formatted(story, phase, few(surplus), few(missing)));
      }
    }
  }

  private static BitSet addressed(BitSet matrix) {
    BitSet part = new BitSet();
    matrix.stream().filter(bit -> Reception.of(bit).addressed()).forEach(part::set);
    return part;
  }

  private static List<Reception> without(BitSet all, BitSet others) {
    IntStream rest = all.stream().filter(bit -> !others.get(bit));
    return rest.mapToObj(Reception::of).toList();
  }

  private static String few(List<Reception> all) {
    return all.size() + " " + all.stream().limit(8).toList();
  }

  private void await(String what, BooleanSupplier reached) {
    Awaitility.await(story + "; a host must " + what)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(PATIENCE)
        .until(reached::getAsBoolean);
  }
}
