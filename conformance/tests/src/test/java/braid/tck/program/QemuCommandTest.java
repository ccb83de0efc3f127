package braid.tck.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.tck.wire.Bits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The kit's defaults give way to the user's arguments, except where an image would be written.
class QemuCommandTest {
  private static final long FEATURES = Bits.VERSION_1 | QemuCommand.OWN_FEATURES;

  private static QemuCommand command(InstalledQemu qemu, String arguments, NicTransport transport) {
    return new QemuCommand(
        qemu, new GuestImage(null, null, null, null), List.of(arguments.split(" ")), transport);
  }

  private static String line(QemuCommand command, long features) {
    return String.join(" ", command.words(Path.of("/a,b"), Path.of("/m"), features)) + " ";
  }

  private static String line(int version, boolean kvm, String arguments) {
    InstalledQemu qemu = new InstalledQemu("qemu", version, kvm, Architecture.X86);
    return line(command(qemu, arguments, null), FEATURES);
  }

  @ParameterizedTest
  @CsvSource({"MMIO, false, true", "MMIO, true, false", "PCI, false, false"})
  void onlyAnEmulatedMicrovmIsToldTheFrequencyOfItsTsc(
      NicTransport transport, boolean kvm, boolean told, @TempDir Path folder) throws IOException {
    GuestImage image = new GuestImage(Files.createFile(folder.resolve("kernel")), null, null, null);
    InstalledQemu qemu = new InstalledQemu("qemu", 10, kvm, Architecture.X86);
    String line = line(new QemuCommand(qemu, image, List.of(), transport), FEATURES);
    assertThat(line.contains("panic=-1 tsc_early_khz=")).isEqualTo(told);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "X86   |             | -S             | q35             | virtio-net-pci    | true  | false",
        "X86   | MMIO        | -S             | microvm         | virtio-net-device | false | true",
        "X86   |             | -M microvm     | microvm         | virtio-net-device | false | true",
        "X86   |             | -M pic=on      | q35             | virtio-net-pci    | true  | false",
        "X86   |             | -device virtio-net-device,netdev=kit | microvm | virtio-net-device | false | false",
        "ARM64 |             | -S             | virt            | virtio-net-device | false | true",
        "ARM64 | PCI         | -S             | virt            | virtio-net-pci    | true  | false",
        "RISCV | MMIO_LEGACY | -S             | virt            | virtio-net-device | false | false",
        "S390X |             | -S             | s390-ccw-virtio | virtio-net-ccw    | false | false"
      })
  void theMachineFollowsTheArchitectureAndTheTransport(
      Architecture architecture,
      NicTransport transport,
      String arguments,
      String machine,
      String nic,
      boolean pci,
      boolean modernMmio) {
    InstalledQemu qemu = new InstalledQemu("qemu", 10, false, architecture);
    String line = line(command(qemu, arguments, transport), FEATURES);
    assertThat(line).contains("-machine " + machine + ",").containsOnlyOnce(nic + ",netdev=kit");
    assertThat(line.contains("-pci")).as(line).isEqualTo(pci);
    assertThat(line.contains("-vga")).as(line).isEqualTo(machine.equals("q35"));
    assertThat(line.contains("force-legacy=false")).as(line).isEqualTo(modernMmio);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-enable-kvm", "-accel kvm", "-M q35,accel=kvm", "-machine accel=kvm:tcg"})
  void theUsersKvmKeepsMsiX(String arguments) {
    assertThat(line(7, true, arguments)).doesNotContain("vectors=0", "-accel tcg");
  }

  @Test
  void qemuWithdrawsTheFeaturesThatItServesItself() {
    InstalledQemu qemu = new InstalledQemu("qemu", 10, false, Architecture.X86);
    assertThat(line(command(qemu, "-S", null), FEATURES)).doesNotContain("-global");
    assertThat(line(command(qemu, "-S", null), (FEATURES & ~Bits.CTRL_VLAN) | Bits.PACKED))
        .contains("virtio-net-device.ctrl_vlan=off", "virtio-net-device.packed=on")
        .doesNotContain("ctrl_vq");
  }

  @ParameterizedTest
  @CsvSource({"x86_64, qemu-system-x86", "aarch64, qemu-system-arm", "riscv64, qemu-system-misc"})
  void aMissingQemuIsNamedWithItsPackage(String target, String debianPackage) {
    assertThatThrownBy(() -> InstalledQemu.find("/missing/qemu-system-" + target))
        .hasMessageContaining(debianPackage);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"-S|1G", "-m 512|512M", "--m 2g|2g", "-m slots=2,size=1.5G,maxmem=4G|1.5G"})
  void theSharedMemoryHasTheUsersSize(String arguments, String size) {
    assertThat(line(10, false, arguments)).contains("share=on,size=" + size + " ", "path=/a,,b");
  }

  @Test
  void kvmIsUsedWhereItCanBe() {
    assertThat(line(7, true, "-S")).contains("-accel kvm -accel tcg").doesNotContain("vectors=0");
    assertThat(line(7, true, "-accel tcg")).doesNotContain("kvm").contains("vectors=0");
    assertThat(line(10, false, "-S")).doesNotContain("kvm", "vectors=0");
  }

  @Test
  void theOptionRomIsLoadedOnlyForANetworkBoot() {
    assertThat(line(10, false, "-boot order=c,menu=on")).contains("romfile=");
    assertThat(line(10, false, "-boot n")).doesNotContain("romfile=");
    assertThat(line(10, false, "-boot menu=on,order=nc")).doesNotContain("romfile=");
  }

  @Test
  void theUsersOwnNicReplacesTheKits() {
    assertThat(line(10, false, "-device virtio-net-device,netdev=kit"))
        .doesNotContain("virtio-net-pci");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-daemonize",
        "-drive file=a,snapshot=off",
        "-blockdev file,filename=a",
        "--blockdev file,filename=a,auto-read-only=on",
        "-nic user",
        "-net nic -net user",
        "-netdev user,id=n -device virtio-net-pci,netdev=n",
        "-m much"
      })
  void unsafeArgumentsAreRefused(String arguments) {
    assertThatThrownBy(() -> line(10, false, arguments)).isInstanceOf(StartException.class);
  }

  @Test
  void theMonitorNeedsNoDeprecatedOptionAndTheUsersLogMaskComesLast() {
    assertThat(line(11, false, "-d int"))
        .containsSubsequence(" -qmp chardev:kit-monitor ", "-d guest_errors ", " -d int ")
        .doesNotContain(" -mon ");
  }
}
