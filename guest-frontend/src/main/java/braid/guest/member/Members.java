package braid.guest.member;

import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.port.Port;
import braid.ssi.bond.Bond;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.MemberStatus;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The devices of a front-end, which it keeps in one bond.
///
/// **Thread**: one control thread at a time.
public final class Members {
  /// As many as a bond can have members.
  public static final int DEVICES_MAX = 64;

  /// A node sends its list within milliseconds. Other back-ends and guests with `view: off` wait
  /// this long for nothing.
  private static final Duration LIST_TIMEOUT = Duration.ofMillis(500);

  /// What serves the devices.
  public enum Backend {
    /// Nodes: they are asked for their lists, and must pass the bond's checks.
    NODE,
    /// No nodes: they are asked nothing.
    OTHER,
    /// Either: a device has to pass the continuity check only once it has answered one.
    UNKNOWN
  }

  /// What the owner of the bond provides. The control thread calls these, unless one says
  /// otherwise.
  public interface Hooks {
    /// The bond; on the worker.
    Bond bond();

    /// Adds [Device#port] to the bond, or a port around it, such as one for captures.
    void add(Device device, MemberConfig member);

    /// Takes a member out of the bond.
    void remove(String member);

    /// Called on the worker when a node has said something new, after which [#join] is due.
    void changed();

    /// Puts a port directly above a driver's, such as one that claims the device.
    ///
    /// @param mac the device's address
    default Port wrap(Port driver, long mac) {
      return driver;
    }

    /// Gives a member another name or priority than the derived one.
    default MemberConfig adjust(Device device, MemberConfig member) {
      return member;
    }
  }

  private final DeviceWorker worker;
  private final Backend backend;
  private final Hooks hooks;
  private final List<Device> devices = new ArrayList<>();

  /// No devices yet.
  public Members(DeviceWorker worker, Backend backend, Hooks hooks) {
    this.worker = worker;
    this.backend = backend;
    this.hooks = hooks;
  }

  /// All devices, the oldest first.
  public List<Device> devices() {
    return List.copyOf(devices);
  }

  /// The number of the device that is added next.
  ///
  /// @throws TransportException when there are [#DEVICES_MAX] already
  public int freeNumber() {
    return IntStream.range(0, DEVICES_MAX)
        .filter(number -> devices.stream().noneMatch(device -> device.number() == number))
        .findFirst()
        .orElseThrow(() ->
            new TransportException(
                "the front-end has " + DEVICES_MAX + " devices already. Remove one"));
  }

  /// Adds a device, which becomes a member at the next [#join].
  public Device add(String key, DeviceDriver driver) {
    Device device = new Device(worker, hooks, backend, freeNumber(), key, driver);
    devices.add(device);
    return device;
  }

  /// Takes a device out of the bond and forgets it. The caller closes its driver.
  public void remove(Device device) {
    devices.remove(device);
    device.leave();
  }

  /// Waits half a second at most for the lists of devices that are no members yet. They then join
  /// under their final names and addresses, and the bond does not move when the lists arrive.
  public void awaitLists(List<Device> added) {
    if (backend != Backend.OTHER) {
      DiscardingPump.runUntil(
          worker,
          added.stream().map(Device::port).toList(),
          () -> added.stream().allMatch(Device::known),
          LIST_TIMEOUT);
    }
  }

  /// The own address of the per-NIC guest that these devices belong to; empty if they show none.
  /// Without a link no node sends a list, but the first device has the address from which those of
  /// the others are derived.
  public OptionalLong guestAddress() {
    Set<Long> macs = devices.stream().map(Device::mac).collect(Collectors.toSet());
    Stream<Long> told =
        devices.stream().map(Device::list).filter(Objects::nonNull).map(it -> it.guest().mac());
    Stream<Long> derived =
        devices.stream()
            .map(Device::mac)
            .filter(first ->
                IntStream.rangeClosed(2, DEVICES_MAX)
                    .mapToObj(number -> MemberAddresses.deviceName(first, number))
                    .anyMatch(name -> macs.contains(MemberAddresses.of(name))));
    return Stream.concat(told, derived).mapToLong(mac -> mac).filter(mac -> mac != 0).findFirst();
  }

  /// Makes each device a member as its node's list requires.
  ///
  /// @param interfaceMac the address of the interface above the bond
  public void join(long interfaceMac) {
    devices.forEach(device -> device.join(interfaceMac, devices));
  }

  /// Whether a device with this list would join two VLANs in one bond.
  public boolean onOtherVlan(@Nullable NicList list) {
    return list != null
        && devices.stream()
            .map(Device::list)
            .filter(Objects::nonNull)
            .anyMatch(other -> other.vlan() != list.vlan());
  }

  /// The offloads that all devices have.
  public Offloads offloads() {
    return devices.stream().map(it -> it.driver().offloads()).reduce(Offloads.ALL, Offloads::and);
  }

  /// How the bond uses each device now.
  public Map<Device, State> states() {
    Map<String, State> byName =
        worker.call(() -> hooks.bond().members()).stream()
            .collect(Collectors.toMap(MemberStatus::name, Members::stateOf));
    return devices.stream()
        .collect(Collectors.toMap(it -> it, it -> byName.getOrDefault(it.name(), State.DOWN)));
  }

  private static State stateOf(MemberStatus member) {
    return switch (member.fitness()) {
      case UP, HOLDING, LAST, DRAINING -> member.inUse() ? State.ACTIVE : State.STANDBY;
      // The bond tries such a member when it has no better one.
      case DOUBTFUL, DRAINING_DOUBTFUL, SILENT -> member.inUse() ? State.ACTIVE : State.DOWN;
      case DEAD -> State.DOWN;
    };
  }
}
