package braid.vm.exec;

import braid.port.text.ShellWord;
import braid.vm.Agent;
import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Passes a program's standard streams through files that user-mode Linux mounts from its host. The
/// input is read to its end first, and the output comes when the program has ended.
///
/// @param directory for these files, which only this user may enter
public record HostFiles(Path directory) implements GuestLauncher.Transport {
  private static final Duration FOR_EVER = Duration.ofDays(365);

  @Override
  public int exec(Agent agent, String command, Runnable kill, GuestLauncher.Streams streams)
      throws IOException {
    Path files = Files.createTempDirectory(directory, "exec");
    Files.copy(streams.in(), files.resolve("in"));
    Agent.Result result;
    try {
      result = agent.run(script(ShellWord.of(files), command), FOR_EVER);
    } catch (TestbedException e) {
      kill.run();
      throw e;
    }
    if (Files.notExists(files.resolve("err"))) {
      throw new IOException(result.text());
    }
    Files.copy(files.resolve("out"), streams.out());
    Files.copy(files.resolve("err"), streams.err());
    for (String name : List.of("in", "out", "err", "")) {
      Files.delete(files.resolve(name));
    }
    return result.status();
  }

  private static String script(String directory, String command) {
    return """
      files=$(mktemp -d)
      busybox mount -t hostfs -o %s none $files || exit
      { %s; } <$files/in >$files/out 2>$files/err
      status=$?
      busybox umount -l $files
      exit $status
      """
        .formatted(directory, command);
  }
}
