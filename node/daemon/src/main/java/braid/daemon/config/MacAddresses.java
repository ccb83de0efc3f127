package braid.daemon.config;

import braid.ssi.pool.AliasAddress;
import java.nio.charset.StandardCharsets;

/// MAC addresses as the low 48 bits of a long: text, and addresses that we make.
public final class MacAddresses {
  private static final long OFFSET = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;
  private static final long LOCAL = 0x02L << 40;

  /// The first three bytes of an added device's address. The guest's udev rule has them too.
  private static final long ADDED_PREFIX = 0xb2a1d0;

  private MacAddresses() {}

  /// A locally administered unicast address that is always the same for the same name (FNV-1a).
  public static long of(String name) {
    long hash = OFFSET;
    for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ b) * PRIME;
    }
    return LOCAL | ((hash ^ (hash >>> 32)) & 0xff_ffff_ffffL);
  }

  /// The address of a guest without a configured one: it depends on the node, because two nodes may
  /// use the same name for a guest.
  public static long ofGuest(String node, String guest) {
    return of("guest " + node + "/" + guest);
  }

  /// The address from which a front-end's bond sends its own frames through a device of the per-NIC
  /// layout. It differs from the device's, which may be that of `ssi0` and in use on another
  /// device.
  public static long ofMember(long device) {
    return of("member " + text(device));
  }

  /// The alias that the bond of a per-NIC guest gives `host` on the device with this address.
  static long aliasOn(long device, long host) {
    return AliasAddress.of(host, AliasAddress.key(ofMember(device)));
  }

  /// The address of a device that is added to a transparent guest.
  static long ofAddedDevice(String name) {
    return ADDED_PREFIX << 24 | (of(name) & 0xff_ffff);
  }

  /// Whether an address marks a device that was added for a transparent front-end: it begins with
  /// `b2:a1:d0`.
  public static boolean isAddedDevice(long mac) {
    return mac >>> 24 == ADDED_PREFIX;
  }

  /// In the usual notation.
  public static String text(long mac) {
    StringBuilder text = new StringBuilder();
    for (int shift = 40; shift >= 0; shift -= 8) {
      text.append(String.format("%02x", mac >> shift & 0xff)).append(shift == 0 ? "" : ":");
    }
    return text.toString();
  }
}
