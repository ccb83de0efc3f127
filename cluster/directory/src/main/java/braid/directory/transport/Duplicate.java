package braid.directory.transport;

/// Two machines that ran with the identity of one node at the same time.
///
/// @param first  the addresses of the one that stays in the cluster
/// @param second the addresses of the one that is kept out
/// @param here   this machine is the second
public record Duplicate(String node, String first, String second, boolean here) {
  /// The fault and, as a second sentence, the remedy.
  public String text() {
    String remedy =
        here
            ? "If this one replaces the other, turn that off and restart this node; if it is a copy, give it its own identity as /usr/share/doc/braid/cluster.md describes"
            : "Turn the second off, or see 'braid status' there";
    return "two machines have the identity of node %s: the one at %s was first, and %s at %s is kept out of the cluster. %s"
        .formatted(node, first, here ? "this one" : "the one", second, remedy);
  }
}
