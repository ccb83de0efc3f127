package braid.directory;

/// Which node owns a guest's MAC address.
///
/// The token is a fencing token: it grows with each change of the owner, for all addresses
/// together, so of two nodes that both believe to own an address, the one with the larger token is
/// right.
///
/// @param mac   MAC address, 48 bits, first octet highest
/// @param node  the owner
/// @param token 1 or more
public record Ownership(long mac, String node, long token) {
  /// A MAC address as `02:00:5e:00:00:01`.
  static String text(long mac) {
    return "%012x".formatted(mac).replaceAll("..(?!$)", "$0:");
  }
}
