package braid.tck.choice;

import java.time.Duration;

/// How many sessions a search draws.
///
/// @param strength 2 for each pair of values, 3 for each triple
/// @param seed     gives the same sessions again
/// @param extra    for how long random sessions follow
public record Effort(int strength, long seed, Duration extra) {
  /// That of a run without options.
  public static final Effort DEFAULT = new Effort(2, 0, Duration.ZERO);
}
