package braid.daemon.guest;

import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wire.VlanTag;
import braid.port.wrap.ThroughPort;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.pool.LoadFlags;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.SharedLoad;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.Switch;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Wraps the switch port of one device of a per-NIC guest, and applies the rules of its
/// [DeviceGroup].
///
/// The switch port is given only the addresses that this device holds now. So the switch checks
/// them as for any guest, and the bond behind it never announces an address that has moved to
/// another device. Frames from any of the guest's addresses are not passed to the guest: they left
/// by another of its devices, and the LAN has brought them back.
///
/// The kernel's NIC of a transparent guest knows no aliases. So a frame for an alias that has
/// fallen back to it gets the address that the alias stands for.
///
/// **Rate.** After each batch the port owes what all devices have sent until then, and it waits
/// only for that. The devices thus take turns, and one that is busy cannot starve another's
/// continuity check. The price is that each device may send one burst ahead.
///
/// **Thread**: the worker's. Allocates only when an address moves, and for a report.
final class DevicePort extends ThroughPort {
  /// A device that sends less carries only probes: about 160 kbit/s.
  private static final long SENDING_BYTES = 20_000;

  private static final long SECOND_NANOS = 1_000_000_000;

  private final Switch hub;
  private final DeviceGroup group;
  private final SourceAddresses addresses;
  private final Clock clock;
  private final Counter dropHeld;
  private final Counter dropOwn;
  private final Frame[] one = new Frame[1];
  private final SharedLoad.User load;
  private final LoadFlags flags = new LoadFlags();
  private GuestSpec spec;
  private long sampledBytes;
  private long sampledAt;
  private boolean busy;

  /// Joins `group`, and holds no shared address yet.
  ///
  /// @param port      of `hub`
  /// @param nic       the load of the NIC behind `hub`
  /// @param spec      one of [GuestSpec#devices]
  /// @param addresses those of `port`
  DevicePort(
      Port port,
      Switch hub,
      SharedLoad nic,
      DeviceGroup group,
      GuestSpec spec,
      SourceAddresses addresses,
      Clock clock) {
    super(port);
    this.hub = hub;
    this.group = group;
    this.spec = spec;
    this.addresses = addresses;
    this.clock = clock;
    this.dropHeld = port.counters().shared("tx_drop_other_device");
    this.dropOwn = port.counters().shared("rx_drop_own");
    this.load = nic.join(port.counters());
    this.sampledAt = clock.nanos();
    group.devices.add(this);
    configureGroup();
  }

  /// The address that a device has for itself, whatever else it holds.
  static long ownMac(GuestSpec device) {
    return MacAddresses.ofMember(device.perNic().deviceMac());
  }

  /// Applies other settings of the same device.
  void configure(GuestSpec next) {
    spec = next;
    configureGroup();
    applyAddresses();
    group.fallBack(List.of(), clock.nanos());
  }

  /// Whether it is the first device of a transparent guest.
  boolean isKernelNic() {
    return spec.perNic().transparent() && spec.perNic().device() == 1;
  }

  private void configureGroup() {
    // With balance-tlb, neighbour discovery names the bond's address on any device.
    PortHooks.allowStated(hub, name(), spec.sharedMacs().stream().mapToLong(mac -> mac).toArray());
    group.configure(
        spec.sharedMacs(),
        spec.aliases(),
        spec.perNic().macs().map(MacAddresses::ofMember).toList());
  }

  /// Gives the switch port the addresses that this device holds.
  void applyAddresses() {
    // Only a port's first address is announced before it has sent there.
    long guestMac = spec.perNic().guestMac();
    List<Long> macs =
        Stream.concat(Stream.of(ownMac(spec)), held().stream())
            .sorted(Comparator.comparing(mac -> mac != guestMac))
            .toList();
    addresses.configure(GuestUnit.endOf(spec, macs), false);
  }

  /// The shared addresses that this device holds.
  List<Long> held() {
    return group.heldBy(this).map(address -> address.mac).toList();
  }

  /// Holds the addresses that this device held in another process, as far as they are the guest's.
  void restore(List<Long> macs) {
    for (long mac : macs) {
      DeviceGroup.Address address = group.find(mac);
      if (address != null) {
        group.move(address, this, clock.nanos());
      }
    }
  }

  /// Gives up all shared addresses. The kernel's NIC of a transparent guest takes them and has them
  /// announced, so that the LAN finds a guest that sends nothing.
  void release() {
    List<Long> released = held();
    if (released.isEmpty()) {
      return;
    }
    byte[] stations = hub.saveStations(name());
    if (!spec.perNic().transparent()) {
      group.abandonAliases(this, stations);
    }
    group.heldBy(this).forEach(address -> address.holder = null);
    applyAddresses();
    group.fallBack(released, clock.nanos()).ifPresent(nic -> nic.announce(stations));
    group.gatherAliases(clock.nanos());
  }

  /// Lets its aliases follow their guest. A front-end that has started since it last used them
  /// would leave them on a NIC that has failed.
  void abandonAliases() {
    if (group.heldBy(this).anyMatch(DeviceGroup.Address::alias)) {
      group.abandonAliases(this, hub.saveStations(name()));
      group.gatherAliases(clock.nanos());
    }
  }

  /// Adds those of another device's stations whose addresses it holds, and has them announced.
  void announce(byte[] stations) {
    hub.restoreStations(name(), stations);
  }

  /// The VLANs in which the guest has lately sent.
  List<Integer> vlans() {
    return group.vlans.ids(clock.nanos());
  }

  /// Returns what the guest may know of its NIC's load, and begins the next measurement.
  PortLoad report(boolean active) {
    PortLoad seen = load.load(active, clock.nanos());
    long in = 0;
    long out = 0;
    for (DevicePort device : group.devices) {
      in = Math.max(in, device.load.in());
      out = Math.max(out, device.load.out());
    }
    return flags.next(seen, active, in, out);
  }

  /// Whether the guest sends through it: from its own address, or much from others in the last
  /// second.
  boolean sends() {
    long now = clock.nanos();
    if (now - sampledAt >= SECOND_NANOS) {
      long bytes = counters().txBytes.get();
      busy = (bytes - sampledBytes) * (double) SECOND_NANOS / (now - sampledAt) >= SENDING_BYTES;
      sampledBytes = bytes;
      sampledAt = now;
    }
    return busy || held().contains(spec.perNic().guestMac());
  }

  /// Leaves the group; before the port is removed from its switch.
  void close() {
    load.leave();
    group.devices.remove(this);
    release();
  }

  @Override
  public void send(Frame[] frames, int count) {
    long now = clock.nanos();
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      group.vlans.note(VlanTag.id(frame), now);
      DevicePort holder = isKernelNic() ? otherHolder(source(frame)) : null;
      if (holder != null) {
        // The kernel's NIC may always send, but the LAN must see an address at one port only.
        one[0] = frame;
        holder.send(one, 1);
        if (spec.rateMbps() > 0) {
          PortHooks.oweUntil(hub, name(), group.paidUntil);
        }
      } else if (mayUse(source(frame), now)) {
        frames[kept++] = frame;
      } else {
        dropHeld.add(1);
        frame.release();
      }
    }
    if (spec.rateMbps() == 0 || kept == 0) {
      super.send(frames, kept);
      return;
    }
    PortHooks.oweUntil(hub, name(), group.paidUntil);
    super.send(frames, kept);
    group.paidUntil = PortHooks.paidUntil(hub, name());
  }

  private @Nullable DevicePort otherHolder(long mac) {
    DeviceGroup.Address address = group.find(mac);
    DevicePort holder = address == null ? null : address.holder;
    return holder != null && holder != this && holder.link().up() ? holder : null;
  }

  /// False only for an address that another device keeps; the switch judges all the others.
  private boolean mayUse(long mac, long now) {
    DeviceGroup.Address address = group.find(mac);
    if (address == null) {
      return true;
    }
    if (address.holder == this) {
      address.sentAt = now;
      address.abandoned = null;
      return true;
    }
    if (!address.yieldsTo(this, now) || !group.hasRoom(this, address, now)) {
      return false;
    }
    address.abandoned = null;
    group.move(address, this, now);
    return true;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (group.owns(source(frame))) {
        dropOwn.add(1);
        frame.release();
      } else {
        if (isKernelNic()) {
          resolveAlias(frame);
        }
        into[kept++] = frame;
      }
    }
    return kept;
  }

  private void resolveAlias(Frame frame) {
    DeviceGroup.Address address = group.find(frame.mac(Ethernet.DESTINATION));
    if (address != null && address.alias()) {
      frame.putMac(Ethernet.DESTINATION, address.host);
    }
  }

  private static long source(Frame frame) {
    return frame.headLength() < Ethernet.HEADER_BYTES ? 0 : frame.mac(Ethernet.SOURCE);
  }
}
