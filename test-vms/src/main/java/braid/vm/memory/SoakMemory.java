package braid.vm.memory;

import braid.tck.hostile.MemoryTrend;
import braid.tck.hostile.Vitals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Samples the memory of a node during a soak, and judges it.
///
/// Its resident memory may grow only as far as a [MemoryTrend] allows. Once the compilers are
/// stopped, that limit is lower, and what the node allocates must not grow with the faults
/// ([Leaks]). Each of these judgements needs twelve samples.
public final class SoakMemory {
  /// How much native memory may grow once the compilers have stopped.
  private static final int LEVEL_KIB = 4 * 1024;

  private final ProcessHandle node;
  private final MemoryTrend resident = new MemoryTrend("resident");
  private final MemoryTrend nativeMemory = new MemoryTrend("native");
  private final MemoryTrend code = new MemoryTrend("compiled code in native");
  private final MemoryTrend level = new MemoryTrend("the last third's native", LEVEL_KIB);
  private final Leaks leaks = new Leaks();
  private boolean compiling = true;

  /// Takes no sample yet.
  ///
  /// @param node a JVM with the serial collector, on glibc
  public SoakMemory(ProcessHandle node) {
    this.node = node;
  }

  /// Returns whether the node still compiles.
  public boolean compiling() {
    return compiling;
  }

  /// Lets the node compile no further method.
  ///
  /// @param directory gets a file, which the node must see under the same path
  public void stopCompilers(Path directory) throws IOException {
    Vitals.stopCompilers(node, directory);
    compiling = false;
  }

  /// Takes a sample, which pauses the node for one or two full collections.
  ///
  /// @param faults how many have begun so far
  public Vitals sample(int faults) throws IOException {
    Vitals now = Vitals.settled(node);
    long nativeKib = Vitals.nativeKib(node);
    resident.add(now.rssKib());
    nativeMemory.add(nativeKib);
    code.add(Vitals.compiledKib(node));
    if (!compiling) {
      level.add(nativeKib);
      if (faults > 0) {
        leaks.add(faults, Allocations.of(node));
      }
    }
    return now;
  }

  /// Returns what is wrong, or an empty list.
  public List<String> findings() {
    List<String> wrong = new ArrayList<>(leaks.findings());
    if (resident.grows() || nativeMemory.grows() || level.grows()) {
      wrong.add("the memory of the guest's node grows");
    }
    return wrong;
  }

  /// Returns the figures for people, in several lines.
  public String text() {
    return String.join(
        "\n", resident.text(), nativeMemory.text(), code.text(), level.text(), leaks.text());
  }
}
