package braid.port.text;

/// Keeps text from outside, such as the name of an interface, from controlling a terminal. Any
/// thread.
public final class PlainText {
  private PlainText() {}

  /// Returns one line, with U+FFFD for each control or format character.
  public static String of(String text) {
    return replaced(text, "");
  }

  /// The same, but keeps line breaks and tabs.
  public static String lines(String text) {
    return replaced(text, "\n\t");
  }

  private static String replaced(String text, String kept) {
    StringBuilder out = new StringBuilder(text.length());
    text.codePoints()
        .forEach(c -> out.appendCodePoint(controls(c) && kept.indexOf(c) < 0 ? '\ufffd' : c));
    return out.toString();
  }

  private static boolean controls(int c) {
    return Character.isISOControl(c) || Character.getType(c) == Character.FORMAT;
  }
}
