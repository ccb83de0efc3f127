package braid.ssi.guard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The addresses that are in use on one node: the host's, its gateways' and its guests'.
///
/// **Thread**: the worker's, except [#reserve]. Look-ups do not allocate.
public final class NodeAddresses {
  private final List<SourceAddresses> guests = new ArrayList<>();
  private volatile long[] host = {};
  private volatile long[] gateways = {};

  /// Without addresses.
  public NodeAddresses() {}

  /// Replaces the addresses that no guest may learn from now on; any thread.
  public void reserve(LongStream ofHost, LongStream ofGateways) {
    host = ofHost.sorted().toArray();
    gateways = ofGateways.sorted().toArray();
  }

  /// Adds a guest, whose addresses no other one may learn.
  public void add(SourceAddresses guest) {
    guests.add(guest);
  }

  /// Removes a guest.
  public void remove(SourceAddresses guest) {
    guests.remove(guest);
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
