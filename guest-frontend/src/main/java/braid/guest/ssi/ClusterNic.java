package braid.guest.ssi;

/// A NIC of the cluster, as a stack uses it.
///
/// @param name      `NODE/NIC`, such as `alpha/lan`
/// @param reason    why it is in its state, in words that may change between releases; may be empty
/// @param speedMbps its line rate in Mbit/s; 0 when that is unknown, or the NIC is down
/// @param mtu       bytes of payload; 0 when unknown
public record ClusterNic(String name, NicUse state, String reason, int speedMbps, int mtu) {
  /// Such as `alpha/lan down (no carrier)`.
  @Override
  public String toString() {
    return name + " " + state + (reason.isEmpty() ? "" : " (" + reason + ")");
  }
}
