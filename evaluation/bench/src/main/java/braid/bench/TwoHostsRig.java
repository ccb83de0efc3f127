package braid.bench;

import braid.vm.demo.FaultKind;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;

/// Two hosts; the path in use is the one that the LAN's switch uses towards the guest.
///
/// @param preferred the host of path 0
record TwoHostsRig(DefaultCluster hosts, Machine preferred, boolean bondInNode)
    implements FaultRig {
  @Override
  public void set(FaultKind kind, boolean broken) {
    kind.set(hosts, preferred, broken);
  }

  @Override
  public int path() {
    String port = hosts.lan().portOf(Topology.GUEST_MAC);
    return !port.startsWith("to-") ? -1 : port.equals(Topology.port(preferred)) ? 0 : 1;
  }
}
