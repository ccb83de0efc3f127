package braid.bench;

import braid.vm.Guest;
import braid.vm.Lan;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.Topology;
import tools.jackson.databind.node.JsonNodeFactory;

/// A guest and its traffic with the peer on the LAN.
record GuestEnd(Guest vm, UdpProbe probe) implements End {
  /// Starts the traffic of a guest that runs.
  ///
  /// @param prefix of the names of the traffic's processes
  /// @param port   of the traffic
  static GuestEnd start(Testbed testbed, String prefix, Lan lan, Guest vm, int port) {
    return new GuestEnd(
        vm,
        UdpProbe.start(
            testbed, prefix + "udp", vm, lan.namespace(), Topology.GUEST, Topology.GATEWAY, port));
  }

  /// An emulated guest uses the processor even without traffic, user-mode Linux does not.
  private void emulator(String command) {
    if (vm instanceof QemuVm qemu) {
      qemu.qmp().execute(command, JsonNodeFactory.instance.objectNode());
    }
  }

  @Override
  public void pause() {
    probe.pause();
    emulator("stop");
  }

  @Override
  public void resume() {
    emulator("cont");
    probe.resume();
  }

  @Override
  public void close() {
    vm.close();
  }
}
