package braid.tck.run;

import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Leaves out the tests that would only repeat an earlier finding of the same run.
///
/// A test's name is a sentence, followed by its ring format and its queue. A failure covers the
/// other queues of its sentence, and the sentences that build on it, in the same ring format. A
/// test that is run alone is never left out, so no failure stays unreported.
final class Prerequisites {
  /// Every later test of the same ring format and queue builds on this one.
  static final String BASIC = "a buffer is used";

  private static final String NOTIFIED = "a driver that wants to be notified is";
  private static final String PACKED = "packed ring";
  private static final List<String> CHAINS =
      List.of(
          "one chain may fill the ring",
          "descriptors may be taken in any order",
          "with merging frames may span chains and the end of the ring",
          "written pages of every descriptor are logged",
          "translated buffers may span pages",
          "frames leave in the order of the available ring",
          "frames leave in the order of the ring",
          "with in order buffers come back in order");

  /// By sentence, the later sentences that build on it.
  static final Map<String, List<String>> DEPENDENTS =
      Map.of(
          NOTIFIED,
          List.of(
              "without event idx used event is ignored",
              "with event idx flags are ignored",
              "with event idx a notification comes at the index",
              "with event idx notifications go on when the index wraps",
              "eventfds may be replaced while the ring runs",
              "without a call nobody is notified",
              "with merging frames may span chains and the end of the ring",
              "coalescing notifies when its time is over",
              "the next driver may accept other features"),
          "with event idx a notification comes at the index",
          List.of(
              "with event idx flags are ignored",
              "with event idx notifications go on when the index wraps",
              "with merging frames may span chains and the end of the ring"),
          "with event idx a driver that notifies only when asked is served",
          List.of(
              "with event idx notifications go on when the index wraps",
              "a merged frame waits for all its buffers or is dropped"),
          "a sent frame may lie in any pieces",
          CHAINS,
          "a receive buffer may lie in any pieces",
          CHAINS,
          "a frame may lie in a table",
          List.of(
              "a table may follow ordinary descriptors",
              "the write flag of a tables descriptor is ignored",
              "one table may be as long as the ring",
              "descriptors may be taken in any order"),
          "a ring goes on after whole laps",
          List.of(
              "a ring goes on where it stopped",
              "a ring may begin at any index",
              "a stopped ring is not touched and goes on afterwards",
              "a stopped ring may come back with another size and place",
              "what a stopped ring is told about enabling counts later"),
          "a full ring is used up",
          List.of(
              "a full ring of 1024 is used up",
              "the smallest rings work",
              "the size need not be a power of 2",
              "one chain may fill the ring",
              "one table may be as long as the ring"),
          "receiving goes on after the buffers ran out",
          List.of(
              "a driver that notifies only when asked is served",
              "with event idx a driver that notifies only when asked is served",
              "without a kick the ring is looked at",
              "a merged frame waits for all its buffers or is dropped"),
          "written pages are logged",
          List.of("written pages of every descriptor are logged"));

  private Prerequisites() {}

  /// Returns why the test need not run after these verdicts, or null if it has to run.
  static @Nullable String reasonToSkip(Case test, List<Verdict> earlier) {
    List<String> name = parts(test);
    for (Verdict verdict : earlier) {
      if (verdict.shape().hostile() || (verdict.passed() && !verdict.leftOut())) {
        continue;
      }
      List<String> before = parts(verdict.shape());
      boolean basic =
          before.getFirst().equals(BASIC) && name.containsAll(before.subList(1, before.size()));
      if (verdict.leftOut()) {
        // Finding that out again would cost a session, and with some back-ends a restart.
        if (basic) {
          return verdict.detail();
        }
      } else if (basic || covers(before, name)) {
        return "it depends on the test '" + verdict.shape().name() + "', which failed";
      }
    }
    return null;
  }

  private static boolean covers(List<String> failed, List<String> test) {
    // A name without a format stands for rules that are the same in both.
    boolean format =
        failed.contains(PACKED)
            ? test.contains(PACKED)
            : !(failed.contains("split ring") && test.contains(PACKED));
    String sentence = failed.getFirst();
    return format
        && (sentence.equals(test.getFirst())
            ? !sentence.equals(BASIC)
            : DEPENDENTS.getOrDefault(sentence, List.of()).contains(test.getFirst()));
  }

  private static List<String> parts(Case test) {
    return List.of(test.name().split(", ", -1));
  }
}
