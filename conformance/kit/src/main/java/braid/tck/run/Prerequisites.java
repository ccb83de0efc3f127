package braid.tck.run;

import braid.tck.driver.QueueDependent;
import braid.tck.driver.QueueKind;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Skips the tests that cannot run: those of a queue whose buffers the device does not use at all.
///
/// No other failure skips a test, even if that test is likely to repeat the finding. A CI job may
/// expect the failure, and the skipped test could then hide a new fault.
final class Prerequisites {
  /// Every later test of the same ring format and queue builds on this one.
  static final String BASIC = "a buffer is used";

  private Prerequisites() {}

  /// Returns why the test cannot run after these verdicts, or null if it has to run.
  static @Nullable String reasonToSkip(Case test, List<Verdict> earlier) {
    if (!(test.body() instanceof QueueDependent needed)) {
      return null;
    }
    for (Verdict verdict : earlier) {
      if (isBasic(verdict.shape())
          && verdict.shape().body() instanceof QueueDependent basic
          && basic.sharesQueueWith(needed)) {
        if (verdict.leftOut()) {
          // Finding that out again would cost a session, and with some back-ends a restart.
          return verdict.detail();
        }
        return verdict.passed() ? null : after(verdict);
      }
    }
    return null;
  }

  /// Returns the reason for a test that is skipped because of this failure.
  static String after(Verdict failed) {
    return "it depends on the test '" + failed.shape().name() + "', which failed";
  }

  /// Adds the usual cause to the failure of a second queue pair that does not work at all.
  static Verdict withHint(Verdict verdict) {
    Case test = verdict.shape();
    return verdict.passed() || !isBasic(test) || !test.name().contains(", second ")
        ? verdict
        : Verdict.failed(
                test,
                verdict.detail()
                    + "\nhint: the device offers MQ. Start it with two queue pairs (testpmd: queues=2, --rxq=2 and --txq=2), or use --skip ', second '")
            .in(verdict.coverage());
  }

  /// Whether this test's failure reports that a well-behaved guest is not served. That guest uses
  /// only the split rings of the first queue pair.
  static boolean explainsUnservedGuest(Case test) {
    return test.hostile()
        || test.name().equals(BASIC)
        || test.name().equals(BASIC + QueueKind.RECEIVE.suffix());
  }

  static boolean isBasic(Case test) {
    return test.name().equals(BASIC) || test.name().startsWith(BASIC + ", ");
  }
}
