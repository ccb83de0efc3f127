package braid.guest.member;

import braid.ssi.wire.Macs;
import java.nio.charset.StandardCharsets;

/// The MAC addresses that a front-end and its node must derive alike, as the low 48 bits of a long.
/// Nodes and guests of all releases rely on these functions, so they never change.
public final class MemberAddresses {
  private static final long OFFSET = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;
  private static final long LOCAL = 0x02L << 40;

  /// The first three bytes of an added device's address. The guest's udev rule has them too.
  private static final long ADDED_PREFIX = 0xb2a1d0;

  private MemberAddresses() {}

  /// A locally administered unicast address that is always the same for the same name (FNV-1a).
  public static long of(String name) {
    long hash = OFFSET;
    for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ b) * PRIME;
    }
    return LOCAL | ((hash ^ (hash >>> 32)) & 0xff_ffff_ffffL);
  }

  /// The name from which the address of a guest's further device is derived.
  ///
  /// @param number of the device, from 2 on
  public static String deviceName(long guest, int number) {
    return "device " + number + " of " + Macs.text(guest);
  }

  /// The address from which a bond sends its own frames through a dedicated device.
  public static long ofMember(long device) {
    return of("member " + Macs.text(device));
  }

  /// The address of a device that is added to a transparent guest.
  public static long ofAddedDevice(String name) {
    return ADDED_PREFIX << 24 | (of(name) & 0xff_ffff);
  }

  /// Whether an address is one of [#ofAddedDevice].
  public static boolean isAddedDevice(long mac) {
    return mac >>> 24 == ADDED_PREFIX;
  }
}
