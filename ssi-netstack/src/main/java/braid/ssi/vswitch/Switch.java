package braid.ssi.vswitch;

import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.Worker;
import braid.port.hold.CopyPool;
import braid.port.wire.VlanTag;
import braid.ssi.station.PortStations;
import braid.ssi.station.StationSnapshot;
import braid.ssi.station.StationTable;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.Macs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Joins many ports to one uplink: guests to the bond they share, or this node's bond and other
/// nodes' sessions to a NIC they share.
///
/// **Theory of operation.** A switch hands out ports ([SwitchPort]), and cables connect them. A
/// frame sent into a port is checked, looked up and put into the queue of its destination port, all
/// at once and by reference; receive() takes it from that queue. So the switch needs no turn of its
/// own.
///
/// | frame | from a port | from the uplink |
/// |---|---|---|
/// | unicast, behind another port | to that port: it never leaves the node | to that port |
/// | unicast, behind the port it came from | dropped | – |
/// | unicast, unknown | only to the uplink | [SwitchConfig.Unknown] |
/// | group | to the uplink, copies to all other ports of the VLAN | one to each port of the VLAN |
/// | 01-80-C2-00-00-0x | from a `reserved` port only to the uplink | to `reserved` ports |
///
/// A frame never returns to the port it came from. An address that was given to a port stays there,
/// whatever comes from the uplink; a learned one that shows up at the uplink has moved there, and
/// is forgotten here ([StationTable]).
///
/// **VLANs.** At the uplink and at trunks frames are tagged, at access ports they are not; a tag is
/// inserted or stripped ([VlanTag]) only on the way between the two kinds. Frames with a service
/// tag (0x88a8, 0x9100) pass between uplink and trunks only, as a VLAN of their own. A frame whose
/// head has no room for a tag is copied into one that has.
///
/// **Back-pressure.** The room of a guest's port is that of the uplink's queue: a guest is slowed
/// down to the speed of the NIC, and its frames are not dropped for lack of it. It may fill as much
/// of the queue as it leaves free, so that a greedy guest leaves room for the others. The uplink's
/// room is that of the emptiest port: one slow guest loses its own frames (`rx_drop_full`) rather
/// than stalling the others, and with a single guest the uplink is back-pressured instead of
/// dropping, until that guest has taken nothing for a second.
///
/// **Fairness.** The ports take turns at the uplink ([SwitchUplink]).
///
/// **Borrowed buffers.** Frames are passed by reference, so a guest that takes none would keep the
/// buffers of those that send to it, and so stop all their traffic. Each port and the uplink
/// therefore have a [braid.port.hold.HoldLimit]. A frame of up to 2 KiB from another port is copied
/// after only a millisecond. [SwitchConfig#staleNanos] limits how long frames wait at a port.
///
/// **No carrier.** Without it the uplink gives no frames. A bond can take back those that wait
/// there ([Port#recall]) and send them another way; the others go out when the carrier returns, or
/// are dropped after [SwitchConfig#gapNanos] (`rx_drop_link_down`). So a shorter gap, in which a
/// bond has no member, costs no frame.
///
/// **Copies** come from a pool of the switch's own, which lives as long as the switch. A port may
/// have as many as it leaves for others; a copy that cannot be made is counted at the port that
/// misses it. **Counters** are those of each port, and [#counters].
///
/// **Thread**: the worker's. No allocation per frame.
public final class Switch implements LocalAddresses {
  /// Most ports of one switch, the uplink not counted.
  public static final int PORTS_MAX = 1024;

  private static final int PORTS_PER_COPY_STEP = 32;

  private final String name;
  private final SwitchConfig config;
  private final Clock clock;

  private final CopyPool copies;
  private final CopyPool reserve = CopyPool.reserve();
  private final StationTable stations;
  private final IngressFilter filter;
  private final SwitchUplink top;
  private final List<SwitchPort> ports = new ArrayList<>();
  private final Map<String, SwitchPort> byName = new HashMap<>();
  private final Counter flooded = new Counter("unknown_flooded");
  private final Counter copied = new Counter("copies");
  private final List<Counter> counters;

  /// The only port that the last frame was for; null if it was for several, or for a group.
  private @Nullable SwitchPort lastHop;

  private LinkState link = LinkState.DOWN;
  private Predicate<Frame> notFlooded = _ -> false;
  private ObjLongConsumer<PortStations> unannounced = (_, _) -> {};

  /// A switch with an uplink and no other port. Its link is down until [#carrier] is called.
  ///
  /// @param name   of the switch and of its uplink port, unique within the node
  /// @param config how it behaves
  /// @param clock  the worker's time
  public Switch(String name, SwitchConfig config, Clock clock) {
    this.name = name;
    this.config = config;
    this.clock = clock;
    this.copies = new CopyPool(config.copyBytes());
    growCopies(1);
    this.stations = new StationTable(config.addresses(), config.ageNanos(), clock.nanos());
    this.counters =
        Stream.concat(stations.counters().stream(), Stream.of(flooded, copied)).toList();
    this.filter = new IngressFilter(stations);
    this.top = new SwitchUplink(this, config, clock.nanos());
  }

  /// Of the switch and its uplink.
  public String name() {
    return name;
  }

  /// The port towards the network.
  public Port uplink() {
    return top;
  }

  /// Lets the uplink give no more than the [Port#byteRoom] of the port that its cable leads to.
  /// Frames that keep waiting too long for it are dropped and counted there.
  ///
  /// @param nic that is a NIC, whose own queue the uplink replaces
  public void feed(Port next, boolean nic) {
    top.feed(next, nic);
  }

  /// Drops the frames that wait for the uplink; after its cable was removed.
  public void discard() {
    top.discard();
  }

  /// Makes a port. Connect it by a cable of the same worker, and pump that: otherwise its frames
  /// stay in the queue.
  ///
  /// @param settings how it behaves
  /// @throws IllegalArgumentException when the name or an address is taken, or the switch is full
  public Port attach(String portName, SwitchPortConfig settings) {
    if (portName.isBlank() || portName.equals(name) || find(portName) != null) {
      throw new IllegalArgumentException(
          "switch " + name + " cannot have another port named '" + portName + "'");
    }
    if (ports.size() == PORTS_MAX) {
      throw new IllegalArgumentException("switch " + name + " has " + PORTS_MAX + " ports already");
    }
    checkFree(portName, settings);
    growCopies(ports.size() + 1);
    BitSet numbers = new BitSet();
    ports.forEach(port -> numbers.set(port.inUplink.number));
    SwitchPort made =
        new SwitchPort(
            portName, numbers.nextClearBit(1), this, config.queueFrames(), settings, clock.nanos());
    ports.add(made);
    byName.put(portName, made);
    stations.configure(made.stations, made.macs(), settings.vlan(), clock.nanos());
    return made;
  }

  /// Makes room for broadcasts to so many ports. There is only one block for each port, because a
  /// guest can make the switch allocate all blocks.
  private void growCopies(int portCount) {
    int frames = config.copyFrames() * Math.ceilDiv(portCount, PORTS_PER_COPY_STEP);
    copies.growTo(
        Math.min(frames, SwitchConfig.COPY_FRAMES_MAX), Math.max(config.copyFrames(), portCount));
  }

  private void checkFree(String portName, SwitchPortConfig settings) {
    for (long mac : settings.macs()) {
      PortStations owner = stations.guardedBy(mac);
      if (owner != null && !portOf(owner).name().equals(portName)) {
        throw new IllegalArgumentException(
            "%s and %s have the same address %s: give one of them another"
                .formatted(portOf(owner).name(), portName, Macs.text(mac)));
      }
    }
  }

  /// Removes a port: frames that wait there are dropped and counted, and its addresses are
  /// forgotten. Frames that it has sent go on. The port takes and gives nothing any more.
  ///
  /// @return false when there is none of this name
  public boolean detach(String portName) {
    SwitchPort port = find(portName);
    if (port == null) {
      return false;
    }
    ports.remove(port);
    byName.remove(portName);
    stations.remove(port.stations);
    port.detach();
    return true;
  }

  /// Changes the settings of a port. Frames that wait there stay, and so do the stations that the
  /// new settings allow.
  ///
  /// @return false when there is none of this name
  /// @throws IllegalArgumentException when an address is another port's; nothing has changed then
  public boolean configure(String portName, SwitchPortConfig other) {
    SwitchPort port = find(portName);
    if (port == null) {
      return false;
    }
    checkFree(portName, other);
    port.configure(other, clock.nanos());
    stations.configure(port.stations, port.macs(), other.vlan(), clock.nanos());
    return true;
  }

  /// Tells whether a guest is behind a port, as it is at first. Without one the port's learned
  /// stations are forgotten, and frames for its own addresses go to the uplink: the guest may have
  /// migrated. A guest that has missed a failover is announced when it is back. Does nothing when
  /// there is no such port.
  public void occupied(String portName, boolean occupied) {
    SwitchPort port = find(portName);
    if (port != null && stations.attached(port.stations, occupied)) {
      unannounced.accept(port.stations, clock.nanos());
    }
  }

  /// What is known of the stations behind a port, for [#restoreStations] of any switch.
  ///
  /// @throws IllegalArgumentException when there is no such port
  public byte[] saveStations(String portName) {
    return StationSnapshot.save(stations, require(portName).stations, clock.nanos());
  }

  /// Adds saved stations to a port, as far as its settings allow them; the bond behind this switch
  /// announces them.
  ///
  /// @throws IllegalArgumentException when there is no such port, or the bytes end too early
  public void restoreStations(String portName, byte[] saved) {
    PortStations port = require(portName).stations;
    StationSnapshot.restore(stations, port, saved, clock.nanos());
    unannounced.accept(port, clock.nanos());
  }

  /// Whether a station behind a port found no room in the table in the last minute; false when
  /// there is no such port.
  public boolean overflows(String portName) {
    SwitchPort port = find(portName);
    return port != null && port.stations.overflowed(clock.nanos());
  }

  /// For the bond behind this switch.
  @SuppressWarnings("exports")
  public StationTable stations() {
    return stations;
  }

  /// For the bond behind this switch: `listener` gets a port to be announced, and the time.
  @SuppressWarnings("exports")
  public void onUnannounced(ObjLongConsumer<PortStations> listener) {
    unannounced = listener;
  }

  /// Unknown unicast that `which` accepts is flooded to no port; it counts at the uplink as
  /// `tx_drop_not_flooded`. Frames for known addresses are not tested. Each call adds to the
  /// earlier ones.
  public void excludeFromFlooding(Predicate<Frame> which) {
    notFlooded = notFlooded.or(which);
  }

  /// Limits the unknown unicast that is flooded to a port; the excess counts there as
  /// `rx_drop_flood_limit`.
  ///
  /// @throws IllegalArgumentException when there is no such port
  public void limitFlooding(String portName, FloodLimit limit) {
    require(portName).limitFlooding(limit);
  }

  private SwitchPort require(String portName) {
    SwitchPort port = find(portName);
    if (port == null) {
      throw new IllegalArgumentException("switch " + name + " has no port '" + portName + "'");
    }
    return port;
  }

  @Nullable SwitchPort find(String portName) {
    return byName.get(portName);
  }

  /// Sets the carrier of the uplink, which every port shows as its link.
  public void carrier(LinkState state) {
    link = state;
  }

  /// An address of a guarded port that is [#occupied], or one learned at a port and not yet
  /// forgotten.
  @Override
  public boolean contains(long mac) {
    return stations.contains(mac);
  }

  @Override
  public boolean presumes(long mac) {
    return stations.presumes(mac);
  }

  /// The first address of the first guarded port that is [#occupied], 0 when there is none.
  @Override
  public long first() {
    return stations.first();
  }

  /// What would happen to `frame` if it were sent into a port now. The switch stays as it is.
  ///
  /// @param portName of a port or of the uplink
  /// @param frame    the caller's own, with a plain header and room for a tag; gets the tag that
  ///                 the first port of the answer wants, or loses it
  /// @throws IllegalArgumentException when there is no such port
  public SwitchTrace ask(String portName, Frame frame) {
    SwitchPort from = portName.equals(name) ? top : require(portName);
    return new SwitchTracer(this, filter, stations).ask(from, frame, clock.nanos());
  }

  /// The ports as they were attached, the uplink not among them.
  public List<Port> ports() {
    return List.copyOf(ports);
  }

  /// How many learned addresses are known.
  public long addresses() {
    return stations.learned();
  }

  /// Counters of the switch as a whole; any thread.
  public List<Counter> counters() {
    return counters;
  }

  /// Copies that wait at a port, or that their receiver has not released yet.
  public int copiesInUse() {
    return copies.inUse() + reserve.inUse();
  }

  /// Copies that are not in use.
  public int copiesAvailable() {
    return copies.available();
  }

  // For the ports

  SwitchUplink top() {
    return top;
  }

  List<SwitchPort> all() {
    return ports;
  }

  LinkState link() {
    return link;
  }

  long now() {
    return clock.nanos();
  }

  /// The memory for the frames of lagging ports, which is kept apart from that for flooding.
  CopyPool reserve() {
    return reserve;
  }

  /// See [SwitchConfig#staleNanos].
  long patience() {
    return config.staleNanos();
  }

  boolean hasSeveralPorts() {
    return ports.size() > 1;
  }

  /// How many frames `sender` may send without a drop for lack of room at the far side.
  int roomFor(SwitchPort sender) {
    if (sender != top) {
      return top.share(sender);
    }
    int most = ports.isEmpty() ? Cable.BATCH : 0;
    for (int i = 0; i < ports.size() && most < config.queueFrames(); i++) {
      most = Math.max(most, ports.get(i).offeredRoom());
    }
    return most;
  }

  /// Takes back frames that `sender` sent and the uplink has not taken. Frames for other ports will
  /// arrive, and frames from the uplink cannot be sent another way.
  int recall(SwitchPort sender, Frame[] into, int max) {
    if (sender == top) {
      return 0;
    }
    int count = top.takeBack(sender, into, max);
    SwitchPortConfig settings = sender.config();
    for (int i = 0; settings.vlan() != 0 && i < count; i++) {
      untag(into[i], settings.vlan());
    }
    return count;
  }

  /// Takes out the tag that we put in.
  private static void untag(Frame frame, int ours) {
    if (VlanTag.id(frame) == ours) {
      VlanTag.Edit edit = VlanTag.strip(frame);
      assert edit == VlanTag.Edit.DONE : "a tag of ours cannot be taken out: " + edit;
    }
  }

  /// It is a copy of ours, not a borrowed buffer.
  boolean isCopy(Frame frame) {
    return frame.madeBy(copies);
  }

  /// It is short enough to be copied only to release its sender's buffer.
  boolean canCopy(Frame frame) {
    return copies.small(frame);
  }

  // The way of a frame

  /// Takes a frame that was sent into `from`.
  ///
  /// @return false when it was refused, and released
  boolean forward(SwitchPort from, Frame frame, long now) {
    Counter refused = filter.judge(from, from == top, frame, now);
    return refused == null ? route(from, frame, now) : drop(frame, refused);
  }

  /// The only port that the last accepted frame was for; null if it was flooded.
  @Nullable SwitchPort lastHop() {
    return lastHop;
  }

  /// See [IngressFilter#familiar].
  boolean familiar(SwitchPort from, long source, long now) {
    return filter.familiar(from, from == top, source, now);
  }

  /// Takes a frame of the node's own. Its source is not learned, and may be a guest's address.
  boolean inject(SwitchPort from, Frame frame) {
    Counter refused = filter.enter(from, frame);
    return refused == null ? route(from, frame, now()) : drop(frame, refused);
  }

  /// Delivers the frame that the filter has accepted last.
  private boolean route(SwitchPort from, Frame frame, long now) {
    long destination = frame.mac(Ethernet.DESTINATION);
    SwitchPort to =
        Ethernet.group(destination)
            ? top
            : nextHop(stations.destination(filter.segment(), destination, now));
    ForwardingRule rule = from.rule(frame, to);
    lastHop = Ethernet.group(destination) || rule == ForwardingRule.UNKNOWN ? null : to;
    return switch (rule) {
      case KNOWN, UPLINK -> deliver(to, from, frame, now);
      case GROUP, RESERVED, UNKNOWN -> flood(rule, from, frame, now);
      case REFUSED, SAME_PORT, NOWHERE, RESERVED_REFUSED -> drop(frame, from.drops.of(rule));
    };
  }

  /// The port by which the frame that the filter has accepted last reaches these stations.
  SwitchPort nextHop(@Nullable PortStations behind) {
    SwitchPort port = portOf(behind);
    return filter.inZone(port) ? port : top;
  }

  void separateZones(boolean on) {
    filter.separateZones(on);
  }

  /// The port of these stations; the uplink for none.
  SwitchPort portOf(@Nullable PortStations behind) {
    return behind == null ? top : (SwitchPort) behind.port();
  }

  /// The frame goes to no port, because of [#excludeFromFlooding].
  boolean excluded(ForwardingRule rule, Frame frame) {
    return rule == ForwardingRule.UNKNOWN && notFlooded.test(frame);
  }

  /// Frames from the uplink for an unknown address are flooded.
  boolean floods() {
    return config.unknown() == SwitchConfig.Unknown.FLOOD && !ports.isEmpty();
  }

  private static boolean drop(Frame frame, Counter reason) {
    reason.add(1);
    frame.release();
    return false;
  }

  /// A frame for many goes to this port, too.
  boolean among(SwitchPort port, SwitchPort from, ForwardingRule rule) {
    return port != from
        && filter.inZone(port)
        && port.carries(filter.vlan())
        && (rule != ForwardingRule.UNKNOWN || !port.config().guarded())
        && (rule != ForwardingRule.RESERVED || port.config().reserved());
  }

  /// The frame itself goes to the uplink, or from there to the last port that takes it; copies go
  /// to the others.
  private boolean flood(ForwardingRule rule, SwitchPort from, Frame frame, long now) {
    if (excluded(rule, frame)) {
      return drop(frame, from.drops.notFlooded);
    }
    SwitchPort keeper = from == top ? null : top;
    for (int i = 0; i < ports.size(); i++) {
      SwitchPort port = ports.get(i);
      if (!among(port, from, rule)
          || (rule == ForwardingRule.UNKNOWN && !port.admitsUnknown(frame, now))) {
        continue;
      }
      if (keeper == null) {
        keeper = port;
      } else if (keeper == top) {
        copy(port, from, frame, now);
      } else {
        copy(keeper, from, frame, now);
        keeper = port;
      }
    }
    if (keeper == null) {
      return drop(frame, from.drops.of(rule));
    }
    boolean taken = deliver(keeper, from, frame, now);
    flooded.add(taken && rule == ForwardingRule.UNKNOWN ? 1 : 0);
    return taken;
  }

  private void copy(SwitchPort to, SwitchPort from, Frame original, long now) {
    if (!to.takesOne()) {
      return;
    }
    if (!to.mayCopy() || !copies.affords(original, config.queueFrames() - to.free())) {
      to.drops.noCopy.add(1);
      return;
    }
    Frame copy = copyOf(original, to);
    if (copy != null && fit(copy, to, from)) {
      to.put(copy, from, now);
    }
  }

  /// A copy of a frame for `to`; null, and counted there, when there is none.
  @Nullable Frame copyOf(Frame original, SwitchPort to) {
    if (!copies.fits(original)) {
      to.drops.tooLong.add(1);
      return null;
    }
    Frame copy = copies.take(original);
    if (copy == null) {
      to.drops.noCopy.add(1);
    } else if (!copied(original, copy, to)) {
      copy.release();
      return null;
    } else {
      copied.add(1);
    }
    return copy;
  }

  private static boolean copied(Frame original, Frame copy, SwitchPort to) {
    try {
      CopyPool.fill(copy, original);
      return true;
    } catch (InternalError fault) {
      // The sender's memory is gone under the copy.
      to.drops.lost.add(1);
      Worker.lost(fault, null);
      return false;
    }
  }

  /// Queues a frame at `to`, in the VLAN of the frame that the filter has accepted last.
  ///
  /// @return false when it was dropped
  boolean deliver(SwitchPort to, SwitchPort from, Frame frame, long now) {
    if (!to.takes(frame)) {
      return false;
    }
    VlanTag.Edit edit = edit(frame, to);
    Frame fitted = frame;
    if (edit == VlanTag.Edit.NO_ROOM) {
      Frame copy = copyOf(frame, to);
      frame.release();
      if (copy == null || !fit(copy, to, from)) {
        return false;
      }
      fitted = copy;
    } else if (edit == VlanTag.Edit.BAD_HEADER) {
      return drop(frame, from.drops.header);
    }
    to.put(fitted, from, now);
    return true;
  }

  /// Makes a copy as `to` wants it, or drops it.
  private boolean fit(Frame copy, SwitchPort to, SwitchPort from) {
    return switch (edit(copy, to)) {
      case DONE -> true;
      case NO_ROOM -> drop(copy, to.drops.noRoom);
      case BAD_HEADER -> drop(copy, from.drops.header);
    };
  }

  /// Puts the tag in or takes it out, as `to` wants it.
  VlanTag.Edit edit(Frame frame, SwitchPort to) {
    if (keepsForm(to)) {
      return VlanTag.Edit.DONE;
    }
    return filter.tagged() ? VlanTag.strip(frame) : VlanTag.insert(frame, filter.vlan());
  }

  /// Whether the frame that the filter has accepted last is tagged as `to` wants it.
  boolean keepsForm(SwitchPort to) {
    SwitchPortConfig settings = to.config();
    int vlan = filter.vlan();
    boolean bare = !settings.trunk() || vlan == settings.vlan();
    // In VLAN 0 of a trunk, a tag with only a priority stays as it is.
    return filter.tagged()
        ? !bare || (vlan == 0 && settings.trunk())
        : bare || vlan == IngressFilter.VLAN_SERVICE;
  }

  @Override
  public String toString() {
    return "Switch[" + name + ", ports " + ports + "]";
  }
}
