package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.vm.BraidProgram;
import braid.vm.JavaProcess;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// The second part of `bench scale`: a guest that sends in many flows, or from many stations,
/// beside the same guest with one flow of one station.
/// ```
///   FlowGuest ── rings ── station table ─ flow table of a bond ─ two TAPs
/// ```
/// The kernel counts the frames and drops them, so its share of the time does not depend on them.
final class TableScale {
  /// A guest can have 16,384 stations, and the flow table has 32,768 entries.
  private static final List<Integer> COUNTS = List.of(1_000, 10_000);

  private static final int WARM_MILLIS = 10_000;
  private static final int FILL_MILLIS = 1_000;
  private static final int PATIENCE_SECONDS = 60;
  private static final Pattern DONE = Pattern.compile("done\n");

  private record Load(String name, int stations, int flows) {}

  private static final Load SINGLE = new Load("one flow", 1, 1);

  private final TurnOptions options;
  private final Namespace host;
  private final ProcessUse node;
  private final PeerProcess guest;

  /// Starts the node and the guest.
  TableScale(Testbed testbed, TurnOptions options) {
    this.options = options;
    host = testbed.namespace("tables");
    Path socket = testbed.directory().resolve("guest");
    // Beacons would find that the two TAPs are in no common LAN.
    List<String> command =
        BraidProgram.command(
            "node",
            "--node=bench",
            "--control=" + testbed.directory().resolve("control"),
            "--nic=a0=tap:brd-a0,beacons=off",
            "--nic=a1=tap:brd-a1,beacons=off",
            "--bond=both=a0+a1,mode=flowlet",
            "--guest=g=" + socket + ",bond=both,anti-spoof=off");
    node = new ProcessUse(testbed.own(NodeDevice.start(host, command)).pid());
    List<String> line = JavaProcess.line(FlowGuest.class, List.of(), socket.toString());
    guest = testbed.own(PeerProcess.startPlain("guest", line));
    guest.await(Pattern.compile("ready\n"), PATIENCE_SECONDS);
  }

  /// Measures how the heap grows, and returns the comparisons of the rates.
  List<Match> matches(Comparison comparison) {
    rate(new Load("warm-up", 2, 2), WARM_MILLIS);
    double heapBefore = node.heapKibibytes();
    int millis = (int) (options.seconds() * 1000);
    List<Match> matches = new ArrayList<>();
    for (Load load : loads()) {
      List<Entrant> sides =
          List.of(
              Entrant.of("with them", () -> rate(load, millis)),
              Entrant.of(SINGLE.name, () -> rate(SINGLE, millis)));
      rate(load, FILL_MILLIS);
      comparison.once(
          new Task(load.name + ": growth of the heap", "KiB", ""),
          sides.subList(0, 1),
          List.of(node.heapKibibytes() - heapBefore));
      matches.add(new Match(List.of(new Task(load.name + ": to the TAPs", "Mpps", "")), sides));
    }
    return matches;
  }

  /// Flows come first, because the stations stay in the heap for five minutes.
  private static List<Load> loads() {
    List<Load> loads = new ArrayList<>();
    COUNTS.forEach(n -> loads.add(new Load(String.format(Locale.ROOT, "%,d flows", n), 1, n)));
    COUNTS.forEach(n -> loads.add(new Load(String.format(Locale.ROOT, "%,d stations", n), n, 1)));
    return loads;
  }

  /// Mpps that the TAPs receive.
  private double rate(Load load, int millis) {
    long before = received();
    long began = System.nanoTime();
    guest.say(load.stations + " " + load.flows + " " + millis);
    guest.await(DONE, millis / 1000 + PATIENCE_SECONDS);
    long nanos = System.nanoTime() - began;
    return (received() - before) * 1e3 / nanos;
  }

  private long received() {
    return host.run("sh", "-c", "cat /sys/class/net/brd-a?/statistics/rx_packets")
        .lines()
        .mapToLong(Long::parseLong)
        .sum();
  }
}
