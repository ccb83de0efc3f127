package braid.vm.cluster;

import braid.vm.Job;
import braid.vm.TestbedException;
import braid.vm.exec.Launcher;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;

/// A host, guest or LAN client of a [TestCluster], on which programs run as root. Arguments arrive
/// unchanged, and no fault of the network keeps a program from being started.
///
/// A guest runs 256 programs at once, and further ones wait for their turn. Its programs fail with
/// a [TestbedException] if it reboots or panics, is paused for 20 s, or hangs for a minute. Hosts
/// and clients that are namespaces share the files and processes of this machine.
///
/// The methods of this class may be called by any thread.
public abstract sealed class Computer permits ClusterHost, ClusterGuest, LanClient {
  static final Duration PATIENCE = Duration.ofMinutes(3);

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
    String _ = check("until /bin/ping -c 1 -w 1 " + other.address() + "; do sleep 0.1; done");
  }

  @Override
  public final String toString() {
    return name;
  }
}
