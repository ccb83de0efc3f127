package braid.vm.memory;

import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// The memory that a JVM has allocated, in bytes, whether or not it is resident. Resident memory
/// also rises when a buffer of fixed size is first used, which would hide a small leak.
///
/// @param heap     the live Java objects
/// @param malloc   what glibc's allocator has given out, also to Java's arenas and to BoringSSL
/// @param mappings the private, writable mappings, without the Java heap, code and metaspace
record Allocations(long heap, long malloc, long mappings) {
  /// Measures them, which pauses the JVM for a full collection.
  static Allocations of(ProcessHandle jvm) throws IOException {
    String report =
        jcmd(jvm, "GC.class_histogram\nSystem.native_heap_info\nVM.metaspace basic scale=1");
    return new Allocations(heap(report), malloc(report), mappings(jvm) - metaspace(report));
  }

  /// The serial collector leaves up to a megabyte of dead objects in place, as fillers.
  private static long heap(String histogram) {
    long fillers =
        Pattern.compile("(\\d+) +\\S*jdk\\.internal\\.vm\\.Filler")
            .matcher(histogram)
            .results()
            .mapToLong(match -> Long.parseLong(match.group(1)))
            .sum();
    return last("(?m)^Total +\\d+ +(\\d+)", histogram) - fillers;
  }

  /// The output of `malloc_info` ends with the totals of all arenas.
  private static long malloc(String xml) {
    return size("current", xml) + size("mmap", xml) - size("fast", xml) - size("rest", xml);
  }

  private static long size(String type, String xml) {
    return last("type=\"" + type + "\"[^>]* size=\"(\\d+)\"", xml);
  }

  /// It grows while the interpreter profiles further methods, also without the compilers.
  private static long metaspace(String report) {
    return last("reserved, +(\\d+) bytes \\([^)]*\\) committed", report);
  }

  /// A heap as small as a node's lies below 4 GiB, and nothing else does.
  private static long mappings(ProcessHandle jvm) throws IOException {
    long sum = 0;
    for (String area : Files.readAllLines(Path.of("/proc", Long.toString(jvm.pid()), "maps"))) {
      String[] words = area.split("[- ]", 3);
      long start = Long.parseUnsignedLong(words[0], 16);
      if (words[2].startsWith("rw-p") && start >>> Integer.SIZE != 0) {
        sum += Long.parseUnsignedLong(words[1], 16) - start;
      }
    }
    return sum;
  }

  private static long last(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(match -> Long.parseLong(match.group(1)))
        .reduce((_, later) -> later)
        .orElseThrow(() -> new TestbedException("jcmd did not report the memory: " + text.strip()));
  }

  private static String jcmd(ProcessHandle jvm, String command) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    ProcessBuilder builder = new ProcessBuilder(jcmd.toString(), Long.toString(jvm.pid()), command);
    try (var output = builder.redirectErrorStream(true).start().inputReader()) {
      return output.readAllAsString();
    }
  }
}
