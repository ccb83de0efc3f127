package braid.vm;

import braid.tck.program.InstalledQemu;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What runs the processors of this program's QEMU guests. Tests and benchmarks keep emulation, so
/// that they do the same on every machine. Thread safe.
public enum Accelerator {
  /// QEMU's TCG, which is the default.
  EMULATION("tcg,thread=multi"),
  /// KVM, with the split interrupt controller that an emulated VT-d needs to remap interrupts.
  KVM("kvm,kernel-irqchip=split");

  private static final Duration TRIAL = Duration.ofSeconds(15);
  private static final String KVM_HINT =
      "Guests run under KVM. If one does not boot, set BRAID_KVM=off to emulate them.";
  private static volatile Accelerator current = EMULATION;

  private final String option;

  Accelerator(String option) {
    this.option = option;
  }

  /// Returns the one that new guests get.
  public static Accelerator current() {
    return current;
  }

  /// Gives later guests KVM if a kernel boots with it, unless the environment has `BRAID_KVM=off`.
  /// That trial takes at most 15 seconds, and its failure is reported on standard error.
  public static void preferKvm() {
    if (!"off".equals(System.getenv("BRAID_KVM")) && InstalledQemu.kvmIsUsable()) {
      current = tryKvm(GuestFiles.here().qemu10(), GuestFiles.here().kernel(), TRIAL);
    }
  }

  /// QEMU's own fallback covers only a KVM that cannot be opened. A nested one may open, and then
  /// abort or hang.
  static Accelerator tryKvm(Path qemu, Path kernel, Duration patience) {
    List<String> command =
        new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", qemu.toString()));
    command.addAll(KVM.arguments());
    command.addAll(
        List.of("-no-user-config", "-nodefaults", "-no-reboot", "-M", "q35", "-m", "256"));
    // A nested KVM may boot one processor and stall with two, which the front-end's guest has.
    command.addAll(List.of("-smp", "2"));
    command.addAll(List.of("-device", "intel-iommu,intremap=on,eim=on", "-display", "none"));
    command.addAll(List.of("-serial", "stdio", "-kernel", kernel.toString()));
    command.addAll(List.of("-append", "console=ttyS0 quiet no_timer_check panic=-1"));
    String output;
    try {
      output = Testbed.run(command, patience);
      // Without an initramfs, this is the last step of a good boot.
      if (output.contains("Unable to mount root fs")) {
        System.err.println(KVM_HINT);
        return KVM;
      }
    } catch (TestbedException e) {
      output = e.getMessage();
    }
    System.err.println(
        "A trial boot with KVM failed, so guests are emulated. BRAID_KVM=off skips the trial.\n"
            + output);
    return EMULATION;
  }

  /// Returns the error for a guest that has not booted, with the remedy if KVM may be the cause.
  TestbedException explain(TestbedException failure) {
    return this == KVM
        ? new TestbedException(failure.getMessage() + "\n" + KVM_HINT, failure)
        : failure;
  }

  List<String> arguments() {
    return List.of("-accel", option, "-cpu", "max");
  }
}
