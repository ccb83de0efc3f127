package braid.ssi.guard;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.wire.VlanTag;
import braid.ssi.clients.NeighbourMessage;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.Switch;
import braid.ssi.wire.Macs;
import braid.ssi.wire.NeighbourDiscovery;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The stations that one switch has lately seen behind its uplink and its unguarded ports.
///
/// **Theory of operation.** That an address was seen on the LAN does not forbid it: a migrating
/// guest was there a moment ago. So such a station is probed ([#probe]), and only an answer counts.
/// A station that sends while a guest has its address takes it back, as on any switch, and one that
/// does so repeatedly keeps it ([LanStation]).
///
/// **Limit**: 4,096 stations; a new one replaces the longest silent of four.
///
/// **Thread**: the worker's. Allocates only while the table fills.
public final class LanStations {
  private static final int SET_BITS = 10;
  private static final int WAYS = 4;
  private static final int PROBES = 16;
  private static final int PROBE_BYTES = 128;
  private static final long SECOND = 1_000_000_000;
  private static final int PRESENCE_PROBES = 3;

  /// The silence after which a station's presence is checked, if it has stated its IP address.
  private static final long CHECK_NANOS = 10 * SECOND;

  /// The same for the others, which may not answer: a bridge's default ageing time.
  private static final long AGE_NANOS = 300 * SECOND;

  private final Switch hub;
  private final Clock clock;
  private final Consumer<Frame> injector;

  /// Of the hash; unknown to guests, so that none can choose addresses that displace a station.
  private final long multiplier;

  private final NeighbourMessage said = new NeighbourMessage();
  private final List<SourceAddresses> learners = new ArrayList<>();
  private final List<SourceAddresses> configured = new ArrayList<>();
  private final @Nullable LanStation[] table = new LanStation[WAYS << SET_BITS];
  private final FramePool probes =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(PROBES, PROBE_BYTES), 64), PROBE_BYTES, 0);

  private boolean watchesUnicast;

  /// Watches `hub` from now on.
  public LanStations(Switch hub, Clock clock) {
    this.hub = hub;
    this.clock = clock;
    this.multiplier = new SplittableRandom(clock.nanos()).nextLong() | 1;
    this.injector = PortHooks.injector(hub);
    PortHooks.observe(hub, this::saw);
  }

  Switch hub() {
    return hub;
  }

  /// Notes whether a guest of this switch has learned or configured addresses, or neither.
  void register(SourceAddresses guest, boolean learns, boolean hasConfigured) {
    learners.remove(guest);
    configured.remove(guest);
    if (learns || hasConfigured) {
      (learns ? learners : configured).add(guest);
    }
  }

  /// An address was refused, so every frame counts from now on.
  void watchUnicast() {
    watchesUnicast = true;
  }

  /// Guests with configured addresses need this table only for a warning, so their bulk traffic
  /// does not pay for it before an address was refused.
  private boolean watches(Frame frame) {
    return !learners.isEmpty()
        || (!configured.isEmpty()
            && (watchesUnicast
                || Ethernet.group(frame.mac(Ethernet.DESTINATION))
                || Ethernet.type(frame) == Ethernet.TYPE_ARP));
  }

  private void saw(Frame frame) {
    if (frame.headLength() < Ethernet.HEADER_BYTES || !watches(frame)) {
      return;
    }
    long source = frame.mac(Ethernet.SOURCE);
    if (!Macs.station(source)) {
      return; // also a guest without an address gets here, and must not displace stations
    }
    long now = clock.nanos();
    long destination = frame.mac(Ethernet.DESTINATION);
    SourceAddresses holder = hub.contains(source) ? holder(source) : null;
    if (holder != null && echo(holder, source, destination, now)) {
      return;
    }
    LanStation host = place(source);
    host.seen(now);
    readIp(host, frame);
    if (destination == host.probedFrom && destination != 0 && answers(frame)) {
      host.answered(now);
    }
    if (holder != null) {
      host.returned(now);
      holder.yieldToLan(source);
    }
    if (Ethernet.innerType(frame) == Ethernet.TYPE_RARP) {
      host.moved();
    }
  }

  /// Other frames go to a probe's source too: seconds after a solicitation, the station checks
  /// whether its sender is reachable. That station may be a guest that has failed back meanwhile.
  private boolean answers(Frame frame) {
    return said.read(frame, false) && said.answer();
  }

  private @Nullable SourceAddresses holder(long mac) {
    for (int i = 0; i < learners.size(); i++) {
      if (learners.get(i).uses(mac)) {
        return learners.get(i);
      }
    }
    return null;
  }

  /// Some networks return what they flood. A frame for a station of this switch has never left it.
  private boolean echo(SourceAddresses holder, long source, long destination, long now) {
    return Ethernet.group(destination)
        ? holder.floodedLately(source, now)
        : destination != holder.probeMac() && !hub.contains(destination);
  }

  private void readIp(LanStation host, Frame frame) {
    if (said.read(frame, false) && said.stated() == host.mac) {
      host.ip = LanStation.Ip.STATED;
    } else if (host.ip == LanStation.Ip.STATED || !said.readPacket(frame)) {
      return;
    } else if (said.speakerHigh() == NeighbourDiscovery.LINK_LOCAL_HIGH) {
      host.ip = LanStation.Ip.STATED;
    } else if (host.ip == LanStation.Ip.NONE && fromSomebody()) {
      host.ip = LanStation.Ip.SEEN;
    } else {
      return;
    }
    host.high = said.speakerHigh();
    host.low = said.speakerLow();
    host.vlan = VlanTag.id(frame);
  }

  /// Not from the unspecified address.
  private boolean fromSomebody() {
    return said.speakerHigh() != 0 || (int) said.speakerLow() != 0;
  }

  private int set(long mac) {
    return (int) ((mac * multiplier) >>> (Long.SIZE - SET_BITS)) * WAYS;
  }

  /// The station with this address, null when none was seen.
  @Nullable LanStation find(long mac) {
    int first = set(mac);
    for (int i = first; i < first + WAYS; i++) {
      LanStation host = table[i];
      if (host != null && host.mac == mac) {
        return host;
      }
    }
    return null;
  }

  boolean seenRecently(long mac) {
    LanStation host = find(mac);
    return host != null && clock.nanos() - host.seenAt < AGE_NANOS;
  }

  /// False once a station has been silent and has left three probes unanswered. Each call sends
  /// the next of them from `source`, but at most one a second.
  boolean mayBePresent(LanStation host, long source) {
    long now = clock.nanos();
    if (now - host.seenAt < (host.ip == LanStation.Ip.STATED ? CHECK_NANOS : AGE_NANOS)
        || (host.presenceProbes > 0 && now - host.presenceProbedAt < SECOND)) {
      return true;
    }
    if (host.ip == LanStation.Ip.NONE || host.presenceProbes == PRESENCE_PROBES) {
      return false;
    }
    if (hub.uplink().link().up()) {
      host.presenceProbes++;
      host.presenceProbedAt = now;
      probe(host, source, now);
    }
    return true;
  }

  private LanStation place(long mac) {
    LanStation host = find(mac);
    if (host == null) {
      host = replaceable(set(mac));
      host.begin(mac);
    }
    return host;
  }

  private LanStation replaceable(int first) {
    LanStation oldest = entry(first);
    for (int i = first + 1; i < first + WAYS && oldest.mac != 0; i++) {
      LanStation host = entry(i);
      oldest = host.mac == 0 || host.seenAt - oldest.seenAt < 0 ? host : oldest;
    }
    return oldest;
  }

  private LanStation entry(int index) {
    LanStation host = table[index];
    if (host == null) {
      host = new LanStation();
      table[index] = host;
    }
    return host;
  }

  /// Asks a station that has an IP address whether it is still there. The probe takes the way of
  /// any frame, but no guest's address or rate.
  void probe(LanStation host, long source, long now) {
    Frame frame = probes.take();
    if (frame != null) {
      LivenessProbe.write(frame, host, source, host.returnedLately(now));
      host.probedFrom = source;
      injector.accept(frame);
    }
  }
}
