package braid.control.health;

import braid.port.thread.Threads;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.OperatingSystemMXBean;
import java.util.ArrayList;
import java.util.List;

/// Shortages of the process itself. Any thread.
public final class Resources {
  private static final int NEARLY = 80;
  private static final int HARDLY = 95;
  private static final int HEAP_NEARLY = 90;

  // Each lookup goes through all beans of the platform.
  private static final OperatingSystemMXBean SYSTEM = ManagementFactory.getOperatingSystemMXBean();
  private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans();

  private Resources() {}

  /// How many files the process may have open; [Long#MAX_VALUE] when that is not known.
  public static long filesMax() {
    return SYSTEM instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /// Files, heap and threads.
  public static List<Condition> judge() {
    List<Condition> found = new ArrayList<>();
    if (SYSTEM instanceof UnixOperatingSystemMXBean system) {
      files(openFiles(system), system.getMaxFileDescriptorCount(), found);
    }
    for (MemoryPoolMXBean pool : POOLS) {
      // The use after the last collection.
      MemoryUsage usage = pool.getCollectionUsage();
      if (usage != null && usage.getMax() > 0) {
        heap(pool.getName(), usage.getUsed(), usage.getMax(), found);
      }
    }
    threads(Threads.failures(), found);
    return found;
  }

  /// Since Linux 6.2 the folder's size is the count. The JDK lists it, which each guest makes
  /// slower.
  private static long openFiles(UnixOperatingSystemMXBean system) {
    long size = new File("/proc/self/fd").length();
    return size > 0 ? size : system.getOpenFileDescriptorCount();
  }

  static void files(long open, long most, List<Condition> found) {
    if (most > 0 && open * 100 >= most * NEARLY) {
      found.add(
          Condition.of(
              Kind.FILES,
              "files",
              open * 100 >= most * HARDLY ? Level.FAULT : Level.WARNING,
              open + " files of " + most + " are open: soon no guest or node can connect",
              "Raise the limit ('ulimit -n', LimitNOFILE= of a systemd unit) and start the node"
                  + " again"));
    }
  }

  static void heap(String pool, long used, long most, List<Condition> found) {
    // A full young generation is normal; only the old one counts.
    boolean young = pool.contains("Eden") || pool.contains("Survivor");
    if (!young && used * 100 >= most * HEAP_NEARLY) {
      found.add(
          Condition.of(
              Kind.MEMORY,
              "heap",
              Level.WARNING,
              "the heap holds " + (used >> 20) + " of " + (most >> 20) + " MiB (" + pool + ")",
              "Give the process more (BRAID_JAVA_OPTIONS=-Xmx"
                  + 3 * (most >> 20)
                  + "m), or fewer guests"));
    }
  }

  static void threads(List<Threads.Failure> failures, List<Condition> found) {
    for (Threads.Failure failure : failures) {
      String thread = "thread " + failure.thread();
      String cause = " (" + failure.cause() + ")";
      switch (failure.state()) {
        case ENDED ->
            found.add(
                Condition.of(
                    Kind.THREAD,
                    failure.thread(),
                    Level.FAULT,
                    thread + " has ended, and its work is no longer done" + cause,
                    "Start the node again, and report what its log says"));
        case RESTARTED ->
            found.add(
                Condition.of(
                    Kind.THREAD,
                    failure.thread(),
                    Level.WARNING,
                    thread + " failed " + times(failure.count()) + " and was restarted" + cause,
                    "Report what its log says"));
        case TASK ->
            found.add(
                Condition.of(
                    Kind.THREAD,
                    failure.thread(),
                    Level.WARNING,
                    thread + " failed " + times(failure.count()) + cause,
                    "Report what its log says"));
      }
    }
  }

  private static String times(long count) {
    return count == 1 ? "once" : count + " times";
  }
}
