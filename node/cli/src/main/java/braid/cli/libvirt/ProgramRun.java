package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.FAILED;

import braid.control.RefusedException;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// What a program has printed. Its messages are in English, whatever the user's locale is.
record ProgramRun(int status, String output, String errors) {
  private static final int TIMEOUT_SECONDS = 120;

  /// Runs a program to its end, without a shell.
  ///
  /// @param inputs each becomes a temporary file that only this user can read, and a last argument
  static ProgramRun of(List<String> command, String... inputs) {
    List<Path> files = new ArrayList<>();
    try {
      List<String> words = new ArrayList<>(command);
      for (String input : inputs) {
        words.add(Files.writeString(temporary(files), input).toString());
      }
      Path output = temporary(files);
      Path errors = temporary(files);
      ProcessBuilder builder =
          new ProcessBuilder(words).redirectOutput(output.toFile()).redirectError(errors.toFile());
      builder.environment().put("LC_ALL", "C");
      // virsh would write its debug messages among the XML.
      builder.environment().remove("VIRSH_DEBUG");
      Process process = builder.start();
      process.getOutputStream().close();
      if (process
          .onExit()
          .completeOnTimeout(process, TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join()
          .isAlive()) {
        process.destroyForcibly();
        return new ProgramRun(-1, "", "no answer in " + TIMEOUT_SECONDS + " s");
      }
      return new ProgramRun(
          process.exitValue(),
          Files.readString(output),
          new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).strip());
    } catch (IOException e) {
      throw new RefusedException(
          FAILED,
          command.getFirst() + " cannot be run: " + Failures.words(e),
          "Check that it is installed. Without libvirt, use 'braid guest-config'.");
    } finally {
      files.forEach(file -> file.toFile().delete());
    }
  }

  private static Path temporary(List<Path> files) throws IOException {
    files.add(Files.createTempFile("braid-", ""));
    return files.getLast();
  }
}
