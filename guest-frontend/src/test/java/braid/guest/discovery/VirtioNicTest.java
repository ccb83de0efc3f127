package braid.guest.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VirtioNicTest {
  private static final Link LINK = new Link(2, "enp1s0", 0, 0x0200_0000_0001L, 1500, 0, "", true);

  @TempDir Path sysfs;

  private Path write(String path, String text) throws IOException {
    Files.createDirectories(sysfs.resolve(path).getParent());
    return Files.writeString(sysfs.resolve(path), text);
  }

  private void link(String path, String target) throws IOException {
    Files.createDirectories(sysfs.resolve(path).getParent());
    Files.createSymbolicLink(sysfs.resolve(path), Files.createDirectories(sysfs.resolve(target)));
  }

  private String obstacle() {
    return VirtioNic.of(sysfs, LINK).orElseThrow().vfioObstacle();
  }

  @Test
  void eachObstacleToOurDriverIsNamedUntilNoneIsLeft() throws IOException {
    String function = "devices/0000:01:00.0/";
    link("class/net/enp1s0/device", function + "virtio1");
    link(function + "virtio1/driver", "bus/virtio/drivers/virtio_net");
    assertThat(obstacle()).contains("not a PCI device");

    write(function + "subsystem_vendor", "0x1af4");
    assertThat(obstacle()).contains("no IOMMU");

    write(function + "iommu_group/devices/nic/class", "0x020000");
    write(function + "iommu_group/devices/port/class", "0x060400");
    Path disk = write(function + "iommu_group/devices/disk/class", "0x010000");
    write(function + "virtio1/features", "0".repeat(64));
    assertThat(obstacle()).contains("iommu_platform=on");

    write(function + "virtio1/features", "0".repeat(33) + "1" + "0".repeat(30));
    assertThat(obstacle()).contains("group has other devices");

    Files.delete(disk);
    Files.delete(disk.getParent());
    write(function + "msi_irqs/24", "msix");
    write("kernel/irq/24/chip_name", "PCI-MSIX-0000:01:00.0\n");
    assertThat(obstacle()).contains("no interrupt remapping");
    Path allowed = write("module/vfio_iommu_type1/parameters/allow_unsafe_interrupts", "Y\n");
    assertThat(obstacle()).contains("modprobe vfio-pci");

    Files.writeString(allowed, "N\n");
    write("kernel/irq/24/chip_name", "IR-PCI-MSIX-0000:01:00.0\n");
    assertThat(obstacle()).contains("modprobe vfio-pci");

    Files.createDirectories(sysfs.resolve("bus/pci/drivers/vfio-pci"));
    assertThat(VirtioNic.of(sysfs, LINK))
        .contains(new VirtioNic("0000:01:00.0", "enp1s0", LINK.mac(), ""));
  }

  @Test
  void aNicOfAnotherDriverIsNone() throws IOException {
    link("class/net/enp1s0/device", "devices/0000:01:00.0");
    link("devices/0000:01:00.0/driver", "bus/pci/drivers/e1000e");

    assertThat(VirtioNic.of(sysfs, LINK)).isEmpty();
  }
}
