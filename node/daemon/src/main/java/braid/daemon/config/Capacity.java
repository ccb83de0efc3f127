package braid.daemon.config;

import braid.directory.NicTable;
import braid.ssi.lacp.LacpConfig;

/// How many NICs, bonds and guests a node can have. docs/limits.md has the same numbers.
public final class Capacity {
  private static final int GUESTS_MAX = 4096;

  /// Each takes a port at the switch of each of its NICs.
  private static final int BONDS_MAX = 512;

  // The heap of each in KiB while it is idle, measured and rounded up.
  private static final int DEVICE = 40;
  private static final int BOND = 80;
  private static final int BALANCING_BOND = 176;
  private static final int NIC = 224;
  private static final int BRIDGE = BOND + NIC + 2 * DEVICE;

  private Capacity() {}

  /// Refuses what no heap makes possible.
  static void check(NodeConfig config, SourceLocations places) {
    count(config.nics().size(), NicTable.NICS_MAX, "NICs", places);
    count(config.bonds().size(), BONDS_MAX, "bonds", places);
    count(config.guests().size(), GUESTS_MAX, "guests", places);
    for (BondSpec bond : config.bonds()) {
      long named =
          bond.members().stream()
              .filter(member -> !member.open() && member.fitsOwn(config.node(), member.nic()))
              .count();
      if (named > LacpConfig.LINKS) {
        throw new ConfigException(
            places.of(bond.toString()),
            bond + " has " + named + " NICs of this node",
            "Give at most " + LacpConfig.LINKS);
      }
    }
  }

  private static void count(int count, int max, String things, SourceLocations places) {
    if (count > max) {
      throw new ConfigException(
          places.whole(), "there are " + count + " " + things, "A node has at most " + max);
    }
  }

  /// Refuses a change after which a node could run out of heap. The configuration may take a third:
  /// half is for the guests' sessions and frames, and the rest for the node itself. A change that
  /// needs no more than `running` always passes.
  ///
  /// @param heapBytes the node's [Runtime#maxMemory]
  /// @throws ConfigException with the heap that is needed
  public static void checkChange(
      NodeConfig next, NodeConfig running, long heapBytes, SourceLocations places) {
    if (bytes(next) > Math.max(heapBytes / 3, bytes(running))) {
      throw tooLarge(next, heapBytes, places);
    }
  }

  /// Refuses only what could not even start, because a node whose guests are mostly off does run
  /// with more than [#checkChange] allows.
  ///
  /// @throws ConfigException with the heap that is needed
  public static void checkStart(NodeConfig config, long heapBytes, SourceLocations places) {
    if (bytes(config) > heapBytes / 4 * 3) {
      throw tooLarge(config, heapBytes, places);
    }
  }

  private static long bytes(NodeConfig config) {
    long devices =
        config.guests().stream().mapToLong(guest -> guest.devices(config.node()).size()).sum();
    long bonds =
        config.bonds().stream()
            .mapToLong(bond -> bond.settings().mode().balances() ? BALANCING_BOND : BOND)
            .sum();
    long others = (long) NIC * config.nics().size() + (long) BRIDGE * config.bridges().size();
    return (DEVICE * devices + bonds + others) << 10;
  }

  private static ConfigException tooLarge(
      NodeConfig config, long heapBytes, SourceLocations places) {
    // A tenth more, because the collector keeps a part of the heap for itself.
    long mebibytes = Math.ceilDiv(bytes(config) * 33 / 10, 32 << 20) * 32;
    return new ConfigException(
        places.whole(),
        "%s, %s and %s do not fit the node's heap of %d MiB"
            .formatted(
                DidYouMean.count(config.guests().size(), "guest"),
                DidYouMean.count(config.bonds().size(), "bond"),
                DidYouMean.count(config.nics().size(), "NIC"),
                heapBytes >> 20),
        "Remove some, or restart the node with BRAID_JAVA_OPTIONS=-Xmx" + mebibytes + "m");
  }
}
