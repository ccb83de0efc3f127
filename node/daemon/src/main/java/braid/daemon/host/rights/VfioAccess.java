package braid.daemon.host.rights;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.guest.E1000Port;
import braid.guest.VfioNics;
import braid.kernel.LinuxException;
import braid.kernel.vfio.PciFunction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds what keeps a node from driving a PCI function through VFIO. Root takes the function from
/// its driver by itself; any other user needs the steps of docs/vfio.md. It changes nothing.
///
/// **Thread**: any.
public final class VfioAccess {
  private static final String VFIO_PCI = "vfio-pci";
  private static final String GUIDE = " (/usr/share/doc/braid/vfio.md)";
  private static final String RESTART = ", and run 'systemctl restart braid'";

  /// The first 16 bits of the class code of a PCI-to-PCI bridge, which VFIO never hands out.
  private static final int BRIDGE = 0x0604;

  private final Path root;
  private final PciFunction function;
  private final NodeRights rights;
  private final int group;
  private final List<Finding> found = new ArrayList<>();

  private VfioAccess(Path root, String address, NodeRights rights) {
    this.root = root;
    this.function = function(root, address);
    this.rights = rights;
    this.group = function.iommuGroup();
  }

  private static PciFunction function(Path root, String address) {
    return PciFunction.at(root.resolve("sys/bus/pci"), address);
  }

  /// Whether Braid has a driver for it. Anything else, such as a disk, must keep its own.
  public static boolean supported(PciFunction function) {
    int device = function.device();
    return function.vendor() == PciFunction.VENDOR_VIRTIO
        ? device == PciFunction.DEVICE_NET_MODERN || device == PciFunction.DEVICE_NET_TRANSITIONAL
        : function.vendor() == E1000Port.VENDOR && device == E1000Port.DEVICE;
  }

  /// Returns each obstacle with its remedy, in the order in which to remove them.
  ///
  /// @param root the folder that has `sys` and `dev`
  /// @throws LinuxException when there is no such function, or it has no IOMMU
  public static List<Finding> obstacles(Path root, String address, NodeRights rights) {
    VfioAccess access = new VfioAccess(root, address, rights);
    // No step helps with a shared group, so none is advised.
    if (!access.sharesGroup()) {
      if (!rights.root()) {
        access.devices();
      }
      access.lockedMemory();
    }
    return List.copyOf(access.found);
  }

  /// Joins obstacles into one message, with the causes before the remedies.
  public static Optional<String> message(List<Finding> obstacles) {
    List<String> causes = obstacles.stream().map(Finding::text).toList();
    List<String> remedies = obstacles.stream().map(Finding::remedy).toList();
    return obstacles.isEmpty()
        ? Optional.empty()
        : Optional.of(String.join("; ", causes) + ". " + String.join(". ", remedies));
  }

  private void add(String cause, String remedy) {
    found.add(new Finding("vfio " + function, Level.WARNING, cause, remedy));
  }

  /// VFIO hands out a whole group, and the service is to get no device but its NIC. For any other
  /// node, the kernel decides whether the group can be used.
  private boolean sharesGroup() {
    List<String> others = rights.service() && !rights.root() ? othersInGroup() : List.of();
    if (!others.isEmpty()) {
      add(
          "IOMMU group %d holds %s besides %s"
              .formatted(group, String.join(", ", others), function),
          "Put the NIC into a slot where it has a group of its own, or use 'packet'");
    }
    return !others.isEmpty();
  }

  private List<String> othersInGroup() {
    try (Stream<Path> members =
        Files.list(root.resolve("sys/kernel/iommu_groups/" + group + "/devices"))) {
      return members
          .map(member -> member.getFileName().toString())
          .filter(address -> !address.equals(function.address()) && !isBridge(address))
          .sorted()
          .toList();
    } catch (IOException _) {
      return List.of(); // The kernel still refuses a group that another driver uses.
    }
  }

  private boolean isBridge(String address) {
    try {
      return function(root, address).classCode() >> Byte.SIZE == BRIDGE;
    } catch (LinuxException _) {
      return false; // It is not a PCI function.
    }
  }

  private void devices() {
    Path device = root.resolve("dev/vfio/" + group);
    String driver = function.driver();
    boolean bound = VFIO_PCI.equals(driver);
    boolean fileAllows = bound && rights.fileAllows().test(device);
    if (!bound) {
      add(
          function
              + " is bound to "
              + (driver == null ? "no driver" : driver)
              + ", not to "
              + VFIO_PCI,
          // Only an administrator's check counts: at boot the host's addresses may still be
          // missing.
          "Once 'braid config check /etc/braid/braid.yaml' has accepted the NIC, add its udev rule"
              + GUIDE);
    } else if (!fileAllows) {
      add(
          rights.subject()
              + " may not open /dev/vfio/"
              + group
              + ", the IOMMU group of "
              + function,
          rights.service()
              ? "Add the udev rule that gives it to the group braid" + GUIDE
              : "Give this user that file, or run the node as root");
    }
    boolean unitAllows =
        rights.unitAllows().test(root.resolve("dev/vfio/vfio"))
            && (!fileAllows || rights.unitAllows().test(device));
    if (rights.service() && !unitAllows) {
      add(
          "the unit's device policy does not allow the VFIO devices of " + function,
          "Add the NIC's drop-in if it is missing" + GUIDE + RESTART);
    }
  }

  private void lockedMemory() {
    if (rights.lockedBytes() < VfioNics.DRIVER_BYTES) {
      add(
          "%s may lock %d KiB of memory, and the driver needs %d KiB"
              .formatted(rights.subject(), rights.lockedBytes() >> 10, VfioNics.DRIVER_BYTES >> 10),
          rights.service()
              ? "Set LimitMEMLOCK=infinity with 'systemctl edit braid'" + RESTART
              : "Raise 'ulimit -l'");
    }
  }
}
