package braid.vm.demo;

import braid.vm.Deadline;
import braid.vm.TestbedException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Follows the failovers that a guest logs, and prints them on a timeline in their true order with
/// the demo's own steps. One thread.
final class FailoverLog {
  private static final Duration WAIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(5);
  private static final Pattern CHANGE = Pattern.compile("ssi0: (\\S+) -> (\\S+) .*");
  private static final Pattern SILENCE = Pattern.compile("silence ([0-9.]+) ms");
  private static final int LINES_IN_ERROR = 20;

  private final Timeline timeline;
  private final Supplier<List<String>> log;
  private int linesRead;
  private int changes;
  private double silenceMillis;
  private String active = "none";

  /// @param log gives all lines that the guest has logged so far
  FailoverLog(Timeline timeline, Supplier<List<String>> log) {
    this.timeline = timeline;
    this.log = log;
  }

  /// Prints a step of the demo after the failovers that were logged before it. Otherwise an earlier
  /// fail-back would seem to follow the fault.
  void say(String who, String what) {
    read();
    timeline.say(who, what);
  }

  /// The member in use, or `none`.
  String active() {
    read();
    return active;
  }

  /// The number of failovers so far.
  int changes() {
    read();
    return changes;
  }

  /// The silence before the last failover that was read; 0 if the loss was reported.
  double silenceMillis() {
    return silenceMillis;
  }

  /// The silence before the first failover in a piece of a log; 0 if the loss was reported.
  static double silenceMillis(String logged) {
    Matcher silence = SILENCE.matcher(logged);
    return silence.find() ? Double.parseDouble(silence.group(1)) : 0;
  }

  /// Waits, and prints failovers meanwhile.
  void pause(Duration time) {
    for (Deadline end = Deadline.in(time); !end.passed(); read()) {
      Deadline.pause(POLL);
    }
  }

  /// Waits until the guest uses one of `members`.
  ///
  /// @return that member
  /// @throws TestbedException after three minutes, with the end of the guest's log
  String await(String... members) {
    Deadline deadline = Deadline.in(WAIT);
    while (!List.of(members).contains(active())) {
      if (deadline.passed()) {
        List<String> lines = log.get();
        throw new TestbedException(
            "ssi0 did not go to %s within %d s; the guest logged last:%n%s"
                .formatted(
                    String.join(" or ", members),
                    WAIT.toSeconds(),
                    String.join(
                        "\n",
                        lines.subList(Math.max(0, lines.size() - LINES_IN_ERROR), lines.size()))));
      }
      Deadline.pause(POLL);
    }
    return active;
  }

  private void read() {
    List<String> lines = log.get();
    for (; linesRead < lines.size(); linesRead++) {
      Matcher change = CHANGE.matcher(lines.get(linesRead));
      if (change.find()) {
        timeline.say("guest", change.group());
        changes++;
        active = change.group(2);
        silenceMillis = silenceMillis(change.group());
      }
    }
  }
}
