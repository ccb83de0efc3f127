package braid.daemon.bond.localpath;

import braid.daemon.runtime.SwitchUsers;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import braid.port.wire.Rarp;
import braid.port.wire.VlanTag;
import braid.ssi.station.StationTable;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Carries guests' frames to and from the bridge of a local NIC while their bond or NIC has no
/// link.
///
/// ```
///   guests ── Switch ─┬─ Bond ── members, all down
///                     └─ this ── the NIC's Switch ── this ── TAP ── bridge ── host, other machines
/// ```
/// No link is faked, so the bond, the plan and the node's health see the fault as it is. The path
/// opens only after the gap in which waiting frames could still take another uplink, and closes
/// when the link returns.
///
/// **Thread**: the worker's. It allocates only when it opens.
final class LocalPath implements Pump {
  private static final long NEVER = Long.MAX_VALUE;

  private final SwitchUsers guests;
  private final SwitchUsers nic;
  private final Port tap;
  private final FramePool announcements;
  private final Clock clock;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private long opensAt = NEVER;
  private boolean open;
  private Iterator<StationTable.Entry> unannounced = Collections.emptyIterator();

  /// The port of a bond's guests at the NIC's switch, while the path is open.
  private @Nullable Port nicPort;

  /// @param guests the users of a bond's switch, or `nic` itself for guests without a bond
  /// @param tap    the NIC's port; its own cable receives from it
  LocalPath(SwitchUsers guests, SwitchUsers nic, Port tap, FramePool announcements, Clock clock) {
    this.guests = guests;
    this.nic = nic;
    this.tap = tap;
    this.announcements = announcements;
    this.clock = clock;
  }

  private String portName() {
    return guests.hub().name() + "/local";
  }

  private boolean throughBond() {
    return guests != nic;
  }

  @Override
  public int pump() {
    if (guests.link().up()) {
      close();
      return 0;
    }
    if (!open) {
      long now = clock.nanos();
      if (opensAt == NEVER) {
        opensAt = now + (throughBond() ? SwitchConfig.DEFAULT : SwitchConfig.NIC).gapNanos();
      }
      if (now < opensAt) {
        return 0;
      }
      open(now);
    }
    int moved = 0;
    Port port = nicPort;
    if (port != null) {
      Port uplink = guests.hub().uplink();
      moved += announce(port);
      moved += send(port, PortHooks.takeWithoutCarrier(guests.hub(), batch, room(port)));
      moved += send(uplink, port.receive(batch, room(uplink)));
    }
    return moved + send(tap, PortHooks.takeWithoutCarrier(nic.hub(), batch, room(tap)));
  }

  private void open(long now) {
    open = true;
    if (throughBond() && nic.hub().ports().size() < Switch.PORTS_MAX) {
      nicPort = nic.plug(portName(), SwitchPortConfig.OPEN, _ -> {});
      // The NIC's switch and the bridge still know the guests at the ports of their last uplink.
      unannounced = guests.hub().stations().entries(now).iterator();
    }
  }

  private int announce(Port port) {
    int count = 0;
    int room = room(port);
    while (count < room && unannounced.hasNext() && announcements.available() > 0) {
      StationTable.Entry station = unannounced.next();
      // Stations behind a service tag are found when they next send.
      Frame frame = station.segment() <= Ethernet.VLAN_MASK ? announcements.take() : null;
      if (frame != null) {
        Rarp.announce(frame, station.mac());
        VlanTag.tag(frame, station.segment() == 0 ? VlanTag.NONE : station.segment());
        batch[count++] = frame;
      }
    }
    return send(port, count);
  }

  private static int room(Port port) {
    return Math.min(Cable.BATCH, port.room());
  }

  private int send(Port to, int count) {
    if (count > 0) {
      to.send(batch, count);
      to.flush();
    }
    return count;
  }

  /// Ends the path until the link is next lost.
  void close() {
    opensAt = NEVER;
    open = false;
    if (nicPort != null) {
      nicPort = null;
      unannounced = Collections.emptyIterator();
      nic.unplug(portName());
    }
  }

  @Override
  public boolean arm() {
    if (!open) {
      // A link that was lost after this turn's pump has not started the gap yet.
      return opensAt == NEVER && !guests.link().up();
    }
    Port port = nicPort;
    return (PortHooks.waitsForCarrier(nic.hub()) && tap.room() > 0)
        || (port != null
            && ((PortHooks.waitsForCarrier(guests.hub()) && port.room() > 0)
                || (port.arm() && guests.hub().uplink().room() > 0)));
  }

  @Override
  public long deadline() {
    Port port = nicPort;
    return !open ? opensAt : port == null ? NEVER : port.deadline();
  }
}
