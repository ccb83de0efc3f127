package braid.tck.program;

import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A QEMU on this machine.
///
/// @param program      its path, or its name on the PATH
/// @param majorVersion such as 10
/// @param kvm          whether this user can use KVM with it
/// @param architecture what it emulates
public record InstalledQemu(
    String program, int majorVersion, boolean kvm, Architecture architecture) {
  private static final Pattern VERSION = Pattern.compile("QEMU emulator version (\\d{1,4})");
  private static final Pattern VIRTUALIZATION = Pattern.compile("\\b(vmx|svm)\\b");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Asks the program for its version, and for its machines if its name has no architecture.
  ///
  /// @throws StartException if it is missing, or is not QEMU
  public static InstalledQemu find(String program) {
    Optional<Architecture> named = Architecture.ofProgram(program);
    String remedy =
        ". Install QEMU (in Debian, %s), or name it with --qemu"
            .formatted(named.orElse(Architecture.X86).debianPackage);
    try {
      Matcher version = VERSION.matcher(output(program, "--version"));
      if (!version.find()) {
        throw new StartException("'" + program + " --version' names no version of QEMU" + remedy);
      }
      Architecture architecture =
          named.isPresent()
              ? named.get()
              : Architecture.ofMachines(output(program, "-machine", "help"));
      // The kit itself runs only on x86-64, where KVM serves no other architecture.
      boolean kvm = architecture == Architecture.X86 && kvmIsUsable();
      return new InstalledQemu(program, Integer.parseInt(version.group(1)), kvm, architecture);
    } catch (IOException e) {
      String why =
          e.getCause() instanceof TimeoutException
              ? " gives " + e.getMessage()
              : " is missing or not executable";
      throw new StartException(program + why + remedy);
    }
  }

  private static String output(String... command) throws IOException {
    return ProgramRun.of(List.of(command), TIMEOUT).output();
  }

  /// Returns whether this user can run ordinary guests under KVM. The device alone does not show
  /// that: without the processor's support it may belong to PVM, which needs a special guest.
  public static boolean kvmIsUsable() {
    try {
      return Files.isWritable(Path.of("/dev/kvm"))
          && VIRTUALIZATION.matcher(Files.readString(Path.of("/proc/cpuinfo"))).find();
    } catch (IOException _) {
      return false;
    }
  }
}
