package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.station.StationTable;
import java.util.List;
import java.util.stream.Stream;

/// Asks what a [Switch] would do with a frame, by the methods that decide it for real ones. The
/// switch stays as it is: no address is learned or renewed, nothing is counted, queued or copied.
final class SwitchTracer {
  private final Switch hub;
  private final IngressFilter filter;
  private final StationTable stations;

  SwitchTracer(Switch hub, IngressFilter filter, StationTable stations) {
    this.hub = hub;
    this.filter = filter;
    this.stations = stations;
  }

  /// @param frame the asker's own, with a plain header; gets the tag that its way needs
  SwitchTrace ask(SwitchPort from, Frame frame, long now) {
    Counter refused = filter.ask(from, from == hub.top(), frame);
    if (refused != null) {
      return dropped(ForwardingRule.REFUSED, refused);
    }
    SwitchPort to = behind(from, frame, now);
    ForwardingRule rule = from.rule(frame, to);
    if (hub.excluded(rule, frame)) {
      return dropped(rule, from.drops.notFlooded);
    }
    List<SwitchPort> takers =
        switch (rule) {
          case KNOWN, UPLINK -> List.of(to);
          case GROUP, RESERVED, UNKNOWN -> takers(from, rule);
          case REFUSED, SAME_PORT, NOWHERE, RESERVED_REFUSED -> List.of();
        };
    if (takers.isEmpty()) {
      return dropped(rule, from.drops.of(rule));
    }
    SwitchPort first = takers.getFirst();
    if (rule == ForwardingRule.KNOWN && first.free() == 0) {
      return dropped(rule, first.full());
    }
    VlanTag.Edit edit = hub.edit(frame, first);
    assert edit == VlanTag.Edit.DONE : "a frame without room for a tag: " + edit;
    return new SwitchTrace(
        rule, "", wait(from, first, now), takers.stream().map(SwitchPort::name).toList());
  }

  private static SwitchTrace dropped(ForwardingRule rule, Counter counter) {
    return new SwitchTrace(rule, counter.name(), SwitchTrace.Wait.NONE, List.of());
  }

  /// The port that has the frame's address, the uplink when none is known.
  private SwitchPort behind(SwitchPort from, Frame frame, long now) {
    long destination = frame.mac(Ethernet.DESTINATION);
    if (destination == frame.mac(Ethernet.SOURCE)
        && stations.guardedIn(filter.segment(), destination) == null) {
      return from; // where a real frame would have been learned before it is looked up
    }
    return hub.nextHop(stations.peek(filter.segment(), destination, now));
  }

  private List<SwitchPort> takers(SwitchPort from, ForwardingRule rule) {
    return Stream.concat(
            Stream.of(hub.top()).filter(top -> top != from),
            hub.all().stream().filter(port -> hub.among(port, from, rule)))
        .toList();
  }

  private SwitchTrace.Wait wait(SwitchPort from, SwitchPort to, long now) {
    if (from.resting(now)) {
      return SwitchTrace.Wait.RATE;
    }
    if (to != hub.top()) {
      return SwitchTrace.Wait.NONE;
    }
    return !hub.link().up()
        ? SwitchTrace.Wait.CARRIER
        : hub.roomFor(from) == 0 ? SwitchTrace.Wait.ROOM : SwitchTrace.Wait.NONE;
  }
}
