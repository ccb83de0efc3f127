package braid.vm.interactive;

import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.CommandResult;
import braid.vm.wiring.FrontEndVm;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What differs between the guests of a [ClusterSession].
sealed interface SessionGuest permits FrontEndGuest, OwnGuest {
  /// Defines the machine for the guest `vm1` of a host.
  QemuVm.Builder define(Testbed testbed, ClusterHost host, Progress progress) throws IOException;

  /// Returns the guest's address once it is known to have its network, and null before.
  @Nullable String address(SessionVm vm, LanDhcp dhcp);

  /// Does what is left to do in a guest that has its network.
  void prepare(SessionVm vm, Progress progress);

  /// Returns sentences that say what to check if it gets no network.
  String advice(BootSigns signs);

  /// Returns what the host's `braid guest-config vm1 --ssi` prints for QEMU.
  static String frontEndDefinition(ClusterHost host, boolean perNic, int mebibytes) {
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
}
