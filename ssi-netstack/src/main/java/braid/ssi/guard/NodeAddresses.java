package braid.ssi.guard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The addresses that are in use on one node: the host's, its gateways' and its guests'.
///
/// **Thread**: the worker's, except [#reserve] and [#ownedElsewhere]. Look-ups for frames do not
/// allocate.
public final class NodeAddresses {
  private final List<SourceAddresses> guests = new ArrayList<>();
  private volatile long[] host = {};
  private volatile long[] gateways = {};
  private volatile long[] elsewhere = {};

  /// Without addresses.
  public NodeAddresses() {}

  /// Replaces the addresses that no guest may learn from now on; any thread.
  public void reserve(LongStream ofHost, LongStream ofGateways) {
    host = ofHost.sorted().toArray();
    gateways = ofGateways.sorted().toArray();
  }

  /// Replaces the addresses that guests of other nodes are known to have; any thread.
  public void ownedElsewhere(LongStream macs) {
    elsewhere = macs.sorted().toArray();
  }

  boolean isOwnedElsewhere(long mac) {
    return Arrays.binarySearch(elsewhere, mac) >= 0;
  }

  /// Adds a guest, whose addresses no other one may learn.
  public void add(SourceAddresses guest) {
    guests.add(guest);
  }

  /// Removes a guest.
  public void remove(SourceAddresses guest) {
    guests.remove(guest);
  }

  /// Whether the driver of any guest is ready.
  public boolean anyGuestReady() {
    for (int i = 0; i < guests.size(); i++) {
      if (guests.get(i).guestReady()) {
        return true;
      }
    }
    return false;
  }

  /// Why `guest` may not learn `mac`; null when nothing on this node forbids it.
  @Nullable AddressConflict conflict(SourceAddresses guest, long mac) {
    if (!guest.offered(mac) && Arrays.binarySearch(host, mac) >= 0) {
      return AddressConflict.HOST;
    }
    // A guest that is the host's router gets its address back after a reboot.
    if (!guest.offered(mac) && !guest.had(mac) && Arrays.binarySearch(gateways, mac) >= 0) {
      return AddressConflict.GATEWAY;
    }
    for (int i = 0; i < guests.size(); i++) {
      SourceAddresses other = guests.get(i);
      if (other != guest
          && other.uses(mac)
          && !guest.mayShareWith(other)
          && !guest.mayTakeFrom(other, mac)) {
        return AddressConflict.GUEST;
      }
    }
    return null;
  }

  /// Who else uses an address that was refused to `guest`, which is on the switch of `lan`. This
  /// is stricter than [#conflict], because nobody can take a configured address back.
  RefusedAddress describe(SourceAddresses guest, LanStations lan, long mac) {
    AddressConflict owner = conflict(guest, mac);
    List<LanStations> switches =
        guests.stream().map(SourceAddresses::lan).filter(Objects::nonNull).distinct().toList();
    if (owner == null
        && (guests.stream().anyMatch(other -> other != guest && needs(other, mac))
            || switches.stream().anyMatch(each -> each.hub().contains(mac)))) {
      owner = AddressConflict.GUEST;
    }
    if (owner != null) {
      return new RefusedAddress(mac, owner, false);
    }
    LanStation station = lan.find(mac);
    boolean present =
        station == null
            ? switches.stream().anyMatch(each -> each.seenRecently(mac))
            : lan.mayBePresent(station, guest.probeMac());
    return new RefusedAddress(
        mac, present ? AddressConflict.LAN : null, station != null && !present);
  }

  /// A guest that is off will probably use its former or its device's address again.
  private static boolean needs(SourceAddresses guest, long mac) {
    return guest.uses(mac) || (guest.learns() && (guest.had(mac) || guest.offered(mac)));
  }

  /// Takes `mac`, for which there is no [#conflict], from the guests that cannot share it.
  void assign(SourceAddresses guest, long mac) {
    for (int i = 0; i < guests.size(); i++) {
      SourceAddresses other = guests.get(i);
      if (other != guest && other.uses(mac) && !guest.mayShareWith(other)) {
        other.revoke(mac);
      }
    }
  }
}
