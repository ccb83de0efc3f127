package braid.directory.generation;

import java.time.Instant;

/// Numbers the successive logs of a cluster. The first has generation 0, and every node adopts the
/// highest that it hears of.
///
/// The generation is the upper part of each Raft term. So every Raft message and every stored log
/// names its generation, in a format that all releases read.
public final class Generations {
  /// The highest generation.
  public static final long MAX = (1L << 33) - 1;

  private static final int TERM_BITS = 30;

  /// Keeps tokens below 2^53, the largest integer that every reader of JSON takes exactly.
  private static final int TOKEN_BITS = 20;

  /// The least that a recovery adds, for a host whose clock is behind.
  private static final int RECOVERY_STEP = 16;

  private Generations() {}

  /// The generation that a Raft term belongs to.
  public static long ofTerm(long term) {
    return term >> TERM_BITS;
  }

  /// The term with which a generation begins.
  public static long firstTerm(long generation) {
    return generation << TERM_BITS;
  }

  /// The lowest term that an entry can have in the generation of this term.
  public static long lowestTerm(long term) {
    return Math.max(1, firstTerm(ofTerm(term)));
  }

  /// The tokens of a generation begin above this one.
  public static long tokenBase(long generation) {
    return generation << TOKEN_BITS;
  }

  /// The generation for an operator's recovery. It is the time in seconds, so that the later of two
  /// recoveries wins, and the lost voters do not overtake it with rebuilds, which add 1 each.
  public static long afterRecovery(long generation, Instant now) {
    return Math.max(generation + RECOVERY_STEP, Math.min(now.getEpochSecond(), MAX / 2));
  }

  /// Returns a generation that was read from a file or a message.
  ///
  /// @throws IllegalArgumentException when it is out of range
  public static long checked(long generation) {
    if (generation < 0 || generation >= MAX) {
      throw new IllegalArgumentException("generation " + generation + " is out of range");
    }
    return generation;
  }
}
