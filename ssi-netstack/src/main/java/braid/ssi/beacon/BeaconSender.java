package braid.ssi.beacon;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.plan.BeaconPeer;
import java.util.UUID;

/// Puts a monitor's frames on the wire. Without a free frame nothing is sent, which the monitor
/// sees as a missing reply.
final class BeaconSender {
  private final Port wire;
  private final FramePool pool;
  private final UUID key;
  private final Counter sent;
  private final Frame[] one = new Frame[1];

  BeaconSender(Port wire, FramePool pool, UUID key, Counter sent) {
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
    one[0] = frame;
    wire.send(one, 1);
    sent.add(1);
  }
}
