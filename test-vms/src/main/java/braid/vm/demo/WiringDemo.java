package braid.vm.demo;

import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.measure.Environment;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The demo `wiring`: a cluster with the packaged configuration on each kind of wiring, and the
/// faults of [WiringScenario] on each. One wiring that fails does not keep the others from running.
final class WiringDemo {
  private final PrintStream out;
  private final Timeline timeline;
  private final List<String> tables = new ArrayList<>();

  WiringDemo(PrintStream out) {
    this.out = out;
    this.timeline = new Timeline(out);
  }

  /// Runs it.
  ///
  /// @param logs    where the logs go, a folder for each wiring
  /// @param wirings empty for all
  /// @return the results, for JSON; `ok` says whether all went well, a wiring's `error` what not
  ObjectNode run(Path logs, List<Topology> wirings) {
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("scenario", "wiring");
    boolean ok = true;
    for (Topology topology : wirings.isEmpty() ? List.of(Topology.values()) : wirings) {
      ObjectNode one = run(logs.resolve(topology.label()), topology);
      ok &= !one.has("error");
      result.withArrayProperty("wirings").add(one);
    }
    tables.forEach(table -> out.printf("%n%s", table));
    out.println(FaultReport.LEGEND);
    return result.set("environment", Environment.describe()).put("ok", ok);
  }

  private ObjectNode run(Path logs, Topology topology) {
    String label = topology.label();
    timeline.say("start", label + ": the packaged configuration, cluster init and join");
    try (Testbed testbed = Testbed.open(logs)) {
      WiringScenario scenario =
          new WiringScenario(testbed, DefaultCluster.start(testbed, topology), timeline);
      ObjectNode result = scenario.run();
      tables.add("%s: TCP kept, SHA-256 equal%n%s".formatted(label, scenario.table()));
      return result;
    } catch (TestbedException e) {
      if (Testbed.isInterrupted()) {
        throw e;
      }
      timeline.say("FAILED", String.valueOf(e.getMessage()));
      tables.add("%s: FAILED; logs in %s%n".formatted(label, logs));
      return JsonNodeFactory.instance
          .objectNode()
          .put("wiring", label)
          .put("error", e.getMessage());
    }
  }
}
