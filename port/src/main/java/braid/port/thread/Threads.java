package braid.port.thread;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the threads of a node and of its commands begin, so that none ends unnoticed: what a
/// thread throws is logged, counted, and shown by [#failures] until a thread of that name runs
/// again.
///
/// | started by | a Throwable |
/// |---|---|
/// | [#restarting] | begins its work again, after a pause that grows to [#PAUSE_MAX] |
/// | [#daemon], [#factory] | ends it |
/// | [#task], [#tasks] | ends it; only its one task is lost |
///
/// So is an `OutOfMemoryError`, as soon as there is memory again.
///
/// Any thread.
public final class Threads {
  /// Longest pause before work that failed begins again.
  static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);
  private static final Duration PAUSE_MIN = Duration.ofMillis(20);
  private static final int NAMES_MAX = 256;
  private static final int TRIES = 100;
  private static final String FURTHER = "further threads";

  /// What a thread threw.
  ///
  /// @param thread its name
  /// @param cause  the last Throwable, in words
  /// @param count  how many came from threads of this name
  /// @param state  what became of it
  public record Failure(String thread, String cause, long count, State state) {}

  /// What became of a thread that threw.
  public enum State {
    /// It has ended, and its work is no longer done.
    ENDED,
    /// It works again.
    RESTARTED,
    /// It had one task, which was not finished.
    TASK
  }

  private static final Map<String, Failure> FAILURES = new ConcurrentHashMap<>();

  private Threads() {}

  /// A daemon thread that has not started.
  public static Thread daemon(String name, Runnable work) {
    return Thread.ofPlatform().daemon().name(name).unstarted(() -> once(name, work, State.ENDED));
  }

  /// A daemon thread that has not started, whose work begins again when it throws. The work must be
  /// able to: it returns when its owner has closed it, and goes on otherwise. An interrupt during
  /// the pause ends it.
  public static Thread restarting(String name, Runnable work) {
    return Thread.ofPlatform().daemon().name(name).unstarted(() -> again(name, work));
  }

  /// A virtual thread that does one thing, started.
  public static Thread task(String name, Runnable work) {
    return Thread.ofVirtual().name(name).start(() -> once(name, work, State.TASK));
  }

  /// Daemon threads of one name for an executor. The executor reports what a task throws.
  public static ThreadFactory factory(String name) {
    return work -> daemon(name, work);
  }

  /// Virtual threads of one name for an executor of one thing each.
  public static ThreadFactory tasks(String name) {
    return work -> Thread.ofVirtual().name(name).unstarted(() -> once(name, work, State.TASK));
  }

  /// The same for a thread that a library makes.
  public static Runnable watched(Runnable work) {
    return () -> once(Thread.currentThread().getName(), work, State.ENDED);
  }

  /// From now on also reports what the threads of libraries and of the JDK throw.
  public static void catchOthers() {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> tell(thread.getName(), failure, State.TASK));
  }

  /// What threads threw, by name.
  public static List<Failure> failures() {
    return List.copyOf(FAILURES.values());
  }

  /// Reports what a thread of an executor has caught, and goes on.
  public static void caught(Throwable failure) {
    tell(Thread.currentThread().getName(), failure, State.RESTARTED);
  }

  private static void once(String name, Runnable work, State then) {
    FAILURES.computeIfPresent(
        name, (_, failure) -> failure.state == State.ENDED ? restarted(failure) : failure);
    try {
      work.run();
    } catch (Throwable failure) {
      tell(name, failure, then);
    }
  }

  private static Failure restarted(Failure failure) {
    return new Failure(failure.thread, failure.cause, failure.count, State.RESTARTED);
  }

  private static void again(String name, Runnable work) {
    Duration pause = PAUSE_MIN;
    while (true) {
      try {
        work.run();
        return;
      } catch (Throwable failure) {
        tell(name, failure, State.RESTARTED);
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return;
      }
      Duration doubled = pause.multipliedBy(2);
      pause = doubled.compareTo(PAUSE_MAX) < 0 ? doubled : PAUSE_MAX;
    }
  }

  /// Without memory even this fails; what the thread held will soon be free.
  private static void tell(String name, Throwable failure, State state) {
    for (int i = 0; i < TRIES; i++) {
      try {
        write(name, failure, state);
        return;
      } catch (VirtualMachineError _) {
        try {
          Thread.sleep(PAUSE_MIN);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }
  }

  private static void write(String name, Throwable failure, State state) {
    String key = FAILURES.containsKey(name) || FAILURES.size() < NAMES_MAX ? name : FURTHER;
    FAILURES.merge(
        key,
        new Failure(key, String.valueOf(failure), 1, state),
        (before, now) -> new Failure(key, now.cause, before.count + 1, now.state));
    String what =
        switch (state) {
          case ENDED -> " has ended";
          case RESTARTED -> " failed and begins again";
          case TASK -> " failed";
        };
    LOG.error("thread " + name + what + ": " + failure, failure);
  }
}
