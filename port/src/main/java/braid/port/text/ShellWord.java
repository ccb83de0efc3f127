package braid.port.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Makes a name or a path one word of a shell command. Any thread.
public final class ShellWord {
  private static final Pattern SPECIAL = Pattern.compile("[\\p{ASCII}&&[^\\w@%+=:,./-]]");

  private ShellWord() {}

  /// Escapes with backslashes, because messages put the whole command in quotes.
  public static String of(Object text) {
    String escaped = SPECIAL.matcher(text.toString()).replaceAll("\\\\$0");
    // A shell drops an escaped line break, and an empty word.
    return escaped.isEmpty() ? "''" : escaped.replace("\\\n", "'\n'");
  }

  /// Returns a line from which a shell reads exactly these words.
  public static String line(List<String> words) {
    return words.stream().map(ShellWord::of).collect(Collectors.joining(" "));
  }
}
