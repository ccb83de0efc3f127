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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One run of `./dev vm --cluster`. The calling thread starts the cluster, and boots and watches
/// the guest. Other threads serve the commands of a second terminal or of the user's script.
final class ClusterSession {
  private static final int CLIENTS = 2;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Pattern FAILOVER = Pattern.compile("\\ball: \\S+ -> \\S+ \\(.*?\\)");

  private final VmOptions options;
  private final SessionGuest guest;
  private final Progress progress;

  ClusterSession(VmOptions options, SessionGuest guest) {
    this.options = options;
    this.guest = guest;
    // A script has the standard output to itself.
    progress = new Progress(options.script == null ? System.out : System.err);
  }

  /// Returns when the guest or the user's script has ended, with the exit status for this command.
  ///
  /// @throws TestbedException if the cluster does not form, or the guest does not boot
  int run(Path logs, SessionSocket socket) throws IOException {
    ClusterWiring wiring = options.wiring();
    progress.say(wiring.summary());
    progress.say("The hosts start. Their logs are in " + logs);
    progress.waitFor("The hosts form their cluster.", true);
    String listener = PageForwarder.listener(wiring);
    TestCluster.Builder settings = TestCluster.builder().wiring(wiring).logs(logs);
    try (progress;
        TestCluster cluster = settings.configure("alpha", "ui: " + listener).start()) {
      progress.say("alpha, beta and gamma lend their NICs to each other.");
      Testbed testbed = cluster.testbed();
      ClusterHost alpha = cluster.host("alpha");
      cluster.limitPorts(options.rate == null ? 0 : options.rate);
      progress.waitFor("The LAN and the guest's definition are prepared.", true);
      LanDhcp dhcp = new LanDhcp(cluster);
      String page = PageForwarder.start(cluster, listener);
      QemuVm.Builder machine =
          guest.define(testbed, alpha, progress).more(options.qemuArguments.toArray(String[]::new));
      announceBoot();
      SessionVm vm = SessionVm.start(testbed, machine, options);
      ClusterCommands commands = new ClusterCommands(cluster, vm, page);
      testbed.own(socket.serve(testbed.directory(), commands));
      progress.waitFor("The guest and the LAN's clients boot.", options.script != null);
      commands.addClients(CLIENTS);
      // Removing the cluster causes failovers, which mean nothing to the user.
      testbed.own(progress);
      BootWatch boot = new BootWatch(options, guest, vm, progress);
      String address = boot.awaitAddress(dhcp);
      if (address != null) {
        vm.noteAddress();
        boot.awaitCloudInit();
        guest.prepare(vm, progress);
        commands.guestIsAt(address);
        if (!options.perNic) {
          follow(alpha.node().console());
        }
        progress.say("The guest has its network, at " + address + ".");
      }
      progress.done();
      return options.script == null
          ? awaitEnd(vm, boot, address, page)
          : runScript(testbed, vm, boot, options.script);
    }
  }

  private void announceBoot() {
    progress.say(
        "The guest boots on alpha, "
            + (Accelerator.current() == Accelerator.KVM ? "with KVM." : "emulated."));
    if (options.script == null) {
      progress.say(
          "Its prompt can appear before its network is up. A further message says when that is.");
      progress.say("Ctrl-A X ends it. './dev vm --help' lists the commands for a second terminal.");
    }
  }

  private int awaitEnd(SessionVm vm, BootWatch boot, @Nullable String address, String page) {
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
    boot.checkConsole();
    if (status != 0) {
      throw new TestbedException(
          "QEMU could not run the guest, and ended with status "
              + status
              + ". See its message above");
    }
    return 0;
  }

  private int runScript(Testbed testbed, SessionVm vm, BootWatch boot, Path script) {
    if (!vm.alive()) {
      boot.checkConsole();
      throw boot.failure("the guest ended while it booted.");
    }
    progress.say("Running " + script);
    List<String> command = List.of(script.toAbsolutePath().toString());
    try {
      // It ends with the testbed's processes, but has the user's own rights and temporary files.
      ProcessBuilder builder = testbed.process(command).command(command).inheritIO();
      builder.environment().put("TMPDIR", System.getenv().getOrDefault("TMPDIR", "/tmp"));
      int status = builder.start().onExit().join().exitValue();
      progress.say(script + " ended with status " + status + ".");
      return status;
    } catch (IOException e) {
      throw new TestbedException("cannot run " + script + ": " + e.getMessage(), e);
    }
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
              FAILOVER
                  .matcher(line)
                  .results()
                  .forEach(it -> progress.say("alpha's bond " + it.group()));
            }
          }
        };
    Thread.ofPlatform().daemon().name("failovers").start(printer);
  }
}
