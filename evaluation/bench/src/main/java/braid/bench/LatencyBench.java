package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.vm.HugePages;
import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// `bench latency`: the round trip of a single frame from a driver to a device and back.
///
/// | both ends | ours | beside |
/// |---|---|---|
/// | poll | our device | DPDK's net_vhost |
/// | sleep at once | our device | two threads that wake each other by eventfds |
/// | poll for 50 µs, then sleep | our device, as in a node | the same two threads |
///
/// The driver is ours in each case, since testpmd takes no percentiles.
final class LatencyBench {
  private static final int FRAME_BYTES = 64;
  private static final int START_SECONDS = 60;

  private final TurnOptions options;
  private final PrintStream out;

  LatencyBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    return new Comparison("latency", options, out).run(this::start);
  }

  /// Runs the part in which both ends poll.
  ///
  /// @return the exit code
  int tail() throws IOException {
    return new Comparison("tail", options, out).run(testbed -> List.of(polling(testbed)));
  }

  private Match polling(Testbed testbed) {
    testbed.own(new OwnPriority());
    testbed.own(new HugePages(Testpmd.HUGE_PAGES));
    Path vhost = testbed.directory().resolve("vhost");
    Side.Subject peer = Testpmd.netVhost(List.of(vhost), Contest.DEVICE_CPU);
    return new Match(
        tasks("polling", "at most 1", "at most 3"),
        List.of(
            braid(testbed, Long.MAX_VALUE),
            side(testbed, "net_vhost", peer, vhost, Long.MAX_VALUE)));
  }

  private List<Match> start(Testbed testbed) {
    Match polling = polling(testbed);
    Entrant eventFds = eventFds(testbed);
    return List.of(
        polling,
        new Match(tasks("sleeping", "", ""), List.of(braid(testbed, 0), eventFds)),
        new Match(
            tasks("polling for 50 µs, then sleeping", "at most 0.3", ""),
            List.of(braid(testbed, Bench.NODE_SPIN_NANOS), eventFds)));
  }

  private static List<Task> tasks(String name, String median, String tail) {
    return List.of(
        new Task(name + ", p50", "µs", median),
        new Task(name + ", p99", "µs", ""),
        new Task(name + ", p99.99", "µs", tail));
  }

  private Entrant braid(Testbed testbed, long spinNanos) {
    Path socket = testbed.directory().resolve("braid" + spinNanos);
    List<String> line =
        JavaProcess.line(LoopBackend.class, List.of(), socket.toString(), Long.toString(spinNanos));
    Side.Subject device = new Side.Braid(line, Contest.DEVICE_CPU);
    return side(testbed, "Braid", device, socket, spinNanos);
  }

  private Entrant side(
      Testbed testbed, String name, Side.Subject device, Path socket, long spinNanos) {
    testbed.own(device);
    BraidDriver driver = testbed.own(new BraidDriver(socket, Contest.FRONT_CPU, spinNanos));
    device.stop();
    return new Entrant(name, () -> measure(device, driver));
  }

  private double[] measure(Side.Subject device, BraidDriver driver) {
    device.start();
    driver.start(FRAME_BYTES, 1);
    Side.sleep(millis());
    double[] times = driver.times();
    driver.stop();
    device.stop();
    return times;
  }

  private int millis() {
    return (int) (options.seconds() * 1000);
  }

  private Entrant eventFds(Testbed testbed) {
    PeerProcess pair =
        testbed.own(PeerProcess.start("eventfds", JavaProcess.line(EventFdPair.class, List.of())));
    pair.await(Pattern.compile("ready\n"), START_SECONDS);
    pair.pin(EventFdPair.ANSWERER, Contest.DEVICE_CPU);
    pair.pin(EventFdPair.ASKER, Contest.FRONT_CPU);
    return new Entrant(
        "two eventfds",
        () -> {
          pair.say(Integer.toString(millis()));
          return RoundTrips.micros(
              pair.await(RoundTrips.LINE, (int) options.seconds() + START_SECONDS));
        });
  }
}
