package braid.vm.demo;

import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.measure.Environment;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The demo `failover`: breaks the path in use in three ways, again and again, with traffic on it,
/// and shows what the guest noticed.
///
/// Each round: a second without any fault (its longest gap is the floor that this machine has
/// anyway), the fault on alpha, the bond moves to beta, the fault is removed, the bond moves
/// back to alpha. Packets are counted between marks taken before the fault, after the move, before
/// the repair and after the move back.
public final class FailoverDemo {
  private static final Duration SETTLE = Duration.ofMillis(700);

  /// Traffic of a demo in each direction during the faults.
  static final int TCP_MEGABYTES = 105;

  static final String FLOOR = "no fault (floor)";

  /// A way to break the path through alpha, and to repair it.
  private record Kind(String name, String what, FaultKind fault) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("carrier off", "cable out of alpha's NIC", FaultKind.CARRIER),
          new Kind("kill -9", "kill -9 of alpha's process", FaultKind.KILL),
          new Kind(
              "silent blackhole",
              "the switch forwards nothing for alpha's NIC any more",
              FaultKind.SILENT));

  private final PrintStream out;
  private final long tcpBytes;
  private final int rate;
  private final Timeline timeline;
  private final List<FaultWindow> windows = new ArrayList<>();

  /// A demo that has not run.
  ///
  /// @param tcpMegabytes least that each TCP stream carries, in millions of bytes
  public FailoverDemo(PrintStream out, int tcpMegabytes) {
    this(out, tcpMegabytes, GuestTraffic.FULL_RATE);
  }

  /// The same with less traffic.
  ///
  /// @param rate UDP packets a second and kB/s of TCP, each way; 1 to 1000
  public FailoverDemo(PrintStream out, int tcpMegabytes, int rate) {
    this.rate = rate;
    this.out = out;
    this.timeline = new Timeline(out);
    this.tcpBytes = tcpMegabytes * 1_000_000L;
  }

  /// Runs it.
  ///
  /// @param logs         where the logs go
  /// @param rounds       faults of each kind that count
  /// @param guestOptions more options of `braid guest`
  /// @return the results, for JSON; `tcp.sha256_equal` says whether all went well
  public ObjectNode run(Path logs, int rounds, List<String> guestOptions) {
    try (Testbed testbed = Testbed.open(logs)) {
      say("start", "two nodes, a LAN with a peer, a virtual machine (QEMU without KVM: a minute)");
      FailoverRig rig = new FailoverRig(testbed, guestOptions);
      say("guest", "ssi0 is up at " + Topology.GUEST + ", load average " + Environment.load());
      GuestTraffic traffic =
          new GuestTraffic(testbed, "", rig.vm(), rig.hosts().lan().namespace(), rate);
      say(
          "traffic",
          "UDP %1$d packets/s and TCP %1$d kB/s each way; a round of faults warms up the guest's JVM"
              .formatted(rate));
      FailoverLog log = new FailoverLog(timeline, rig.stack()::lines);
      log.await("n0");
      log.pause(Duration.ofSeconds(10));
      for (Kind kind : KINDS) {
        round(rig, log, traffic, kind, false);
      }
      for (int i = 0; i < rounds; i++) {
        for (Kind kind : KINDS) {
          round(rig, log, traffic, kind, true);
        }
      }
      traffic.awaitBytes(tcpBytes);
      List<GuestTraffic.Stream> streams = traffic.endTcp();
      Traffic.Reports seen = traffic.endUdp();
      log.say("end", "SIGTERM to braid guest: exit status " + rig.stopStack());
      keep(logs.resolve("braid-guest.log"), rig.stack().lines());
      return report(rounds, streams, seen);
    }
  }

  private static void keep(Path file, List<String> lines) {
    try {
      Files.write(file, lines);
    } catch (IOException e) {
      throw new TestbedException("cannot write " + file, e);
    }
  }

  private void round(
      FailoverRig rig, FailoverLog log, GuestTraffic traffic, Kind kind, boolean counts) {
    awaitSteady(log);
    UdpProbe.Mark calm = traffic.mark();
    log.pause(Duration.ofSeconds(1));
    UdpProbe.Mark calmEnd = traffic.mark();
    Recovery afterCalm = traffic.awaitRecovery();
    // On an overloaded host the bond may have moved meanwhile, and the fault must hit its member.
    log.await("n0");
    UdpProbe.Mark before = traffic.mark();
    log.say("fault", kind.what);
    kind.fault.set(rig.hosts(), rig.hosts().alpha(), true);
    log.await("n1");
    double detection = log.silenceMillis();
    log.pause(SETTLE);
    UdpProbe.Mark after = traffic.mark();
    Recovery afterFault = traffic.awaitRecovery();
    UdpProbe.Mark repair = traffic.mark();
    log.say("repair", kind.name + " ends");
    kind.fault.set(rig.hosts(), rig.hosts().alpha(), false);
    log.await("n0");
    log.pause(SETTLE);
    UdpProbe.Mark end = traffic.mark();
    if (counts) {
      windows.add(new FaultWindow(FLOOR, 0, calm, calmEnd, afterCalm));
      windows.add(new FaultWindow(kind.name, detection, before, after, afterFault));
      windows.add(
          new FaultWindow("fail-back from " + kind.name, 0, repair, end, traffic.awaitRecovery()));
    }
  }

  /// Waits until the bond has used its first member for a second without a change.
  private static void awaitSteady(FailoverLog log) {
    int before;
    do {
      log.await("n0");
      before = log.changes();
      log.pause(Duration.ofSeconds(1));
    } while (log.changes() != before || !log.active().equals("n0"));
  }

  private ObjectNode report(int rounds, List<GuestTraffic.Stream> streams, Traffic.Reports seen) {
    FaultReport faults = new FaultReport();
    for (String name :
        windows.stream().map(FaultWindow::name).distinct().sorted(FailoverDemo::order).toList()) {
      windows.stream()
          .filter(w -> w.name().equals(name))
          .forEach(w -> faults.add(w.judge(List.of(seen))));
    }
    out.println();
    out.print(faults.table());
    out.println();
    for (GuestTraffic.Stream stream : streams) {
      out.printf(
          "TCP %s: %,d bytes, SHA-256 %s%n",
          stream.name(), stream.bytes(), stream.equal() ? "equal" : "DIFFERENT");
    }
    out.printf("%s%nload average %s%n", FaultReport.LEGEND, Environment.load());
    KINDS.forEach(kind -> compareWithFloor(faults, kind.name));
    return JsonNodeFactory.instance
        .objectNode()
        .put("scenario", "failover")
        .put("rounds", rounds)
        .set("faults", faults.json())
        .set(
            "tcp",
            JsonNodeFactory.instance
                .objectNode()
                .put("bytes", streams.stream().mapToLong(GuestTraffic.Stream::bytes).sum())
                .put("sha256_equal", streams.stream().allMatch(GuestTraffic.Stream::equal)))
        .set("environment", Environment.describe());
  }

  private void compareWithFloor(FaultReport faults, String name) {
    double median = faults.medianOutage(name);
    double floor = faults.medianOutage(FLOOR);
    out.printf(
        Locale.ROOT,
        "%-18s median outage %5.1f ms, %+5.1f against the floor of %.1f%n",
        name,
        median,
        median - floor,
        floor);
  }

  private static int order(String a, String b) {
    return Integer.compare(rank(a), rank(b));
  }

  private static int rank(String name) {
    for (int i = 0; i < KINDS.size(); i++) {
      if (name.endsWith(KINDS.get(i).name)) {
        return 2 * i + (name.startsWith("fail-back") ? 2 : 1);
      }
    }
    return 0;
  }

  private void say(String who, String what) {
    timeline.say(who, what);
  }
}
