package braid.cli.operator;

import braid.control.RefusedException;
import braid.daemon.vmm.Qemu;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `guest-config` and `attach` that decide which devices a machine gets.
final class MachineOptions {
  @Option(
      names = "--ssi",
      description =
          "The guest will run Braid's driver: adds an IOMMU, and PCIe root ports for hot-plug."
              + " Saves view=on for the guest, which then learns the hosts' names.")
  private boolean ssi;

  @Option(
      names = "--per-nic",
      description =
          "As --ssi, with one device for each NIC of the guest's bond, so that the guest's own bond"
              + " chooses. Saves per-nic=on for the guest.")
  private boolean perNic;

  @Option(
      names = "--transparent",
      description =
          "As --ssi, but the guest keeps an ordinary NIC, and devices are added for Braid's driver. Saves transparent=on for the guest.")
  private boolean transparent;

  @Option(
      names = "--qemu",
      paramLabel = "PATH",
      description =
          "The QEMU that will run it; default an attached domain's emulator, or qemu-system-x86_64 on the PATH.")
  private @Nullable String program;

  @Option(
      names = "--no-kvm",
      description = "It will run without KVM, as a <domain type='qemu'>, though this host has KVM.")
  private boolean noKvm;

  /// Whether the machine needs the IOMMU for Braid's driver.
  boolean frontEnd() {
    return ssi || perNic || transparent;
  }

  boolean perNic() {
    return perNic;
  }

  boolean transparent() {
    return transparent;
  }

  /// Asks the machine's QEMU for its version. The options override `usual` and `kvm`.
  Qemu qemu(String usual, boolean kvm, Consumer<String> warn) {
    Qemu found = Qemu.ask(program == null ? usual : program, kvm && !noKvm);
    if (!found.known()) {
      if (program != null) {
        throw new RefusedException(
            RefusedException.Kind.INVALID,
            "--qemu " + program + " is no QEMU that can be run",
            "Give the path of qemu-system-x86_64, or leave it out.");
      }
      warn.accept(
          "no "
              + usual
              + " on the PATH: these options are for any version of it. --qemu names yours.");
    }
    return found;
  }
}
