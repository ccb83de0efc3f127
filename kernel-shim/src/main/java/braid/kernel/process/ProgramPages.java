package braid.kernel.process;

import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Keeps the kernel from dropping the pages of the JVM, its libraries and its class archive.
///
/// When memory runs out, a process that wakes often reads its code from the disk again and again.
/// The kernel takes each page that it drops again for progress, so the machine thrashes for minutes
/// before the program at fault is killed.
///
/// **Thread**: any except a worker.
public final class ProgramPages {

  /// A readable, private mapping of a file, in proc_pid_maps(5).
  private static final Pattern PROGRAM_FILE =
      Pattern.compile("(?m)^(\\p{XDigit}+)-(\\p{XDigit}+) r..p \\S+ \\S+ \\d+ +/");

  private ProgramPages() {}

  /// Locks each page of the files that are mapped now from its first use on, until the process
  /// ends.
  ///
  /// @return false if some stay unlocked, as without CAP_IPC_LOCK or a high enough RLIMIT_MEMLOCK
  public static boolean lock() {
    try {
      String maps = Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
      return PROGRAM_FILE.matcher(maps).results().allMatch(ProgramPages::lock);
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean lock(MatchResult mapping) {
    long start = Long.parseUnsignedLong(mapping.group(1), 16);
    return Linux.mlock2(
            start, Long.parseUnsignedLong(mapping.group(2), 16) - start, Sys.MLOCK_ONFAULT())
        == 0;
  }
}
