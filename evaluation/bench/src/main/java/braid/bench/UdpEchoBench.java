package braid.bench;

import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// What one Netty UDP echo costs on the stack's IP host, and on Netty's io_uring transport behind
/// the stack's TAP. The kernel does some of its work outside the server's process, so the cost is the
/// whole machine's processor time less that of the load.
record UdpEchoBench(TurnOptions options, PrintStream out) {
  static final String USAGE =
      """
      usage: bench udp-echo [--json FILE] [--rounds N] [--seconds S]
        A Netty UDP echo on the stack's IP host, beside Netty's io_uring transport behind its TAP:
        answers for a second of processor time. N rounds of S seconds (default 5 and 2).
      """;

  private static final int WARM_UPS = 4;

  int run() throws IOException {
    ResultTable table = new ResultTable();
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-udp-echo-logs"));
        UdpEchoLoad host = new UdpEchoLoad(testbed.directory().resolve("host"));
        UdpEchoLoad tap = new UdpEchoLoad(testbed.directory().resolve("tap"));
        PeerProcess _ = server(testbed, "host");
        PeerProcess _ = server(testbed, "tap")) {
      for (int round = -WARM_UPS; round < options.rounds(); round++) {
        double ours = measure(host);
        double theirs = measure(tap);
        if (round >= 0) {
          String row = "thousand answers for a second of processor time";
          table.add(row, "IP host", ours);
          table.add(row, "TAP and io_uring", theirs);
          table.add(row, "ratio", ours / theirs);
        }
      }
    }
    table.report("udp-echo", out, options.json());
    return 0;
  }

  private static PeerProcess server(Testbed testbed, String kind) {
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    String socket = testbed.directory().resolve(kind).toString();
    command.addAll(JavaProcess.line(UdpEchoServer.class, List.of(), socket, kind));
    PeerProcess server = PeerProcess.startPlain("the echo on the " + kind, command);
    server.await(Pattern.compile("ready"), 60);
    return server;
  }

  private double measure(UdpEchoLoad load) throws IOException {
    long before = othersMillis();
    long answers = load.run(Duration.ofMillis((long) (1000 * options.seconds())));
    long millis = othersMillis() - before;
    if (answers == 0 || millis <= 0) {
      throw new IllegalStateException(
          "%d answers came in %d ms of processor time".formatted(answers, millis));
    }
    return (double) answers / millis;
  }

  /// The machine's user, nice, system, irq and softirq time, without this process.
  private static long othersMillis() throws IOException {
    String[] ticks = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
    long busy = IntStream.of(1, 2, 3, 6, 7).mapToLong(i -> 10 * Long.parseLong(ticks[i])).sum();
    return busy - new ProcessUse(ProcessHandle.current().pid()).processorMillis();
  }
}
