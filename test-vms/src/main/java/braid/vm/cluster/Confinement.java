package braid.vm.cluster;

import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// The mount and PID namespaces in which the programs of one host or client run. They can read this
/// machine's files, write only their own and the results, and see only each other. This stops
/// mistakes; a program that remounts a file system on purpose gets out. Thread safe.
final class Confinement {
  private static final Pattern READY = Pattern.compile("^confined with (.*)$");

  /// Only a child enters a PID namespace. This parent passes signals and the exit status on, which
  /// that of `nsenter` does not. Without a session of its own, `kill 0` would end the caller.
  private static final String PARENT =
      """
      signals='HUP TERM USR1 USR2'
      if [ ! -t 0 ]; then set -- setsid "$@"; signals="$signals INT QUIT"; fi
      exec 3<&0 4>&2 2>/dev/null
      env --default-signal=INT,QUIT setpriv --pdeathsig KILL "$@" <&3 2>&4 3<&- 4>&- &
      trap '' INT QUIT
      for signal in $signals; do trap "again=1; kill -s $signal $!" $signal; done
      exec <&- >&- 3<&- 4>&-
      again=1
      while [ "$again" ]; do again=; wait $!; status=$?; done
      exit $status
      """;

  /// An overlay does not notice that this machine has replaced a file, until a remount empties its
  /// cache.
  private static final String PROGRAM =
      """
      for folder in /tmp /var/tmp /dev/shm; do
        [ ! -w $folder ] || mount -n -o remount layer $folder 2>/dev/null
      done
      exec "$@"
      """;

  private final List<String> entry = new ArrayList<>();

  /// @param place   the words before a command that run it in the computer's other namespaces
  /// @param host    that place has its own /etc, /run and /var/lib
  /// @param results the one folder of this machine that programs can write; a real path
  Confinement(Testbed testbed, String name, List<String> place, boolean host, Path results) {
    List<String> command = new ArrayList<>(place);
    command.addAll(List.of("unshare", "--pid", "--kill-child", "--mount-proc", "--ipc", "--uts"));
    command.addAll(List.of("sh", "-ec", script(), "confine", host ? "host" : "client"));
    command.addAll(List.of(results.toString(), testbed.directory().toString()));
    Child holder = testbed.start(name + "-programs", null, command);
    // The first process of a PID namespace ignores SIGTERM.
    testbed.own(holder.input());
    String path = holder.console().await(READY, Computer.PATIENCE).group(1);
    long first =
        ProcessHandle.of(holder.pid())
            .flatMap(process -> process.children().findFirst())
            .orElseThrow(() -> new TestbedException("the namespaces of " + name + " have ended"))
            .pid();
    entry.addAll(List.of("nsenter", "-t", "" + first, "--no-fork", "-p", "-m", "-n", "-u", "-i"));
    // The traffic program is on the PATH as in a guest, and `reboot` and its kin are hidden.
    GuestFiles files = GuestFiles.here();
    entry.addAll(
        List.of("-w", "env", "PATH=" + files.noPower() + ":" + path + ":" + files.guest()));
    entry.addAll(List.of("TMPDIR=/run/tmp", "BRAID_RESULTS=" + results));
    entry.addAll(List.of("sh", "-c", PARENT, "sh", "sh", "-c", PROGRAM, "sh"));
  }

  /// Returns the command line that runs a program here, as the only child of the started process.
  List<String> enter(List<String> command) {
    List<String> line = new ArrayList<>(entry);
    line.addAll(command);
    return line;
  }

  private static String script() {
    try (InputStream in =
        Objects.requireNonNull(Confinement.class.getResourceAsStream("confine.sh"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new TestbedException("cannot read confine.sh", e);
    }
  }
}
