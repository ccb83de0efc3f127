package braid.vm.demo;

import braid.vm.Agent;
import braid.vm.Console;
import braid.vm.Guest;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The [FailoverScene] with its machine running and `braid guest` inside.
public final class FailoverRig {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Pattern GUEST_READY = Pattern.compile("ssi0: ready");

  private final FailoverScene scene;
  private final QemuVm vm;
  private final Agent.Call stack;

  /// Starts all; returns when `ssi0` has its address and the gateway answers.
  ///
  /// @param guestOptions more options of `braid guest`
  public FailoverRig(Testbed testbed, List<String> guestOptions) {
    this.scene = new FailoverScene(testbed).withNodes("server");
    this.vm = scene.machine("vm").start(testbed);
    vm.awaitReady(Guest.BOOT);
    // Faults are more frequent here than in practice: without a limit the hold time would double
    // each time.
    List<String> command =
        new ArrayList<>(
            List.of("braid", "guest", "--arp-target", Topology.GATEWAY, "--hold-max", "500"));

    if (!guestOptions.contains("--arp-interval")) {
      command.addAll(List.of("--arp-interval", "10"));
    }
    command.addAll(guestOptions);
    this.stack = vm.agent().start(String.join(" ", command));
    stack.output().await(GUEST_READY, WAIT);
    vm.check("ip address add " + Topology.GUEST + "/24 dev ssi0");
    // The interface is there before its first member is: seconds earlier, on a busy host.
    vm.pingUntilAnswered(Topology.GATEWAY);
  }

  /// The hosts and their LAN.
  public DefaultCluster hosts() {
    return scene.hosts();
  }

  /// The machine.
  public QemuVm vm() {
    return vm;
  }

  /// The output of `braid guest`.
  public Console stack() {
    return stack.output();
  }

  /// Ends `braid guest` as an operator would, and waits for it.
  ///
  /// @return its exit status
  public int stopStack() {
    vm.check("kill -TERM $(pidof java)");
    return stack.await(WAIT).status();
  }
}
