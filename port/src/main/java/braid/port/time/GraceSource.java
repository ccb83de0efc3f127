package braid.port.time;

/// Tells a continuity check until when the far end's silence is no sign of a dead path. A process
/// that gets no processor is silent too, so a source looks for evidence that only that process is
/// late (the far machine's kernel answers), or one of our own threads in between.
///
/// **Thread**: the worker.
@FunctionalInterface
public interface GraceSource {
  /// The answer of a source that has no evidence.
  long NO_GRACE = Long.MIN_VALUE;

  /// For a far end about which nothing is known but its messages.
  GraceSource NONE = _ -> NO_GRACE;

  /// To be called every third of `patience` while a message is missing.
  ///
  /// @param patience for the kernel's answer, in nanoseconds
  /// @return a time on the worker's clock, or [#NO_GRACE]
  long graceUntil(long patience);
}
