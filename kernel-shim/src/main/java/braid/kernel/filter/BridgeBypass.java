package braid.kernel.filter;

import static braid.kernel.filter.FilterSlot.BYPASS_DIRECT;
import static braid.kernel.filter.FilterSlot.BYPASS_OTHERS;
import static braid.kernel.filter.FilterSlot.BYPASS_UNICAST;

import braid.kernel.LinuxException;
import braid.kernel.bpf.StationPrograms;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.TrafficControl.Hook;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.TcAction;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Connects a TAP of a bridge to the wire side of the bridge's uplink, by tc filters. The bridge
/// then takes the stations behind the TAP for stations of the LAN, and forwards nothing between
/// them and the LAN. The TAP stays in the bridge as a disabled port.
///
/// - A frame between the two sides of a [#direct] pair goes only to the other side.
/// - Any other frame from the TAP leaves by the uplink, and also enters the bridge as if the uplink
///   had received it.
/// - The TAP gets a copy of the multicast, and of the unicast for [#stations], that passes the
///   uplink in either direction.
///
/// So multicast from the TAP comes back to it [#ECHOES] times, and its reader must drop that.
///
/// **Thread**: one. **Errors**: [LinuxException] when the kernel refuses; it needs `sch_ingress`,
/// `cls_bpf` and `act_mirred`.
public final class BridgeBypass {
  /// How often a multicast frame from the TAP returns to it.
  public static final int ECHOES = 2;

  /// Most stations for [#stations].
  public static final int STATIONS_MAX = 2048;

  /// Most stations on each side for [#direct].
  public static final int DIRECT_MAX = 256;

  private static final List<Integer> PRIORITIES =
      List.of(BYPASS_DIRECT, BYPASS_UNICAST, BYPASS_OTHERS);

  private static final int HANDLE = 1;

  private static final int PORT_STATE = Sys.IFLA_BRPORT_STATE();
  private static final byte DISABLED = (byte) Sys.BR_STATE_DISABLED();
  private static final byte FORWARDING = (byte) Sys.BR_STATE_FORWARDING();

  private final Netlink netlink;
  private final Link tap;
  private final Link uplink;
  private final TrafficControl atTap;
  private final TrafficControl atUplink;
  private final List<FilterSlot> slots;

  /// Changes nothing yet.
  ///
  /// @param netlink stays the caller's
  /// @param tap     a port of the same bridge as `uplink`
  public BridgeBypass(Netlink netlink, Link tap, Link uplink) {
    this.netlink = netlink;
    this.tap = tap;
    this.uplink = uplink;
    this.atTap = new TrafficControl(netlink, tap);
    this.atUplink = new TrafficControl(netlink, uplink);
    this.slots =
        List.of(
            new FilterSlot(atUplink, Hook.INGRESS, BYPASS_DIRECT),
            new FilterSlot(atUplink, Hook.INGRESS, BYPASS_UNICAST),
            new FilterSlot(atUplink, Hook.INGRESS, BYPASS_OTHERS),
            new FilterSlot(atUplink, Hook.EGRESS, BYPASS_UNICAST),
            new FilterSlot(atUplink, Hook.EGRESS, BYPASS_OTHERS),
            new FilterSlot(atTap, Hook.INGRESS, BYPASS_DIRECT),
            new FilterSlot(atTap, Hook.INGRESS, BYPASS_OTHERS));
  }

  /// The kind of an interface's ingress qdisc: `clsact`, `ingress`, or empty for none. An `ingress`
  /// qdisc has no place for filters of outgoing frames, so it rules a bypass out.
  public static String qdisc(Netlink netlink, Link link) {
    return new TrafficControl(netlink, link).qdisc();
  }

  /// Takes the TAP out of the bridge's forwarding and adds the filters.
  public void open(Collection<Station> stations) {
    stations(stations);
    direct(List.of(), List.of());
    for (Hook hook : Hook.values()) {
      new FilterSlot(atUplink, hook, BYPASS_OTHERS)
          .attach(HANDLE, StationPrograms.group(), TcAction.copyTo(tap.index()));
    }
    new FilterSlot(atTap, Hook.INGRESS, BYPASS_OTHERS)
        .attach(
            HANDLE,
            StationPrograms.all(),
            TcAction.alsoCopyTo(uplink.index()),
            TcAction.receiveAt(uplink.index()));
    portState(DISABLED);
    new BridgePorts(netlink).flush(tap.index());
  }

  /// Sets the stations behind the TAP, at most [#STATIONS_MAX].
  public void stations(Collection<Station> stations) {
    List<Long> program = StationPrograms.to(stations);
    for (Hook hook : Hook.values()) {
      new FilterSlot(atUplink, hook, BYPASS_UNICAST)
          .attach(HANDLE, program, TcAction.copyTo(tap.index()));
    }
  }

  /// Keeps the frames between two sets of stations from the bridge altogether. All of them must be
  /// [#atUplink], and each set has at most [#DIRECT_MAX].
  public void direct(Collection<Station> behindTap, Collection<Station> onLan) {
    new FilterSlot(atUplink, Hook.INGRESS, BYPASS_DIRECT)
        .attach(HANDLE, StationPrograms.between(onLan, behindTap), TcAction.sendOn(tap.index()));
    new FilterSlot(atTap, Hook.INGRESS, BYPASS_DIRECT)
        .attach(HANDLE, StationPrograms.between(behindTap, onLan), TcAction.sendOn(uplink.index()));
  }

  /// Whether the bridge has learned an address at its uplink, so that it would not deliver a frame
  /// for that address to the host or a guest.
  ///
  /// @param vlan 0 on a bridge that does not filter VLANs
  public boolean atUplink(long mac, int vlan) {
    return new BridgeDatabase(netlink, uplink.master()).portOf(mac, vlan) == uplink.index();
  }

  /// Why the qdiscs or filters of other programs rule the bypass out; empty if they do not.
  public String obstacle() {
    return slots.stream()
        .filter(slot -> slot.priority() == BYPASS_OTHERS)
        .flatMap(slot -> Stream.of(slot.qdiscObstacle(), slot.check().obstacle()))
        .filter(why -> !why.isEmpty())
        .findFirst()
        .orElse("");
  }

  /// Whether either interface has a tcx program. That is the only [#obstacle] which the kernel does
  /// not announce, so the caller has to poll for it.
  public boolean hasTcx() {
    return PortPrograms.hasTcx(uplink.index()) || PortPrograms.hasTcx(tap.index());
  }

  /// Whether no other program has removed the filters or enabled the port since [#open].
  public boolean intact() {
    return slots.stream().noneMatch(slot -> slot.check().attached().isEmpty())
        && ask(NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), tap.index())).stream()
            .map(body -> NetlinkMessage.find(body.asSlice(ifinfomsg.sizeof()), Sys.IFLA_LINKINFO()))
            .map(info -> NetlinkMessage.find(info, Sys.IFLA_INFO_SLAVE_DATA()))
            .anyMatch(port -> NetlinkMessage.unsigned(port, PORT_STATE) == DISABLED);
  }

  /// Copies of the answers; none when the object does not exist.
  private List<MemorySegment> ask(NetlinkMessage request) {
    List<MemorySegment> answers = new ArrayList<>();
    try {
      NetlinkClient.of(netlink)
          .read(
              request,
              "look at the bridge of " + uplink.name(),
              Integer.MAX_VALUE,
              body -> answers.add(MemorySegment.ofArray(body.toArray(ValueLayout.JAVA_BYTE))));
    } catch (LinuxException e) {
      if (e.errno() != Sys.ENOENT() && e.errno() != Sys.ENODEV()) {
        throw e;
      }
    }
    return answers;
  }

  /// Returns the TAP to the bridge. The qdiscs stay, and do nothing without filters.
  public void close() {
    removeFilters(netlink, tap, false);
    removeFilters(netlink, uplink, false);
    try {
      portState(FORWARDING);
    } catch (LinuxException _) {
      // The TAP is down or has left the bridge, and forwards by itself when it is back.
    }
  }

  /// Removes the filters of a bypass from an interface, whichever process added them.
  ///
  /// @param qdisc also remove the `clsact` qdisc, unless it has other filters
  public static void removeFilters(Netlink netlink, Link link, boolean qdisc) {
    TrafficControl control = new TrafficControl(netlink, link);
    for (Hook hook : Hook.values()) {
      PRIORITIES.forEach(priority -> new FilterSlot(control, hook, priority).clear());
    }
    if (qdisc) {
      control.removeUnusedQdisc();
    }
  }

  private void portState(byte state) {
    NetlinkMessage out = NetlinkMessage.bridgePort(Sys.RTM_SETLINK(), Sys.NLM_F_ACK(), tap.index());
    NetlinkClient.of(netlink)
        .request(
            out.nested(Sys.IFLA_PROTINFO(), () -> out.attribute(PORT_STATE, new byte[] {state})),
            "set the state of bridge port " + tap.name());
  }
}
