package braid.vm.interactive;

import braid.vm.Agent;
import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.QemuVm;
import braid.vm.TerminalVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.exec.GuestLauncher;
import braid.vm.exec.Launcher;
import braid.vm.exec.StreamPorts;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The running guest of a [ClusterSession], with its console on the terminal or in a log. Programs
/// reach it through serial ports, so they work while its network is cut off. Thread safe.
final class SessionVm {
  private static final Pattern LOGIN = Pattern.compile("login: ?");
  private static final Duration POLL = Duration.ofMillis(100);

  /// An agent starts before a login is offered, and soon after the lease at the latest.
  private static final Duration AFTER_LOGIN = Duration.ofSeconds(20);

  private static final Duration AFTER_LEASE = Duration.ofMinutes(1);

  /// The process of QEMU.
  private record Qemu(BooleanSupplier alive, IntSupplier awaitExit, Supplier<String> output) {}

  private final Qemu qemu;
  private final Agent agent;
  private final Launcher launcher;
  private final Agent.Call greeting;
  private @Nullable Deadline loginPatience;
  private @Nullable Deadline leasePatience;

  private SessionVm(Qemu qemu, Agent agent, StreamPorts ports) {
    this.qemu = qemu;
    this.agent = agent;
    launcher = new GuestLauncher(agent, ports);
    // QEMU holds the request back until the agent has opened its port.
    try {
      greeting = agent.start("true");
    } catch (TestbedException e) {
      throw new TestbedException(
          "QEMU could not run the guest. See its message above, or its log", e);
    }
  }

  /// @throws TestbedException if QEMU refuses to start
  static SessionVm start(Testbed testbed, QemuVm.Builder machine, boolean onTerminal) {
    StreamPorts ports = new StreamPorts(testbed, "vm1");
    machine.more(ports.qemuArguments());
    if (onTerminal) {
      TerminalVm vm = machine.startOnTerminal(testbed);
      return new SessionVm(new Qemu(vm::alive, vm::awaitExit, vm::recentOutput), vm.agent(), ports);
    }
    QemuVm vm = machine.start(testbed);
    Child process = vm.process();
    return new SessionVm(
        new Qemu(
            process::alive,
            () -> process.awaitExit(AFTER_LEASE),
            () -> String.join("\n", process.console().tail(300)) + "\n"),
        vm.agent(),
        ports);
  }

  boolean alive() {
    return qemu.alive.getAsBoolean();
  }

  /// Returns QEMU's exit status, once it has one.
  int awaitExit() {
    return qemu.awaitExit.getAsInt();
  }

  /// Returns the last part of the console.
  String recentOutput() {
    return qemu.output.get();
  }

  /// Returns whether the guest runs programs for us.
  boolean hasAgent() {
    return greeting.output().mark() > 0;
  }

  /// Notes that the guest has its network, so its boot is nearly over.
  synchronized void noteAddress() {
    leasePatience = Deadline.in(AFTER_LEASE);
  }

  /// Returns whether the boot has gone so far without an agent that none will come.
  synchronized boolean lacksAgent() {
    if (loginPatience == null && LOGIN.matcher(recentOutput()).find()) {
      loginPatience = Deadline.in(AFTER_LOGIN);
    }
    return !hasAgent()
        && ((loginPatience != null && loginPatience.passed())
            || (leasePatience != null && leasePatience.passed()));
  }

  /// Waits for the agent, and returns it.
  ///
  /// @throws TestbedException if the guest has none
  Agent agent() {
    while (!hasAgent()) {
      if (!alive()) {
        throw new TestbedException("the guest has ended");
      }
      if (lacksAgent()) {
        throw new TestbedException(
            "the guest takes no commands, because only Braid's own guests have an agent for that");
      }
      Deadline.pause(POLL);
    }
    return agent;
  }

  /// Waits for the agent, and returns what starts programs in the guest.
  Launcher launcher() {
    Agent _ = agent();
    return launcher;
  }
}
