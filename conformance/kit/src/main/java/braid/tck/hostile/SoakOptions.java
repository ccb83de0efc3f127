package braid.tck.hostile;

import java.util.List;
import java.util.random.RandomGenerator;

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
    long seconds = 30 * 60;
    long seed = dice.nextInt(1 << 30);
    for (int i = 0; i < args.length; i += 2) {
      long value = i + 1 < args.length ? number(args[i + 1]) : -1;
      switch (args[i]) {
        case "--minutes" -> seconds = value * 60;
        case "--seconds" -> seconds = value;
        case "--seed" -> seed = value;
        default -> wrong("unknown option " + args[i], help);
      }
      if (value < 0) {
        wrong(args[i] + " needs a number from 0 on", help);
      }
    }
    return new SoakOptions(seconds, seed);
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private static void wrong(String why, String help) {
    System.err.println(why);
    System.err.println(help);
    System.exit(2);
  }
}
