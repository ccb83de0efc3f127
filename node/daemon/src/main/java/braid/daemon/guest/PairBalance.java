package braid.daemon.guest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides which pair of queues should get another worker, so that all of them have about the same
/// to do.
///
/// **Theory of operation.** Once a second it compares what each worker has copied since the last
/// time. When the busiest has clearly more than the idlest, one of its pairs moves: the one that
/// makes the larger of the two loads smallest. A pair that alone is as much as its worker has
/// stays, because it would only take its load along; so does everything while there is little to
/// do.
///
/// **Thread**: the control thread.
public final class PairBalance {
  /// A pair of queues, and all the work it was so far.
  ///
  /// @param worker index of the worker that has it
  public record Pair(String guest, int index, int worker, long work) {}

  /// What is to be done.
  ///
  /// @param to index of the next worker
  public record Move(String guest, int index, int to) {}

  /// Least work of a worker in a second that is worth a move: about a percent of a core.
  static final long WORTH = 10_000;

  /// A move must take at least this share of its load from the busiest worker.
  private static final int GAIN_SHARE = 8;

  private record Name(String guest, int index) {}

  private Map<Name, Long> before = Map.of();

  /// What to move now.
  ///
  /// @param pairs   of all guests
  /// @param workers how many there are
  public Optional<Move> next(List<Pair> pairs, int workers) {
    Map<Name, Long> now = new HashMap<>();
    long[] load = new long[workers];
    long[] recent = new long[pairs.size()];
    for (int i = 0; i < recent.length; i++) {
      Pair pair = pairs.get(i);
      Name name = new Name(pair.guest, pair.index);
      now.put(name, pair.work);
      // One that is new has done nothing that can be compared.
      recent[i] = pair.work - before.getOrDefault(name, pair.work);
      load[pair.worker] += recent[i];
    }
    before = now;
    int busiest = 0;
    int idlest = 0;
    for (int i = 1; i < workers; i++) {
      busiest = load[i] > load[busiest] ? i : busiest;
      idlest = load[i] < load[idlest] ? i : idlest;
    }
    if (load[busiest] < WORTH) {
      return Optional.empty();
    }
    long best = load[busiest] - load[busiest] / GAIN_SHARE;
    Optional<Move> move = Optional.empty();
    for (int i = 0; i < recent.length; i++) {
      Pair pair = pairs.get(i);
      long larger = Math.max(load[busiest] - recent[i], load[idlest] + recent[i]);
      if (pair.worker == busiest && larger < best) {
        best = larger;
        move = Optional.of(new Move(pair.guest, pair.index, idlest));
      }
    }
    return move;
  }
}
