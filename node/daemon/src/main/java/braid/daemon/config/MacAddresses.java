package braid.daemon.config;

import braid.guest.member.MemberAddresses;
import braid.ssi.pool.AliasAddress;

/// MAC addresses as the low 48 bits of a long: text, and addresses that we make.
public final class MacAddresses {
  private MacAddresses() {}

  /// A locally administered unicast address that is always the same for the same name (FNV-1a).
  public static long of(String name) {
    return MemberAddresses.of(name);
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
    return MemberAddresses.ofMember(device);
  }

  /// The alias that the bond of a per-NIC guest gives `host` on the device with this address.
  static long aliasOn(long device, long host) {
    return AliasAddress.of(host, AliasAddress.key(ofMember(device)));
  }

  /// The address of a device that is added to a transparent guest.
  static long ofAddedDevice(String name) {
    return MemberAddresses.ofAddedDevice(name);
  }

  /// Whether an address marks a device that was added for a transparent front-end: it begins with
  /// `b2:a1:d0`.
  public static boolean isAddedDevice(long mac) {
    return MemberAddresses.isAddedDevice(mac);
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
