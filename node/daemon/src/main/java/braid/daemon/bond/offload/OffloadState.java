package braid.daemon.bond.offload;

/// Whether the kernel forwards a guest's frames.
///
/// @param offloaded it does so in at least one direction
/// @param obstacle  why one direction or both pass the node; empty when neither does
public record OffloadState(boolean offloaded, String obstacle) {
  static OffloadState refused(String why) {
    return new OffloadState(false, why);
  }
}
