package braid.ssi.plan;

/// The result of sending IP packets through a standby member by the way that traffic would take.
///
/// @param problem follows the member's name in a sentence; empty unless the check failed
public record StandbyCheck(Outcome outcome, String problem) {
  /// Of a member that has not been checked, or cannot be.
  public static final StandbyCheck UNKNOWN = new StandbyCheck(Outcome.UNKNOWN, "");

  /// Of a member that carried every packet.
  public static final StandbyCheck PASSED = new StandbyCheck(Outcome.PASSED, "");

  /// How much passes.
  public enum Outcome {
    /// There is no evidence either way.
    UNKNOWN,
    /// Full-sized packets pass in every VLAN that has stations.
    PASSED,
    /// Small untagged packets pass, but full-sized ones or those of some VLAN do not.
    LIMITED,
    /// No IP packet passes.
    BLOCKED
  }

  /// Whether some traffic would be lost on this member.
  public boolean failed() {
    return outcome == Outcome.LIMITED || outcome == Outcome.BLOCKED;
  }
}
