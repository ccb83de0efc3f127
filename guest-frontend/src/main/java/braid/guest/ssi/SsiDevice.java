package braid.guest.ssi;

/// A virtio-net device of a stack.
///
/// @param name     in the bond: that of the NIC to which its node dedicates it, otherwise `n0`,
///     `n1` and so on
/// @param location the absolute path of its socket, or its PCI address
/// @param node     the node that serves it; empty if it sends no list of NICs
public record SsiDevice(String name, String location, NicUse state, String node) {
  /// Such as `n0 active`.
  @Override
  public String toString() {
    return name + " " + state;
  }
}
