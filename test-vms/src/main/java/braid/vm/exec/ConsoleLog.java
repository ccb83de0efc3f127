package braid.vm.exec;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the end of the file that gets a guest's console. Thread safe.
public final class ConsoleLog {
  private static final int RECENT_BYTES = 32 * 1024;
  private static final Pattern PANIC = Pattern.compile("Kernel panic - not syncing.*(?=\\R)");
  private static final Pattern ESCAPE =
      Pattern.compile("\\e(\\[[0-?]*[ -/]*[@-~]|][^\\a\\e\\n]*\\a?|.)");

  private final Path file;
  private volatile long skipped;

  /// @param file need not exist yet
  public ConsoleLog(Path file) {
    this.file = file;
  }

  /// Forgets all that the console has shown so far.
  public void skip() {
    skipped = size();
  }

  /// Returns the last 32 KiB. It has no escape sequences, because an error shows this text on the
  /// user's terminal, which the guest must not clear or query.
  public String recent() {
    long size = size();
    if (size <= skipped) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(skipped, size - RECENT_BYTES));
      String text = new String(in.readNBytes(RECENT_BYTES), StandardCharsets.UTF_8);
      return ESCAPE.matcher(text).replaceAll("");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  /// Returns the line with which Linux has recently panicked, or null.
  public @Nullable String panic() {
    Matcher panic = PANIC.matcher(recent());
    return panic.find() ? panic.group().strip() : null;
  }

  private long size() {
    return file.toFile().length();
  }
}
