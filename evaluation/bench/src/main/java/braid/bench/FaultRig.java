package braid.bench;

import braid.vm.demo.FaultKind;

/// The nodes and networks of a [Contender], and their faults. Path 0 is preferred, path 1 takes
/// over. One thread.
interface FaultRig {
  /// Chooses the path 0 that such a fault is to hit; not measured.
  default void prepare(FaultKind kind) {}

  /// Breaks path 0, or repairs it; does not wait for the effect.
  void set(FaultKind kind, boolean broken);

  /// The path in use: 0, 1, or -1 while there is none.
  int path();

  /// Its bond is in a node.
  boolean bondInNode();

  /// Pauses programs that poll.
  default void pause() {}

  /// They go on.
  default void resume() {}
}
