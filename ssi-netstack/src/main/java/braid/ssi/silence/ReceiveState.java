package braid.ssi.silence;

/// Whether an answer may still be in a port's receive queue.
///
/// | state | stall | full batch | short batch | no frame, no room | no frame |
/// |---|---|---|---|---|---|
/// | EMPTY | CATCHING_UP | BACKLOG | EMPTY | BACKLOG | EMPTY |
/// | BACKLOG | CATCHING_UP | BACKLOG | EMPTY | BACKLOG | EMPTY |
/// | CATCHING_UP | CATCHING_UP | CATCHING_UP | CATCHING_UP | BACKLOG | EMPTY |
public enum ReceiveState {
  /// Everything that arrived was read.
  EMPTY,
  /// The last read had no room for all frames.
  BACKLOG,
  /// The worker stood still, and each turn since has brought frames. A short batch proves nothing
  /// then, because the queue before the port is read one batch a turn.
  CATCHING_UP;

  /// The state after a read that gave `got` frames and had room for `room`.
  public ReceiveState read(int got, int room) {
    if (this == CATCHING_UP && got > 0) {
      return this;
    }
    return got < room ? EMPTY : BACKLOG;
  }
}
