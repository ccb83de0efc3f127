package braid.tck.driver;

import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;

/// The body of a test that cannot run unless the device uses the buffers of one queue.
///
/// @param packed whether the queue has a packed ring
public record QueueDependent(QueueKind kind, boolean packed, Case.Body body) implements Case.Body {
  /// Returns whether both need the same queue in the same ring format.
  public boolean sharesQueueWith(QueueDependent other) {
    return kind == other.kind && packed == other.packed;
  }

  @Override
  public Outcome run(Subject subject) {
    return body.run(subject);
  }
}
