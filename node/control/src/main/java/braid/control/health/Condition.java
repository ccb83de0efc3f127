package braid.control.health;

import java.time.Instant;
import java.util.regex.Pattern;

/// One thing that is wrong.
///
/// @param kind    [Kind#text]
/// @param subject the guest, NIC, bond, node, thread, file or socket it is about
/// @param level   how bad
/// @param since   when it was first seen so
/// @param text    one sentence without full stop: what is wrong and what that means
/// @param remedy  one sentence without full stop: what to do, empty when it recovers by itself
public record Condition(
    String kind, String subject, Level level, Instant since, String text, String remedy) {
  private static final Pattern FIGURES = Pattern.compile("[0-9]+");

  /// A condition seen now; [Health] adds since when.
  public static Condition of(Kind kind, String subject, Level level, String text, String remedy) {
    return new Condition(kind.text(), subject, level, Instant.EPOCH, text, remedy);
  }

  /// From a message whose second sentence is the remedy, as in refusals.
  public static Condition of(Kind kind, String subject, Level level, String message) {
    Finding parts = Finding.of(subject, level, message);
    return of(kind, subject, level, parts.text(), parts.remedy());
  }

  /// Identifies the condition over time.
  String key() {
    return kind + ' ' + subject;
  }

  /// Both have the same text, except for numbers.
  boolean sameCause(Condition other) {
    return FIGURES.matcher(text).replaceAll("").equals(FIGURES.matcher(other.text).replaceAll(""));
  }

  Condition since(Instant first) {
    return new Condition(kind, subject, level, first, text, remedy);
  }

  /// Text and remedy as a line.
  public String line() {
    return remedy.isEmpty() ? text : text + ". " + remedy;
  }
}
