package braid.vm.demo;

import braid.vm.Testbed;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;

/// `./dev vm`: the scene of the failover demo, to try by hand: the guest's console is on this
/// terminal, `ssi0` is up, the two nodes can be hurt from another terminal with the commands
/// printed first.
final class VmDemo {
  private VmDemo() {}

  /// Runs until the machine is switched off.
  ///
  /// @return QEMU's exit status
  static int run(Path logs, List<String> guestOptions) {
    try (Testbed testbed = Testbed.open(logs)) {
      FailoverScene scene = new FailoverScene(testbed).withNodes("server");
      String script =
          "braid guest --arp-target %s %s >/tmp/braid.log 2>&1 &\n"
                  .formatted(Topology.GATEWAY, String.join(" ", guestOptions))
              + "until grep -q 'ssi0: ready' /tmp/braid.log; do sleep 0.2; done\n"
              + "ip address add "
              + Topology.GUEST
              + "/24 dev ssi0\n"
              + "echo; echo \"ssi0 is up at "
              + Topology.GUEST
              + "; the peer is "
              + Topology.GATEWAY
              + ". braid guest logs to /tmp/braid.log. Leave with: poweroff -f\"\n";
      System.out.print(scene.faultCommands());
      return scene.machine("vm").script(script).startOnTerminal(testbed).awaitExit();
    }
  }
}
