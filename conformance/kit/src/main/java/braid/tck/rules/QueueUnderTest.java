package braid.tck.rules;

import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.Setup;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.session.Check;
import braid.tck.session.LegalSession;
import java.util.function.Consumer;

/// One kind of queue of a device, in one ring format.
record QueueUnderTest(Subject subject, Setup setup, QueueKind kind) {
  /// With these features, or the test is left out.
  QueueUnderTest must(long features) {
    return with(setup.must(features));
  }

  QueueUnderTest size(int entries) {
    return with(setup.size(entries));
  }

  QueueUnderTest with(Setup other) {
    return new QueueUnderTest(subject, other, kind);
  }

  /// Runs the generated session with these choices.
  void session(String picks) {
    session(Check.TRAFFIC_IS_INTACT, picks);
  }

  /// The same, with one more check of its oracle.
  void session(Check check, String picks) {
    LegalSession.require(subject, kind, setup.equals(Setup.PACKED), check, picks);
  }

  /// Runs a test in a session of its own, which must still be alive afterwards.
  void test(Consumer<QueueTraffic> body) {
    try (QueueTraffic traffic = kind.open(subject, setup)) {
      try {
        body.accept(traffic);
        traffic.conclude();
      } catch (RuleViolation e) {
        throw new RuleViolation(e.getMessage() + " (" + traffic.position() + ")");
      }
    }
  }
}
