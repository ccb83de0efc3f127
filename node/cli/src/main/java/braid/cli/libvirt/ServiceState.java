package braid.cli.libvirt;

import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What systemd says about `braid.service`.
///
/// @param properties those of `systemctl show`; none on a host without systemd
record ServiceState(Map<String, String> properties) {
  /// The packaged limit, which also applies to a service that has none.
  private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(5);

  private static final Pattern TIME = Pattern.compile("(\\d{1,9}(?:\\.\\d+)?)(ms|s|min|h|d)\\b");
  private static final Map<String, Integer> MILLIS =
      Map.of("ms", 1, "s", 1_000, "min", 60_000, "h", 3_600_000, "d", 86_400_000);

  static ServiceState ask() {
    String wanted =
        "--property=ActiveState,SubState,NRestarts,TimeoutStartUSec,InactiveExitTimestampMonotonic";
    try {
      return parse(
          ProgramRun.of(
                  List.of("systemctl", "show", wanted, "braid.service"), Duration.ofMinutes(2))
              .output());
    } catch (IOException _) {
      return parse("");
    }
  }

  static ServiceState parse(String shown) {
    Map<String, String> properties = new HashMap<>();
    shown
        .lines()
        .map(line -> line.split("=", 2))
        .filter(words -> words.length == 2)
        .forEach(words -> properties.put(words[0], words[1]));
    return new ServiceState(properties);
  }

  private String get(String property) {
    return properties.getOrDefault(property, "");
  }

  /// How long the service's first attempt to start may still take; zero in any other state. It
  /// counts from that attempt's begin, so all domains together wait for it only once.
  ///
  /// @param nanos the time since the host's boot
  Duration firstStartRemaining(long nanos) {
    String began = get("InactiveExitTimestampMonotonic");
    if (!get("ActiveState").equals("activating")
        || get("SubState").startsWith("auto-restart")
        || !get("NRestarts").equals("0")
        || !began.matches("\\d{1,15}")) {
      return Duration.ZERO;
    }
    Duration left = limit().minusNanos(nanos - Long.parseLong(began) * 1_000);
    return left.isNegative() ? Duration.ZERO : left;
  }

  private Duration limit() {
    double millis = 0;
    for (Matcher part = TIME.matcher(get("TimeoutStartUSec")); part.find(); ) {
      millis += Double.parseDouble(part.group(1)) * MILLIS.getOrDefault(part.group(2), 0);
    }
    return millis == 0 ? DEFAULT_LIMIT : Duration.ofMillis((long) millis);
  }

  /// Says why no node answers, to follow "Braid's node".
  String absence() {
    return switch (get("ActiveState")) {
      case "failed" -> "has failed to start";
      case "activating" ->
          get("NRestarts").equals("0") && !get("SubState").startsWith("auto-restart")
              ? "has not finished starting"
              : "keeps restarting";
      default -> "does not run";
    };
  }
}
