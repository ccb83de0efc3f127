package braid.ssi.bond;

import org.jspecify.annotations.Nullable;

/// One change of a bond's active member.
///
/// @param from           the member left, [#NONE] when there was none
/// @param to             the member in use from now on, [#NONE] when there is none
/// @param reason         why
/// @param detectionNanos silence on the old path when it was declared dead; 0 when the loss was
///                       reported, not noticed by silence
/// @param resent         frames taken back from dead members and sent again
/// @param dropped        frames taken back that the new member had no room for
public record ActiveChange(
    String from, String to, Reason reason, long detectionNanos, int resent, int dropped) {
  /// Stands for no member.
  public static final String NONE = "none";

  /// @param otherwise the reason if the member left has not failed
  static ActiveChange of(
      @Nullable Member old, @Nullable Member next, Reason otherwise, ResendCount count) {
    boolean failed = old != null && old.failed(otherwise);
    Reason reason = old == null ? Reason.FIRST : failed ? old.lastReason() : otherwise;
    long silence = old == null || !failed ? 0 : old.lastSilence();
    return new ActiveChange(named(old), named(next), reason, silence, count.resent, count.dropped);
  }

  /// A member's name, or [#NONE].
  static String named(@Nullable Member member) {
    return member == null ? NONE : member.name();
  }
}
