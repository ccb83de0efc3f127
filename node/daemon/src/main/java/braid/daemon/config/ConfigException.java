package braid.daemon.config;

/// The operator's input is wrong. The message is one line: where, what, and the remedy; the process
/// exits with 2 and has changed nothing.
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The characters that are kept at each end of a long message.
  private static final int END_MAX = 600;

  /// An error with everything that the operator needs to fix it.
  ///
  /// @param where   file and line, or the option as it was given
  /// @param problem what is wrong with which key
  /// @param remedy  what to write instead
  public ConfigException(String where, String problem, String remedy) {
    this(
        where,
        problem
            + ". "
            + ValueParser.invisible(problem)
                .map(odd -> "It has " + odd + "; type it again. " + remedy)
                .orElse(remedy));
  }

  /// An error whose message has problem and remedy.
  ///
  /// @param where   file and line, or the option as it was given
  /// @param message problem and remedy
  public ConfigException(String where, String message) {
    super(shortened(where + ": " + message));
  }

  /// A message repeats wrong input, which may be long. The place and the remedy are at its ends.
  private static String shortened(String text) {
    return text.length() <= 2 * END_MAX
        ? text
        : text.substring(0, END_MAX) + "[...]" + text.substring(text.length() - END_MAX);
  }
}
