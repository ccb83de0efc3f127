package braid.tck.report;

import braid.tck.clause.Catalogue;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// A [Matrix] for programs.
///
/// ```
/// {"specifications": [], "targets": [{"name", "side": "device"|"driver", "kept", "broken", "open",
///   "notes": [], "complete", "tests": [{"name", "clauses": [], "judged": [], "rings": [],
///     "result": "passed"|"failed"|"left out", "detail", "party": "device"|"driver"|"front-end",
///     "tolerated", "repeat"}]}]}
/// ```
///
/// `judged` has the clauses for which the result counts, and `rings` its ring formats.
///
/// Only a failed test has the last two keys, which are those of its [Remark].
public final class JsonReport {
  private JsonReport() {}

  /// Writes the file.
  public static void write(Matrix matrix, Path file) throws IOException {
    try (Writer out = Files.newBufferedWriter(file);
        JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), out)) {
      json.writeStartObject();
      json.writeArrayPropertyStart("specifications");
      Catalogue.all().revisions().forEach(json::writeString);
      json.writeEndArray();
      json.writeArrayPropertyStart("targets");
      for (Column column : matrix.columns()) {
        target(json, column);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
  }

  private static void target(JsonGenerator json, Column column) {
    Matrix.Sum sum = Matrix.sum(column);
    json.writeStartObject();
    json.writeStringProperty("name", column.name());
    json.writeStringProperty("side", column.device() ? "device" : "driver");
    json.writeNumberProperty("kept", sum.kept());
    json.writeNumberProperty("broken", sum.broken());
    json.writeNumberProperty("open", sum.open());
    json.writeArrayPropertyStart("notes");
    column.notes().forEach(json::writeString);
    json.writeEndArray();
    json.writeBooleanProperty("complete", !column.findings().gone());
    json.writeArrayPropertyStart("tests");
    for (Verdict verdict : column.findings().verdicts()) {
      json.writeStartObject();
      json.writeStringProperty("name", verdict.shape().name());
      json.writeArrayPropertyStart("clauses");
      verdict.shape().clauses().forEach(json::writeString);
      json.writeEndArray();
      json.writeArrayPropertyStart("judged");
      verdict.judgedClauses().forEach(json::writeString);
      json.writeEndArray();
      json.writeArrayPropertyStart("rings");
      verdict.coverage().ringNames().forEach(json::writeString);
      json.writeEndArray();
      json.writeStringProperty(
          "result", verdict.leftOut() ? "left out" : verdict.passed() ? "passed" : "failed");
      json.writeStringProperty("detail", verdict.detail());
      json.writeStringProperty("party", column.party(verdict));
      if (!verdict.passed()) {
        json.writeStringProperty("tolerated", column.remark(verdict).tolerated());
        json.writeStringProperty("repeat", column.remark(verdict).repeat());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
