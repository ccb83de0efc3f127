package braid.vm.image;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import braid.vm.Guest;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.exec.GuestLauncher;
import braid.vm.exec.Launcher;
import braid.vm.exec.StreamPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The check of a guest's kernel, in the small stock guest. `CloudGuestTest` installs the package.
@Tag("real")
@Tag("extended")
class GuestPackageTest {
  @Test
  void aKernelThatCannotRunTheDriverIsRefusedBeforeTheInstallation() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "guest-package"))) {
      StreamPorts ports = new StreamPorts(testbed, "vm");
      QemuVm vm = QemuVm.builder("vm").more(ports.qemuArguments()).start(testbed);
      vm.awaitReady(Guest.BOOT);
      Launcher guest = new GuestLauncher(vm.agent(), ports);
      GuestPackage frontEnd = new GuestPackage(Path.of("braid_1.deb"));

      assertThatThrownBy(() -> frontEnd.install(guest, step -> fail(step)))
          .hasMessageContainingAll("cannot run Braid's driver", "intel_iommu=on");

      String _ = vm.check("rmmod vfio_pci && find /lib/modules -name 'vfio-pci.ko*' | xargs rm");
      assertThatThrownBy(() -> frontEnd.install(guest, step -> fail(step)))
          .hasMessageContainingAll("cannot run Braid's driver", "has the module vfio-pci");
    }
  }
}
