package braid.vm.demo;

import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.MovableVm;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The demo `migrate`: a running guest moves from one node to another and back, with traffic on its
/// interface; then the same over other back-ends.
public final class MigrationDemo {
  private static final Duration SETTLE = Duration.ofSeconds(1);

  /// Moves at the end after which the guest's memory follows it.
  private static final int POSTCOPIES = 2;

  private static final String LATER = ", post-copy";

  /// How much of it.
  ///
  /// @param moves    of the guest over each back-end
  /// @param backends the first is ours
  public record Extent(int moves, List<MigrationScene.Backend> backends) {
    /// All of it.
    public static Extent full(int moves) {
      return new Extent(moves, List.of(MigrationScene.Backend.values()));
    }
  }

  private final PrintStream out;
  private final Timeline timeline;
  private final FaultReport report = new FaultReport();
  private final List<GuestTraffic.Stream> streams = new ArrayList<>();

  /// A demo that has not run.
  public MigrationDemo(PrintStream out) {
    this.out = out;
    this.timeline = new Timeline(out);
  }

  /// Runs it.
  ///
  /// @param logs where the logs go
  /// @return the results, for JSON; `ok` says whether all streams arrived as they were sent
  public ObjectNode run(Path logs, QemuVm.Version version, Extent extent) {
    for (MigrationScene.Backend backend : extent.backends) {
      try (Testbed testbed = Testbed.open(logs.resolve(backend.name().toLowerCase(Locale.ROOT)))) {
        move(testbed, backend, version, extent.moves);
      }
    }
    boolean equal = streams.stream().allMatch(GuestTraffic.Stream::equal);
    out.println();
    out.print(report.table());
    out.println();
    streams.forEach(stream ->
        out.printf(
            "TCP, %s: %,d bytes, SHA-256 %s%n",
            stream.name(), stream.bytes(), stream.equal() ? "equal" : "DIFFERENT"));
    out.printf("%s%nload average %s%n", FaultReport.LEGEND, Environment.load());
    goal(extent.backends);
    return JsonNodeFactory.instance
        .objectNode()
        .put("scenario", "migrate")
        .put("ok", equal)
        .put("moves", extent.moves)
        .set("faults", report.json())
        .set("environment", Environment.describe());
  }

  private void goal(List<MigrationScene.Backend> backends) {
    double ours = report.medianOutage(backends.getFirst().toString());
    for (MigrationScene.Backend other : backends.subList(1, backends.size())) {
      double theirs = report.medianOutage(other.toString());
      out.printf(
          Locale.ROOT,
          "median outage %.1f ms, goal %.1f, as %s: %s%n",
          ours,
          theirs,
          other,
          ours <= theirs ? "met" : "MISSED");
    }
  }

  private void move(
      Testbed testbed, MigrationScene.Backend backend, QemuVm.Version version, int moves) {
    MigrationScene scene = new MigrationScene(testbed, backend, version);
    MovableVm vm = testbed.own(new MovableVm(testbed, "vm", scene.host(0)));
    vm.awaitReady(Guest.BOOT);
    timeline.say("start", "a guest on the first of two hosts, over " + backend);
    GuestTraffic traffic = new GuestTraffic(testbed, "", vm, scene.lan(), GuestTraffic.FULL_RATE);
    Deadline.pause(SETTLE);
    List<FaultWindow> windows = new ArrayList<>();
    int all = moves + (backend.postcopy() ? POSTCOPIES : 0);
    for (int i = 1; i <= all; i++) {
      boolean postcopy = i > moves;
      UdpProbe.Mark from = traffic.mark();
      int stood = vm.moveTo(scene.host(i % 2), postcopy);
      Deadline.pause(SETTLE);
      windows.add(
          new FaultWindow(
              backend + (postcopy ? LATER : ""),
              FaultReport.NO_DETECTION,
              from,
              traffic.mark(),
              traffic.awaitRecovery()));
      timeline.say("moved", "to host " + (i % 2 + 1) + ", stood still for " + stood + " ms");
    }
    traffic.endTcp().stream()
        .map(each ->
            new GuestTraffic.Stream(each.name() + ", " + backend, each.bytes(), each.equal()))
        .forEach(streams::add);
    Traffic.Reports seen = traffic.endUdp();
    windows.forEach(window -> report.add(window.judge(List.of(seen))));
  }
}
