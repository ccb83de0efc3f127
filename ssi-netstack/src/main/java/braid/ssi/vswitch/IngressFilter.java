package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.station.Segments;
import braid.ssi.station.StationTable;
import braid.ssi.wire.Macs;
import org.jspecify.annotations.Nullable;

/// Decides whether a frame may enter a [Switch] and in which VLAN it is, and learns its source
/// address. No field of a frame is trusted before this.
final class IngressFilter {
  /// Reserved in tags (802.1Q-2018, table 9-2), so free to stand for all frames with a service tag.
  static final int VLAN_SERVICE = 4095;

  private static final int TYPE_OLD_SERVICE_TAG = 0x9100;

  private final StationTable stations;
  private int vlan;
  private int segment;
  private boolean tagged;

  IngressFilter(StationTable stations) {
    this.stations = stations;
  }

  /// VLAN of the last accepted frame: 0 for frames that are untagged at the uplink.
  int vlan() {
    return vlan;
  }

  /// Where the addresses of that frame are learned and looked up ([Segments]).
  int segment() {
    return segment;
  }

  /// That frame has a tag in it.
  boolean tagged() {
    return tagged;
  }

  /// Judges a frame, and learns from it.
  ///
  /// @param up it comes from the uplink
  /// @return why it is refused, null when it is not; then [#vlan] and [#tagged] are about it
  @Nullable Counter judge(SwitchPort from, boolean up, Frame frame, long now) {
    Counter wrong = ask(from, up, frame);
    if (wrong != null) {
      return wrong;
    }
    if (up) {
      stations.seenOnLan(segment, frame.mac(Ethernet.SOURCE), now);
    } else {
      stations.seen(from.stations, segment, frame.mac(Ethernet.SOURCE), now);
    }
    return null;
  }

  /// What [#judge] would return. Learns nothing.
  @Nullable Counter ask(SwitchPort from, boolean up, Frame frame) {
    Counter wrong = enter(from, frame);
    if (wrong != null) {
      return wrong;
    }
    segment = vlan == VLAN_SERVICE ? Segments.of(frame) : vlan;
    // At the uplink a guarded port's address may be right: a guest with a bond of its own over two
    // nodes receives its own probes there, and needs them.
    boolean stolen =
        !up
            && !from.config().guarded()
            && stations.guardedIn(segment, frame.mac(Ethernet.SOURCE)) != null;
    return stolen ? from.drops.spoofed : null;
  }

  /// Checks all but the address table.
  private @Nullable Counter enter(SwitchPort from, Frame frame) {
    SwitchPort.Drops drops = from.drops;
    int at = Ethernet.HEADER_BYTES;
    if (frame.headLength() < at) {
      return drops.tooShort;
    }
    int type = frame.u16(Ethernet.TYPE);
    tagged = type == Ethernet.TYPE_VLAN;
    if (tagged && frame.headLength() < at + Ethernet.TAG_BYTES) {
      return drops.tooShort;
    }
    long source = frame.mac(Ethernet.SOURCE);
    if (!Macs.station(source)) {
      return drops.source;
    }
    Counter wrong = inVlan(from, frame, type);
    if (wrong != null) {
      return wrong;
    }
    if (tagged) {
      type = frame.u16(at + 2);
      at += Ethernet.TAG_BYTES;
    }
    return from.config().guarded() ? guard(from, frame, source, type, at) : null;
  }

  private static @Nullable Counter guard(
      SwitchPort from, Frame frame, long source, int type, int at) {
    if (!SourceGuard.among(source, from.macs())) {
      return from.drops.spoofed;
    }
    boolean honest =
        !from.config().neighbours() || SourceGuard.honest(frame, type, at, from.macs());
    return honest ? null : from.drops.neighbour;
  }

  /// Which VLAN the frame is in.
  ///
  /// @return why it may not be in it, null when it may
  private @Nullable Counter inVlan(SwitchPort from, Frame frame, int type) {
    SwitchPortConfig settings = from.config();
    boolean access = !settings.trunk();
    if (type == Ethernet.TYPE_SERVICE_VLAN || type == TYPE_OLD_SERVICE_TAG) {
      vlan = VLAN_SERVICE;
      return access ? from.drops.tagged : null;
    }
    vlan = settings.vlan();
    if (!tagged) {
      return null;
    }
    int tci = frame.u16(Ethernet.HEADER_BYTES);
    int id = tci & Ethernet.VLAN_MASK;
    if (id == VLAN_SERVICE) {
      return from.drops.vlan;
    }
    if (id == 0) {
      // Only a priority: it takes the VLAN of untagged frames and keeps the priority.
      frame.put16(Ethernet.HEADER_BYTES, tci | vlan);
      return null;
    }
    vlan = id;
    return access ? from.drops.tagged : null;
  }
}
