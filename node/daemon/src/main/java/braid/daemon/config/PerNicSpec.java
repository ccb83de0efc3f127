package braid.daemon.config;

import braid.guest.member.MemberAddresses;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The layouts in which a guest has several devices: one for each NIC of its bond, the transparent
/// one, or both.
///
/// A device's name, socket and MAC address follow from the guest's and from the device's number,
/// not from its NIC. A machine's definition therefore also fits another host, where the NICs have
/// another order.
///
/// @param on       the guest has this layout
/// @param nics     the NICs that have a device, in the order of the devices: `NODE/NIC`, or `NIC`
///                 for one of this node. Empty without `on`, and until the bond has a member
/// @param device   in a result of [GuestSpec#devices], the number of that device, from 1; else 0
/// @param guestMac in a result of [GuestSpec#devices], the first device's address; else 0
/// @param transparent the first device is for the kernel's driver, and uses the whole bond. It is
///                 followed by one for each of `nics`, or else by one that shares its switch port
public record PerNicSpec(
    boolean on, List<String> nics, int device, long guestMac, boolean transparent) {
  /// The most devices of one guest, besides the kernel's NIC of a transparent one.
  public static final int DEVICES_MAX = 16;

  static final PerNicSpec OFF = new PerNicSpec(false, List.of(), 0, 0);

  /// Copies the list.
  public PerNicSpec {
    nics = List.copyOf(nics);
  }

  /// A layout that is not transparent.
  public PerNicSpec(boolean on, List<String> nics, int device, long guestMac) {
    this(on, nics, device, guestMac, false);
  }

  /// The number of the guest's devices.
  int count() {
    return Math.max(1, nics.size()) + (transparent ? 1 : 0);
  }

  /// The layout of one of them.
  PerNicSpec ofDevice(int number, long firstMac) {
    return new PerNicSpec(on, nics, number, firstMac, transparent);
  }

  /// These settings with those that `field` has in their place.
  PerNicSpec with(Field field) {
    List<String> named = field.has("devices") ? field.items("devices") : nics;
    if (named.size() > DEVICES_MAX
        || named.stream().anyMatch(nic -> !nic.matches("([\\w.-]{1,63}/)?[\\w.-]{1,63}"))) {
      throw field.wrong(
          "devices",
          "'devices' of " + field.what() + " is not a list of up to " + DEVICES_MAX + " NICs",
          "Write NIC for one of this node, and NODE/NIC for another's");
    }
    boolean perNic = field.flag("per-nic", on);
    return new PerNicSpec(
        perNic, perNic ? named : List.of(), 0, 0, field.flag("transparent", transparent));
  }

  /// The name of a bond's member in the cluster, `NODE/NIC`.
  ///
  /// @param node this node's name
  public static String clusterName(String node, String member) {
    return member.contains("/") ? member : node + "/" + member;
  }

  /// The cluster's name of this device's NIC; empty unless it stands for one NIC.
  ///
  /// @param node this node's name
  public String nic(String node) {
    int index = device - (transparent ? 2 : 1);
    return index < 0 || nics.isEmpty() ? "" : clusterName(node, nics.get(index));
  }

  /// The addresses of all devices of this device's guest.
  public Stream<Long> macs() {
    return IntStream.rangeClosed(1, nics.isEmpty() && !transparent ? 0 : count())
        .mapToObj(this::mac);
  }

  /// The address of this device.
  public long deviceMac() {
    return mac(device);
  }

  private long mac(int number) {
    if (number == 1) {
      return guestMac;
    }
    String name = MemberAddresses.deviceName(guestMac, number);
    return transparent ? MacAddresses.ofAddedDevice(name) : MacAddresses.of(name);
  }

  /// The name of a guest's device: `vm1` for the first, `vm1:2` for the second. No guest can have
  /// such a name.
  public static String name(String guest, int number) {
    return number == 1 ? guest : guest + ":" + number;
  }

  /// A guest's file for one of its devices: `vm1.sock` for the first, `vm1@2.sock` for the second.
  public static Path file(Path ofGuest, int number) {
    String name = String.valueOf(ofGuest.getFileName());
    int end = name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
    return number == 1
        ? ofGuest
        : ofGuest.resolveSibling(name.substring(0, end) + "@" + number + name.substring(end));
  }
}
