package braid.tck.hostile;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// How long a soak takes, and the seed of its accidents.
///
/// @param seconds from the first accident on
/// @param seed    printed at the start, so that it can be run again
public record SoakOptions(long seconds, long seed) {
  private static final String OPTIONS =
      """
        --minutes N, --seconds N   how long (30 minutes)
        --seed N                   of the accidents; printed (random)
      """;

  private static final class Arguments {
    @Option(names = "--minutes")
    long minutes = 30;

    @Option(names = "--seconds")
    Optional<Long> seconds = Optional.empty();

    @Option(names = "--seed")
    Optional<Long> seed = Optional.empty();
  }

  /// Reads a command line. After `--help` the program ends with 0, after a wrong argument with 2.
  ///
  /// @param usage the first line of the help
  /// @param about what follows the options there
  /// @param dice  for the seed if none is given
  public static SoakOptions parse(String[] args, String usage, String about, RandomGenerator dice) {
    String help = usage + "\n" + OPTIONS + about;
    if (List.of(args).contains("--help")) {
      System.out.println(help);
      System.exit(0);
    }
    Arguments given = new Arguments();
    try {
      new CommandLine(given).setOverwrittenOptionsAllowed(true).parseArgs(args);
    } catch (CommandLine.ParameterException e) {
      wrong(String.valueOf(e.getMessage()), help);
    }
    SoakOptions options =
        new SoakOptions(
            given.seconds.orElse(given.minutes * 60),
            given.seed.orElse((long) dice.nextInt(1 << 30)));
    if (options.seconds < 0 || options.seed < 0) {
      wrong("the time and the seed are numbers from 0 on", help);
    }
    return options;
  }

  private static void wrong(String why, String help) {
    System.err.println(why);
    System.err.println(help);
    System.exit(2);
  }
}
