package braid.vm.cluster;

import braid.vm.Guest;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import braid.vm.exec.Launcher;
import braid.vm.exec.QemuLink;
import braid.vm.exec.UmlLink;
import braid.vm.wiring.FrontEndVm;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Boots a machine as a host's guest `vm1`, and waits for it.
///
/// @param address that the guest gets on the LAN
record GuestBoot(Testbed testbed, ClusterHost host, String address) {
  private String name() {
    return host.name() + "-guest";
  }

  ClusterGuest stock(ClusterWiring wiring) {
    JsonNode device = host.ask("status").required("guests").required(0);
    Path socket = host.file(device.required("socket").stringValue());
    if (wiring == ClusterWiring.NAMESPACES) {
      UmlLink link =
          UmlLink.start(testbed, new UmlVm.Options(name(), 256, List.of(socket), address + "/24"));
      await(link.vm(), () -> link.vm().awaitReady(Guest.BOOT));
      return new ClusterGuest(name(), address, link.vm(), link.launcher());
    }
    // User-mode Linux needs ptrace and executable shared memory, which a container may forbid.
    QemuLink link = new QemuLink(testbed, name());
    QemuVm vm =
        FrontEndVm.quickBoot(QemuVm.builder(name()))
            .memory(SocketRig.STOCK_MEBIBYTES)
            .nic(new Nic.VhostUser(socket, device.required("mac").stringValue()))
            .address(address + "/24")
            .more(link.qemuArguments())
            .start(testbed);
    await(vm, () -> vm.awaitReady(Computer.PATIENCE));
    return booted(vm, link);
  }

  /// @param options of `braid guest-config --ssi`
  ClusterGuest frontEnd(String... options) {
    List<String> command = FrontEndVm.configCommand("vm1", 512);
    command.addAll(List.of(options));
    String printed =
        host.checked(String.join(" ", command), host.run(command.toArray(String[]::new)));
    FrontEndVm.Definition definition = FrontEndVm.define(name(), printed, host.file("/run"));
    QemuLink link = new QemuLink(testbed, name());
    FrontEndVm.quickBoot(definition.machine()).processors(2).more(link.qemuArguments());
    FrontEndVm frontEnd = definition.start(testbed, address);
    await(frontEnd.vm(), () -> frontEnd.connect(address));
    return booted(frontEnd.vm(), link);
  }

  /// A machine whose boot has failed would keep the socket that the next attempt needs.
  private static void await(Guest vm, Runnable boot) {
    try {
      boot.run();
    } catch (RuntimeException e) {
      vm.process().close();
      throw e;
    }
  }

  private ClusterGuest booted(QemuVm vm, QemuLink link) {
    Launcher launcher = link.connect(name(), vm.process().pid());
    link.allowReboots();
    return new ClusterGuest(name(), address, vm, launcher);
  }
}
