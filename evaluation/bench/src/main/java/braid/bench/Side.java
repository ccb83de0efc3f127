package braid.bench;

import braid.vm.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/// One of the two things compared: the process under test on one processor, and a [Generator] of
/// its own on the other. Idle, without using its processors, until [#measure].
final class Side {
  /// With a smaller share of its processor a poller was disturbed, and the sample is worthless.
  static final double LEAST_SHARE = 0.93;

  private static final Duration FIRST_FRAMES = Duration.ofSeconds(20);

  /// The device, switch or driver under test: started and stopped around each sample.
  interface Subject extends AutoCloseable {
    /// Polls and returns all frames.
    void start();

    /// Sleeps.
    void stop();

    /// Nanoseconds that the polling thread has run.
    long pollerNanos();

    /// Its own figures after the run, as text; may be empty.
    default String note() {
      return "";
    }

    @Override
    void close();
  }

  /// Our device or driver, in a JVM of its own.
  static final class Braid implements Subject {
    private static final Pattern ANSWER = Pattern.compile("(done|note) .*\n");
    private static final int SECONDS = 30;

    private final PeerProcess child;
    private final long poller;

    /// @param line starts a [LoopBackend], an [UplinkBackend] or an [EchoDriver]
    Braid(List<String> line, int cpu) {
      child = PeerProcess.start("braid", line);
      child.await(Pattern.compile("ready\n"), SECONDS);
      poller = child.pin(LoopBackend.WORKER, cpu);
    }

    private String ask(String command) {
      child.say(command);
      return child.await(ANSWER, SECONDS).group().strip();
    }

    @Override
    public void start() {
      ask("start");
    }

    @Override
    public void stop() {
      ask("stop");
    }

    @Override
    public long pollerNanos() {
      return child.runNanos(poller);
    }

    @Override
    public String note() {
      return ask("note").substring(5);
    }

    @Override
    public void close() {
      child.close(PeerProcess.JVM_EXIT_SECONDS);
    }
  }

  /// One sample.
  ///
  /// @param pps    frames that came back to the generator per second
  /// @param share  the smaller share that the two pollers had of their processors
  /// @param lost   frames that never came back
  record Sample(double pps, double share, int lost) {
    boolean valid() {
      return share >= LEAST_SHARE && pps > 0 && lost == 0;
    }
  }

  /// How long a thread had run at a time, both read together.
  private record RunTime(LongSupplier thread, long at, long ran) {
    static RunTime now(LongSupplier thread) {
      while (true) {
        long before = System.nanoTime();
        long ran = thread.getAsLong();
        long at = System.nanoTime();
        if (at - before < 5_000_000) { // else this thread was off the processor in between
          return new RunTime(thread, at, ran);
        }
      }
    }

    double shareSince() {
      RunTime now = now(thread);
      return (double) (now.ran - ran) / (now.at - at);
    }
  }

  private final Subject subject;
  private final Generator generator;

  /// Joins two processes that are connected.
  Side(Subject subject, Generator generator) {
    this.subject = subject;
    this.generator = generator;
    subject.stop();
  }

  Subject subject() {
    return subject;
  }

  /// Lets frames circle for so long, once none is lost any more: a port may drop the first ones.
  ///
  /// @throws IllegalStateException if frames are still lost after [#FIRST_FRAMES]
  Sample warm(FrameLoad load, int millis) {
    Deadline end = Deadline.in(FIRST_FRAMES);
    for (int lost; (lost = measure(load, 0, 50).lost()) != 0; ) {
      if (end.passed()) {
        throw new IllegalStateException(
            "%d frames of %s bytes%s do not come back"
                .formatted(lost, load.bytes(), load.variant()));
      }
    }
    return measure(load, 0, millis);
  }

  /// Lets frames circle, and samples how many come back.
  ///
  /// @param settleMillis before the window
  /// @param windowMillis the window
  Sample measure(FrameLoad load, int settleMillis, int windowMillis) {
    subject.start();
    generator.start(load);
    sleep(settleMillis);
    generator.rxPps();
    RunTime far = RunTime.now(generator::pollerNanos);
    RunTime near = RunTime.now(subject::pollerNanos);
    sleep(windowMillis);
    double pps = generator.rxPps();
    double share = Math.min(far.shareSince(), near.shareSince());
    int lost = generator.stop();
    subject.stop();
    return new Sample(pps, share, lost);
  }

  static void sleep(int millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
