package braid.daemon.guest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
/// **Thread**: the worker's. Only [#configure] allocates.
final class DeviceGroup {
  private static final long HOLD_NANOS = 100_000_000;

  /// A shared address and the device that holds it. Times are nanoseconds on the worker's clock.
  static final class Address {
    final long mac;
    @Nullable DevicePort holder;
    long sentAt;
    private long heldUntil;

    private Address(long mac) {
      this.mac = mac;
    }

    /// Whether `device`, which does not hold it, may take it now.
    boolean yieldsTo(DevicePort device, long now) {
      if (holder == null) {
        return true;
      }
      if (!device.link().up()) {
        return false;
      }
      if (!holder.isKernelNic() && holder.link().up() && now - heldUntil < 0) {
        heldUntil = sentAt + HOLD_NANOS;
        return false;
      }
      return true;
    }

    /// Takes it from its holder, whose switch forgets it.
    void moveTo(DevicePort device, long now) {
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

  /// The time up to which all that the devices have sent is paid for at the guest's rate.
  long paidUntil = Long.MIN_VALUE;

  private Address[] shared = {};
  private long[] sorted = {};

  /// Sets the guest's addresses. Those that stay keep their holder.
  ///
  /// @param movable those that any device may use
  /// @param fixed   those that one device alone uses
  void configure(List<Long> movable, List<Long> fixed) {
    shared = movable.stream().map(this::keptOrNew).toArray(Address[]::new);
    sorted =
        Stream.concat(movable.stream(), fixed.stream()).mapToLong(mac -> mac).sorted().toArray();
  }

  private Address keptOrNew(long mac) {
    Address known = find(mac);
    return known == null ? new Address(mac) : known;
  }

  /// The shared address `mac`; null if it is none.
  @Nullable Address find(long mac) {
    for (Address address : shared) {
      if (address.mac == mac) {
        return address;
      }
    }
    return null;
  }

  /// Some device of the guest may send from this address.
  boolean owns(long mac) {
    return Arrays.binarySearch(sorted, mac) >= 0;
  }

  /// Gives the addresses without a holder to the kernel's NIC, if the guest has one.
  ///
  /// @return that NIC
  Optional<DevicePort> fallBack(long now) {
    Optional<DevicePort> kernelNic = devices.stream().filter(DevicePort::isKernelNic).findAny();
    for (Address address : shared) {
      if (address.holder == null) {
        kernelNic.ifPresent(nic -> address.moveTo(nic, now));
      }
    }
    return kernelNic;
  }

  /// The shared addresses that a device holds.
  Stream<Address> heldBy(DevicePort device) {
    return Arrays.stream(shared).filter(address -> address.holder == device);
  }
}
