package braid.vm.exec;

import braid.vm.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// The processes of one command on this machine. They inherit a variable of the environment, by
/// which even those are found whose parent has ended. Thread safe.
///
/// @param variable its name
public record ProcessFamily(String variable) {
  private static final String PREFIX = "VM_COMMAND_";
  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(50);

  /// @throws IllegalArgumentException if [#create] has not made the name
  public ProcessFamily {
    if (!variable.matches(PREFIX + "\\p{XDigit}{32}")) {
      throw new IllegalArgumentException("no command has the variable " + variable);
    }
  }

  /// Returns a family that has no process yet.
  public static ProcessFamily create() {
    return new ProcessFamily(PREFIX + UUID.randomUUID().toString().replace("-", ""));
  }

  /// Returns the command line that runs a command in this family, under the same process id.
  public List<String> enter(List<String> command) {
    return Stream.concat(Stream.of("env", variable + "=1"), command.stream()).toList();
  }

  /// Sends SIGTERM to all, and SIGKILL to those that are left after two seconds. It also works in a
  /// thread that is interrupted.
  ///
  /// @param known members that may not show the variable, because they are new or have dropped it
  public void end(ProcessHandle... known) {
    boolean interrupted = Thread.interrupted();
    try {
      List<ProcessHandle> first = members(List.of(known));
      first.forEach(ProcessHandle::destroy);
      Deadline grace = Deadline.in(GRACE);
      do {
        Deadline.pause(POLL);
      } while (!grace.passed() && !members(first).isEmpty());
      members(first).forEach(ProcessHandle::destroyForcibly);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Parents come first, so that a shell does not go on when its child has ended.
  private List<ProcessHandle> members(List<ProcessHandle> known) {
    Stream<ProcessHandle> marked =
        ProcessHandle.allProcesses()
            .filter(process -> read(process.pid(), "environ").contains(variable + "="));
    return Stream.concat(known.stream(), marked)
        .filter(process -> process.isAlive() && state(process.pid()) != 'Z')
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .distinct()
        .map(process -> new Member(process, depth(process)))
        .sorted(Comparator.comparingInt(Member::depth))
        .map(Member::process)
        .toList();
  }

  private record Member(ProcessHandle process, int depth) {}

  private static int depth(ProcessHandle process) {
    return process.parent().map(parent -> 1 + depth(parent)).orElse(0);
  }

  /// Returns whether a signal such as SIGSTOP has stopped a process.
  static boolean isStopped(long pid) {
    return state(pid) == 'T';
  }

  private static char state(long pid) {
    String stat = read(pid, "stat");
    return stat.isEmpty() ? 'Z' : stat.charAt(stat.lastIndexOf(')') + 2);
  }

  private static String read(long pid, String file) {
    try {
      return Files.readString(Path.of("/proc", "" + pid, file), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      // It has ended, or is another user's.
      return "";
    }
  }
}
