package braid.vm.interactive;

import braid.vm.QemuVm;
import braid.vm.cluster.ClusterHost;
import org.jspecify.annotations.Nullable;

/// What differs between the guests of a [ClusterSession].
sealed interface SessionGuest permits FrontEndGuest, OwnGuest {
  /// Defines the machine for the guest `vm1` of a host.
  QemuVm.Builder define(ClusterHost host);

  /// Returns the guest's address once it is known to have its network, and null before.
  @Nullable String address(SessionVm vm, LanDhcp dhcp);

  /// Returns sentences that say what to check if it gets no network.
  String advice();
}
