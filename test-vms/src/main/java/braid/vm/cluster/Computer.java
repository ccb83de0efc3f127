package braid.vm.cluster;

import braid.vm.Job;
import braid.vm.TestbedException;
import braid.vm.exec.Launcher;
import braid.vm.measure.Iperf;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A host, guest or LAN client of a [TestCluster], on which programs run as root. Arguments arrive
/// unchanged, and no fault of the network keeps a program from being started.
///
/// A guest runs 256 programs at once, and further ones wait for their turn. Its programs fail with
/// a [TestbedException] if it reboots or panics, is paused for 20 s, or hangs for a minute. Hosts
/// and clients that are namespaces can read this machine's files, but change only those in
/// [TestCluster#results], and see only their own programs.
///
/// The methods of this class may be called by any thread.
public abstract sealed class Computer permits ClusterHost, ClusterGuest, LanClient {
  static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final AtomicInteger MEASUREMENTS = new AtomicInteger();

  private final String name;
  private final Launcher launcher;

  Computer(String name, Launcher launcher) {
    this.name = name;
    this.launcher = launcher;
  }

  /// Returns its name, which is unique in the cluster.
  public final String name() {
    return name;
  }

  /// Returns its IPv4 address on the LAN, without a prefix length.
  public abstract String address();

  /// Starts a program without waiting for it.
  public final Job start(String... command) {
    return launcher.start(words(List.of(command)));
  }

  /// Runs a program to its end. The result has the last [braid.vm.Console#LINES_MAX] lines at
  /// least.
  ///
  /// @param command the program and its arguments, which no shell reads; [#check] takes a script
  /// @throws TestbedException if it takes longer than three minutes, which ends its processes
  public final CommandResult run(String... command) {
    try (Job job = start(command)) {
      int status = job.awaitExit(PATIENCE);
      return new CommandResult(status, String.join("\n", job.console().lines()).stripTrailing());
    }
  }

  /// Runs a shell script, and returns its output.
  ///
  /// @throws TestbedException with the output, if it fails or takes longer than three minutes
  public final String check(String script) {
    return checked(script, run("sh", "-c", script));
  }

  final String checked(String what, CommandResult result) {
    if (result.status() != 0) {
      throw new TestbedException(
          "%s: '%s' failed with %d:%n%s".formatted(name, what, result.status(), result.output()));
    }
    return result.output();
  }

  /// Runs a program with these standard streams, which carry any bytes and stay open. There is no
  /// time limit, but interrupting the thread ends the program and all that it has started.
  ///
  /// @return the program's exit status
  public final int exec(List<String> command, InputStream in, OutputStream out, OutputStream err) {
    return launcher.exec(words(command), in, out, err);
  }

  private List<String> words(List<String> command) {
    if (command.isEmpty()) {
      throw new TestbedException(name + ": a command needs at least the name of a program");
    }
    return List.copyOf(command);
  }

  /// Pings another computer until one request is answered.
  ///
  /// @throws TestbedException if none is answered within three minutes
  public final void pingUntilAnswered(Computer other) {
    // With its path, because the shell of the QEMU guests would take BusyBox's.
    check("until /bin/ping -c 1 -w 1 " + other.address() + "; do sleep 0.1; done");
  }

  /// Sends TCP to another computer with iperf3, and returns the rate at which that received it.
  ///
  /// @param flows   connections at the same time, 1 to 128
  /// @param seconds that are measured, 1 to 120, after two more at the start
  /// @return Mbit/s of payload, of all flows together
  /// @throws TestbedException if the other cannot be reached
  public final double measureRate(Computer to, int flows, int seconds) {
    if (flows < 1 || flows > 128 || seconds < 1 || seconds > 120) {
      throw new IllegalArgumentException(
          "a rate is measured with 1 to 128 flows for 1 to 120 s, not with %d for %d s"
              .formatted(flows, seconds));
    }
    String port = "" + freshPort(to);
    String client =
        "iperf3 -J -O 2 --connect-timeout 60000 -t %d -P %d -p %s -c %s"
            .formatted(seconds, flows, port, to.address());
    try (Job server = to.start("iperf3", "-s", "-i", "0", "--forceflush", "-p", port)) {
      server.console().await(Rig.IPERF_LISTENS, PATIENCE);
      return Iperf.parse(checked(client, run(client.split(" ", -1)))).total();
    }
  }

  /// Starts traffic in both directions between this computer and another, and returns when it runs.
  ///
  /// @return to be stopped after the fault, and closed
  public final OutageMeter measureOutage(Computer other) {
    return new OutageMeter(this, other, freshPort(other));
  }

  /// Each measurement has its own port, below those that Linux hands out.
  private int freshPort(Computer other) {
    if (other.equals(this)) {
      throw new IllegalArgumentException(
          "a measurement needs two computers, not " + name + " twice");
    }
    return 20_000 + Math.floorMod(MEASUREMENTS.getAndIncrement(), 10_000);
  }

  @Override
  public final String toString() {
    return name;
  }
}
