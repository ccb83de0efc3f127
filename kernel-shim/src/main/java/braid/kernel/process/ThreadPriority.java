package braid.kernel.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// How soon the kernel runs a thread that has become ready.
///
/// A data path sleeps most of the time and has little to do when it is woken, but must do it at
/// once: beside busy threads of equal priority it would wait for their time slices, some
/// milliseconds each. The nice value gives it a larger share, and a short time slice lets it
/// interrupt the thread that runs (Linux 6.12 and later).
///
/// No thread stays in a real-time class: the kernel stops such threads for tens of milliseconds
/// when they have used up their share of a second, as a worker under load would.
public final class ThreadPriority {
  private static final int MOST_URGENT = -20;
  private static final long SLICE_NANOS = 200_000;
  private static final int OTHERS = -10;
  private static final long OTHERS_SLICE_NANOS = 400_000;
  private static final String COLLECTOR = "VM Thread";

  /// On one processor a busy data path above the other threads starves the JIT compilers, and so
  /// stays interpreted and busy. There all threads of the process get the same share.
  private static final boolean ONE_PROCESSOR = Runtime.getRuntime().availableProcessors() == 1;

  private ThreadPriority() {}

  /// Puts the calling thread before others (nice -20). Without the right to do so (CAP_SYS_NICE)
  /// it gets only the short slice, as it does on a machine with one processor.
  ///
  /// @return whether the kernel agreed
  public static boolean raise() {
    int nice = ONE_PROCESSOR ? LinuxThread.nice(LinuxThread.SELF) : MOST_URGENT;
    return raise(LinuxThread.SELF, nice, SLICE_NANOS);
  }

  /// Shortens the waits of all threads that the process has, and of those that they start later.
  ///
  /// Threads of a JVM wait for each other: a collection begins when the last has stopped, and
  /// compilers hold locks that all need. So a data path is as late as the slowest of them. They get
  /// short time slices and a larger share, and the collector is raised like a data path.
  ///
  /// @return whether the kernel agreed to all of it
  public static boolean raiseProcess() {
    boolean agreed = true;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        agreed &= raise(thread);
      }
    } catch (IOException _) {
      return false;
    }
    return agreed;
  }

  private static boolean raise(Path thread) {
    int id = Integer.parseInt(String.valueOf(thread.getFileName()));
    try {
      return Files.readString(thread.resolve("comm")).strip().equals(COLLECTOR)
          ? raise(id, MOST_URGENT, SLICE_NANOS)
          : raise(id, OTHERS, OTHERS_SLICE_NANOS);
    } catch (IOException _) {
      return true; // it has ended
    }
  }

  private static boolean raise(int thread, int nice, long slice) {
    int present = LinuxThread.nice(thread);
    if (present < nice
        || LinuxThread.schedule(thread, nice, slice) == 0
        || LinuxThread.nice(thread, nice) == 0) {
      return true;
    }
    LinuxThread.schedule(thread, present, slice);
    return false;
  }
}
