package braid.tck.hostile;

import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The resources of a process, as the kernel reports them.
///
/// @param rssKib      resident memory, KiB
/// @param descriptors open files
/// @param threads     threads
public record Vitals(long rssKib, long descriptors, long threads) {
  /// Those of a JVM that has just collected all garbage, so that its memory is what it needs.
  ///
  /// The first time starts a thread in it that stays (Attach Listener).
  ///
  /// @throws IOException when it does not
  public static Vitals settled(ProcessHandle jvm) throws IOException {
    String said = jcmd(jvm, "GC.run");
    if (jvm.isAlive() && !said.contains("successfully")) {
      throw new IOException("the JVM did not collect its garbage: " + said.strip());
    }
    return of(jvm.pid());
  }

  /// Lets a JVM compile no further method, so that new code cannot hide a leak or look like one.
  ///
  /// @param directory gets the directive's file; the JVM must see it under the same path
  /// @throws IOException when the JVM does not take the directive
  public static void stopCompilers(ProcessHandle jvm, Path directory) throws IOException {
    Path file = directory.resolve("no-compilation.json").toAbsolutePath();
    Files.writeString(file, "[{match: \"*.*\", Exclude: true}]");
    String said = jcmd(jvm, "Compiler.directives_add \"" + file + "\"");
    if (!said.contains("directives added")) {
      throw new IOException("the JVM did not stop its compilers: " + said.strip());
    }
  }

  private static String jcmd(ProcessHandle jvm, String command) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    List<String> words = List.of(jcmd.toString(), Long.toString(jvm.pid()), command);
    ProgramRun run = ProgramRun.of(words, Duration.ofMinutes(1));
    return run.output() + run.errors();
  }

  /// The present values.
  ///
  /// @throws UncheckedIOException when there is no such process any more
  static Vitals of(long pid) {
    Path process = Path.of("/proc", Long.toString(pid));
    try (Stream<Path> open = Files.list(process.resolve("fd"))) {
      long descriptors = open.count();
      long rss = 0;
      long threads = 0;
      for (String line : Files.readAllLines(process.resolve("status"))) {
        if (line.startsWith("VmRSS:")) {
          rss = number(line);
        } else if (line.startsWith("Threads:")) {
          threads = number(line);
        }
      }
      return new Vitals(rss, descriptors, threads);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// What a node's JVM has allocated outside of its heap and is resident, KiB: no files, and no
  /// memory of guests. A heap as small as a node's lies below 4 GiB, and nothing else does.
  ///
  /// @throws IOException when there is no such process any more
  public static long nativeKib(ProcessHandle jvm) throws IOException {
    return anonymousKib(
        jvm, area -> Long.parseUnsignedLong(area, 0, area.indexOf('-'), 16) >>> Integer.SIZE != 0);
  }

  /// The part of [#nativeKib] that is compiled code. It grows for as long as methods become warm.
  ///
  /// @throws IOException when there is no such process any more
  public static long compiledKib(ProcessHandle jvm) throws IOException {
    return anonymousKib(jvm, area -> area.contains(" rwxp "));
  }

  /// @param wanted gets the first line of each area in `smaps`
  private static long anonymousKib(ProcessHandle jvm, Predicate<String> wanted) throws IOException {
    long sum = 0;
    boolean counts = false;
    for (String line : Files.readAllLines(Path.of("/proc", Long.toString(jvm.pid()), "smaps"))) {
      if (!Character.isUpperCase(line.charAt(0))) {
        counts = wanted.test(line);
      } else if (counts && line.startsWith("Anonymous:")) {
        sum += number(line);
      }
    }
    return sum;
  }

  private static long number(String line) {
    return Long.parseLong(line.replaceAll("[^0-9]", ""));
  }

  @Override
  public String toString() {
    return "%.1f MiB, %d descriptors, %d threads".formatted(rssKib / 1024.0, descriptors, threads);
  }
}
