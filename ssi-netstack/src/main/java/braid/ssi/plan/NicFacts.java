package braid.ssi.plan;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What is known of one NIC of the cluster. MAC addresses are in the low 48 bits.
///
/// @param name        as a member: `a0`, or `b/b0` for another node's
/// @param clusterName `NODE/NIC`
/// @param carrier     its interface has a link
/// @param withheld    it is another node's, and that node does not lend it now
/// @param current     the directory sees its node, so these facts are up to date
/// @param beacon      where it takes beacons; null if it takes none
/// @param network     the operator's name for its LAN, empty for none
/// @param gateway     the IPv4 address of its host's default gateway behind it, 0 for none
/// @param stations    those of [NodePlan#lookups] that are its own host, or guests on its host
/// @param former      the cluster names of NICs that were on its LAN and have no segment now
/// @param users       the bonds and guests of its own node that use it
public record NicFacts(
    String name,
    String clusterName,
    boolean carrier,
    boolean withheld,
    boolean current,
    @Nullable BeaconAddress beacon,
    String network,
    int gateway,
    PortEvidence port,
    List<Long> stations,
    List<String> former,
    List<String> users) {
  /// The source address of a NIC's beacons, and the secret that signs them.
  public record BeaconAddress(long mac, UUID key) {}

  boolean beacons() {
    return beacon != null;
  }

  int segment() {
    return port.segment();
  }

  /// Whether this node could send through it.
  boolean available() {
    return carrier && !withheld;
  }

  boolean confirmed() {
    return carrier && port.reach() == Reach.CONFIRMED;
  }

  /// Whether it is down or silent.
  boolean failed() {
    return !carrier || port.reach() == Reach.SILENT;
  }
}
