package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The port of a [Switch] towards the network, with a [FairQueue].
///
/// It gives only as many bytes as the next port has room for, so that the queue forms here. While a
/// NIC is *congested*, that is, has had no such room at some time in the last 100 ms, this stands
/// in for the NIC's own queue: it takes all that senders have, and bounds the delay by [CoDel].
final class SwitchUplink extends SwitchPort {
  /// A sender's share of it holds a fabric session's whole window.
  private static final int CONGESTED_FRAMES = 16_384;

  private final Switch hub;
  private final SwitchConfig limits;
  private final FairQueue queue = new FairQueue();
  private IntSupplier byteRoom = () -> Integer.MAX_VALUE;

  /// Null unless a NIC follows.
  private @Nullable Counter dropDelay;
  private long congestedUntil = Long.MIN_VALUE;

  /// See [PortHooks#observe].
  Consumer<Frame> observer = _ -> {};

  SwitchUplink(Switch hub, SwitchConfig limits, long now) {
    super(hub.name(), 0, hub, 0, SwitchPortConfig.OPEN, now);
    this.hub = hub;
    this.limits = limits;
    this.zone = 0;
  }

  void feed(Port next, boolean nic) {
    byteRoom = next::byteRoom;
    dropDelay = nic ? next.counters().shared("tx_drop_queue_delay") : null;
  }

  private boolean congested() {
    return hub.now() < congestedUntil && link().up();
  }

  @Override
  int free() {
    return (dropDelay == null ? limits.queueFrames() : CONGESTED_FRAMES) - queue.size();
  }

  /// How many frames a sender may add: it may have as many as it leaves free. One alone gets half,
  /// two get a third each, and the next one always finds some.
  int share(SwitchPort sender) {
    int free = (congested() ? CONGESTED_FRAMES : limits.queueFrames()) - queue.size();
    return Math.max(0, (free - sender.pending() + 1) / 2);
  }

  @Override
  void put(Frame frame, SwitchPort sender, long now) {
    frame.zone(sender.zone);
    queue.add(frame, sender.inUplink, now);
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = hub.now();
    hub.stations().expire(now);
    if (queue.size() == 0) {
      return 0;
    }
    int count = link().up() ? dequeue(into, max, now) : 0;
    while (now >= deadline()) {
      (link().up() && dropDelay != null ? dropDelay : dropDown).add(1);
      queue.oldest().release();
    }
    return count;
  }

  private int dequeue(Frame[] into, int max, long now) {
    int room = byteRoom.getAsInt();
    if (room <= 0 && dropDelay != null) {
      congestedUntil = now + CoDel.INTERVAL_NANOS;
    }
    boolean allFit = queue.size() <= max && queue.footprint() <= room;
    Counter late = congested() ? dropDelay : null;
    int count = 0;
    long bytes = 0;
    while (count < max && room > 0 && queue.size() > 0) {
      Frame frame = allFit ? queue.oldest() : queue.next(late, now);
      room -= frame.footprint();
      bytes += frame.length();
      into[count++] = frame;
    }
    counters().rxFrames.add(count);
    counters().rxBytes.add(bytes);
    return count;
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
    return queue.size() > 0 && link().up() && byteRoom.getAsInt() > 0;
  }

  @Override
  public long deadline() {
    return queue.size() > 0 && (!link().up() || congested())
        ? queue.oldestSince() + limits.gapNanos()
        : Long.MAX_VALUE;
  }
}
