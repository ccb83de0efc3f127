package braid.daemon.host.rights;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.health.Finding;
import braid.kernel.vfio.PciFunction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A host in a temporary folder, whose service gets a NIC step by step.
class VfioAccessTest {
  private static final String NIC = "0000:03:00.0";

  @TempDir Path root;

  private String unit;

  @BeforeEach
  void aNicWithItsKernelDriver() throws IOException {
    function(NIC, "0x8086", "0x10d3", "0x020000");
    bind("e1000e");
    Path container = write("dev/vfio/vfio", "");
    String group = Files.readAttributes(container, PosixFileAttributes.class).group().getName();
    unit =
        "LoadState=loaded\nUser=braid\nGroup=%s\nDevicePolicy=closed\nDeviceAllow=/dev/net/tun rw\n"
            .formatted(group);
  }

  private Path write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    return Files.writeString(root.resolve(file), text);
  }

  private PciFunction function(String address, String vendor, String device, String kind)
      throws IOException {
    String folder = "sys/bus/pci/devices/" + address + "/";
    write(folder + "vendor", vendor);
    write(folder + "device", device);
    write(folder + "class", kind);
    write("sys/kernel/iommu_groups/7/devices/" + address, "");
    Files.createSymbolicLink(root.resolve(folder + "iommu_group"), Path.of("../7"));
    return PciFunction.at(root.resolve("sys/bus/pci"), address);
  }

  private void bind(String driver) throws IOException {
    Path link = root.resolve("sys/bus/pci/devices/" + NIC + "/driver");
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, Path.of("../" + driver));
  }

  private void groupFile(String mode) throws IOException {
    Files.setPosixFilePermissions(write("dev/vfio/7", ""), PosixFilePermissions.fromString(mode));
  }

  private void allow(String device) {
    unit += "DeviceAllow=" + root.resolve("dev/vfio/" + device) + " rw\n";
  }

  private List<Finding> obstacles() {
    return VfioAccess.obstacles(root, NIC, NodeRights.ofUnit(unit).orElseThrow());
  }

  private List<String> causes() {
    return obstacles().stream().map(Finding::text).toList();
  }

  @Test
  void eachMissingStepIsNamedUntilItIsTaken() throws IOException {
    String policy = "the unit's device policy does not allow the VFIO devices of " + NIC;
    assertThat(causes()).containsExactly(NIC + " is bound to e1000e, not to vfio-pci", policy);
    assertThat(VfioAccess.message(obstacles()).orElseThrow())
        .containsSubsequence("braid config check", "udev rule", "drop-in", "restart braid");
    bind("vfio-pci");
    groupFile("rw-------");
    assertThat(causes())
        .containsExactly("the service may not open /dev/vfio/7, the IOMMU group of " + NIC, policy);
    groupFile("rw-rw----");
    allow("vfio");
    allow("braid-" + NIC);
    assertThat(causes()).as("without the rule's link").containsExactly(policy);
    Files.createSymbolicLink(root.resolve("dev/vfio/braid-" + NIC), Path.of("7"));
    assertThat(causes()).isEmpty();
    unit += "LimitMEMLOCKSoft=65536\n";
    assertThat(VfioAccess.message(obstacles()).orElseThrow())
        .contains("may lock 64 KiB", "needs 8192 KiB", "LimitMEMLOCK=infinity");
  }

  @Test
  void aGroupWithAnotherDeviceGetsNoAdviceToBindAnything() throws IOException {
    function("0000:00:1c.0", "0x8086", "0x1c10", "0x060400");
    assertThat(causes()).as("a bridge does not count").noneMatch(cause -> cause.contains("holds"));
    function("0000:03:00.1", "0x8086", "0x2922", "0x010601");
    assertThat(VfioAccess.message(obstacles()).orElseThrow())
        .startsWith("IOMMU group 7 holds 0000:03:00.1 besides " + NIC)
        .doesNotContain("vfio-pci", "udev");
  }

  @Test
  void rootNeedsNoStepAndAnotherUserNoDropIn() throws IOException {
    write("proc/self/status", "Uid:\t0\t0\t0\t0\n");
    assertThat(VfioAccess.obstacles(root, NIC, NodeRights.ofThisProcess(root))).isEmpty();
    write("proc/self/status", "Uid:\t0\t105\t0\t0\n");
    assertThat(VfioAccess.obstacles(root, NIC, NodeRights.ofThisProcess(root))).hasSize(1);
    write("proc/self/cgroup", "0::/system.slice/braid-guest.service\n");
    assertThat(NodeRights.ofThisProcess(root).service()).isFalse();
    write("proc/self/cgroup", "0::/system.slice/braid.service\n");
    assertThat(NodeRights.ofThisProcess(root).service()).isTrue();
  }

  @Test
  void onlyTheTwoKindsOfNicAreSupported() throws IOException {
    assertThat(VfioAccess.supported(PciFunction.at(root.resolve("sys/bus/pci"), NIC))).isTrue();
    assertThat(VfioAccess.supported(function("0000:04:00.0", "0x1af4", "0x1041", "0x020000")))
        .isTrue();
    assertThat(VfioAccess.supported(function("0000:05:00.0", "0x1af4", "0x1042", "0x010000")))
        .as("a virtio disk")
        .isFalse();
    assertThat(VfioAccess.supported(function("0000:06:00.0", "0x8086", "0x1533", "0x020000")))
        .isFalse();
  }
}
