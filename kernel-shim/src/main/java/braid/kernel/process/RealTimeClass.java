package braid.kernel.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import braid.kernel.jextract.Sys;
import braid.kernel.sys.CFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Runs short actions at the lowest priority of SCHED_FIFO, so that no ordinary thread preempts
/// them. The thread keeps its nice value and its time slice. See sched(7).
///
/// **Thread**: any; each method concerns the calling one.
public final class RealTimeClass {
  private static final int SCHED_OTHER = Sys.SCHED_NORMAL();

  private static final int SELF = 0;
  private static final CFunction GET = CFunction.of("sched_getscheduler");
  private static final CFunction SET = CFunction.of("sched_setscheduler");
  private static final CFunction LIMIT = CFunction.of("getrlimit");

  // Each is a struct sched_param.
  private static final long NO_PRIORITY = Arena.global().allocateFrom(JAVA_INT, 0).address();
  private static final long LOWEST_PRIORITY = Arena.global().allocateFrom(JAVA_INT, 1).address();

  private RealTimeClass() {}

  /// Whether [#run] works and does no harm. It needs CAP_SYS_NICE or RLIMIT_RTPRIO. It would undo a
  /// class that the operator has chosen. And the kernel adds up all actions against RLIMIT_RTTIME,
  /// so it would kill a process that has such a limit.
  public static boolean usable() {
    return GET.asInt(SELF, 0, 0) == SCHED_OTHER && timeUnlimited() && run(() -> {});
  }

  private static boolean timeUnlimited() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment limits = arena.allocate(JAVA_LONG, 2);
      return LIMIT.asInt(Sys.RLIMIT_RTTIME(), limits.address(), 0) == 0
          && limits.get(JAVA_LONG, 0) == Sys.RLIM_INFINITY();
    }
  }

  /// Runs an action that does not wait, if [#usable] was true. This allocates nothing.
  ///
  /// @return false if the kernel refused, and the action ran in the usual class
  public static boolean run(Runnable action) {
    boolean entered = SET.asInt(SELF, Sys.SCHED_FIFO(), LOWEST_PRIORITY) == 0;
    try {
      action.run();
    } finally {
      if (entered) {
        SET.asInt(SELF, SCHED_OTHER, NO_PRIORITY);
      }
    }
    return entered;
  }
}
