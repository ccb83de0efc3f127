package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.station.PortStations;
import braid.ssi.station.Segments;
import braid.ssi.station.StationTable;
import braid.ssi.wire.Macs;
import org.jspecify.annotations.Nullable;

/// Decides whether a frame may enter a [Switch] and in which VLAN it is, and learns its source
/// address. No field of a frame is trusted before this.
final class IngressFilter {
  /// Reserved in tags (802.1Q-2018, table 9-2), so free to stand for all frames with a service tag.
  static final int VLAN_SERVICE = 4095;

  private final StationTable stations;
  private int vlan;
  private int segment;
  private boolean tagged;
  private boolean separateZones;
  private byte zone;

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

  void separateZones(boolean on) {
    separateZones = on;
  }

  /// Whether the zones let that frame go to this port directly.
  boolean inZone(SwitchPort port) {
    return zone == 0 || port.zone == zone;
  }

  /// Judges a frame, and learns from it.
  ///
  /// @param up it comes from the uplink
  /// @return why it is refused, null when it is not; then [#vlan] and [#tagged] are about it
  @Nullable Counter judge(SwitchPort from, boolean up, Frame frame, long now) {
    Counter wrong = ask(from, up, frame);
    if (wrong != null) {
      from.onRefusal.accept(frame, wrong);
      return wrong;
    }
    if (up) {
      seenOnLan(frame.mac(Ethernet.SOURCE), now);
    } else {
      stations.seen(from.stations, segment, frame.mac(Ethernet.SOURCE), now);
    }
    return null;
  }

  /// Whether a data frame that differs from the last accepted one only in this source is accepted
  /// too, and teaches nothing new. A station that is known at its port has passed [#judge] there,
  /// and is noted as seen.
  boolean familiar(SwitchPort from, boolean up, long source, long now) {
    return up
        ? Macs.station(source) && !stations.presumes(source)
        : stations.seenAgain(from.stations, segment, source, now);
  }

  /// The frames of another zone's station come by the uplink, although it has not moved.
  private void seenOnLan(long source, long now) {
    PortStations known = zone == 0 ? null : stations.peek(segment, source, now);
    if (known == null || inZone((SwitchPort) known.port())) {
      stations.seenOnLan(segment, source, now);
    }
  }

  /// What [#judge] would return. Learns nothing.
  @Nullable Counter ask(SwitchPort from, boolean up, Frame frame) {
    Counter wrong = enter(from, frame);
    if (wrong != null) {
      return wrong;
    }
    // At the uplink a guarded port's address may be right: a guest with a bond of its own over two
    // nodes receives its own probes there, and needs them.
    boolean stolen =
        !up
            && !from.config().guarded()
            && stations.guardedIn(segment, frame.mac(Ethernet.SOURCE)) != null;
    return stolen ? from.drops.spoofed : null;
  }

  /// What [#ask] would return without the address table.
  @Nullable Counter enter(SwitchPort from, Frame frame) {
    zone = !separateZones ? 0 : from.zone == 0 ? frame.zone() : from.zone;
    tagged = Ethernet.type(frame) == Ethernet.TYPE_VLAN;
    if (frame.headLength() < Ethernet.HEADER_BYTES + (tagged ? Ethernet.TAG_BYTES : 0)) {
      return from.drops.tooShort;
    }
    long source = frame.mac(Ethernet.SOURCE);
    if (!Macs.station(source)) {
      return from.drops.source;
    }
    Counter wrong = inVlan(from, frame);
    return wrong == null && from.config().guarded() ? guard(from, frame, source) : wrong;
  }

  private static @Nullable Counter guard(SwitchPort from, Frame frame, long source) {
    if (!SourceGuard.among(source, from.macs())) {
      return from.drops.spoofed;
    }
    boolean honest = !from.config().neighbours() || SourceGuard.honest(frame, from.stated());
    return honest ? null : from.drops.neighbour;
  }

  /// Which VLAN and segment the frame is in.
  ///
  /// @return why it may not be in it, null when it may
  private @Nullable Counter inVlan(SwitchPort from, Frame frame) {
    SwitchPortConfig settings = from.config();
    int named = Segments.of(frame);
    if (named == VLAN_SERVICE) {
      return from.drops.vlan;
    }
    segment = named == 0 ? settings.vlan() : named;
    vlan = Math.min(segment, VLAN_SERVICE);
    if (!settings.trunk()) {
      // The next switch may strip the port's own tag, and would then obey one behind it.
      if (named != 0 || VlanTag.isTag(VlanTag.typeInVlan(frame))) {
        return from.drops.tagged;
      }
      // A checksum that is finished later must not rewrite the tag or the type behind it.
      if (frame.needsChecksum() && frame.checksumStart() < VlanTag.payload(frame)) {
        return from.drops.header;
      }
    }
    if (tagged && named == 0) {
      // Only a priority: it takes the VLAN of untagged frames and keeps the priority.
      frame.put16(Ethernet.HEADER_BYTES, frame.u16(Ethernet.HEADER_BYTES) | vlan);
    }
    return null;
  }
}
