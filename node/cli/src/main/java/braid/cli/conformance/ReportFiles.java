package braid.cli.conformance;

import braid.daemon.config.ConfigException;
import braid.pki.PemFiles;
import braid.tck.report.Column;
import braid.tck.report.HtmlReport;
import braid.tck.report.JsonReport;
import braid.tck.report.JunitReport;
import braid.tck.report.Matrix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that name the files which a run writes.
final class ReportFiles {
  @Option(
      names = "--write-expected-failures",
      paramLabel = "FILE",
      description = "Write the failed tests to this file, if the run is complete.")
  private @Nullable Path failures;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Write a page with each rule and the evidence.")
  private @Nullable Path html;

  @Option(names = "--json", paramLabel = "FILE", description = "Write the result as JSON.")
  private @Nullable Path json;

  @Option(
      names = "--junit",
      paramLabel = "FILE",
      description = "Write the result as JUnit XML, for build servers.")
  private @Nullable Path junit;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Keep the output of the started back-end, or the guest's console, here; default: a new temporary file.")
  private @Nullable Path log;

  /// Refuses a file that cannot be written, before a run's results would be lost to it.
  void check() {
    requireWritable("--write-expected-failures", failures);
    requireWritable("--html", html);
    requireWritable("--json", json);
    requireWritable("--junit", junit);
    requireWritable("--log", log);
  }

  private static void requireWritable(String option, @Nullable Path file) {
    if (file == null) {
      return;
    }
    PemFiles.refuseAsOutput(file);
    Path changed = Files.exists(file) ? file : file.resolveSibling(".");
    if (Files.isDirectory(file) || !Files.isWritable(changed)) {
      throw new ConfigException(
          option + " " + file,
          "the file cannot be written",
          "Name a file in a writable directory that exists");
    }
  }

  /// Makes an empty file for a program's output.
  Path newLog() {
    try {
      return log == null
          ? Files.createTempFile("braid-conformance-", ".log")
          : Files.writeString(log, "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns what the user must know about the files of a run that ended early.
  List<String> notesIfIncomplete() {
    return failures == null
        ? List.of()
        : List.of(failures + " was not written, because the run ended early");
  }

  void write(Column column, ExpectedFailures expected) {
    Matrix matrix = new Matrix(List.of(column));
    try {
      if (json != null) {
        JsonReport.write(matrix, json);
      }
      if (junit != null) {
        JunitReport.write(column, junit);
      }
      if (html != null) {
        HtmlReport.write(matrix, "Conformance of " + column.name(), html);
      }
      if (failures != null && !column.findings().gone()) {
        Files.writeString(failures, expected.updated(column.findings().verdicts()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
