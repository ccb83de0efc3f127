package braid.cli.operator;

import braid.control.health.Finding;
import braid.control.health.Level;
import java.time.Instant;
import java.util.List;

/// One cause, with the conditions that follow from it. [Problems] finds them.
///
/// @param level   the worst of the cause and its effects
/// @param since   when the cause was first seen
/// @param text    the cause, one sentence without a full stop
/// @param effects what follows from it, one such sentence each
/// @param remedy  what to do about the cause; may be empty
public record Problem(
    Level level, Instant since, String text, List<String> effects, String remedy) {
  /// Copies the list.
  public Problem {
    effects = List.copyOf(effects);
  }

  /// The cause and its effects as a line of `braid doctor`.
  public Finding finding(String subject) {
    return new Finding(
        subject, level, effects.isEmpty() ? text : text + ". " + effectsText(), remedy);
  }

  /// The effects as one sentence without a full stop; empty if there are none.
  String effectsText() {
    return effects.isEmpty() ? "" : "Effect: " + String.join("; ", effects);
  }
}
