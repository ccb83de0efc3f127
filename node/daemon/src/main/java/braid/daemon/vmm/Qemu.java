package braid.daemon.vmm;

import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which QEMU will run a guest, as far as its options for vhost-user differ.
///
/// @param major version; 0 when it is not known
/// @param minor version
/// @param kvm   it runs the guest with KVM
public record Qemu(int major, int minor, boolean kvm) {
  /// The program's usual name.
  public static final String PROGRAM = "qemu-system-x86_64";

  private static final Path KVM = Path.of("/dev/kvm");
  private static final Pattern VERSION =
      Pattern.compile("QEMU emulator version (\\d{1,4})\\.(\\d{1,4})\\D");
  private static final int PATIENCE_SECONDS = 10;

  /// A QEMU whose version is not known: it gets the options of the present ones.
  public static Qemu unknown(boolean kvm) {
    return new Qemu(0, 0, kvm);
  }

  /// This host has KVM.
  public static boolean kvmHere() {
    return Files.exists(KVM);
  }

  /// Asks the program for its version, which takes it some ten milliseconds.
  ///
  /// @param program its path, or a name to look for on the PATH
  /// @param kvm     it will run the guest with KVM
  /// @return not [#known] when it cannot be run, or is no QEMU
  public static Qemu ask(String program, boolean kvm) {
    try {
      Duration timeout = Duration.ofSeconds(PATIENCE_SECONDS);
      return of(ProgramRun.of(List.of(program, "--version"), timeout).output(), kvm);
    } catch (IOException _) {
      return unknown(kvm);
    }
  }

  /// Reads what `--version` printed.
  static Qemu of(String said, boolean kvm) {
    Matcher version = VERSION.matcher(said);
    return version.find()
        ? new Qemu(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)), kvm)
        : unknown(kvm);
  }

  /// Its version is known.
  public boolean known() {
    return major > 0;
  }

  private boolean since(int first, int second) {
    return major > first || (major == first && minor >= second);
  }

  /// How it is told to connect again when the node was away. The older way takes whole seconds,
  /// and is gone since 10.2.
  String reconnect() {
    return !known() || since(9, 2) ? "reconnect-ms=100" : "reconnect=1";
  }

  /// The device must do without MSI-X: QEMU 7.2 crashes with it when there is no KVM. 10.0 does
  /// not, and those between are not tried.
  public boolean noMsiX() {
    return !kvm && !since(10, 0);
  }

  /// The guest runs without KVM, and QEMU can give it x2APIC if the IOMMU has `eim=on`. Without
  /// x2APIC, QEMU 10.0 can lose a processor's timer while another changes the memory map. With KVM,
  /// QEMU turns `eim` on by itself, and 7.2 refuses it without.
  boolean emulatesX2apic() {
    return !kvm && since(10, 0);
  }

  /// The device would have to do without MSI-X, if the guest ran without KVM after all.
  boolean noMsiXWithoutKvm() {
    return kvm && new Qemu(major, minor, false).noMsiX();
  }

  /// For people: its version.
  @Override
  public String toString() {
    return known() ? major + "." + minor : "";
  }
}
