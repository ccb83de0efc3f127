package braid.vm.demo;

import braid.vm.Agent;
import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.TestbedException;
import braid.vm.chart.TrafficChart;
import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.TestCluster;
import java.time.Duration;

/// The part of the demo `cluster` that it draws: a guest's TCP connections fill all uplinks, and
/// go on while uplinks fail.
final class PoolingRun {
  private static final int FLOWS = 16;
  private static final int STEPS = 4;
  private static final Duration STEP = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// The connections begin this long before the chart, and end this long after it.
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private final TestCluster cluster;
  private final Timeline timeline;
  private final TrafficChart chart;
  private Deadline stepEnd = Deadline.in(Duration.ZERO);

  /// @param lineRate of each host's port, in Mbit/s
  PoolingRun(TestCluster cluster, Timeline timeline, int lineRate) {
    this.cluster = cluster;
    this.timeline = timeline;
    this.chart =
        new TrafficChart(
            "A guest on alpha sends %d TCP streams through %d ports of %d Mbit/s, in balance-alb"
                .formatted(FLOWS, cluster.hosts().size(), lineRate),
            cluster.hosts().stream().map(host -> host + "'s NIC").toList(),
            lineRate);
  }

  /// Runs it against the gateway's iperf3, and leaves all uplinks working.
  ///
  /// @return the chart as SVG
  /// @throws TestbedException if a connection does not outlive the faults
  String run(Guest guest) {
    Duration length = STEP.multipliedBy(STEPS).plus(MARGIN.multipliedBy(2));
    Agent.Call flows =
        guest
            .agent()
            .start(
                "iperf3 -i 0 -t %d -P %d -c %s"
                    .formatted(length.toSeconds(), FLOWS, cluster.gateway().address()));
    Deadline.pause(MARGIN);
    stepEnd = Deadline.in(Duration.ZERO);
    sample();
    watch();
    ClusterHost alpha = cluster.host("alpha");
    try (ClusterFault _ = alpha.pullCable()) {
      step("alpha's cable is pulled");
    }
    step("it is plugged in");
    try (ClusterFault _ = cluster.host("gamma").silencePort()) {
      step("gamma's port falls silent");
      Agent.Result result = flows.await(Duration.ofMinutes(1));
      if (result.status() != 0) {
        throw new TestbedException("iperf3 failed during the faults:\n" + result.text());
      }
    }
    cluster.awaitAllNics();
    return chart.svg();
  }

  private void step(String event) {
    timeline.say("chart", event);
    chart.mark(event);
    watch();
  }

  /// A late step shortens the next one, so that the chart ends before the connections do.
  private void watch() {
    stepEnd = new Deadline(stepEnd.nanos() + STEP.toNanos());
    while (!stepEnd.passed()) {
      Deadline.pause(INTERVAL);
      sample();
    }
  }

  private void sample() {
    chart.sample(timeline.seconds(), cluster.hosts().stream().map(ClusterHost::sentBytes).toList());
  }
}
