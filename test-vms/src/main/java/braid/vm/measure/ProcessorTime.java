package braid.vm.measure;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/// What two runs must have in common before their times are compared: how much of the processors'
/// time the machine's host kept (steal), and whether idle processors halt.
///
/// @param all    ticks of all processors at the beginning
/// @param stolen those that the host kept
public record ProcessorTime(long all, long stolen) {
  /// The columns of proc_stat(5) up to steal; the later ones are part of these.
  private static final int COLUMNS = 8;

  /// Begins to count.
  public static ProcessorTime fromNow() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param line the first of /proc/stat
  static ProcessorTime parse(String line) {
    long[] ticks =
        Arrays.stream(line.split(" +")).skip(1).limit(COLUMNS).mapToLong(Long::parseLong).toArray();
    return new ProcessorTime(Arrays.stream(ticks).sum(), ticks[COLUMNS - 1]);
  }

  /// The host's share until `later`, percent.
  double stolenUntil(ProcessorTime later) {
    return 100.0 * (later.stolen - stolen) / Math.max(1, later.all - all);
  }

  /// Both, until now, for a report.
  public String text() {
    return String.format(
        Locale.ROOT,
        "idle processors %s; the host kept %.1f %% of the processors' time (steal)",
        polling() ? "polled" : "could halt",
        stolenUntil(fromNow()));
  }

  /// Some process has asked the kernel for wake-ups without delay.
  private static boolean polling() {
    try (InputStream limit = Files.newInputStream(Path.of("/dev/cpu_dma_latency"))) {
      byte[] micros = limit.readNBytes(Integer.BYTES);
      return ByteBuffer.wrap(micros).order(ByteOrder.nativeOrder()).getInt() == 0;
    } catch (IOException _) {
      return false;
    }
  }
}
