package braid.tck.program;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A QEMU on this machine.
///
/// @param program      its path, or its name on the PATH
/// @param majorVersion such as 10
/// @param kvm          whether this user can use KVM
public record InstalledQemu(String program, int majorVersion, boolean kvm) {
  private static final Pattern VERSION = Pattern.compile("QEMU emulator version (\\d{1,4})");
  private static final Pattern VIRTUALIZATION = Pattern.compile("\\b(vmx|svm)\\b");
  private static final int VERSION_SECONDS = 30;

  /// Asks the program for its version.
  ///
  /// @throws StartException if it is missing, or is not QEMU
  public static InstalledQemu find(String program) {
    String remedy = ". Install QEMU (in Debian, qemu-system-x86), or name it with --qemu";
    try {
      Process process = new ProcessBuilder(program, "--version").redirectErrorStream(true).start();
      process.onExit().completeOnTimeout(process, VERSION_SECONDS, TimeUnit.SECONDS).join();
      byte[] output = process.getInputStream().readNBytes(process.getInputStream().available());
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      Matcher version = VERSION.matcher(new String(output, StandardCharsets.UTF_8));
      if (!version.find()) {
        throw new StartException("'" + program + " --version' names no version of QEMU" + remedy);
      }
      return new InstalledQemu(program, Integer.parseInt(version.group(1)), kvmIsUsable());
    } catch (IOException _) {
      throw new StartException(program + " is missing or not executable" + remedy);
    }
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
