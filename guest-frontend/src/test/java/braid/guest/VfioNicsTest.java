package braid.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.kernel.LinuxException;
import braid.kernel.vfio.PciFunction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What [VfioNics] checks before it takes a NIC, on a copy of the layout of sysfs.
class VfioNicsTest {
  @TempDir Path bus;

  @Test
  void aFunctionWithoutAnIommuIsNamedBeforeAnyNicIsTaken() throws IOException {
    Path unbind = Files.createDirectories(bus.resolve("drivers/virtio-pci")).resolve("unbind");
    Files.writeString(unbind, "");
    Files.createDirectories(bus.resolve("drivers/vfio-pci"));
    List<PciFunction> functions = List.of(function("0000:00:02.0"), function("0000:00:03.0"));
    Files.createSymbolicLink(bus.resolve("devices/0000:00:02.0/iommu_group"), Path.of("7"));

    try (DmaMemory memory = DmaMemory.shared(1)) {
      assertThatThrownBy(() -> VfioNics.open(functions, memory))
          .isInstanceOf(LinuxException.class)
          .hasMessageContaining("0000:00:03.0 is in no IOMMU group");
    }
    assertThat(unbind).isEmptyFile();
  }

  private PciFunction function(String address) throws IOException {
    Path folder = Files.createDirectories(bus.resolve("devices").resolve(address));
    Files.createSymbolicLink(folder.resolve("driver"), bus.resolve("drivers/virtio-pci"));
    return PciFunction.at(bus, address);
  }
}
