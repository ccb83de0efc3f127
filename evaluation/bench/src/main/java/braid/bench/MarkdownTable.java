package braid.bench;

import java.util.List;
import java.util.Locale;

/// The text of a table in Markdown. The first cell of a row is its name.
public final class MarkdownTable {
  private final StringBuilder text = new StringBuilder();

  /// Begins one.
  ///
  /// @param corner the heading of the rows' names
  public MarkdownTable(String corner, List<String> columns) {
    row(corner, columns);
    text.append("|---".repeat(columns.size() + 1)).append("|\n");
  }

  /// Adds a row.
  public void row(String name, List<String> cells) {
    text.append('|');
    cell(name);
    cells.forEach(this::cell);
    text.append('\n');
  }

  private void cell(String content) {
    text.append(content.isEmpty() ? " |" : " " + content + " |");
  }

  /// A measured value, with two decimals if it is small.
  public static String figure(double value) {
    return String.format(Locale.ROOT, Math.abs(value) < 20 ? "%.2f" : "%,.0f", value);
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
