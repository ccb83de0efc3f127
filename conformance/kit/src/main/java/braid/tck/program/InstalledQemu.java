package braid.tck.program;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
  private static final int VERSION_SECONDS = 30;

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
    } catch (IOException _) {
      throw new StartException(program + " is missing or not executable" + remedy);
    }
  }

  private static String output(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.onExit().completeOnTimeout(process, VERSION_SECONDS, TimeUnit.SECONDS).join();
    byte[] output = process.getInputStream().readNBytes(process.getInputStream().available());
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    return new String(output, StandardCharsets.UTF_8);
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
