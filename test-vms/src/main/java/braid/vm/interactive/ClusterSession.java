package braid.vm.interactive;

import braid.vm.Accelerator;
import braid.vm.Console;
import braid.vm.Deadline;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One run of `./dev vm --cluster`. The calling thread starts the cluster, and boots and watches
/// the guest. Other threads serve the commands of a second terminal or of the user's script.
final class ClusterSession {
  private static final int CLIENTS = 2;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration USUAL_BOOT = Duration.ofSeconds(90);
  private static final Duration LONGEST_BOOT = Duration.ofMinutes(10);
  private static final Pattern FAILOVER = Pattern.compile("\\ball: \\S+ -> \\S+ \\(.*?\\)");
  private static final Pattern BOOT_FAILURE =
      Pattern.compile(
          "No bootable device|No bootable option|UEFI Interactive Shell"
              + "|Kernel panic - not syncing.*(?=\\R)");

  private final VmOptions options;
  private final SessionGuest guest;
  private final long began = System.nanoTime();
  private volatile boolean ending;

  ClusterSession(VmOptions options, SessionGuest guest) {
    this.options = options;
    this.guest = guest;
  }

  /// Returns when the guest or the user's script has ended, with the exit status for this command.
  ///
  /// @throws TestbedException if the cluster does not form, or the guest does not boot
  int run(Path logs, SessionSocket socket) throws IOException {
    ClusterWiring wiring = options.wiring();
    say(wiring.summary());
    say("The hosts start. Their logs are in " + logs);
    String listener = PageForwarder.listener(wiring);
    TestCluster.Builder settings = TestCluster.builder().wiring(wiring).logs(logs);
    try (TestCluster cluster = settings.configure("alpha", "ui: " + listener).start()) {
      say("alpha, beta and gamma lend their NICs to each other.");
      Testbed testbed = cluster.testbed();
      ClusterHost alpha = cluster.host("alpha");
      cluster.limitPorts(options.rate == null ? 0 : options.rate);
      LanDhcp dhcp = new LanDhcp(cluster);
      String page = PageForwarder.start(cluster, listener);
      QemuVm.Builder machine =
          guest.define(testbed, alpha).more(options.qemuArguments.toArray(String[]::new));
      announceBoot();
      SessionVm vm = SessionVm.start(testbed, machine, options);
      ClusterCommands commands = new ClusterCommands(cluster, vm, page);
      testbed.own(socket.serve(testbed.directory(), commands));
      commands.addClients(CLIENTS);
      // Removing the cluster causes failovers, which mean nothing to the user.
      testbed.own(() -> ending = true);
      String address = watchBoot(vm, dhcp);
      if (address != null) {
        vm.noteAddress();
        guest.prepare(vm, this::say);
        commands.guestIsAt(address);
        if (!options.perNic) {
          follow(alpha.node().console());
        }
        say("The guest has its network, at " + address + ".");
      }
      return options.script == null
          ? awaitEnd(vm, address, page)
          : runScript(testbed, vm, options.script);
    }
  }

  private void announceBoot() {
    say(
        "The guest boots on alpha, "
            + (Accelerator.current() == Accelerator.KVM ? "with KVM." : "emulated."));
    if (options.script == null) {
      say("Its prompt can appear before its network is up. A further message says when that is.");
      say("Ctrl-A X ends it. './dev vm --help' lists the commands for a second terminal.");
    }
  }

  private int awaitEnd(SessionVm vm, @Nullable String address, String page) {
    if (address != null) {
      System.out.print(
          """
          From a second terminal, where HOST is alpha, beta or gamma:
            ./dev vm pull HOST           also: silence, power-off, repair; status lists the faults
            ./dev vm braid HOST status   or any other command of braid
            ./dev vm exec NAME -- ip a   on a HOST, the guest, the gateway, pc1 or pc2
            ./dev vm page                opens %s
          Here, Ctrl-C goes to the guest, and Ctrl-A X ends everything.
          """
              .formatted(page));
    }
    int status = vm.awaitExit();
    checkConsole(vm);
    if (status != 0) {
      throw new TestbedException(
          "QEMU could not run the guest, and ended with status "
              + status
              + ". See its message above");
    }
    return 0;
  }

  private int runScript(Testbed testbed, SessionVm vm, Path script) {
    if (!vm.alive()) {
      checkConsole(vm);
      throw bootFailure(vm, "the guest ended while it booted.");
    }
    say("Running " + script);
    List<String> command = List.of(script.toAbsolutePath().toString());
    try {
      // It ends with the testbed's processes, but has the user's own rights and temporary files.
      ProcessBuilder builder = testbed.process(command).command(command).inheritIO();
      builder.environment().put("TMPDIR", System.getenv().getOrDefault("TMPDIR", "/tmp"));
      int status = builder.start().onExit().join().exitValue();
      say(script + " ended with status " + status + ".");
      return status;
    } catch (IOException e) {
      throw new TestbedException("cannot run " + script + ": " + e.getMessage(), e);
    }
  }

  /// Returns the guest's address, or null if it ends first. On a terminal there is no time limit,
  /// because a guest may wait for its user.
  private @Nullable String watchBoot(SessionVm vm, LanDhcp dhcp) {
    Deadline usual = Deadline.in(USUAL_BOOT);
    Deadline longest = Deadline.in(LONGEST_BOOT);
    boolean advised = false;
    while (vm.alive()) {
      String address = guest.address(vm, dhcp);
      if (address != null) {
        return address;
      }
      checkConsole(vm);
      if ((vm.lacksAgent() || longest.passed()) && (options.script != null || options.frontEnd)) {
        String cause =
            vm.hasAgent() || options.image().disk() == null ? "" : ", and " + vm.whyNoAgent();
        throw bootFailure(vm, "the guest has no address" + cause + ".");
      }
      if (!advised && usual.passed()) {
        say("The guest has no address yet. " + guest.advice());
        advised = true;
      }
      Deadline.pause(POLL);
    }
    say("The guest ended before an address was noticed.");
    return null;
  }

  private void checkConsole(SessionVm vm) {
    Matcher failure = BOOT_FAILURE.matcher(vm.recentOutput());
    if (failure.find()) {
      throw bootFailure(vm, "the guest has failed with '" + failure.group() + "'.");
    }
  }

  private TestbedException bootFailure(SessionVm vm, String problem) {
    String message = problem + "\n" + guest.advice();
    if (options.script == null) {
      return new TestbedException(message);
    }
    List<String> lines = vm.recentOutput().lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - 15), lines.size());
    return new TestbedException(message + " Its console ends with:\n" + String.join("\n", last));
  }

  /// Prints the failovers that alpha's node logs from now on. With a device for each NIC the guest
  /// decides, and prints them itself.
  private void follow(Console log) {
    Runnable printer =
        () -> {
          for (int read = log.mark(); ; Deadline.pause(POLL)) {
            List<String> lines;
            synchronized (log) {
              lines = log.tail(log.mark() - read);
            }
            read += lines.size();
            for (String line : lines) {
              FAILOVER.matcher(line).results().forEach(it -> say("alpha's bond " + it.group()));
            }
          }
        };
    Thread.ofPlatform().daemon().name("failovers").start(printer);
  }

  /// One write, so that the guest's output cannot tear the line. A script has the standard output
  /// to itself.
  private void say(String sentence) {
    if (!ending && !Testbed.isInterrupted()) {
      double seconds = (System.nanoTime() - began) / 1e9;
      (options.script == null ? System.out : System.err)
          .print(String.format(Locale.ROOT, "[vm %5.1f s] %s%n", seconds, sentence));
    }
  }
}
