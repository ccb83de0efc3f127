package braid.vm.interactive;

import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.cluster.ClusterHost;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Topology;
import org.jspecify.annotations.Nullable;

/// The guest of the default demo, with `ssi0` on Braid's own driver.
record FrontEndGuest(VmOptions options) implements SessionGuest {
  private static final String ADDRESS = "10.77.0.2";
  private static final String UP =
      "ssi0 is up. Try 'braid status', or 'ping " + Topology.GATEWAY + "'.";

  @Override
  public QemuVm.Builder define(Testbed testbed, ClusterHost host, Progress progress) {
    String printed = SessionGuest.frontEndDefinition(host, options.perNic, options.mebibytes(512));
    return FrontEndVm.quickBoot(
        FrontEndVm.define("vm1", printed, host.file("/run"))
            .selfConnecting(ADDRESS, "echo; echo \"" + UP + "\"")
            .processors(options.processors(2)));
  }

  @Override
  public @Nullable String address(SessionVm vm, LanDhcp dhcp) {
    return vm.recentOutput().contains(UP) ? ADDRESS : null;
  }

  @Override
  public void prepare(SessionVm vm, Progress progress) {
    // The guest has set itself up.
  }

  @Override
  public String advice(BootSigns signs) {
    return "The front-end logs to /tmp/braid.log in the guest.";
  }
}
