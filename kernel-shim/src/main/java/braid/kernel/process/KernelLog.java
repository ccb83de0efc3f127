package braid.kernel.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import braid.port.Clock;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The messages that the kernel logs after this was opened.
///
/// Older messages are told apart by their position in the log. Their time stamps come from the
/// scheduler's clock, which no program can read, and which drifts from the uptime.
///
/// **Thread**: one at a time.
public final class KernelLog implements AutoCloseable {
  /// The kernel refuses a read that has no room for the whole record.
  private static final int RECORD_BYTES = 8192;

  private final Fd device;
  private final MemorySegment record = Arena.ofAuto().allocate(RECORD_BYTES);

  /// Takes over a descriptor that gives one record for each read, and skips those that wait.
  KernelLog(Fd device) {
    this.device = device;
    try {
      device.nonBlocking();
      while (next() != null) {}
    } catch (LinuxException e) {
      device.close();
      throw e;
    }
  }

  /// Opens the log at its end.
  ///
  /// @throws LinuxException when this user may not read it
  public static KernelLog open() {
    return new KernelLog(Fd.open(Path.of("/dev/kmsg")));
  }

  /// Waits for the next message that contains `text`. All that is logged by the end of `limit` is
  /// read, however long that takes.
  ///
  /// @return the message without its prefix; empty if none came
  /// @throws LinuxException when the log cannot be read
  public Optional<String> await(String text, Duration limit) {
    long start = Clock.SYSTEM.nanos();
    while (true) {
      long millis = limit.minusNanos(Clock.SYSTEM.nanos() - start).toMillis();
      for (String message = next(); message != null; message = next()) {
        if (message.contains(text)) {
          return Optional.of(message);
        }
      }
      if (millis <= 0) {
        return Optional.empty();
      }
      Poll.readable(device, Math.clamp(millis, 1, Integer.MAX_VALUE));
    }
  }

  /// The next message, or null at the end. A record is `level,number,micros,flags;message`, with
  /// properties on further lines.
  private @Nullable String next() {
    long bytes;
    do {
      bytes = Linux.read(device, record.address(), RECORD_BYTES);
      // After EPIPE, records were overwritten, and the next read has the oldest that is left.
    } while (bytes == -Sys.EPIPE() || bytes == -Sys.EINTR());
    if (bytes == 0 || bytes == -Sys.EAGAIN()) {
      return null;
    }
    Linux.check(bytes, "read", "read the kernel's log");
    String all = new String(record.asSlice(0, bytes).toArray(ValueLayout.JAVA_BYTE), UTF_8);
    return all.substring(all.indexOf(';') + 1).lines().findFirst().orElse("");
  }

  @Override
  public void close() {
    device.close();
  }
}
