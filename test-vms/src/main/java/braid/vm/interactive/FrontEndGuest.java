package braid.vm.interactive;

import braid.vm.QemuVm;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.CommandResult;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Topology;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The guest of the default demo, with `ssi0` on Braid's own driver.
record FrontEndGuest(VmOptions options) implements SessionGuest {
  private static final String ADDRESS = "10.77.0.2";
  private static final String UP =
      "ssi0 is up. Try 'braid status', or 'ping " + Topology.GATEWAY + "'.";

  @Override
  public QemuVm.Builder define(ClusterHost host) {
    String printed = frontEndDefinition(host, options.perNic, options.mebibytes(512));
    return FrontEndVm.quickBoot(
        FrontEndVm.define("vm1", printed, host.file("/run"))
            .selfConnecting(ADDRESS, "echo; echo \"" + UP + "\"")
            .processors(options.processors(2)));
  }

  /// Returns what the host's `braid guest-config vm1 --ssi` prints for QEMU.
  private static String frontEndDefinition(ClusterHost host, boolean perNic, int mebibytes) {
    List<String> command = FrontEndVm.configCommand("vm1", mebibytes);
    if (perNic) {
      command.add("--per-nic");
    }
    CommandResult result = host.run(command.toArray(String[]::new));
    if (result.status() != 0) {
      throw new TestbedException("cannot define the guest: " + result.output());
    }
    return result.output();
  }

  @Override
  public @Nullable String address(SessionVm vm, LanDhcp dhcp) {
    return vm.recentOutput().contains(UP) ? ADDRESS : null;
  }

  @Override
  public String advice() {
    return "The front-end logs to /tmp/braid.log in the guest.";
  }
}
