package braid.directory.generation;

/// How far a node's log is.
///
/// @param term       the node's current Raft term
/// @param leader     the leader that it knows in that term; empty for none
/// @param commit     the index of the last committed entry; 0 when there is nothing to compare
/// @param commitTerm the term of that entry; 0 when it is unknown
/// @param digest     a hash of the state after that entry
public record LogPosition(long term, String leader, long commit, long commitTerm, int digest) {
  /// The generation of the log.
  public long generation() {
    return Generations.ofTerm(term);
  }
}
