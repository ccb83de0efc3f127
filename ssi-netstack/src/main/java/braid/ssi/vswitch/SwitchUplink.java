package braid.ssi.vswitch;

import braid.port.Cable;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.hold.HoldLimit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The port of a [Switch] towards the network, with a [FairQueue].
///
/// It gives only as many bytes as the next port has room for, so that the queue forms here. While
/// that [Bottleneck] is congested, [CoDel] bounds the delay. For a NIC this then stands in for its
/// own queue, and takes all that senders have.
///
/// It is *stalled* when the next port has taken nothing within the [HoldLimit], or frames have
/// expired without a carrier. It then queues copies, and drops what exceeds them instead of holding
/// the senders back, so that the ports still reach each other.
final class SwitchUplink extends SwitchPort {
  /// A sender's share of it holds a fabric session's whole window.
  private static final int CONGESTED_FRAMES = 16_384;

  private final Switch hub;
  private final SwitchConfig limits;
  private final FairQueue queue = new FairQueue();
  private final HoldLimit stall;
  private long movedAt;

  /// Null before [#feed].
  private @Nullable Bottleneck bottleneck;

  /// The bottleneck is a NIC, and not a bond.
  private boolean nic;

  /// See [PortHooks#observe].
  Consumer<Frame> observer = _ -> {};

  SwitchUplink(Switch hub, SwitchConfig limits, long now) {
    super(hub.name(), 0, hub, 0, SwitchPortConfig.OPEN, now);
    this.hub = hub;
    this.limits = limits;
    this.stall = HoldLimit.ofUplink(hub.reserve());
    this.movedAt = now;
    this.zone = 0;
  }

  void feed(Port next, boolean nic) {
    this.bottleneck = new Bottleneck(next);
    this.nic = nic;
  }

  private boolean nicCongested() {
    return nic && delayDrops(hub.now()) != null && link().up();
  }

  @Override
  int free() {
    boolean deep = nic || takesAll();
    return (deep ? CONGESTED_FRAMES : limits.queueFrames()) - queue.size();
  }

  /// A bond's only guest has no neighbour to reach, so it keeps its back-pressure in a stall.
  private boolean takesAll() {
    return stall.lagging() && (nic || hub.hasSeveralPorts());
  }

  /// How many frames a sender may add: it may have as many as it leaves free. One alone gets half,
  /// two get a third each, and the next one always finds some.
  int share(SwitchPort sender) {
    if (takesAll()) {
      return Cable.BATCH;
    }
    int free = (nicCongested() ? CONGESTED_FRAMES : limits.queueFrames()) - queue.size();
    return Math.max(0, (free - sender.pending() + 1) / 2);
  }

  @Override
  void put(Frame frame, SwitchPort sender, long now) {
    frame.zone(sender.zone);
    Frame queued = stall.lagging() ? stall.unshare(frame, sender.pending()) : frame;
    if (queued == null) {
      full().add(1);
      frame.release();
    } else {
      queue.add(queued, sender.inUplink, now);
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = hub.now();
    hub.stations().expire(now);
    if (queue.size() == 0) {
      return 0;
    }
    int count = link().up() ? dequeue(into, max, now) : 0;
    if (count > 0) {
      movedAt = now;
      stall.update(queue.size(), 0, true, now);
    } else if (!stall.lagging() && stall.update(queue.size(), idleNanos(now), false, now)) {
      queue.unshare(stall, full());
    }
    while (now >= dropsAt()) {
      (link().up() && bottleneck != null ? bottleneck.dropped : dropDown).add(1);
      queue.oldest().release();
    }
    return count;
  }

  /// For how long waiting frames have not moved. A gap in the carrier counts only once it costs
  /// frames: until then another node's bond can recall those that have not been released here.
  private long idleNanos(long now) {
    if (link().up()) {
      return now - idleSince();
    }
    return now >= dropsAt() ? Long.MAX_VALUE : 0;
  }

  private long idleSince() {
    return Math.max(movedAt, queue.oldestSince());
  }

  private int dequeue(Frame[] into, int max, long now) {
    int count = queue.take(into, max, bottleneckRoom(now), delayDrops(now), now);
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      bytes += into[i].length();
    }
    counters().rxFrames.add(count);
    counters().rxBytes.add(bytes);
    return count;
  }

  private int bottleneckRoom(long now) {
    return bottleneck == null ? Integer.MAX_VALUE : bottleneck.room(now);
  }

  private @Nullable Counter delayDrops(long now) {
    return bottleneck == null ? null : bottleneck.delayDrops(now);
  }

  /// See [PortHooks#takeWithoutCarrier].
  int takeWithoutCarrier(Frame[] into, int max) {
    if (!waitsForCarrier()) {
      return 0;
    }
    long now = hub.now();
    int count = queue.take(into, max, Integer.MAX_VALUE, null, now);
    if (count > 0) {
      movedAt = now;
      stall.update(queue.size(), 0, true, now);
    }
    return count;
  }

  boolean waitsForCarrier() {
    return queue.size() > 0 && !link().up();
  }

  /// Takes frames of `sender` out of the queue, oldest first.
  int takeBack(SwitchPort sender, Frame[] into, int max) {
    return queue.takeBack(sender.inUplink, into, max);
  }

  /// Drops all that waits.
  void discard() {
    dropDown.add(queue.size());
    while (queue.size() > 0) {
      queue.oldest().release();
    }
  }

  @Override
  public boolean arm() {
    return queue.size() > 0 && link().up() && bottleneckRoom(hub.now()) > 0;
  }

  @Override
  public long deadline() {
    boolean mayStall = queue.size() > 0 && link().up() && !stall.lagging();
    return mayStall ? Math.min(dropsAt(), stall.deadline(idleSince())) : dropsAt();
  }

  /// When the oldest frame is dropped.
  private long dropsAt() {
    return queue.size() > 0 && (!link().up() || nicCongested() || (nic && stall.lagging()))
        ? queue.oldestSince() + limits.gapNanos()
        : Long.MAX_VALUE;
  }
}
