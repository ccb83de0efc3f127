package braid.bench;

import braid.vm.Child;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A guest's traffic with a host of its LAN, by iperf3 and ping. One transfer at a time;
/// failures are [TestbedException].
///
/// @param server  its own iperf3 at that host
/// @param address of that host
/// @param port    of the server
record PathClient(Namespace guest, Child server, String address, int port) {
  private static final Pattern LISTENING = Pattern.compile("Server listening");
  private static final Pattern ROUND_TRIP = Pattern.compile("time=([0-9.]+) ms");
  private static final Pattern REORDERED =
      Pattern.compile("([0-9]+) datagrams received out-of-order");
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// What the receivers got.
  ///
  /// @param bytes     of payload
  /// @param reordered UDP packets that came after a later one of their flow
  record Transfer(double bytes, double seconds, long reordered) {
    double gigabytes() {
      return bytes / 1e9;
    }

    double gigabitsPerSecond() {
      return 8 * gigabytes() / seconds;
    }
  }

  /// Starts the server, and waits until the gateway answers.
  static PathClient connect(Testbed testbed, Namespace guest, Lan lan, int port) {
    return connect(testbed, guest, lan.namespace(), Topology.GATEWAY, port);
  }

  /// The same with another host than the gateway.
  static PathClient connect(
      Testbed testbed, Namespace guest, Namespace host, String address, int port) {
    Child server =
        testbed.start(
            "iperf3-" + guest.name() + "-" + port,
            host,
            List.of("iperf3", "-s", "-i", "0", "--forceflush", "-p", Integer.toString(port)));
    guest.run(
        "timeout", "60", "sh", "-c", "until ping -nqc 1 -W 1 \"$0\"; do sleep 0.1; done", address);
    server.console().await(LISTENING, PATIENCE);
    return new PathClient(guest, server, address, port);
  }

  /// Runs iperf3.
  ///
  /// @param options its words, between single spaces
  Transfer transfer(int seconds, String options) {
    int mark = server.console().mark();
    String command =
        "iperf3 -J --get-server-output -i 0 -c %s -p %d -t %d %s"
            .formatted(address, port, seconds, options);
    JsonNode report = JsonMapper.shared().readTree(guest.run(command.split(" ", -1)));
    if (report.has("error")) {
      throw new TestbedException(command + ": " + report.required("error"));
    }
    server.console().awaitAfter(mark, LISTENING, PATIENCE);
    JsonNode end = report.required("end");
    JsonNode received = end.required("sum_received");
    return new Transfer(
        received.required("bytes").doubleValue()
            + end.path("sum_received_bidir_reverse").path("bytes").doubleValue(0),
        received.required("seconds").doubleValue(),
        // The server sends its count as text only.
        REORDERED
                .matcher(report.path("server_output_text").stringValue(""))
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum()
            + end.findValues("out_of_order").stream().mapToLong(JsonNode::longValue).sum());
  }

  /// The same on another thread.
  CompletableFuture<Transfer> start(int seconds, String options) {
    return CompletableFuture.supplyAsync(
        () -> transfer(seconds, options), Thread::startVirtualThread);
  }

  /// Pings every 11 ms: at shorter intervals ping keeps a processor busy.
  ///
  /// @param quantile 0.5 for the median
  /// @return that of the round trips, in microseconds
  double ping(int seconds, double quantile) {
    String lines = guest.run("ping", "-ni", "0.011", "-w", Integer.toString(seconds), address);
    double[] times =
        ROUND_TRIP
            .matcher(lines)
            .results()
            .mapToDouble(time -> Double.parseDouble(time.group(1)))
            .sorted()
            .toArray();
    return 1000 * times[(int) Math.ceil(quantile * times.length) - 1];
  }

  /// What the guest has sent and received so far.
  long interfaceBytes() {
    return guest
        .run("sh", "-c", "cat /sys/class/net/*/statistics/?x_bytes")
        .lines()
        .mapToLong(Long::parseLong)
        .sum();
  }
}
