package braid.ssi.beacon;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import org.jspecify.annotations.Nullable;

/// Wraps a NIC: its users neither see nor send beacons, whether or not it has a monitor. It also
/// measures their traffic, and shows the monitor the ARP and the beacons that arrive.
///
/// **Thread**: the worker.
public final class BeaconFilter extends ThroughPort {
  private final Counter refused;
  private @Nullable BeaconMonitor monitor;
  private long unicasts;

  public BeaconFilter(Port nic) {
    super(nic);
    this.refused = nic.counters().shared("tx_drop_beacon");
  }

  /// Sets the NIC's monitor, null for none.
  public void monitor(@Nullable BeaconMonitor next) {
    monitor = next;
  }

  /// Unicast frames of data so far, both ways. ARP is left out: it is mostly probes.
  long unicasts() {
    return unicasts;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      int type = Ethernet.innerType(frame);
      boolean beacon = Beacon.matches(frame, type);
      if (monitor != null && (beacon || type == Ethernet.TYPE_ARP)) {
        monitor.heard(frame);
      }
      if (beacon) {
        frame.release();
      } else {
        count(frame, type);
        into[kept++] = frame;
      }
    }
    return kept;
  }

  @Override
  public void send(Frame[] frames, int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      int type = Ethernet.innerType(frame);
      if (Beacon.matches(frame, type)) {
        refused.add(1);
        frame.release();
      } else {
        count(frame, type);
        frames[kept++] = frame;
      }
    }
    super.send(frames, kept);
  }

  private void count(Frame frame, int type) {
    if (type != 0
        && type != Ethernet.TYPE_ARP
        && !Ethernet.group(frame.mac(Ethernet.DESTINATION))) {
      unicasts++;
    }
  }
}
