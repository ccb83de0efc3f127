package braid.ssi.guard;

import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wire.VlanTag;
import braid.port.wrap.ThroughPort;
import braid.ssi.clients.NeighbourMessage;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.wire.Macs;
import java.util.ArrayDeque;

/// Wraps a guest's switch port, and lets in only frames from the guest's [SourceAddresses].
///
/// While a new address is being checked the guest's frames wait, in order. Whatever the guest's
/// settings, it cannot send to the address of the node's loop probes: a returned probe would take
/// an uplink out of its bridge.
///
/// **Thread**: the worker's.
public final class GuardPort extends ThroughPort {
  private static final int STANDARD_FRAME_BYTES = Ethernet.HEADER_BYTES + 1500;

  private final SourceAddresses addresses;
  private final long loopProbes;
  private final Clock clock;
  private final Counter spoofed;
  private final Counter reserved;
  private final Counter neighbour;
  private final Counter tagged;
  private final NeighbourMessage statement = new NeighbourMessage();
  private final ArrayDeque<Frame> waiting = new ArrayDeque<>(Cable.BATCH);
  private final Frame[] one = new Frame[1];

  /// The first waiting frame waits for a probe, its turn or another owner, not for room.
  private boolean probing;

  /// Connects a guest's addresses with its port.
  ///
  /// @param port       of the switch of `lan`, made with [SourceAddresses#settings]
  /// @param loopProbes the destination address of loop probes
  public GuardPort(
      Port port, LanStations lan, SourceAddresses addresses, long loopProbes, Clock clock) {
    super(port);
    this.addresses = addresses;
    this.loopProbes = loopProbes;
    this.clock = clock;
    this.spoofed = port.counters().shared("tx_drop_spoofed");
    this.reserved = port.counters().shared("tx_drop_reserved_group");
    this.neighbour = port.counters().shared("tx_drop_neighbour_spoofed");
    this.tagged = port.counters().shared("tx_drop_tagged");
    addresses.connect(lan, port.name());
    PortHooks.observeRefusals(lan.hub(), port.name(), this::refused);
  }

  /// Notes who sent a frame that this port or the switch refuses.
  private void refused(Frame frame, Counter reason) {
    long now = clock.nanos();
    if (reason == spoofed) {
      addresses.noteRefused(frame.mac(Ethernet.SOURCE), now);
    } else if (reason == tagged) {
      addresses.evidence().tagged().add(frame.mac(Ethernet.SOURCE), VlanTag.id(frame), now);
    } else if (reason == neighbour) {
      long stated = statement.read(frame, false) ? statement.stated() : 0;
      if (Macs.station(stated) && !addresses.uses(stated)) {
        addresses.noteRefused(stated, now);
      } else {
        addresses.evidence().unverifiable().add(frame.mac(Ethernet.SOURCE), 0, now);
      }
    }
  }

  @Override
  public void send(Frame[] frames, int count) {
    long now = clock.nanos();
    addresses.checkBond();
    int passing = 0;
    while (passing < count && waiting.isEmpty() && passes(frames[passing], now)) {
      passing++;
    }
    super.send(frames, passing);
    for (int i = passing; i < count; i++) {
      waiting.add(frames[i]);
    }
  }

  private boolean passes(Frame frame, long now) {
    if (frame.headLength() < Ethernet.HEADER_BYTES) {
      return true; // the switch drops and counts it
    }
    long destination = frame.mac(Ethernet.DESTINATION);
    long source = frame.mac(Ethernet.SOURCE);
    if (frame.length() > STANDARD_FRAME_BYTES && frame.gsoType() == 0) {
      addresses.evidence().jumbo().add(source, frame.length() - VlanTag.payload(frame), now);
    }
    if (forbidden(destination)) {
      return false;
    }
    return !Macs.station(source) || (hasSource(frame, now) && !addresses.awaitsOwner(source, now));
  }

  /// Whether the guest need not learn the frame's source address.
  private boolean hasSource(Frame frame, long now) {
    return !addresses.learns()
        || addresses.sends(
            frame.mac(Ethernet.SOURCE), Ethernet.group(frame.mac(Ethernet.DESTINATION)), now);
  }

  /// The guest's own answer to a probe for its address must not count as another station's.
  private boolean forbidden(long destination) {
    return destination == loopProbes || (addresses.learns() && destination == addresses.probeMac());
  }

  @Override
  public void flush() {
    probing = false;
    while (!waiting.isEmpty() && !probing && super.room() > 0) {
      decide(waiting.getFirst(), clock.nanos());
    }
    super.flush();
  }

  private void decide(Frame frame, long now) {
    if (passes(frame, now)) {
      one[0] = waiting.removeFirst();
      super.send(one, 1);
      return;
    }
    long destination = frame.mac(Ethernet.DESTINATION);
    if (forbidden(destination)) {
      reserved.add(destination == loopProbes ? 1 : 0);
      waiting.removeFirst().release();
      return;
    }
    SourceAddresses.Verdict verdict =
        hasSource(frame, now)
            ? SourceAddresses.Verdict.WAIT
            : addresses.claim(frame.mac(Ethernet.SOURCE), now);
    probing = verdict == SourceAddresses.Verdict.WAIT;
    if (verdict == SourceAddresses.Verdict.DROP) {
      spoofed.add(1);
      refused(frame, spoofed);
      waiting.removeFirst().release();
    }
  }

  @Override
  public int room() {
    return waiting.isEmpty() ? super.room() : 0;
  }

  @Override
  public int pending() {
    return waiting.size() + super.pending();
  }

  @Override
  public long deadline() {
    if (waiting.isEmpty() || super.room() == 0) {
      return super.deadline();
    }
    return Math.min(super.deadline(), probing ? addresses.waitsUntil() : clock.nanos());
  }

  /// Drops the waiting frames; before the port is removed from its switch.
  public void close() {
    addresses.disconnect();
    counters().shared("tx_drop_detached").add(waiting.size());
    while (!waiting.isEmpty()) {
      waiting.removeFirst().release();
    }
  }
}
