package braid.directory;

/// A fault that one node sees, and that its operator or another node's must know.
///
/// @param subject what it is about, such as a node or a NIC
/// @param text    the fault and, as a second sentence, the remedy
public record Notice(Topic topic, String subject, String text) {
  /// The kinds of faults. A node ignores those that its version does not have.
  public enum Topic {
    /// Two machines have the identity of one node.
    DUPLICATE_NODE,
    /// This machine is the second of two with one identity, and stays out of the cluster.
    KEPT_OUT,
    /// A lender keeps dropping frames of a borrower.
    LENDER_DROPS
  }
}
