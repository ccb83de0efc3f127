package braid.control.health;

/// What `braid doctor` found at one place: good or bad, unlike a [Condition].
///
/// @param subject what was looked at
/// @param level   how it is
/// @param text    the same in words
/// @param remedy  what to do; empty when nothing needs to be done
public record Finding(String subject, Level level, String text, String remedy) {
  /// Something that is as it should be.
  public static Finding good(String subject, String text) {
    return new Finding(subject, Level.OK, text, "");
  }

  /// From a message whose second sentence is the remedy, as in refusals.
  public static Finding of(String subject, Level level, String message) {
    int end = message.indexOf(". ");
    return end < 0
        ? new Finding(subject, level, message, "")
        : new Finding(subject, level, message.substring(0, end), message.substring(end + 2));
  }
}
