package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;

import braid.sim.segment.Overload.Direction;
import braid.sim.segment.Overload.Sender;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.beacon.BeaconSettings.Load;

/// Makes an [Overload] happen: it runs the queues of a port, and moves the counters of its
/// interface. The node sees none of the data, as on a protected bridge.
final class PortTraffic {
  private static final int ACK_BYTES = 66;

  /// A receiver acknowledges so many frames at most with one.
  private static final int ACKED_FRAMES = 2;

  private final SegmentWorld world;
  private final Overload load;
  private final BeaconNic nic;
  private final Jack jack;
  private final long endAt;
  private long measuredAt;
  private long unacknowledged;
  private long ownUnacknowledged;

  private PortTraffic(SegmentWorld world, Overload load) {
    this.world = world;
    this.load = load;
    this.nic = world.nodes.get(load.host()).nics.getFirst();
    this.jack = nic.jack;
    long now = world.clock.nanos();
    this.endAt = now + load.millis() * MS;
    this.measuredAt = now - world.random.nextLong(SECOND);
    jack.inbound = load.direction() == Direction.OUT ? null : new PortQueue(load, now);
    jack.outbound = load.direction() == Direction.IN ? null : new PortQueue(load, now);
  }

  /// Schedules an overload, counted from `delay` after now. Two of one host must be 1 s apart.
  static void schedule(SegmentWorld world, Overload load, long delay) {
    world.after(delay + load.atMillis() * MS, () -> new PortTraffic(world, load).step());
  }

  private void step() {
    long now = world.clock.nanos();
    boolean tcp = load.sender() == Sender.TCP;
    boolean sending = now < endAt && (!tcp || jack.works());
    PortQueue in = jack.inbound;
    PortQueue out = jack.outbound;
    long received = in == null ? 0 : in.step(sending, now);
    long sent = out == null ? 0 : out.step(sending, now);
    received = jack.dropsIn ? 0 : received;
    jack.countReceived(received, load.frameBytes());
    jack.sentBytes += sent * load.frameBytes();
    if (tcp) {
      acknowledge(received, jack.works() ? sent : 0);
    }
    boolean over = now >= endAt && (in == null || in.empty()) && (out == null || out.empty());
    if (over) {
      jack.inbound = null;
      jack.outbound = null;
      report(Load.IDLE);
      return;
    }
    // The daemon looks at the load once a second.
    if (now - measuredAt >= SECOND) {
      measuredAt = now;
      report(load.speedKnown() ? Load.SATURATED : Load.BUSY);
    }
    world.after(PortQueue.STEP_NANOS, this::step);
  }

  /// Acknowledgements that share a queue with data are part of that data.
  private void acknowledge(long received, long sent) {
    if (load.direction() != Direction.BOTH) {
      unacknowledged += received;
      ownUnacknowledged += sent;
      jack.sentBytes += unacknowledged / ACKED_FRAMES * ACK_BYTES;
      jack.countReceived(ownUnacknowledged / ACKED_FRAMES, ACK_BYTES);
      unacknowledged %= ACKED_FRAMES;
      ownUnacknowledged %= ACKED_FRAMES;
    }
  }

  private void report(Load level) {
    if (nic.load != level) {
      nic.load = level;
      nic.node.replanSoon();
    }
  }
}
