package braid.ssi.plan;

/// Something that `status` says about a bond or one of its members.
///
/// @param text   follows the name of the member or bond in a sentence; empty for nothing
/// @param remedy a sentence without a full stop; empty for a note
public record PlanFinding(Kind kind, String text, String remedy) {
  /// Nothing to say.
  public static final PlanFinding NONE = note("");

  /// The health condition that a finding raises.
  public enum Kind {
    /// It raises none.
    NOTE,
    MEMBER_UNCONFIRMED,
    MEMBER_LIMITED,
    MEMBER_LOSSY,
    LAN_UNREACHABLE,
    LAN_UNCONFIRMED,
    GATEWAY_SILENT
  }

  static PlanFinding note(String text) {
    return new PlanFinding(Kind.NOTE, text, "");
  }
}
