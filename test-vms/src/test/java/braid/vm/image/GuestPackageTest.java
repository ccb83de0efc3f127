package braid.vm.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import braid.vm.Guest;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.exec.Launcher;
import braid.vm.exec.QemuLink;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The refusals, in the small stock guest. `CloudGuestTest` installs the package.
@Tag("real")
@Tag("extended")
class GuestPackageTest {
  @Test
  void aKernelThatCannotRunTheDriverIsRefusedBeforeTheInstallation() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "guest-package"))) {
      QemuLink link = new QemuLink(testbed, "vm");
      QemuVm vm = QemuVm.builder("vm").more(link.qemuArguments()).start(testbed);
      vm.awaitReady(Guest.BOOT);
      Launcher guest = link.connect("vm", vm.process().pid());
      GuestPackage frontEnd = new GuestPackage(Path.of("braid_1.deb"));

      assertThatThrownBy(() -> frontEnd.install(guest, step -> fail(step)))
          .hasMessageContainingAll("cannot run Braid's driver", "intel_iommu=on");

      vm.check("rmmod vfio_pci && find /lib/modules -name 'vfio-pci.ko*' | xargs rm");
      assertThatThrownBy(() -> frontEnd.install(guest, step -> fail(step)))
          .hasMessageContainingAll("cannot run Braid's driver", "has the module vfio-pci");
    }
  }

  @Test
  void aGuestThatIsNoDebianIsRefusedAfterItsKernelHasPassed() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "guest-package-iommu"))) {
      QemuLink link = new QemuLink(testbed, "vm");
      QemuVm vm = QemuVm.builder("vm").translated(false).more(link.qemuArguments()).start(testbed);
      vm.awaitReady(Guest.BOOT);
      Launcher guest = link.connect("vm", vm.process().pid());
      List<String> steps = new ArrayList<>();

      assertThatThrownBy(() -> new GuestPackage(Path.of("braid_1.deb")).install(guest, steps::add))
          .hasMessageContaining("could not be installed");
      assertThat(steps).containsExactly("The guest installs braid_1.deb.");
    }
  }
}
