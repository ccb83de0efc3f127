package braid.bench;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Options of `bench failover`.
///
/// @param json       where JSON goes, null for nowhere
/// @param faults     of each kind and contender
/// @param perTurn    faults of each kind before the next contender's turn
/// @param contenders the contenders
/// @param watched    [Standstills] are recorded
record FailoverOptions(
    @Nullable Path json, int faults, int perTurn, List<ContenderKind> contenders, boolean watched) {
  static final String USAGE =
      """
      usage: bench failover [--json FILE] [--faults N] [--turn N] [--contenders LIST]
                            [--standstills]

        The same faults against Braid's bond below the guest, in the guest and below an application
        of DPDK, the kernel's bonding in the guest and DPDK's net_bonding over two Open vSwitch or
        two nodes of Braid, in turns within one run: outages, losses.

        --json FILE        also write the result as JSON
        --faults N         faults of each kind and contender, 1 to 1000 (default 30)
        --turn N           of them before the next one's turn (default 5)
        --contenders LIST  of %s (default all)
        --standstills      also say for how much of the outages a processor ran no program at all
      """
          .formatted(
              Arrays.stream(ContenderKind.values())
                  .map(kind -> kind.word)
                  .collect(Collectors.joining(",")));

  static FailoverOptions parse(List<String> args) {
    BenchArguments given =
        new BenchArguments(
            args, "--standstills", "--json=", "--faults=", "--turn=", "--contenders=");
    return new FailoverOptions(
        given.json(),
        given.integer("--faults", 30, 1, 1000),
        given.integer("--turn", 5, 1, 1000),
        given.list("--contenders", List.of(ContenderKind.values()), FailoverOptions::contender),
        given.has("--standstills"));
  }

  private static ContenderKind contender(String word) {
    return Arrays.stream(ContenderKind.values())
        .filter(kind -> kind.word.equals(word))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no contender '" + word + "'"));
  }
}
