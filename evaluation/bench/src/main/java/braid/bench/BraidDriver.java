package braid.bench;

import braid.vm.JavaProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Our driver in a JVM of its own ([LoopDriver]).
final class BraidDriver implements AutoCloseable {
  private static final Pattern DONE = Pattern.compile("done\n");
  private static final int SECONDS = 60;

  private final PeerProcess child;

  /// Connects it to a device.
  ///
  /// @param spinNanos how long it looks for frames before it sleeps; [Long#MAX_VALUE]: never sleeps
  BraidDriver(Path socket, int cpu, long spinNanos) {
    String[] args = {socket.toString(), Long.toString(spinNanos)};
    child =
        PeerProcess.start("braid's driver", JavaProcess.line(LoopDriver.class, List.of(), args));
    child.await(Pattern.compile("ready\n"), SECONDS);
    child.pin(LoopDriver.WORKER, cpu);
  }

  /// @param count frames under way
  void start(int bytes, int count) {
    ask("start " + bytes + " " + count, DONE);
  }

  private Matcher ask(String command, Pattern answer) {
    child.say(command);
    return child.await(answer, SECONDS);
  }

  void stop() {
    ask("stop", DONE);
  }

  /// Times of round trips since the start, with one frame under way: 50th, 99th and 99.99th
  /// percentile, µs.
  double[] times() {
    return RoundTrips.micros(ask("times", RoundTrips.LINE));
  }

  @Override
  public void close() {
    child.close();
  }
}
