package braid.vm.interactive;

import braid.tck.program.GuestImage;
import braid.tck.program.StartException;
import braid.vm.Accelerator;
import braid.vm.GuestFiles;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.cluster.ClusterHost;
import braid.vm.image.CloudSeed;
import braid.vm.image.Firmware;
import braid.vm.image.GuestPackage;
import braid.vm.wiring.FrontEndVm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The user's kernel or disk. It has its own driver on plain virtio NICs, or Braid's with
/// `--front-end`. A disk also gets a seed for cloud-init.
final class OwnGuest implements SessionGuest {
  private static final int USUAL_MEBIBYTES = 1024;

  /// QEMU emulates the string and vector instructions of newer processors slowly. The model number
  /// is that of an Atom without speculation, for which Linux leaves out its costly mitigations.
  private static final String QUICK_PROCESSOR = "Westmere,model=28,+rdrand,+x2apic";

  private static final String DHCP = "An address is noticed only if it comes from DHCP.";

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
  private final @Nullable GuestPackage frontEnd;
  private @Nullable CloudSeed seed;

  /// Null if QEMU loads the kernel.
  private @Nullable Firmware firmware;

  /// Takes what the image lacks from the small stock guest.
  ///
  /// @param target the checkout's build directory, which has the package
  /// @throws StartException if a file cannot be read, or the parts do not fit together
  OwnGuest(VmOptions options, Path target) throws IOException {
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
    frontEnd = options.frontEnd ? GuestPackage.in(target) : null;
    machine.memory(options.mebibytes(USUAL_MEBIBYTES));
    machine.processors(options.processors(options.frontEnd ? 2 : 1));
  }

  private void boot(GuestImage image) {
    // The boot loaders of many images expect a graphics card.
    machine.boot(image.qemuArguments()).more("-vga", "std", "-device", "virtio-rng-pci");
    Path disk = image.disk();
    if (image.kernel() == null && disk != null) {
      firmware = Firmware.of(disk);
      machine.more(firmware.qemuArguments());
    }
  }

  @Override
  public QemuVm.Builder define(Testbed testbed, ClusterHost host, Progress progress)
      throws IOException {
    if (options.image().disk() != null) {
      seed = new CloudSeed(testbed.directory());
      if (frontEnd != null) {
        progress.step("This machine trains the class archives for the guest's package.");
        frontEnd.addTo(seed, testbed);
      }
      machine.more(seed.qemuArguments());
    }
    if (frontEnd == null) {
      addPlainNics(host);
      return machine;
    }
    if (Accelerator.current() == Accelerator.EMULATION) {
      machine.more("-cpu", QUICK_PROCESSOR);
    }
    String printed =
        SessionGuest.frontEndDefinition(host, options.perNic, options.mebibytes(USUAL_MEBIBYTES));
    List<String> definition = FrontEndVm.qemuArguments(printed, host.file("/run"));
    return machine.definition(definition);
  }

  private void addPlainNics(ClusterHost host) {
    if (options.perNic) {
      host.braid("guests set vm1 per-nic=on");
    }
    JsonNode devices = host.ask("status").required("guests");
    for (int i = 0; i < devices.size(); i++) {
      JsonNode device = devices.required(i);
      Path socket = host.file(device.required("socket").stringValue());
      machine.nic(new Nic.VhostUser(socket, device.required("mac").stringValue()));
      // Many small drivers know only the legacy interface.
      machine.more("-set", "device.nic" + i + ".disable-legacy=off");
    }
  }

  @Override
  public @Nullable String address(SessionVm vm, LanDhcp dhcp) {
    return dhcp.firstLease();
  }

  @Override
  public void prepare(SessionVm vm, Progress progress) {
    if (seed != null) {
      String login = seed.login();
      vm.whenAgentRuns(() -> progress.say(login));
    }
    if (frontEnd != null) {
      frontEnd.install(vm.launcher(), progress::step);
    }
  }

  @Override
  public String advice(BootSigns signs) {
    if (signs.missedTimer()) {
      return "Add no_timer_check to the kernel's command line.";
    }
    if (signs.stage() == BootSigns.Stage.FIRMWARE) {
      return firmware == null
          ? "Linux shows its messages with console=ttyS0. " + DHCP
          : firmware.advice() + (signs.failure() == null ? " " + DHCP : "");
    }
    if (signs.failure() == null) {
      return DHCP
          + " The guest needs a driver for virtio-net, and can take minutes if it is emulated.";
    }
    return firmware == null
        ? "Linux needs --initrd, or --disk and root= in --append."
        : "The disk's kernel needs a driver for virtio-blk.";
  }
}
