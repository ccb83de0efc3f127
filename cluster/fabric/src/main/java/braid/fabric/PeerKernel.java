package braid.fabric;

/// The kernel of a peer's node, which answers even while the peer's process gets no processor. The
/// I/O thread's.
public interface PeerKernel {
  /// Sends it a byte, which the process needs not answer.
  void ask();

  /// It has acknowledged all of them.
  boolean answered();
}
