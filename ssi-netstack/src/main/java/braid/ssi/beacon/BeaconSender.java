package braid.ssi.beacon;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.plan.BeaconPeer;
import java.util.UUID;

/// Puts a monitor's frames on the wire. Without a free frame nothing is sent, which the monitor
/// sees as a missing reply.
final class BeaconSender {
  /// The [#ticket] of a frame that has not had to wait.
  static final long LEFT = 0;

  /// The [#ticket] of a frame that the send queue has dropped.
  static final long DROPPED = Long.MAX_VALUE;

  /// After which time such a frame is sent again.
  static final long RESEND_NANOS = Schedule.MS;

  private final HostInterface wire;
  private final FramePool pool;
  private final UUID key;
  private final Counter sent;

  /// The size of all frames that have had to wait, in the unit of [HostInterface#queued].
  private long enqueued;

  private long ticket = LEFT;
  private long accepted;
  private long acceptedBytes;

  BeaconSender(HostInterface wire, FramePool pool, UUID key, Counter sent) {
    this.wire = wire;
    this.pool = pool;
    this.key = key;
    this.sent = sent;
  }

  void beacon(Beacon beacon, BeaconSettings from, BeaconPeer to) {
    Frame frame = pool.take();
    if (frame != null) {
      beacon.write(frame, from.mac(), key, to);
      send(frame);
    }
  }

  /// Sends an ARP request.
  ///
  /// @param mac    of the host that is asked, 0 to broadcast
  /// @param source our MAC address
  /// @param sender our IPv4 address, 0 for a link-local one
  void arp(int address, long mac, long source, int sender) {
    Frame frame = pool.take();
    if (frame != null) {
      int from = sender == 0 ? ArpProbe.linkLocalSender(source) : sender;
      ArpProbe.request(frame, source, from, mac, address);
      send(frame);
    }
  }

  private void send(Frame frame) {
    long before = wire.queued();
    boolean taken = wire.send(frame);
    long size = Math.max(0, wire.queued() - before);
    acceptedBytes += taken ? frame.length() : 0;
    frame.release();
    enqueued += size;
    accepted += taken ? 1 : 0;
    ticket = !taken ? DROPPED : size == 0 ? LEFT : enqueued;
    sent.add(1);
  }

  /// How many frames the send queue has accepted so far.
  long accepted() {
    return accepted;
  }

  /// The size of the [#accepted] frames.
  long acceptedBytes() {
    return acceptedBytes;
  }

  /// The place of the last frame in the host's send queue, for [#hasLeft].
  long ticket() {
    return ticket;
  }

  /// The [#ticket] of the last frame that has had to wait.
  long lastQueued() {
    return enqueued;
  }

  /// Whether a frame has left the host. The queue is assumed to keep the monitor's frames in order.
  boolean hasLeft(long frame) {
    return frame == LEFT || (frame != DROPPED && enqueued - wire.queued() >= frame);
  }
}
