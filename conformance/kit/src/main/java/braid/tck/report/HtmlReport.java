package braid.tck.report;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/// One page with a [Matrix] and the evidence behind each cell. It needs nothing else: no script, no
/// font, no network.
public final class HtmlReport {
  private final StringBuilder out = new StringBuilder();
  private final Matrix matrix;

  private HtmlReport(Matrix matrix) {
    this.matrix = matrix;
  }

  /// Writes the page.
  ///
  /// @param title what was judged, and when
  public static void write(Matrix matrix, String title, Path file) throws IOException {
    HtmlReport report = new HtmlReport(matrix);
    report.page(title);
    Files.writeString(file, report.out);
  }

  private static String style() throws IOException {
    try (InputStream in = HtmlReport.class.getResourceAsStream("report.css")) {
      if (in == null) {
        throw new IOException("no report.css beside " + HtmlReport.class);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  private void page(String title) throws IOException {
    out.append("<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n")
        .append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n")
        .append("<title>")
        .append(escape(title))
        .append("</title>\n<style>\n")
        .append(style())
        .append("</style></head><body><main>\n<h1>")
        .append(escape(title))
        .append("</h1>\n");
    summary();
    for (Column column : matrix.columns()) {
      tests(column, "failed", verdict -> !verdict.passed());
      tests(column, "skipped", Verdict::leftOut);
    }
    side(true, "Devices");
    side(false, "Drivers and front-ends");
    hostile();
    unseen();
    out.append("</main></body></html>\n");
  }

  private void summary() {
    out.append(
            "<p class=\"legend\"><b class=\"kept\">✓</b> every test of the rule that ran has passed ")
        .append("<b class=\"broken\">✗</b> one failed: open it for the evidence ")
        .append("<b class=\"left\">–</b> skipped, for instance because the feature is not")
        .append(" offered</p>\n<p>A result that was seen with only one ring format names it. ")
        .append("The rules are those of ")
        .append(escape(String.join(" and ", Catalogue.all().revisions())))
        .append(".</p>\n<table><thead><tr><th>target<th class=\"n\">rules kept")
        .append("<th class=\"n\">broken<th class=\"n\">did not come up</thead><tbody>\n");
    for (Column column : matrix.columns()) {
      Matrix.Sum sum = Matrix.sum(column);
      out.append("<tr><th scope=\"row\">")
          .append(escape(column.name()))
          .append(column.device() ? " <small>device</small>" : " <small>driver</small>");
      column
          .notes()
          .forEach(note -> out.append("<br><small>").append(escape(note)).append("</small>"));
      out.append("<td class=\"n\">")
          .append(sum.kept())
          .append("<td class=\"n\">")
          .append(sum.broken())
          .append("<td class=\"n\">")
          .append(sum.open())
          .append('\n');
    }
    out.append("</tbody></table>\n");
  }

  private void tests(Column column, String result, Predicate<Verdict> hasResult) {
    List<Verdict> verdicts = column.findings().verdicts().stream().filter(hasResult).toList();
    if (verdicts.isEmpty()) {
      return;
    }
    boolean open = matrix.columns().size() == 1 && !verdicts.getFirst().passed();
    out.append(open ? "<details open>" : "<details>")
        .append(
            "<summary>%s: %d %s</summary>"
                .formatted(escape(column.name()), verdicts.size(), result))
        .append("<table class=\"tests\"><thead><tr><th>test<th>party<th>reason</thead><tbody>\n");
    for (Verdict verdict : verdicts) {
      out.append(
          "<tr><td>%s<td>%s<td>"
              .formatted(escape(verdict.shape().toString()), column.party(verdict)));
      if (verdict.passed()) {
        out.append(escape(verdict.detail()));
      } else {
        Remark remark = column.remark(verdict);
        out.append(escape(verdict.outcome() + ": " + verdict.detail()))
            .append(
                " <b>%s</b><br><code>%s</code>"
                    .formatted(escape(remark.tolerated()), escape(remark.repeat())));
      }
      out.append('\n');
    }
    out.append("</tbody></table></details>\n");
  }

  private void head(String first, List<Column> columns) {
    out.append("<table class=\"matrix\"><thead><tr><th>").append(first);
    for (Column column : columns) {
      out.append("<th class=\"c\">").append(escape(column.name()));
    }
    out.append("</thead>\n");
  }

  private void side(boolean device, String heading) {
    List<Column> columns = matrix.side(device);
    if (columns.isEmpty()) {
      return;
    }
    out.append("<h2>").append(heading).append("</h2>\n");
    head("rule", columns);
    for (Map.Entry<String, List<Rule>> section : matrix.rules(device).entrySet()) {
      out.append("<tbody><tr><th class=\"section\" colspan=\"")
          .append(columns.size() + 1)
          .append("\">")
          .append(escape(section.getKey()))
          .append('\n');
      for (Rule rule : section.getValue()) {
        row(
            "<small>" + escape(rule.id()) + "</small> " + escape(rule.sentence()),
            columns,
            column -> Matrix.cell(column, rule));
      }
      out.append("</tbody>\n");
    }
    out.append("</table>\n");
  }

  private void row(String name, List<Column> columns, Function<Column, Matrix.Cell> cells) {
    out.append("<tr><td>").append(name);
    for (Column column : columns) {
      cell(cells.apply(column));
    }
    out.append('\n');
  }

  private void cell(Matrix.Cell cell) {
    String kind =
        switch (cell.state()) {
          case KEPT -> "kept";
          case BROKEN -> "broken";
          case LEFT_OUT, OTHER_SIDE -> "left";
        };
    out.append("<td class=\"c ").append(kind).append("\">");
    if (cell.state() == Matrix.State.BROKEN) {
      out.append("<details><summary>")
          .append(cell.state().sign())
          .append("<span class=\"hidden\"> broken</span></summary>");
      cell.evidence().forEach(line -> out.append("<p>").append(escape(line)).append("</p>"));
      out.append("</details>");
    } else if (cell.evidence().isEmpty()) {
      out.append(cell.state().sign());
    } else {
      out.append("<span title=\"")
          .append(escape(String.join("\n", cell.evidence())))
          .append("\">")
          .append(cell.state().sign())
          .append("</span>");
    }
    cell.onlyFormat().ifPresent(format -> out.append("<br><small>only " + format + "</small>"));
  }

  private void hostile() {
    List<String> cases = matrix.hostile();
    if (cases.isEmpty()) {
      return;
    }
    List<Column> columns = matrix.columns();
    out.append("<h2>Hostile cases</h2>\n<p>Each case does one thing wrong. A driver passes when ")
        .append("its machine survives. A device passes ")
        .append("when it closes the session, refuses the request or drops the buffer, as ")
        .append("the case allows, and then serves a well-behaved guest. The specifications seldom ")
        .append(
            "say what a device has to do here, so a device that bears nonsense in silence fails")
        .append(" cases and breaks no rule.</p>\n");
    head("case", columns);
    out.append("<tbody>\n");
    cases.forEach(name -> row(escape(name), columns, column -> Matrix.cell(column, name)));
    out.append("</tbody></table>\n");
  }

  private void unseen() {
    out.append("<h2>Rules that cannot be seen from the other side</h2>\n<details><summary>")
        .append("Show them, with the reason</summary>\n<table><tbody>\n");
    for (Rule rule : Catalogue.all().rules()) {
      if (!rule.seen()) {
        out.append("<tr><td><small>")
            .append(escape(rule.document() + " " + rule.id()))
            .append("</small> ")
            .append(escape(rule.sentence()))
            .append("<td>")
            .append(escape(rule.unseen()))
            .append('\n');
      }
    }
    out.append("</tbody></table></details>\n");
  }
}
