package braid.tck.program;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// The file that keeps the output of every start of a program, within a size limit. Of a start that
/// prints too much it keeps the beginning and the end. Any thread may call it.
final class ProgramLog {
  /// The most bytes from the beginning of one start.
  static final int HEAD_BYTES = 3 << 20;

  /// The most bytes from its end.
  static final int TAIL_BYTES = 1 << 16;

  /// The most bytes of the file.
  static final long FILE_BYTES = 64 << 20;

  private final Path file;
  private final byte[] tail = new byte[TAIL_BYTES];
  private RecentLines lines = new RecentLines();
  private long fileBytes;
  private long headBytes;
  private long laterBytes;

  /// @param file is appended to
  ProgramLog(Path file) {
    this.file = file;
  }

  /// Begins the output of another start.
  ///
  /// @param heading a line that comes before it, or the empty string
  synchronized void begin(String heading) {
    end();
    lines = new RecentLines();
    headBytes = 0;
    write(heading.isEmpty() ? "" : "\n" + heading + "\n");
  }

  /// Returns the recent lines of the latest start.
  synchronized RecentLines lines() {
    return lines;
  }

  synchronized void append(byte[] bytes, int length) {
    lines.add(bytes, length);
    int head = (int) Math.min(length, HEAD_BYTES - headBytes);
    write(bytes, 0, head);
    headBytes += head;
    for (int i = head; i < length; i++) {
      tail[(int) (laterBytes++ % TAIL_BYTES)] = bytes[i];
    }
  }

  /// Writes the end of an output that has exceeded the limit.
  synchronized void end() {
    int oldest = (int) (laterBytes % TAIL_BYTES);
    if (laterBytes > TAIL_BYTES) {
      write("\n[The kit left out %d bytes of output.]\n".formatted(laterBytes - TAIL_BYTES));
    }
    if (laterBytes >= TAIL_BYTES) {
      write(tail, oldest, TAIL_BYTES - oldest);
    }
    write(tail, 0, oldest);
    laterBytes = 0;
  }

  private void write(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    write(bytes, 0, bytes.length);
  }

  private void write(byte[] bytes, int from, int length) {
    int fitting = (int) Math.min(length, FILE_BYTES - fileBytes);
    if (fitting == 0) {
      return;
    }
    fileBytes += fitting;
    try (OutputStream out = new FileOutputStream(file.toFile(), /* append= */ true)) {
      out.write(bytes, from, fitting);
    } catch (IOException _) {
      // A full disk must not block the program, whose last lines are still quoted.
    }
  }
}
