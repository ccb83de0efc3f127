package braid.bench;

import braid.vm.Deadline;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;

/// How a node's work is divided among its workers. It measures processor time and not the rate, so
/// it needs no processor for each.
record WorkersBench(TurnOptions options, PrintStream out) {
  private static final String FLOWS = "-P 128 --bidir";
  private static final int WARM_UPS_MIN = 2;

  int run() throws IOException {
    ResultTable table = new ResultTable();
    for (int workers : List.of(1, 2, 4)) {
      try (Testbed testbed = Testbed.open(Path.of("target", "bench-workers-logs"))) {
        PathRig rig = new PathRig(testbed, workers);
        PathClient guest = rig.tapGuest(rig.cluster().alpha());
        ProcessUse node = new ProcessUse(rig.cluster().alpha().node().pid());
        for (boolean remote : List.of(false, true)) {
          rig.use(remote);
          measure(table, (remote ? "remote" : "own") + " NIC, workers: " + workers, guest, node);
        }
      }
    }
    table.report("workers", out, options.json());
    return 0;
  }

  private void measure(ResultTable table, String row, PathClient guest, ProcessUse node)
      throws IOException {
    int seconds = (int) Math.ceil(options.seconds());
    for (int round = 0; round < Math.max(WARM_UPS_MIN, options.rounds()); round++) {
      guest.transfer(seconds, FLOWS);
      Deadline.pause(Duration.ofSeconds(1)); // busy workers leave the JIT no processor
    }
    for (int round = 0; round < options.rounds(); round++) {
      Map<String, Long> before = node.workerNanos();
      long start = guest.interfaceBytes();
      guest.transfer(seconds, FLOWS);
      // iperf3 does not count what is still in its 256 sockets at the end.
      double bytes = (double) (guest.interfaceBytes() - start);
      DoubleSummaryStatistics cost =
          node.workerNanos().entrySet().stream()
              .mapToDouble(
                  worker -> (worker.getValue() - before.getOrDefault(worker.getKey(), 0L)) / bytes)
              .summaryStatistics();

      table.add(row, "busiest worker, CPU s/GB", cost.getMax());
      table.add(row, "all workers, CPU s/GB", cost.getSum());
    }
  }
}
