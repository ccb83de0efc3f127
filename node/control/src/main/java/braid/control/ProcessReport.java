package braid.control;

import static braid.control.RefusedException.Kind.FAILED;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;

/// What only the process itself knows, for a bug report: where each of its threads is, and a
/// recording of what it does (JDK Flight Recorder). The files are deleted on closing.
///
/// One thread.
final class ProcessReport implements AutoCloseable {
  /// Of a recording; ten seconds of a busy node take a hundredth of it.
  private static final long BYTES_MAX = 64 << 20;

  private static final long LOOK_AGAIN_MILLIS = 100;
  private static final String THREADS = "threads.txt";
  private static final String RECORDING = "recording.jfr";

  /// The settings of the events that are recorded, which have only numbers and names of code and
  /// threads. Others have the environment, properties, and the arguments of this and of all other
  /// processes, and a later JDK may add more of that kind.
  private static final Pattern EVENTS =
      Pattern.compile(
          """
          jdk\\.( ExecutionSample | NativeMethodSample | ObjectAllocationSample
            | Thread(Start|End|Sleep|Park|CPULoad|ContextSwitchRate|AllocationStatistics)
            | JavaMonitor(Enter|Wait) | JavaThreadStatistics | Safepoint\\w+ | ExecuteVMOperation
            | \\w*GarbageCollection | GC(PhasePause\\w*|HeapSummary|\\w*Configuration) | MetaspaceSummary
            | Compilation | CompilerStatistics | Deoptimization | CodeCache(Statistics|Full)
            | CPULoad | Container(CPUUsage|CPUThrottling|MemoryUsage) | PhysicalMemory
            | ResidentSetSize | DirectBufferStatistics | ExceptionStatistics | DataLoss
          )\\#.*
          """,
          Pattern.COMMENTS);

  private final Path folder;

  /// Makes the directory for the files.
  ProcessReport() throws IOException {
    this.folder = Files.createTempDirectory("braid-report-");
  }

  /// The stacks of all threads, as text.
  Path threads() throws IOException {
    Path file = folder.resolve(THREADS).toAbsolutePath();
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpThreads(file.toString(), ThreadDumpFormat.TEXT_PLAIN);
    return file;
  }

  /// Records for so long, or until `stopped`.
  Path recording(Duration time, BooleanSupplier stopped) throws IOException, InterruptedException {
    Path file = folder.resolve(RECORDING);
    try (Recording recording = new Recording(settings())) {
      recording.setMaxSize(BYTES_MAX);
      recording.start();
      for (long left = time.toMillis(); left > 0 && !stopped.getAsBoolean(); ) {
        long step = Math.min(left, LOOK_AGAIN_MILLIS);
        TimeUnit.MILLISECONDS.sleep(step);
        left -= step;
      }
      recording.stop();
      recording.dump(file);
      return file;
    } catch (ParseException e) {
      throw new RefusedException(
          FAILED, "this Java runtime has no settings for recordings", "Take the packaged one.");
    }
  }

  private static Map<String, String> settings() throws IOException, ParseException {
    Map<String, String> settings =
        new HashMap<>(Configuration.getConfiguration("default").getSettings());
    settings.keySet().removeIf(key -> !EVENTS.matcher(key).matches());
    return settings;
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(folder.resolve(THREADS));
    Files.deleteIfExists(folder.resolve(RECORDING));
    Files.deleteIfExists(folder);
  }
}
