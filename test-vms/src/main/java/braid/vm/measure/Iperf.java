package braid.vm.measure;

import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// TCP by iperf3 between a guest, or a namespace, and a peer in another: speed, and fairness among
/// the flows.
public final class Iperf {
  private static final Pattern LISTENING = Pattern.compile("Server listening");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// One run.
  ///
  /// @param megabits of each flow, Mbit/s of payload as the receiver saw it
  public record Result(List<Double> megabits) {
    /// Takes a copy.
    public Result {
      megabits = List.copyOf(megabits);
    }

    /// All flows together, Mbit/s.
    public double total() {
      return megabits.stream().mapToDouble(Double::doubleValue).sum();
    }

    /// Jain's fairness index: 1 when all flows got the same, 1/n when one got all.
    public double fairness() {
      double squares = megabits.stream().mapToDouble(m -> m * m).sum();
      return squares == 0 ? 0 : total() * total() / (megabits.size() * squares);
    }
  }

  private Iperf() {}

  /// Starts the server's end; it takes any number of runs, one after another.
  ///
  /// @param testbed owner of the process
  /// @param peer    where it runs
  public static void serve(Testbed testbed, Namespace peer) {
    // Debian 13's server counts its wait for the first data from when it began to listen. With the
    // default of two minutes, it ends a later run whose start takes more than a second.
    List<String> command = List.of("iperf3", "-s", "--rcv-timeout", "86400000", "--forceflush");
    Child server = testbed.start("iperf3-server", peer, command);
    server.console().await(LISTENING, PATIENCE);
  }

  /// Runs flows for some seconds.
  ///
  /// @param guest   one end
  /// @param address of the other
  /// @param flows   at the same time
  /// @param seconds that are measured, after two more at the start
  /// @param inward  from the peer to the guest
  public static Result run(Guest guest, String address, int flows, int seconds, boolean inward) {
    return inGuest(guest, "-O 2 -t %d -P %d".formatted(seconds, flows), address, inward);
  }

  /// Runs one flow and measures all of it, its start included.
  ///
  /// @param inward from the peer to the guest
  public static Result whole(Guest guest, String address, int seconds, boolean inward) {
    return inGuest(guest, "-t " + seconds, address, inward);
  }

  private static Result inGuest(Guest guest, String options, String address, boolean inward) {
    String script = "iperf3 -J %s %s -c %s".formatted(options, inward ? "-R" : "", address);
    return parse(guest.agent().check(script, PATIENCE));
  }

  /// Mbit/s of one brief flow, to show that TCP works. An emulated guest that is short of processor
  /// time can stand still for a whole second, so a run without a byte is followed by a longer one.
  ///
  /// @param inward from the peer to the guest
  public static double sample(Guest guest, String address, boolean inward) {
    double rate = run(guest, address, 1, 1, inward).total();
    return rate > 0 ? rate : run(guest, address, 1, 15, inward).total();
  }

  /// Receives one flow from each of several servers at the same time.
  ///
  /// @param guest     receives
  /// @param addresses of the servers
  /// @param seconds   that are measured, after two more at the start
  public static Result fromAll(Guest guest, List<String> addresses, int seconds) {
    StringBuilder script = new StringBuilder();
    for (String address : addresses) {
      script.append(
          "iperf3 -J -O 2 -t %d -R -c %s >/tmp/from-%s &%n".formatted(seconds, address, address));
    }
    guest.agent().check(script + "wait", PATIENCE);
    return new Result(
        addresses.stream()
            .map(address -> parse(guest.agent().check("cat /tmp/from-" + address, PATIENCE)))
            .map(Result::total)
            .toList());
  }

  /// Runs one flow between two namespaces.
  ///
  /// @param client  one end
  /// @param address of the other
  /// @param seconds that are measured, after one more at the start
  /// @param inward  from the server to the client
  public static Result run(Namespace client, String address, int seconds, boolean inward) {
    List<String> command = new ArrayList<>(List.of("iperf3", "-J", "-O", "1", "-c", address));
    command.addAll(List.of("-t", Integer.toString(seconds)));
    if (inward) {
      command.add("-R");
    }
    return parse(client.run(command.toArray(String[]::new)));
  }

  /// Reads what `iperf3 -J` has printed. It checks the report too, because iperf3 can exit with 0
  /// after an error.
  ///
  /// @throws TestbedException when the run failed
  public static Result parse(String report) {
    JsonNode root = JsonMapper.shared().readTree(report);
    if (root.has("error")) {
      throw new TestbedException("iperf3 failed: " + root.get("error").asString());
    }
    List<JsonNode> rates =
        root.at("/end/streams")
            .valueStream()
            .map(it -> it.at("/receiver/bits_per_second"))
            .toList();
    if (rates.isEmpty() || !rates.stream().allMatch(JsonNode::isNumber)) {
      throw new TestbedException("the report of iperf3 has no received rate for a flow: " + report);
    }
    List<Double> megabits = rates.stream().map(rate -> rate.doubleValue() / 1e6).toList();
    return new Result(megabits);
  }
}
