package braid.tck.program;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The architecture that a QEMU emulates, with the kit's defaults for it. An empty string leaves
/// the choice to QEMU.
public enum Architecture {
  /// x86-64 and i386. With virtio-mmio the machine is a microvm.
  X86("x86_64|amd64|i386", "(?m)^q35 ", "q35", "max", "ttyS0", NicTransport.PCI, "qemu-system-x86"),
  /// arm64. The processor `max` would spend most of its time on pointer authentication.
  ARM64(
      "aarch64|arm64",
      "(?m)^sbsa-ref ",
      "virt",
      "cortex-a57",
      "ttyAMA0",
      NicTransport.MMIO,
      "qemu-system-arm"),
  /// 32-bit Arm.
  ARM(
      "arm|armel|armhf",
      "(?m)^versatilepb ",
      "virt",
      "",
      "ttyAMA0",
      NicTransport.MMIO,
      "qemu-system-arm"),
  /// RISC-V.
  RISCV(
      "riscv(32|64)",
      "(?m)^spike ",
      "virt",
      "",
      "ttyS0",
      NicTransport.MMIO,
      "qemu-system-riscv, or qemu-system-misc up to Debian 12"),
  /// IBM Z.
  S390X(
      "s390x",
      "(?m)^s390-ccw-virtio ",
      "s390-ccw-virtio",
      "",
      "ttysclp0",
      NicTransport.CCW,
      "qemu-system-s390x, or qemu-system-misc up to Debian 12"),
  /// PowerPC.
  PPC("ppc(64)?(le|el)?", "(?m)^mac99 ", "", "", "hvc0", NicTransport.PCI, "qemu-system-ppc"),
  /// MIPS.
  MIPS("mips(64)?(el)?", "(?m)^malta ", "", "", "ttyS0", NicTransport.PCI, "qemu-system-mips"),
  /// SPARC.
  SPARC("sparc(64)?", "(?m)^(sun4u|SS-5) ", "", "", "ttyS0", NicTransport.PCI, "qemu-system-sparc"),
  /// Any other.
  OTHER("\\w+", "Supported machines", "", "", "ttyS0", NicTransport.PCI, "qemu-system-misc");

  private final String targets;
  private final String knownMachine;
  final String machine;
  final String processor;
  final String console;
  final NicTransport transport;
  final String debianPackage;

  Architecture(
      String targets,
      String knownMachine,
      String machine,
      String processor,
      String console,
      NicTransport transport,
      String debianPackage) {
    this.targets = targets;
    this.knownMachine = knownMachine;
    this.machine = machine;
    this.processor = processor;
    this.console = console;
    this.transport = transport;
    this.debianPackage = debianPackage;
  }

  /// Returns the architecture of a program that is named `qemu-system-TARGET`.
  static Optional<Architecture> ofProgram(String program) {
    return Stream.of(values())
        .filter(each -> program.matches("(.*/)?qemu-system-(" + each.targets + ")"))
        .findFirst();
  }

  /// Returns the architecture of the QEMU that has printed this for `-machine help`.
  static Architecture ofMachines(String help) {
    return Stream.of(values())
        .filter(each -> Pattern.compile(each.knownMachine).matcher(help).find())
        .findFirst()
        .orElse(X86);
  }
}
