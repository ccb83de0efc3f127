package braid.daemon.bridge;

import braid.kernel.net.BridgeDatabase.FdbEntry;
import braid.ssi.wire.Macs;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides whether a MAC address is on this host now, so that a protected bridge may announce it.
/// A wrong announcement takes the address from its owner. docs/announcements.md lists the rules.
///
/// It makes no system call. One thread; times are nanoseconds.
final class AddressEvidence {
  /// A VRRP backup with the default interval can become master in an outage of 2 to 3 s.
  private static final long OUTAGE_NANOS = 2_000_000_000L;

  /// In this time it hears two advertisements of the real master, and gives way.
  private static final long ELECTION_NANOS = 2_500_000_000L;

  /// What is known of a macvtap, whose IP addresses are inside a virtual machine.
  ///
  /// @param sent  its count of sent frames
  /// @param onLan the bridge has learned its address from the LAN
  /// @param until the end of the time in which it counts as present
  record Activity(long sent, boolean onLan, long until) {
    /// The first reading, which does not show when the frames were sent.
    static Activity first(long sent, boolean onLan, long now) {
      return new Activity(
          sent, onLan, sent > 0 && !onLan ? now + BridgeAnnouncer.AGEING_NANOS : now);
    }

    /// A later reading. An old FDB entry proves nothing, because a macvtap's frames never move it.
    Activity next(long sentNow, boolean onLanNow, long now) {
      long renewed = sentNow > sent ? now + BridgeAnnouncer.AGEING_NANOS : until;
      return new Activity(sentNow, onLanNow, onLanNow && !onLan ? now : renewed);
    }

    boolean present(long now) {
      return now < until;
    }
  }

  private boolean observed;
  private long connectedAt = Long.MIN_VALUE / 2;
  private long electionUntil = Long.MIN_VALUE;
  private @Nullable Set<Long> routers;

  /// The virtual routers that entered the FDB during an outage, and when such an entry ages out.
  private final Map<Long, Long> promoted = new HashMap<>();

  /// Whether a device with these IP addresses uses its MAC address. A VRRP backup has the device
  /// too, with a link-local IPv6 address and perhaps one that is derived from the virtual MAC.
  static boolean inUse(long mac, boolean carrier, List<InetAddress> addresses) {
    return carrier
        && addresses.stream()
            .anyMatch(address ->
                address instanceof Inet4Address
                    || !(address.isLinkLocalAddress() || derived(address, mac)));
  }

  private static boolean derived(InetAddress address, long mac) {
    long eui64 = 0x0200_5eff_fe00_0000L | (mac & 0xffff);
    return Macs.virtualRouter(mac) && ByteBuffer.wrap(address.getAddress()).getLong(8) == eui64;
  }

  /// Notes whether the bridge is known to reach the LAN. Call it at least once a second, because a
  /// longer pause counts as an outage.
  void connected(boolean connected, long now) {
    if (now - connectedAt > OUTAGE_NANOS && (observed || !connected)) {
      electionUntil = now + ELECTION_NANOS;
    }
    observed = true;
    connectedAt = connected ? now : connectedAt;
  }

  /// Notes a complete reading of the FDB. A guest that became master only because it was cut off
  /// leaves an entry there, which outlasts its role.
  void stations(List<FdbEntry> entries, long now) {
    Set<Long> present =
        entries.stream().map(FdbEntry::mac).filter(Macs::virtualRouter).collect(Collectors.toSet());
    promoted.keySet().retainAll(present);
    for (long mac : present) {
      if (now < electionUntil && routers != null && !routers.contains(mac)) {
        promoted.put(mac, now);
      }
    }
    promoted.replaceAll((_, until) ->
        now < electionUntil && now <= until ? now + BridgeAnnouncer.AGEING_NANOS : until);
    routers = present;
  }

  /// Whether the evidence for an address may be a mere effect of an outage.
  boolean inDoubt(long mac, long now) {
    return Macs.virtualRouter(mac)
        && (now < electionUntil || now < promoted.getOrDefault(mac, now));
  }
}
