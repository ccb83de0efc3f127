package braid.bench;

import braid.vm.JavaProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Our driver in a JVM of its own ([LoopDriver]).
final class BraidDriver implements Side.Driver {
  private static final Pattern DONE = Pattern.compile("done\n");
  private static final Pattern FRAMES = Pattern.compile("frames (\\d+) at (\\d+)\n");
  private static final int SECONDS = 60;

  private final PeerProcess child;
  private final long poller;
  private long frames;
  private long at;

  /// Connects it to a device.
  ///
  /// @param spinNanos how long it looks for frames before it sleeps; [Long#MAX_VALUE]: never sleeps
  BraidDriver(Path socket, int cpu, long spinNanos) {
    this(LoopDriver.class, cpu, socket.toString(), Long.toString(spinNanos));
  }

  /// Connects it to two devices, which send each other that traffic. It never sleeps.
  BraidDriver(List<Path> sockets, int cpu, SwitchTraffic traffic) {
    this(
        LoopDriver.class,
        cpu,
        sockets.getFirst().toString(),
        Long.toString(Long.MAX_VALUE),
        sockets.getLast().toString(),
        traffic.word());
  }

  /// Bonds the devices into one port ([BondedLoopDriver]). It never sleeps.
  static BraidDriver bonded(List<Path> sockets, int cpu) {
    String[] args = sockets.stream().map(Path::toString).toArray(String[]::new);
    return new BraidDriver(BondedLoopDriver.class, cpu, args);
  }

  private BraidDriver(Class<?> main, int cpu, String... args) {
    child = PeerProcess.start("braid's driver", JavaProcess.line(main, List.of(), args));
    child.await(Pattern.compile("ready\n"), SECONDS);
    poller = child.pin(LoopDriver.WORKER, cpu);
  }

  @Override
  public void start(int bytes) {
    start(bytes, LoopDriver.FRAMES);
  }

  /// @param count frames under way
  void start(int bytes, int count) {
    ask("start " + bytes + " " + count, DONE);
  }

  private Matcher ask(String command, Pattern answer) {
    child.say(command);
    return child.await(answer, SECONDS);
  }

  @Override
  public void stop() {
    ask("stop", DONE);
  }

  @Override
  public double rxPps() {
    Matcher now = ask("frames", FRAMES);
    long count = Long.parseLong(now.group(1));
    long nanos = Long.parseLong(now.group(2));
    double pps = (count - frames) * 1e9 / (nanos - at);
    frames = count;
    at = nanos;
    return pps;
  }

  /// Times of round trips since the start, with one frame under way: 50th, 99th and 99.99th
  /// percentile, µs.
  double[] times() {
    return RoundTrips.micros(ask("times", RoundTrips.LINE));
  }

  @Override
  public long pollerNanos() {
    return child.runNanos(poller);
  }

  @Override
  public void close() {
    child.close();
  }
}
