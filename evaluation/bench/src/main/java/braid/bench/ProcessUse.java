package braid.bench;

import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The resources of a process, as the kernel counts them.
///
/// @param pid of the process
record ProcessUse(long pid) {
  private static final double KIBIBYTES_PER_MEBIBYTE = 1024;
  private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  /// User and system time of all threads; ticks are 10 ms on every Linux that Java runs on.
  long processorMillis() throws IOException {
    String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return 10 * (Long.parseLong(fields[11]) + Long.parseLong(fields[12]));
  }

  /// How long each worker of a node has run, by its thread's name.
  Map<String, Long> workerNanos() throws IOException {
    Map<String, Long> workers = new TreeMap<>();
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid + "/task"))) {
      for (Path task : tasks.toList()) {
        try {
          String name = Files.readString(task.resolve("comm")).strip();
          if (name.matches("braid(-[0-9]+)?")) {
            workers.put(
                name, Long.valueOf(Files.readString(task.resolve("schedstat")).split(" ", 2)[0]));
          }
        } catch (IOException _) {
          // Another thread has ended.
        }
      }
    }
    return workers;
  }

  /// All of its memory, MiB.
  double residentMebibytes() throws IOException {
    return status("VmRSS");
  }

  /// The memory of a JVM without what it shares with others, as guests' memory is, and without what
  /// it has freed, which would be used again unseen: MiB. A compiler's memory is freed only up to
  /// five seconds after its work.
  double ownMebibytes() throws IOException {
    jcmd("System.trim_native_heap");
    return status("RssAnon") + status("RssFile");
  }

  /// The live objects of a JVM, KiB. It causes a full collection.
  double heapKibibytes() {
    String histogram = jcmd("GC.class_histogram");
    Matcher total = HISTOGRAM_TOTAL.matcher(histogram);
    if (!total.find()) {
      throw new IllegalStateException("no class histogram of process " + pid + ":\n" + histogram);
    }
    return Long.parseLong(total.group(1)) / 1024.0;
  }

  private String jcmd(String command) {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    return Testbed.run(List.of(jcmd.toString(), Long.toString(pid), command));
  }

  private double status(String name) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
      if (line.startsWith(name + ":")) {
        return Long.parseLong(line.replaceAll("\\D", "")) / KIBIBYTES_PER_MEBIBYTE;
      }
    }
    throw new IllegalStateException("no " + name + " of process " + pid);
  }
}
