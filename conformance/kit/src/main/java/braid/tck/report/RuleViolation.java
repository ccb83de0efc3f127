package braid.tck.report;

import org.jspecify.annotations.Nullable;

/// The other side did not keep a rule. The message is the evidence: what was sent, what was
/// expected, what came.
public final class RuleViolation extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// With the evidence.
  public RuleViolation(String evidence) {
    super(evidence);
  }

  /// Throws when there is nothing.
  ///
  /// @param expected what should be
  public static <T> T missing(@Nullable T came, String expected) {
    if (came == null) {
      throw new RuleViolation("expected: " + expected + "; came: nothing");
    }
    return came;
  }

  /// Throws unless `kept`.
  ///
  /// @param expected what should be
  /// @param came     what is
  public static void unless(boolean kept, String expected, @Nullable Object came) {
    if (!kept) {
      throw new RuleViolation("expected: " + expected + "; came: " + came);
    }
  }
}
