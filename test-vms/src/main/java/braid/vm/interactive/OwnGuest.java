package braid.vm.interactive;

import braid.tck.program.GuestImage;
import braid.tck.program.StartException;
import braid.vm.GuestFiles;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.cluster.ClusterHost;
import braid.vm.image.Firmware;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The user's kernel or disk, with its own driver on plain virtio NICs.
final class OwnGuest implements SessionGuest {
  private static final int USUAL_MEBIBYTES = 1024;
  private static final String DHCP_CLIENT =
      """
      cat >/run/lease <<'END'
      #!/bin/sh
      [ $1 = bound ] && ip address add $ip/$mask dev $interface && ip route add default via $router
      END
      chmod +x /run/lease
      udhcpc -q -s /run/lease
      """;

  private final QemuVm.Builder machine = QemuVm.builder("vm1");
  private final VmOptions options;

  /// Takes what the image lacks from the small stock guest.
  ///
  /// @throws StartException if a file cannot be read, or the parts do not fit together
  OwnGuest(VmOptions options) {
    this.options = options;
    GuestImage image = options.image();
    if (image.kernel() == null && image.initrd() != null) {
      Path kernel = GuestFiles.here().kernel();
      boot(new GuestImage(kernel, image.initrd(), image.append(), image.disk()));
    } else if (image.kernel() == null && image.disk() == null && image.append() != null) {
      machine.kernelWord(image.append()).script(DHCP_CLIENT);
    } else {
      boot(image);
    }
    machine.memory(options.mebibytes(USUAL_MEBIBYTES));
    machine.processors(options.processors(1));
  }

  private void boot(GuestImage image) {
    // The boot loaders of many images expect a graphics card.
    machine.boot(image.qemuArguments()).more("-vga", "std", "-device", "virtio-rng-pci");
    Path disk = image.disk();
    if (image.kernel() == null && disk != null) {
      machine.more(Firmware.of(disk).qemuArguments());
    }
  }

  @Override
  public QemuVm.Builder define(ClusterHost host) {
    if (options.perNic) {
      String _ = host.braid("guests set vm1 per-nic=on");
    }
    JsonNode devices = host.ask("status").required("guests");
    for (int i = 0; i < devices.size(); i++) {
      JsonNode device = devices.required(i);
      Path socket = host.file(device.required("socket").stringValue());
      machine.nic(new Nic.VhostUser(socket, device.required("mac").stringValue()));
      // Many small drivers know only the legacy interface.
      machine.more("-set", "device.nic" + i + ".disable-legacy=off");
    }
    return machine;
  }

  @Override
  public @Nullable String address(SessionVm vm, LanDhcp dhcp) {
    return dhcp.firstLease();
  }

  @Override
  public String advice() {
    return "A disk alone needs a boot loader for BIOS or UEFI. Linux needs --initrd, or --disk and root= in --append, and shows its messages with console=ttyS0. An address is noticed only if it comes from DHCP.";
  }
}
