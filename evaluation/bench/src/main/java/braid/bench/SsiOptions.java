package braid.bench;

import java.util.EnumSet;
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
    BenchArguments given =
        new BenchArguments(
            args,
            "--quick",
            "--json=",
            "--forks=",
            "--rounds=",
            "--seconds=",
            "--part=",
            "--processors=",
            "--warm-up=",
            "--uplink=");
    List<Part> parts = given.all("--part").stream().map(SsiOptions::part).toList();
    return new SsiOptions(
        TurnOptions.of(given, 3, 3, 3),
        parts.isEmpty() ? EnumSet.allOf(Part.class) : EnumSet.copyOf(parts),
        given.has("--processors") ? List.of(given.integer("--processors", 1, 1, 8)) : List.of(1, 2),
        given.integer("--warm-up", given.has("--quick") ? 5 : 90, 0, 3600),
        given.integer("--uplink", 50, 1, 10_000));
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
