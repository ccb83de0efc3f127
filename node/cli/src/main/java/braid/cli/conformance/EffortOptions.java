package braid.cli.conformance;

import braid.daemon.config.ConfigException;
import braid.tck.choice.Effort;
import java.time.Duration;
import picocli.CommandLine.Option;

/// The options that say how many sessions a run generates.
public final class EffortOptions {
  private static final int SECONDS_MAX = 30 * 86_400;

  @Option(
      names = "--triples",
      description = "Generate sessions for each triple of choices, and not only for each pair.")
  private boolean triples;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description =
          "Go on with random sessions for so long, up to 30 days; default ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Draw other sessions; the same number gives the same ones; default ${DEFAULT-VALUE}.")
  private long seed = Effort.DEFAULT.seed();

  /// Made by picocli.
  public EffortOptions() {}

  /// Returns what the options say.
  ///
  /// @throws ConfigException if the duration is out of range
  public Effort effort() {
    if (seconds < 0 || seconds > SECONDS_MAX) {
      throw new ConfigException(
          "--duration " + seconds, "out of range", "Give 0 to " + SECONDS_MAX + " seconds");
    }
    return new Effort(triples ? 3 : Effort.DEFAULT.strength(), seed, Duration.ofSeconds(seconds));
  }
}
