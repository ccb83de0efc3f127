package braid.daemon.wiring.pernic;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides where the devices of one per-NIC guest lead, and which of them have a link. Pure.
///
/// A NIC is *good* if it is usable, and no usable one lacks fewer of the guest's VLANs. A device
/// leads to its own NIC. But if no device of the guest leads to a good NIC and there is one, one
/// device gets that as its *substitute*. It returns when its own NIC is good and has passed its
/// hold time, or when the substitute's own device has connected.
final class DeviceChoice {
  /// A member of the guest's bond.
  ///
  /// @param name     `NODE/NIC`
  /// @param usable   its dedicated bond has a link
  /// @param settled  it is past its hold time
  /// @param missing  the guest's VLANs that it does not carry
  record Nic(String name, boolean usable, boolean settled, List<Integer> missing) {}

  /// How far the guest uses a device.
  enum Use {
    /// The machine does not have it, or its front-end has not taken it.
    ABSENT,
    /// Its session was ended to show that it has no link. The VMM returns with the link.
    HUNG_UP,
    /// The VMM has it, and the driver is not ready yet.
    WAITING,
    /// Its driver is ready.
    READY
  }

  /// One of the guest's devices.
  ///
  /// @param own     its own NIC
  /// @param leadsTo that NIC or a substitute
  record Device(String name, String own, String leadsTo, Use use) {}

  /// A device that is to lead to another NIC than its own.
  record Substitute(String device, String nic) {}

  private final List<Device> devices;
  private final Map<String, Nic> nics;
  private final int fewestMissing;

  /// @param devices in the order of their numbers
  /// @param nics    by name; the iteration gives the preferred ones first
  DeviceChoice(List<Device> devices, Map<String, Nic> nics) {
    this.devices = devices;
    this.nics = nics;
    this.fewestMissing =
        nics.values().stream()
            .filter(Nic::usable)
            .mapToInt(nic -> nic.missing.size())
            .min()
            .orElse(Integer.MAX_VALUE);
  }

  /// Whether a usable NIC carries more of the guest's VLANs than this one. Its device then has no
  /// link.
  boolean usedLast(String nic) {
    Nic found = nics.get(nic);
    return found != null && found.missing.size() > fewestMissing;
  }

  private boolean good(String nic) {
    Nic found = nics.get(nic);
    return found != null && found.usable && !usedLast(nic);
  }

  /// The substitute from now on; all other devices lead to their own NICs.
  Optional<Substitute> substitute() {
    return devices.stream()
        .filter(device -> !device.leadsTo.equals(device.own) && stays(device))
        .findFirst()
        .map(device -> new Substitute(device.name, device.leadsTo))
        .or(this::newSubstitute);
  }

  private boolean stays(Device led) {
    Nic own = nics.get(led.own);
    boolean recovered = own != null && own.settled && good(led.own);
    boolean replaced =
        devices.stream().anyMatch(other -> other.use == Use.READY && other.own.equals(led.leadsTo));
    boolean unplugged =
        led.use == Use.ABSENT && devices.stream().anyMatch(other -> other.use == Use.READY);
    return good(led.leadsTo) && !recovered && !replaced && !unplugged;
  }

  private Optional<Substitute> newSubstitute() {
    if (devices.stream().anyMatch(device -> device.use != Use.ABSENT && good(device.own))) {
      return Optional.empty();
    }
    // The first device has the NIC that the guest prefers, so it is best left free for its return.
    Optional<Device> device =
        devices.reversed().stream()
            .filter(one -> one.use == Use.READY || one.use == Use.HUNG_UP)
            .min(
                Comparator.comparing((Device one) -> one.use != Use.READY)
                    .thenComparing(one -> nics.containsKey(one.own)));
    return device.flatMap(chosen ->
        nics.keySet().stream()
            .filter(this::good)
            .findFirst()
            .map(nic -> new Substitute(chosen.name, nic)));
  }

  /// The NICs for which the machine has no device; none while it does not run.
  List<String> withoutDevice() {
    if (devices.stream().noneMatch(device -> device.use == Use.READY)) {
      return List.of();
    }
    return nics.keySet().stream()
        .filter(nic -> devices.stream().noneMatch(it -> it.use != Use.ABSENT && it.own.equals(nic)))
        .sorted()
        .toList();
  }
}
