package braid.tck.report;

import java.util.List;
import java.util.Map;

/// One target of a [Matrix].
///
/// @param name     with its version
/// @param device   it is a device; otherwise a driver
/// @param findings about it
/// @param notes    what a reader has to know, for instance that it ended; a sentence each
/// @param remarks  by the name of the test; a test need not have one
public record Column(
    String name,
    boolean device,
    Findings findings,
    List<String> notes,
    Map<String, Remark> remarks) {
  /// Copies the collections.
  public Column {
    notes = List.copyOf(notes);
    remarks = Map.copyOf(remarks);
  }

  /// Makes a column without remarks.
  public Column(String name, boolean device, Findings findings, List<String> notes) {
    this(name, device, findings, notes, Map.of());
  }

  /// Returns the remark on a verdict's test.
  public Remark remark(Verdict verdict) {
    return remarks.getOrDefault(verdict.shape().name(), Remark.NONE);
  }

  /// Returns whom a verdict concerns: `device`, `driver` or `front-end`.
  public String party(Verdict verdict) {
    return device ? "device" : remark(verdict).frontEnd() ? "front-end" : "driver";
  }

  /// Returns whether a verdict is a failure that is not tolerated.
  public boolean failsRun(Verdict verdict) {
    return !verdict.passed() && remark(verdict).tolerated().isEmpty();
  }
}
