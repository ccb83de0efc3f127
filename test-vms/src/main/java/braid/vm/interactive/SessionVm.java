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
  /// Why a guest has no agent, and the remedy.
  static final String NO_CLOUD_INIT =
      "no cloud-init in it has read the NoCloud seed. Give --disk a cloud image, such as Debian's genericcloud";

  /// A log has only whole lines, so it has the banner above a login prompt, but not the prompt.
  private static final Pattern LOGIN = Pattern.compile("(?m)login:|[ (]ttyS0\\)?$");

  private static final Pattern CLOUD_INIT = Pattern.compile("(?i)cloud-init");
  private static final Pattern ESCAPE =
      Pattern.compile("\\e(\\[[0-?]*[ -/]*[@-~]|][^\\a\\e\\n]*\\a?|.)");
  private static final Duration POLL = Duration.ofMillis(100);

  /// The agent starts when a login is offered. Without cloud-init it starts before the lease.
  private static final Duration AFTER_LOGIN = Duration.ofSeconds(20);

  private static final Duration AFTER_LEASE = Duration.ofMinutes(1);
  private static final Duration WITH_CLOUD_INIT = Duration.ofMinutes(10);

  /// The process of QEMU.
  private record Qemu(BooleanSupplier alive, IntSupplier awaitExit, Supplier<String> output) {}

  private final Qemu qemu;
  private final Launcher launcher;
  private final Agent.Call greeting;
  private final long began = System.nanoTime();
  private @Nullable Deadline loginPatience;
  private @Nullable Deadline leasePatience;
  private boolean hasCloudInit;

  private SessionVm(Qemu qemu, Agent agent, StreamPorts ports) {
    this.qemu = qemu;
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
            () -> withoutEscapes(String.join("\n", process.console().tail(300))) + "\n"),
        vm.agent(),
        ports);
  }

  /// An error shows this text on the user's terminal, which the guest must not clear or query.
  private static String withoutEscapes(String text) {
    return ESCAPE.matcher(text).replaceAll("");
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
    String output = recentOutput();
    hasCloudInit |= CLOUD_INIT.matcher(output).find();
    if (loginPatience == null && LOGIN.matcher(output).find()) {
      loginPatience = Deadline.in(AFTER_LOGIN);
    }
    return !hasAgent()
        && ((loginPatience != null && loginPatience.passed())
            || (!hasCloudInit && leasePatience != null && leasePatience.passed())
            || System.nanoTime() - began > WITH_CLOUD_INIT.toNanos());
  }

  /// Waits for the agent, and returns what starts programs in the guest.
  ///
  /// @throws TestbedException if the guest has none
  Launcher launcher() {
    while (!hasAgent()) {
      if (!alive()) {
        throw new TestbedException("the guest has ended");
      }
      if (lacksAgent()) {
        throw new TestbedException("the guest takes no commands, because " + NO_CLOUD_INIT);
      }
      Deadline.pause(POLL);
    }
    return launcher;
  }

  /// Runs a task on a new thread as soon as the guest has an agent, which may be never.
  void whenAgentRuns(Runnable task) {
    Runnable waiter =
        () -> {
          try {
            Launcher _ = launcher();
            task.run();
          } catch (TestbedException _) {
            // Only a command that needs the agent reports that it is missing.
          }
        };
    Thread.ofPlatform().daemon().name("wait for the agent").start(waiter);
  }
}
