package braid.port.text;

import java.util.regex.Pattern;

/// Makes a name or a path one word of a shell command. Any thread.
public final class ShellWord {
  private static final Pattern SPECIAL = Pattern.compile("[\\p{ASCII}&&[^\\w@%+=:,./-]]");

  private ShellWord() {}

  /// Escapes with backslashes, because messages put the whole command in quotes.
  public static String of(Object text) {
    return SPECIAL.matcher(text.toString()).replaceAll("\\\\$0");
  }
}
