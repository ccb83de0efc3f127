package braid.vm.interactive;

import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.QemuVm;
import braid.vm.TerminalVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.exec.ConsoleLog;
import braid.vm.exec.Launcher;
import braid.vm.exec.QemuLink;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The running guest of a [ClusterSession], with its console on the terminal or in a log. Programs
/// reach it through serial ports, so they work while its network is cut off. Thread safe.
final class SessionVm {
  private static final String NO_CLOUD_INIT =
      "no cloud-init in it has read the NoCloud seed. Give --disk a cloud image, such as Debian's genericcloud";
  private static final String NO_SEED =
      "only the built-in guests and cloud images take commands. Give --disk a cloud image, such as Debian's genericcloud";

  /// A log has only whole lines, so it has the banner above a login prompt, but not the prompt.
  private static final Pattern LOGIN = Pattern.compile("(?m)login:|[ (]ttyS0\\)?$");

  private static final Pattern CLOUD_INIT = Pattern.compile("(?i)cloud-init");
  private static final Duration POLL = Duration.ofMillis(100);

  /// The agent starts when a login is offered. Without cloud-init it starts before the lease.
  private static final Duration AFTER_LOGIN = Duration.ofSeconds(20);

  private static final Duration AFTER_LEASE = Duration.ofMinutes(1);
  private static final Duration WITH_CLOUD_INIT = Duration.ofMinutes(10);

  /// The process of QEMU.
  private record Qemu(long pid, BooleanSupplier alive, IntSupplier awaitExit) {}

  private final Qemu qemu;
  private final QemuLink link;
  private final Launcher launcher;
  private final ConsoleLog console;
  private final boolean hasSeed;
  private final long began = System.nanoTime();
  private @Nullable Deadline loginPatience;
  private @Nullable Deadline leasePatience;
  private boolean hasCloudInit;
  private boolean hadAgent;
  private boolean mayReboot;

  private SessionVm(Qemu qemu, QemuLink link, ConsoleLog console, boolean hasSeed) {
    this.qemu = qemu;
    this.link = link;
    this.console = console;
    this.hasSeed = hasSeed;
    launcher = link.connect("the guest", qemu.pid);
  }

  /// @throws TestbedException if QEMU refuses to start
  static SessionVm start(Testbed testbed, QemuVm.Builder machine, VmOptions options) {
    QemuLink link = new QemuLink(testbed, "vm1");
    machine.more(link.qemuArguments());
    Qemu qemu;
    if (options.script == null) {
      TerminalVm vm = machine.startOnTerminal(testbed);
      // This waits until QEMU has opened its sockets.
      vm.agent();
      qemu = new Qemu(vm.pid(), vm::alive, vm::awaitExit);
    } else {
      Child process = machine.start(testbed).process();
      qemu = new Qemu(process.pid(), process::alive, () -> process.awaitExit(AFTER_LEASE));
    }
    ConsoleLog console = new ConsoleLog(testbed.logs().resolve("vm1.log"));
    return new SessionVm(qemu, link, console, options.image().disk() != null);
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
    return console.recent();
  }

  /// Returns whether the guest runs programs for us, or did before a reboot.
  synchronized boolean hasAgent() {
    if (link.isUp()) {
      hadAgent = true;
      allowReboots();
    }
    return hadAgent;
  }

  /// Returns why a guest has no agent, and the remedy.
  synchronized String whyNoAgent() {
    if (!hasSeed) {
      return NO_SEED;
    }
    return hasCloudInit
        ? "its cloud-init has not started the program for commands from the NoCloud seed. See its console"
        : NO_CLOUD_INIT;
  }

  /// Notes that the guest has its network, so its boot is nearly over.
  synchronized void noteAddress() {
    leasePatience = Deadline.in(AFTER_LEASE);
    allowReboots();
  }

  /// Resets the machine, and forgets what its console has shown.
  ///
  /// @return false if QEMU has ended, as it does when a kernel that it has loaded reboots
  boolean bootAgain() {
    int before = link.resets();
    link.reset();
    while (link.resets() == before && alive()) {
      Deadline.pause(POLL);
    }
    if (link.resets() == before) {
      return false;
    }
    console.skip();
    return true;
  }

  private void allowReboots() {
    if (!mayReboot) {
      mayReboot = true;
      link.allowReboots();
    }
  }

  /// Returns whether the boot has gone so far without an agent that none will come.
  synchronized boolean lacksAgent() {
    String output = recentOutput();
    hasCloudInit |= CLOUD_INIT.matcher(output).find();
    if (loginPatience == null && LOGIN.matcher(output).find()) {
      loginPatience = Deadline.in(AFTER_LOGIN);
      allowReboots();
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
        throw new TestbedException("the guest takes no commands, because " + whyNoAgent());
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
            launcher();
            task.run();
          } catch (TestbedException _) {
            // Only a command that needs the agent reports that it is missing.
          }
        };
    Thread.ofPlatform().daemon().name("wait for the agent").start(waiter);
  }
}
