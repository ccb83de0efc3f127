package braid.bench;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/// Options of `bench ssi`.
///
/// @param parts         what is measured
/// @param processors    of each guest that is tried
/// @param warmUpSeconds of traffic before the steady rates count
/// @param uplinkMbit    the rate to which each uplink is limited in the part `uplinks`
record SsiOptions(
    TurnOptions turns,
    Set<Part> parts,
    List<Integer> processors,
    int warmUpSeconds,
    int uplinkMbit) {
  static final String USAGE =
      """
             bench ssi [options] [--part NAME]... [--processors N] [--warm-up S] [--uplink MBIT]

        TCP of a guest through Braid's front-end, beside the kernel's driver in the same guest; and
        three limited uplinks beside one. Defaults: 3 forks, 3 rounds, 3 s; about an hour.

        --part NAME     only this: start, steady, kernel (a guest without an IOMMU), uplinks,
                        ways (the transparent mode with no, one and three added devices) or
                        transparent (both modes, and their pauses); may be repeated
        --processors N  only a guest with N processors (default: 1 and 2; kernel, uplinks, ways: 2)
        --warm-up S     seconds of traffic before the steady rates (default 90; --quick: 5)
        --uplink MBIT   the limit of each uplink (default 50)
      """;

  /// What can be measured on its own.
  enum Part {
    /// TCP soon after the engine's start.
    START,
    /// TCP after a warm-up.
    STEADY,
    /// TCP in a guest without an IOMMU, where the kernel drives the member of `ssi0`.
    KERNEL,
    /// Three uplinks beside one.
    UPLINKS,
    /// The transparent mode with no, one and three added devices, beside the kernel's driver.
    WAYS,
    /// The transparent mode beside the other.
    TRANSPARENT
  }

  /// @throws IllegalArgumentException if an argument is wrong
  static SsiOptions parse(List<String> args) {
    Set<Part> parts = EnumSet.noneOf(Part.class);
    List<Integer> processors = List.of(1, 2);
    int warmUp = args.contains("--quick") ? 5 : 90;
    int uplink = 50;
    List<String> rest = new ArrayList<>(List.of("--forks", "3"));
    for (Iterator<String> words = args.iterator(); words.hasNext(); ) {
      String name = words.next();
      switch (name) {
        case "--part" -> parts.add(part(value(name, words)));
        case "--processors" ->
            processors = List.of((int) Bench.number(name, value(name, words), 1, 8));
        case "--warm-up" -> warmUp = (int) Bench.number(name, value(name, words), 0, 3600);
        case "--uplink" -> uplink = (int) Bench.number(name, value(name, words), 1, 10_000);
        default -> rest.add(name);
      }
    }
    return new SsiOptions(
        TurnOptions.parse(rest, 3, 3),
        parts.isEmpty() ? EnumSet.allOf(Part.class) : parts,
        processors,
        warmUp,
        uplink);
  }

  private static String value(String name, Iterator<String> words) {
    if (!words.hasNext()) {
      throw new IllegalArgumentException(name + " needs a value");
    }
    return words.next();
  }

  private static Part part(String name) {
    return switch (name) {
      case "start" -> Part.START;
      case "steady" -> Part.STEADY;
      case "kernel" -> Part.KERNEL;
      case "uplinks" -> Part.UPLINKS;
      case "ways" -> Part.WAYS;
      case "transparent" -> Part.TRANSPARENT;
      default ->
          throw new IllegalArgumentException(
              "--part is start, steady, kernel, uplinks, ways or transparent, not " + name);
    };
  }

  /// Of each measurement; iperf3 takes whole seconds.
  int seconds() {
    return (int) Math.max(1, Math.round(turns.seconds()));
  }
}
