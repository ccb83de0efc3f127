package braid.cli.operator;

import braid.port.text.PlainText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi.IStyle;
import picocli.CommandLine.Help.Ansi.Style;

/// Text in aligned columns, with colours where a terminal shows them. No line is longer than
/// [#COLUMNS]: longer text goes on in the next line of its cell.
///
/// Text may come from others (a peer's reason, a guest's name), so control characters, which could
/// control the terminal, are replaced.
public final class Table {
  private static final Pattern COMMAND =
      Pattern.compile("(^Run )?\\(?'(braid|ip|chmod|ethtool|sysctl) .*?(?<!\\\\)'\\S*");

  /// Longest line.
  static final int COLUMNS = 160;

  /// A wider neighbour does not make a column narrower than this.
  private static final int NARROW = 12;

  private static final String BREAKS = "/-,";
  private static final String GAP = "  ";

  /// What a cell means.
  public enum Mood {
    /// Nothing special.
    PLAIN,
    /// As it should be.
    GOOD,
    /// Look at it.
    BAD,
    /// A heading.
    HEAD
  }

  private record Cell(String text, Mood mood) {}

  private final boolean colours;
  private final List<List<Cell>> rows = new ArrayList<>();
  private final List<Boolean> right = new ArrayList<>();
  private int columns = COLUMNS;

  /// A table with a heading.
  ///
  /// @param headings of the columns; one that starts with `>` is for numbers and right-aligned
  public Table(String... headings) {
    this(Terminal.colours(), headings);
  }

  Table(boolean colours, String... headings) {
    this.colours = colours;
    List<Cell> row = new ArrayList<>();
    for (String heading : headings) {
      right.add(heading.startsWith(">"));
      row.add(new Cell(heading.startsWith(">") ? heading.substring(1) : heading, Mood.HEAD));
    }
    if (row.stream().anyMatch(cell -> !cell.text.isEmpty())) {
      rows.add(row);
    }
  }

  /// Limits the lines to fewer than [#COLUMNS].
  Table within(int columns) {
    this.columns = columns;
    return this;
  }

  /// Begins a row.
  public Table row() {
    rows.add(new ArrayList<>());
    return this;
  }

  /// The row's next cell.
  public Table cell(Object text) {
    return cell(text, Mood.PLAIN);
  }

  /// The row's next cell.
  public Table cell(Object text, Mood mood) {
    rows.getLast().add(new Cell(PlainText.of(String.valueOf(text)), mood));
    return this;
  }

  @Override
  public String toString() {
    int[] widths = new int[right.size()];
    for (List<Cell> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], width(row.get(i).text));
      }
    }
    fit(widths);
    StringBuilder out = new StringBuilder();
    rows.forEach(row -> print(row, widths, out));
    return out.toString();
  }

  /// Takes from the widest column until a line fits.
  private void fit(int[] widths) {
    int line = Arrays.stream(widths).sum() + GAP.length() * (widths.length - 1);
    while (line > columns) {
      int widest = 0;
      for (int i = 1; i < widths.length; i++) {
        widest = widths[i] > widths[widest] ? i : widest;
      }
      if (widths[widest] <= NARROW) {
        return;
      }
      widths[widest]--;
      line--;
    }
  }

  private void print(List<Cell> row, int[] widths, StringBuilder out) {
    List<List<String>> cells = new ArrayList<>();
    int lines = 1;
    for (int i = 0; i < row.size(); i++) {
      List<String> parts = wrapped(row.get(i).text, widths[i]);
      cells.add(parts);
      lines = Math.max(lines, parts.size());
    }
    for (int part = 0; part < lines; part++) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        String text = part < cells.get(i).size() ? cells.get(i).get(part) : "";
        String blank = " ".repeat(Math.max(0, widths[i] - width(text)));
        String shown = coloured(new Cell(text, row.get(i).mood));
        line.append(i == 0 ? "" : GAP).append(right.get(i) ? blank + shown : shown + blank);
      }
      out.append(line.toString().stripTrailing()).append('\n');
    }
  }

  /// `text` in lines of at most `columns`, cut at spaces if possible, or after a `/`, `-` or `,` of
  /// a long name, or anywhere. A quoted command stays whole, so that it can be copied, even if its
  /// line is then longer.
  static List<String> wrapped(String text, int columns) {
    List<String> lines = new ArrayList<>();
    String rest = text;
    while (width(rest) > columns) {
      int end = rest.offsetByCodePoints(0, columns);
      int space = rest.lastIndexOf(' ', end);
      int cut = outsideCommands(rest, space > 0 ? space : afterMark(rest, end));
      if (cut == rest.length()) {
        break;
      }
      lines.add(rest.substring(0, cut).stripTrailing());
      rest = rest.substring(cut).stripLeading();
    }
    lines.add(rest);
    return lines;
  }

  private static int outsideCommands(String text, int cut) {
    return COMMAND
        .matcher(text)
        .results()
        .filter(command -> command.start() < cut && cut < command.end())
        .map(command -> command.start() > 0 ? command.start() : command.end())
        .findFirst()
        .orElse(cut);
  }

  private static int afterMark(String text, int end) {
    for (int i = end - 1; i > end / 2; i--) {
      if (BREAKS.indexOf(text.charAt(i)) >= 0) {
        return i + 1;
      }
    }
    return end;
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }

  private String coloured(Cell cell) {
    IStyle style = style(cell.mood);
    return !colours || style == null || cell.text.isEmpty()
        ? cell.text
        : style.on() + cell.text + style.off();
  }

  /// The colour of a mood, null for none.
  static @Nullable IStyle style(Mood mood) {
    return switch (mood) {
      case PLAIN -> null;
      case GOOD -> Style.fg_green;
      case BAD -> Style.fg_red;
      case HEAD -> Style.bold;
    };
  }
}
