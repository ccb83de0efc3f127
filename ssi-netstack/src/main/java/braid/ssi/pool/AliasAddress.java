package braid.ssi.pool;

/// Computes the *alias* of a host on a member of a bond: the MAC address under which the LAN
/// reaches that host through that member. Pure.
///
/// An alias is the host's own address with the bits of a key inverted, and the key follows from the
/// member's address. So it needs no table, and is the same after a restart. It is always locally
/// administered. Processes of different releases must agree on it, so the formula cannot change.
public final class AliasAddress {
  private static final long LOCAL = 0x0200_0000_0000L;

  /// The group bit, the local bit and the two bits of IEEE 802c's quadrant are not inverted.
  private static final long KEY_BITS = 0xf0ff_ffff_ffffL;

  /// These bits are inverted as well if the host's own address is universally administered.
  private static final long UNIVERSAL = 0x0065_c3a9_5a3cL;

  private AliasAddress() {}

  /// Returns the key of the member with this MAC address.
  public static long key(long memberMac) {
    return (((memberMac + 1) * 0x9e37_79b9_7f4a_7c15L) >>> 16) & KEY_BITS;
  }

  /// Returns the alias of `host` on the member with this key.
  public static long of(long host, long key) {
    return local(host) ? host ^ key : (host ^ key ^ UNIVERSAL) | LOCAL;
  }

  /// Whether an address is locally administered, as every alias is.
  public static boolean local(long mac) {
    return (mac & LOCAL) != 0;
  }

  /// Returns the locally administered address that has this alias.
  public static long localHost(long alias, long key) {
    return alias ^ key;
  }

  /// Returns the universally administered address that has this alias.
  public static long universalHost(long alias, long key) {
    return (alias ^ key ^ UNIVERSAL) & ~LOCAL;
  }
}
