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
/// Real-time classes are not used: the kernel stops their threads for tens of milliseconds when
/// they have used up their share of a second, as a worker under load would.
public final class ThreadPriority {
  private static final int MOST_URGENT = -20;
  private static final long SLICE_NANOS = 200_000;
  private static final String COLLECTOR = "VM Thread";

  private ThreadPriority() {}

  /// Puts the calling thread before others (nice -20). Without the right to do so (CAP_SYS_NICE)
  /// nothing changes.
  ///
  /// @return whether the kernel agreed
  public static boolean raise() {
    return raise(LinuxThread.SELF);
  }

  /// The same for the JVM's thread that collects garbage. All other threads stand still while it
  /// works, and so while it waits for a processor.
  ///
  /// @return whether there is one, and the kernel agreed
  public static boolean raiseCollector() {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        // It is among the first, before any that may end meanwhile.
        if (Files.readString(thread.resolve("comm")).strip().equals(COLLECTOR)) {
          return raise(Integer.parseInt(String.valueOf(thread.getFileName())));
        }
      }
      return false;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean raise(int thread) {
    return LinuxThread.schedule(thread, MOST_URGENT, SLICE_NANOS) == 0
        || LinuxThread.nice(thread, MOST_URGENT) == 0;
  }
}
