package braid.vm.interactive;

import braid.vm.Deadline;
import braid.vm.Testbed;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Tells the user what a session does. During a wait it says every ten seconds what it waits for.
/// Thread safe.
final class Progress implements AutoCloseable {
  private static final Duration QUIET = Duration.ofSeconds(10);

  private final PrintStream out;
  private final long began = System.nanoTime();
  private Deadline next = Deadline.in(QUIET);
  private @Nullable String activity;
  private boolean repeats;
  private boolean said;
  private volatile boolean closed;

  Progress(PrintStream out) {
    this.out = out;
    Runnable reminder =
        () -> {
          for (; !closed; Deadline.pause(Duration.ofMillis(200))) {
            remind();
          }
        };
    Thread.ofPlatform().daemon().name("progress").start(reminder);
  }

  private synchronized void remind() {
    if (activity != null && next.passed() && (repeats || !said)) {
      said = true;
      say("Still waiting: " + activity);
    }
  }

  /// Prints a sentence in one write, so that the guest's output cannot tear the line.
  synchronized void say(String sentence) {
    next = Deadline.in(QUIET);
    if (!closed && !Testbed.isInterrupted()) {
      double seconds = (System.nanoTime() - began) / 1e9;
      out.print(String.format(Locale.ROOT, "[vm %5.1f s] %s%n", seconds, sentence));
    }
  }

  /// Prints a sentence, and repeats it until the next step or [#done].
  synchronized void step(String sentence) {
    say(sentence);
    waitFor(sentence, true);
  }

  /// Names what goes on now, to be printed if it takes long.
  ///
  /// @param repeated false prints it only once, for a user who may be typing on the console
  synchronized void waitFor(String sentence, boolean repeated) {
    said &= sentence.equals(activity);
    activity = sentence;
    repeats = repeated;
  }

  /// Ends the wait.
  synchronized void done() {
    activity = null;
  }

  /// Nothing is printed after this.
  @Override
  public void close() {
    closed = true;
  }
}
