package braid.daemon.guest;

import braid.ssi.vswitch.SwitchPortConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the devices of one per-NIC guest share: their source addresses and their rate limit.
///
/// **Addresses.** The guest's bond may send from any of the shared addresses through any device,
/// but only one device holds an address at a time, and the others' frames from it are dropped. An
/// address moves with the first frame through another device, so a failover loses nothing. It then
/// stays for 100 ms, which keeps late frames of the old device from moving it back. If the guest
/// goes on sending through both, it stays until the holder has been silent for that long. A holder
/// whose link is down keeps nothing.
///
/// The kernel's NIC of a transparent guest holds all addresses that no other device does, and
/// yields them at once.
///
/// **Aliases** are the further addresses of a guest that pools its devices. They move in the same
/// way, but the kernel's NIC takes only those that were in use. A switch port has room for a
/// limited number of addresses, so a device's least recently used alias makes way for a new one.
///
/// An alias is *abandoned* when its device loses its driver or its link. Clients may still send to
/// it, and a guest that has restarted does not know of them. So it follows the address that it
/// stands for from device to device, until the guest uses it again. The guest's bond thus gets the
/// frames of those clients, and corrects them.
///
/// **Thread**: the worker's. Allocates only in [#configure], and when an address moves.
final class DeviceGroup {
  private static final long HOLD_NANOS = 100_000_000;

  /// A guest cannot replace an alias that it has used within this time.
  private static final long ALIAS_IDLE_NANOS = 1_000_000_000;

  /// A shared address and the device that holds it. Times are nanoseconds on the worker's clock.
  static final class Address {
    final long mac;

    /// The address that this one is an alias of, or else `mac`.
    final long host;

    @Nullable DevicePort holder;

    /// Of an abandoned alias, the stations of its last device; otherwise null.
    byte @Nullable [] abandoned;

    long sentAt;
    private long heldUntil;

    private Address(long mac, long host) {
      this.mac = mac;
      this.host = host;
    }

    boolean alias() {
      return host != mac;
    }

    /// Whether `device`, which does not hold it, may take it now.
    boolean yieldsTo(DevicePort device, long now) {
      if (holder == null) {
        return true;
      }
      if (!device.link().up()) {
        return false;
      }
      if (abandoned == null && !holder.isKernelNic() && holder.link().up() && now - heldUntil < 0) {
        heldUntil = sentAt + HOLD_NANOS;
        return false;
      }
      return true;
    }

    /// Takes it from its holder, whose switch forgets it.
    private void moveTo(DevicePort device, long now) {
      DevicePort before = holder;
      holder = device;
      sentAt = now;
      heldUntil = now + HOLD_NANOS;
      if (before != null) {
        before.applyAddresses();
      }
      device.applyAddresses();
    }
  }

  /// The devices that are connected to a switch.
  final List<DevicePort> devices = new ArrayList<>();

  final RecentVlans vlans = new RecentVlans();

  /// The time up to which all that the devices have sent is paid for at the guest's rate.
  long paidUntil = Long.MIN_VALUE;

  private Address[] shared = {};
  private long[] sharedMacs = {};
  private long[] sorted = {};
  private int aliasesPerDevice;

  /// Sets the guest's addresses. Those that stay keep their holder.
  ///
  /// @param movable those that any device may use
  /// @param aliases more of them, each with the address that it stands for
  /// @param fixed   those that one device alone uses
  void configure(List<Long> movable, Map<Long, Long> aliases, List<Long> fixed) {
    long[] macs = sort(Stream.concat(movable.stream(), aliases.keySet().stream()));
    shared =
        Arrays.stream(macs)
            .mapToObj(mac -> keptOrNew(mac, aliases.getOrDefault(mac, mac)))
            .toArray(Address[]::new);
    sharedMacs = macs;
    sorted = sort(Stream.concat(Arrays.stream(macs).boxed(), fixed.stream()));
    aliasesPerDevice = SwitchPortConfig.MACS_MAX - 1 - movable.size();
    for (DevicePort device : devices) {
      trimAliases(device, aliasesPerDevice);
    }
  }

  private static long[] sort(Stream<Long> macs) {
    return macs.mapToLong(mac -> mac).sorted().toArray();
  }

  private Address keptOrNew(long mac, long host) {
    Address known = find(mac);
    return known == null || known.host != host ? new Address(mac, host) : known;
  }

  /// The shared address `mac`; null if it is none.
  @Nullable Address find(long mac) {
    int index = Arrays.binarySearch(sharedMacs, mac);
    return index < 0 ? null : shared[index];
  }

  /// Whether `device` has room for an address that it does not hold.
  boolean hasRoom(DevicePort device, Address address, long now) {
    Address oldest = address.alias() ? surplusAlias(device, aliasesPerDevice - 1) : null;
    return oldest == null || now - oldest.sentAt >= ALIAS_IDLE_NANOS;
  }

  /// Gives an address to `device`.
  void move(Address address, DevicePort device, long now) {
    if (address.alias()) {
      trimAliases(device, aliasesPerDevice - 1);
    }
    address.moveTo(device, now);
    if (!address.alias()) {
      gatherAliases(now);
    }
  }

  /// Marks the aliases that a device holds as abandoned.
  ///
  /// @param stations of that device's switch port, which tell the VLANs to announce them in
  void abandonAliases(DevicePort device, byte[] stations) {
    heldBy(device).filter(Address::alias).forEach(alias -> alias.abandoned = stations);
  }

  /// Moves each abandoned alias to the device that holds its guest's address, and announces it.
  void gatherAliases(long now) {
    for (Address alias : shared) {
      byte[] stations = alias.abandoned;
      Address host = stations == null ? null : find(alias.host);
      DevicePort device = host == null ? null : host.holder;
      if (stations != null
          && device != null
          && device != alias.holder
          && hasRoom(device, alias, now)) {
        move(alias, device, now);
        device.announce(stations);
      }
    }
  }

  private void trimAliases(DevicePort device, int most) {
    for (Address old = surplusAlias(device, most); old != null; old = surplusAlias(device, most)) {
      old.holder = null;
      old.abandoned = null;
    }
  }

  /// The least recently used alias of a device that holds more than `most`; otherwise null.
  private @Nullable Address surplusAlias(DevicePort device, int most) {
    Address oldest = null;
    int count = 0;
    for (Address address : shared) {
      if (address.holder == device && address.alias()) {
        count++;
        oldest = oldest == null || address.sentAt < oldest.sentAt ? address : oldest;
      }
    }
    return count > most ? oldest : null;
  }

  /// Some device of the guest may send from this address.
  boolean owns(long mac) {
    return Arrays.binarySearch(sorted, mac) >= 0;
  }

  /// Gives the addresses without a holder to the kernel's NIC, if the guest has one.
  ///
  /// @param released the addresses that a device has just given up
  /// @return that NIC
  Optional<DevicePort> fallBack(List<Long> released, long now) {
    Optional<DevicePort> kernelNic = devices.stream().filter(DevicePort::isKernelNic).findAny();
    for (Address address : shared) {
      if (address.holder == null && (!address.alias() || released.contains(address.mac))) {
        kernelNic.ifPresent(nic -> move(address, nic, now));
      }
    }
    return kernelNic;
  }

  /// The shared addresses that a device holds.
  Stream<Address> heldBy(DevicePort device) {
    return Arrays.stream(shared).filter(address -> address.holder == device);
  }
}
