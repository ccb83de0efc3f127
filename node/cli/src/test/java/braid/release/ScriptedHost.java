package braid.release;

import braid.cli.BraidJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a shell script on a host of its own: a network and a `/run` that nobody else has,
/// and processes that all end with the script.
final class ScriptedHost {
  private static final int PATIENCE_MINUTES = 3;

  private static final String PREAMBLE =
      """
      mount -t tmpfs tmpfs /run
      mount -t sysfs sysfs /sys
      mkdir /run/braid
      ip link set lo up
      program=("$@")
      braid() { "${program[@]}" "$@"; }
      start_node() {
        braid node --config "$1" > >(tee /run/node.log) 2>&1 &
        until grep -qs 'node alpha: ready' /run/node.log; do kill -0 $!; sleep 0.1; done
      }
      """;

  private ScriptedHost() {}

  /// Runs a script, in which `braid` is the build on the class path, and `start_node FILE` returns
  /// when the node alpha is ready.
  ///
  /// @param folder its working directory
  /// @throws AssertionError with all that was printed, when a command fails
  static void run(Path folder, String script) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("unshare", "--net", "--mount", "--pid", "--kill-child", "--mount-proc"));
    command.addAll(List.of("bash", "-ec", PREAMBLE + script, "-"));
    command.addAll(BraidJvm.command(List.of()));
    Path log = Files.createTempFile("braid-host", ".log");
    Process shell =
        new ProcessBuilder(command)
            .directory(Files.createDirectories(folder).toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      if (!shell.waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES) || shell.exitValue() != 0) {
        throw new AssertionError("the script failed:\n" + script + Files.readString(log));
      }
    } finally {
      shell.destroyForcibly();
      Files.delete(log);
    }
  }
}
