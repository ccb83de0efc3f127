package braid.bench.all;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A Markdown file with generated parts. Each lies between a line `<!-- bench NAME -->` and a line
/// `<!-- end -->`; everything else is written by hand.
///
/// The file is read anew for each change, because somebody may edit it during a long run.
record MarkedPage(Path file) {
  private static final String BEGIN = "<!-- bench ";
  private static final String END = "<!-- end -->";

  private record Range(int from, int to) {}

  /// Whether a part of this name begins in the file.
  boolean has(String name) throws IOException {
    return Files.readString(file).contains(BEGIN + name + " -->");
  }

  /// Checks that a part can be replaced.
  ///
  /// @throws IllegalStateException if its comments are missing or ambiguous
  void check(String name) throws IOException {
    find(Files.readString(file), name);
  }

  /// Replaces a part. Empty lines surround it, without which MkDocs does not recognize a table.
  ///
  /// @throws IllegalStateException if its comments are missing or ambiguous
  void replace(String name, String content) throws IOException {
    String text = Files.readString(file);
    Range part = find(text, name);
    Files.writeString(
        file,
        text.substring(0, part.from) + "\n\n" + content.strip() + "\n\n" + text.substring(part.to));
  }

  private Range find(String text, String name) {
    String marker = BEGIN + name + " -->";
    int at = text.indexOf(marker);
    if (at < 0 || at != text.lastIndexOf(marker)) {
      throw new IllegalStateException(file + " needs exactly one line " + marker);
    }
    int from = at + marker.length();
    int to = text.indexOf(END, from);
    if (to < 0 || text.substring(from, to).contains(BEGIN)) {
      throw new IllegalStateException(file + " needs a line " + END + " after " + marker);
    }
    return new Range(from, to);
  }
}
