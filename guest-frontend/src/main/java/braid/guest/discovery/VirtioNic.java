package braid.guest.discovery;

import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A virtio NIC of this machine that the kernel's driver has, as sysfs shows it.
///
/// @param address       its PCI address; empty for a device on another bus
/// @param interfaceName the kernel's interface
/// @param mac           the interface's address, 48 bits
/// @param vfioObstacle  why our driver cannot take it, with the remedy; empty when it can
public record VirtioNic(String address, String interfaceName, long mac, String vfioObstacle) {
  static final Path SYSFS = Path.of("/sys");

  /// The bit of VIRTIO_F_ACCESS_PLATFORM: the device goes through the IOMMU.
  private static final int ACCESS_PLATFORM = 33;

  private static final String PCI_BRIDGE_CLASS = "0x0604";

  /// All of them, in the order of their addresses.
  ///
  /// @throws braid.kernel.LinuxException when the interfaces cannot be listed
  public static List<VirtioNic> all() {
    try (Netlink netlink = new Netlink()) {
      return netlink.links().stream()
          .flatMap(link -> of(SYSFS, link).stream())
          .sorted(Comparator.comparing(VirtioNic::address))
          .toList();
    }
  }

  /// The NIC that has this interface; empty for any other interface, and when it has just gone.
  static Optional<VirtioNic> of(Path sysfs, Link link) {
    Path device = sysfs.resolve("class/net").resolve(link.name()).resolve("device");
    try {
      if (!link.kind().isEmpty() || !device.resolve("driver").toRealPath().endsWith("virtio_net")) {
        return Optional.empty();
      }
      Path function = device.resolve("..").toRealPath();
      boolean pci = Files.exists(function.resolve("subsystem_vendor"));
      return Optional.of(
          new VirtioNic(
              pci ? String.valueOf(function.getFileName()) : "",
              link.name(),
              link.mac(),
              pci ? obstacle(sysfs, function, device) : "it is not a PCI device"));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static String obstacle(Path sysfs, Path function, Path device) throws IOException {
    Path group = function.resolve("iommu_group/devices");
    if (!Files.isDirectory(group)) {
      return "there is no IOMMU. The host adds one (see --ssi in 'braid guest-config --help'), and the kernel"
          + " needs intel_iommu=on";
    }
    if (!Files.readString(device.resolve("features")).startsWith("1", ACCESS_PLATFORM)) {
      return "the device bypasses the IOMMU. Give it iommu_platform=on,ats=on";
    }
    if (endpoints(group) > 1) {
      return "its IOMMU group has other devices. Put it on a PCIe root port of its own";
    }
    if (hasUnsafeInterrupts(sysfs, function)) {
      return "the IOMMU has no interrupt remapping. Give the machine intel-iommu,intremap=on, and"
          + " boot it without intremap=off";
    }
    return Files.isDirectory(sysfs.resolve("bus/pci/drivers/vfio-pci"))
        ? ""
        : "the module vfio-pci is not loaded. Run 'modprobe vfio-pci'";
  }

  /// Whether VFIO would refuse the function for its interrupts. Linux on x86 begins the names of
  /// interrupt chips with "IR-" if they are remapped.
  private static boolean hasUnsafeInterrupts(Path sysfs, Path function) throws IOException {
    Path allowed = sysfs.resolve("module/vfio_iommu_type1/parameters/allow_unsafe_interrupts");
    String[] interrupts = function.resolve("msi_irqs").toFile().list();
    if (interrupts == null
        || interrupts.length == 0
        || (Files.exists(allowed) && Files.readString(allowed).startsWith("Y"))) {
      return false;
    }
    Path chip = sysfs.resolve("kernel/irq").resolve(interrupts[0]).resolve("chip_name");
    return Files.exists(chip) && !Files.readString(chip).startsWith("IR-");
  }

  private static int endpoints(Path group) throws IOException {
    int count = 0;
    try (Stream<Path> functions = Files.list(group)) {
      for (Path function : functions.toList()) {
        count += Files.readString(function.resolve("class")).startsWith(PCI_BRIDGE_CLASS) ? 0 : 1;
      }
    }
    return count;
  }
}
