package braid.daemon.guest;

import braid.daemon.config.GuestSpec;
import braid.daemon.guest.claim.ClaimPort;
import braid.daemon.guest.claim.TransparentGuest;
import braid.daemon.runtime.SwitchUsers;
import braid.port.Clock;
import braid.port.Port;
import braid.port.hold.DelayedReceiver;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.view.ViewPort;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What differs between the five kinds of a guest's device: how each is connected to its switch,
/// which addresses it has, and what it carries over a takeover.
///
/// | the guest is | first device | further devices |
/// |---|---|---|
/// | ordinary | [Ordinary] | |
/// | per-NIC | [PerNic] | [PerNic] |
/// | transparent | [KernelNic] | [AddedShared] |
/// | both | [KernelNic] | [AddedPerNic] |
///
/// **Thread**: the worker's. Any thread may call the static methods, [#portName] and
/// [#ownerAddress].
sealed interface DeviceRole {
  /// The parts of a device that outlast a change of its role.
  ///
  /// @param device the port of its [Attachment]
  /// @param controlMac the source address of the node's own frames to it
  /// @param ready whether its driver is ready
  /// @param departing whether another process is taking it over
  record Parts(
      String node,
      Port device,
      ViewPort view,
      SourceAddresses addresses,
      SwitchConnection connection,
      DeviceGroups groups,
      long controlMac,
      Clock clock,
      BooleanSupplier ready,
      BooleanSupplier departing) {}

  /// The state for a takeover.
  ///
  /// @param addresses those that the device uses now
  /// @param inBond it is a member of the guest's own bond, as an added device is while claimed
  record Saved(List<Long> addresses, boolean inBond) {}

  /// The role of one of [GuestSpec#devices], not yet connected.
  static DeviceRole of(GuestSpec spec, Parts parts) {
    if (spec.perNic().transparent() && spec.perNic().device() > 1) {
      return perNic(spec) ? new AddedPerNic(parts) : new AddedShared(parts);
    }
    DeviceRole plain = perNic(spec) ? new PerNic(parts) : new Ordinary(parts);
    return spec.perNic().transparent() ? new KernelNic(parts, plain) : plain;
  }

  /// Whether a device keeps its role, and the state that it shares with the guest's other devices.
  static boolean same(GuestSpec before, GuestSpec after) {
    return perNic(before) == perNic(after)
        && before.perNic().transparent() == after.perNic().transparent()
        && before.perNic().guestMac() == after.perNic().guestMac();
  }

  /// The addresses that may move between this device and the guest's others.
  static List<Long> sharedAddresses(GuestSpec spec) {
    return perNic(spec)
        ? Stream.concat(spec.sharedMacs().stream(), spec.aliases().keySet().stream()).toList()
        : List.of();
  }

  private static boolean perNic(GuestSpec spec) {
    return spec.perNic().device() != 0 && !spec.perNic().nics().isEmpty();
  }

  /// The name of the switch port that carries its frames.
  default String portName(GuestSpec spec) {
    return spec.name() + "@" + spec.behind().name();
  }

  /// The address that it claims in the cluster; 0 for none.
  ///
  /// @param own its configured or learned address
  long ownerAddress(GuestSpec spec, long own);

  /// Applies the addresses, the VLAN and the rate, whether it is connected or not.
  ///
  /// @throws IllegalArgumentException when an address is another port's
  void configure(GuestSpec spec);

  /// Connects it, and returns the port for its cable.
  ///
  /// @throws IllegalArgumentException when an address is another port's
  Port connect(GuestSpec spec, SwitchUsers users);

  /// Undoes [#connect], if it is connected.
  void disconnect();

  /// Ends what belonged to the driver that has left.
  default void driverLeft() {}

  /// The bond or NIC behind it has lost its link.
  default void linkLost() {}

  /// The VLANs in which a per-NIC guest has lately sent; none for another guest.
  default List<Integer> vlans() {
    return List.of();
  }

  /// Whether a per-NIC guest sends through this device.
  default boolean sends() {
    return false;
  }

  Saved save();

  void restore(Saved saved);

  /// The only device of a guest.
  final class Ordinary implements DeviceRole {
    private final Parts parts;

    private Ordinary(Parts parts) {
      this.parts = parts;
    }

    @Override
    public long ownerAddress(GuestSpec spec, long own) {
      return own;
    }

    @Override
    public void configure(GuestSpec spec) {
      long address = spec.learns() ? 0 : spec.deviceMac(parts.node);
      parts.addresses.configure(GuestUnit.endOf(spec, address), spec.learns());
    }

    @Override
    public Port connect(GuestSpec spec, SwitchUsers users) {
      Port guard =
          parts.connection.plug(users, portName(spec), parts.ready.getAsBoolean(), end -> end);
      parts.connection.allowDelay(DelayedReceiver.of(parts.device));
      return guard;
    }

    @Override
    public void disconnect() {
      parts.connection.unplug();
    }

    @Override
    public Saved save() {
      // Configured addresses too: a successor whose configuration lacks the `mac` would otherwise
      // learn the source of the next frame, which may be a container's, and cut the machine off.
      return new Saved(parts.addresses.settings().macs(), parts.addresses.learned().bonded());
    }

    @Override
    public void restore(Saved saved) {
      parts.addresses.restore(new SourceAddresses.Learned(saved.addresses, saved.inBond));
    }
  }

  /// A device that shares its addresses and its rate with a [DeviceGroup].
  final class PerNic implements DeviceRole {
    private final Parts parts;
    private @Nullable DevicePort port;

    private PerNic(Parts parts) {
      this.parts = parts;
    }

    @Override
    public long ownerAddress(GuestSpec spec, long own) {
      return spec.perNic().guestMac();
    }

    @Override
    public void configure(GuestSpec spec) {
      if (port == null) {
        parts.addresses.configure(GuestUnit.endOf(spec, List.of(DevicePort.ownMac(spec))), false);
      } else {
        port.configure(spec);
      }
    }

    @Override
    public Port connect(GuestSpec spec, SwitchUsers users) {
      Port guard =
          parts.connection.plug(
              users,
              portName(spec),
              parts.ready.getAsBoolean(),
              end -> {
                DeviceGroup group = parts.groups.of(spec.perNic().guestMac());
                port =
                    new DevicePort(
                        end, users.hub(), users.load(), group, spec, parts.addresses, parts.clock);
                parts.view.loads(port::report);
                return port;
              });
      parts.connection.allowDelay(DelayedReceiver.of(parts.device));
      configure(spec);
      return guard;
    }

    @Override
    public void disconnect() {
      if (port != null) {
        parts.view.loads(null);
        port.close();
        port = null;
      }
      parts.connection.unplug();
    }

    @Override
    public void driverLeft() {
      releaseAddresses();
    }

    @Override
    public void linkLost() {
      if (port != null) {
        port.abandonAliases();
      }
    }

    @Override
    public List<Integer> vlans() {
      return port == null ? List.of() : port.vlans();
    }

    @Override
    public boolean sends() {
      return port != null && port.sends();
    }

    private void releaseAddresses() {
      if (port != null) {
        port.release();
      }
    }

    @Override
    public Saved save() {
      return port == null ? new Saved(List.of(), false) : new Saved(port.held(), true);
    }

    @Override
    public void restore(Saved saved) {
      parts.addresses.restore(new SourceAddresses.Learned(List.of(), saved.inBond));
      if (port != null) {
        port.restore(saved.addresses);
      }
    }
  }

  /// A device of a [TransparentGuest]: a plain one with a [ClaimPort] behind its attachment.
  abstract sealed class Transparent<R extends DeviceRole> implements DeviceRole {
    final Parts parts;
    final R plain;
    @Nullable ClaimPort claim;

    private Transparent(Parts parts, R plain) {
      this.parts = parts;
      this.plain = plain;
    }

    final TransparentGuest guest(GuestSpec spec) {
      return parts.groups.transparent(spec.perNic().guestMac());
    }

    final ClaimPort insertClaimPort(TransparentGuest guest, boolean added, Runnable claimEnded) {
      claim = new ClaimPort(parts.device, guest, added, parts.controlMac, parts.clock, claimEnded);
      parts.view.inner(claim);
      return claim;
    }

    @Override
    public long ownerAddress(GuestSpec spec, long own) {
      return plain.ownerAddress(spec, own);
    }

    @Override
    public void configure(GuestSpec spec) {
      plain.configure(spec);
    }

    @Override
    public List<Integer> vlans() {
      return plain.vlans();
    }

    @Override
    public boolean sends() {
      return plain.sends();
    }

    @Override
    public void disconnect() {
      if (claim != null) {
        claim.close();
        claim = null;
        parts.view.inner(parts.device);
      }
      plain.disconnect();
    }

    @Override
    public void driverLeft() {
      plain.driverLeft();
      if (claim != null) {
        claim.reset();
      }
    }
  }

  /// The first device of a transparent guest, which the guest's kernel drives.
  final class KernelNic extends Transparent<DeviceRole> {
    private KernelNic(Parts parts, DeviceRole plain) {
      super(parts, plain);
    }

    @Override
    public Port connect(GuestSpec spec, SwitchUsers users) {
      Port end = plain.connect(spec, users);
      TransparentGuest guest = guest(spec);
      insertClaimPort(guest, false, () -> {});
      parts.connection.allowDelay(guest);
      return guest.connectKernelNic(
          end, !perNic(spec), () -> parts.ready.getAsBoolean() || parts.departing.getAsBoolean());
    }

    @Override
    public Saved save() {
      return plain.save();
    }

    @Override
    public void restore(Saved saved) {
      plain.restore(saved);
    }
  }

  /// A further device of a transparent guest. Its claim outlasts a takeover.
  abstract sealed class Added<R extends DeviceRole> extends Transparent<R> {
    private Added(Parts parts, R plain) {
      super(parts, plain);
    }

    @Override
    public Saved save() {
      return new Saved(plain.save().addresses, claim != null && claim.claimed());
    }

    @Override
    public void restore(Saved saved) {
      if (claim != null && saved.inBond) {
        claim.resume();
      }
      plain.restore(saved);
    }
  }

  /// An added device with a switch port of its own, which leads to one NIC.
  final class AddedPerNic extends Added<PerNic> {
    private AddedPerNic(Parts parts) {
      super(parts, new PerNic(parts));
    }

    @Override
    public Port connect(GuestSpec spec, SwitchUsers users) {
      Port end = plain.connect(spec, users);
      TransparentGuest guest = guest(spec);
      return guest.connectAddedDevice(insertClaimPort(guest, true, plain::releaseAddresses), end);
    }

    @Override
    public void linkLost() {
      plain.releaseAddresses();
    }
  }

  /// An added device that uses the switch port of the [KernelNic].
  final class AddedShared extends Added<Ordinary> {
    private Runnable stopListening = () -> {};

    private AddedShared(Parts parts) {
      super(parts, new Ordinary(parts));
    }

    @Override
    public String portName(GuestSpec spec) {
      return GuestUnit.guestName(spec) + "@" + spec.behind().name();
    }

    @Override
    public long ownerAddress(GuestSpec spec, long own) {
      return 0;
    }

    @Override
    public Port connect(GuestSpec spec, SwitchUsers users) {
      parts.connection.listen(users, spec.name());
      stopListening = () -> users.unplug(spec.name());
      TransparentGuest guest = guest(spec);
      return guest.connectAddedDevice(insertClaimPort(guest, true, () -> {}), null);
    }

    @Override
    public void disconnect() {
      super.disconnect();
      stopListening.run();
    }
  }
}
