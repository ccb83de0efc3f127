package braid.host;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.hold.DelayedReceiver;
import braid.port.wake.WakeSource;
import braid.virtio.ring.DeviceQueue;

/// Two queues of a guest as a [Port]: what the guest transmits comes out of [#receive], what is
/// given to [#send] goes into its receive buffers. Whose they are, and where they lie, is the
/// business of the [VhostNetDevice].
///
/// *Out of the guest*: zero copy except for the first bytes, see [GuestTransmitQueue]. *Into
/// the guest*: one copy, see [GuestReceiveQueue]. A frame for which the guest has too few buffers
/// waits in a short queue, and [#room] is 0 meanwhile: a 64 KiB frame waits for its forty buffers
/// instead of being lost for lack of the last one. After [ReceivePath#HELD_NANOS] it is dropped and
/// counted.
///
/// **Thread**: the worker's, except [#name] and [#counters].
public final class QueuePair implements Port {
  /// How often a queue without a kick eventfd is looked at while the worker sleeps.
  private static final long POLLED_NANOS = 100_000;

  private final String name;
  private final Clock clock;
  private final PortCounters counters;
  private final PortCounters own = new PortCounters();
  private final VhostNetDevice device;
  private final QueueState receive;
  private final QueueState transmit;
  private final ReceivePath into;
  private final TransmitPath out;
  private final Coalescing received;
  private final Coalescing transmitted;

  private LinkState link = LinkState.DOWN;
  private boolean armed;
  private Runnable onWork = () -> {};

  /// The driver wants frames here.
  private boolean wanted = true;

  /// The worker is at work in here; still so after a fault.
  private boolean inside;

  /// See [DelayedReceiver#delayedUntil].
  private volatile long delayedUntil = DelayedReceiver.NEVER;

  /// @param counters the device's, in which this one's are included
  /// @param receive  the queue that the guest receives from
  /// @param transmit the queue that it transmits to
  QueuePair(
      String name,
      Clock clock,
      PortCounters counters,
      VhostNetDevice device,
      QueueState receive,
      QueueState transmit) {
    this.name = name;
    this.clock = clock;
    this.counters = counters;
    this.device = device;
    this.receive = receive;
    this.transmit = transmit;
    Drops drops = new Drops(own);
    this.out = new TransmitPath(clock, own, drops, device.pool());
    this.into =
        new ReceivePath(
            clock, own, drops, device, () -> device.queueFailed(receive, DeviceQueue.MISS));
    receive.path = into;
    transmit.path = out;
    this.received = new Coalescing(receive, clock);
    this.transmitted = new Coalescing(transmit, clock);
    transmit.notifications(own.counter("rx_kicks"), own.counter("rx_calls"));
    receive.notifications(own.counter("tx_kicks"), own.counter("tx_calls"));
    counters.include(own);
  }

  @Override
  public int receive(Frame[] frames, int max) {
    inside = true;
    device.runDueWork();
    if (armed) {
      armed = false;
      receive.disarm();
      transmit.disarm();
    }
    int count = out.receive(frames, max, device.space().memory());
    if (count > 0) {
      transmit.passOn();
      transmitted.add(count);
    }
    if (out.lastResult() < 0) {
      device.queueFailed(transmit, out.lastResult());
    }
    leave();
    return count;
  }

  /// What failed in here is thrown in here, while it is known whose it is.
  private void leave() {
    if (into.lastResult() == GuestReceiveQueue.BROKEN) {
      device.queueFailed(receive, DeviceQueue.BROKEN);
    }
    Memory.settle();
    inside = false;
  }

  @Override
  public void send(Frame[] frames, int count) {
    inside = true;
    received.add(into.send(frames, count));
    leave();
  }

  @Override
  public int room() {
    inside = true;
    int room = into.room();
    leave();
    return room;
  }

  @Override
  public void flush() {
    inside = true;
    // Frames first: the fence of the other queue waits for cache lines that the guest has.
    received.publish(into.stuck());
    transmitted.publish(false);
    into.enforceLimit();
    noteDelay();
    leave();
  }

  private void noteDelay() {
    boolean delayed = into.delayed();
    if (delayed != (delayedUntil == DelayedReceiver.STILL)) {
      delayedUntil = delayed ? DelayedReceiver.STILL : clock.nanos();
    }
  }

  /// See [DelayedReceiver#delayedUntil]; any thread.
  long delayedUntil() {
    return delayedUntil;
  }

  @Override
  public int pending() {
    return into.pending();
  }

  /// True while any of the guest's frames is out. Its buffers return in order, and the device does
  /// not know how many it has, so one frame may keep it from sending.
  @Override
  public boolean blocked() {
    return out.outstanding() > 0;
  }

  @Override
  public LinkState link() {
    return link;
  }

  @Override
  public boolean arm() {
    inside = true;
    armed = true;
    boolean more = out.arm();
    more |= into.arm();
    more |= device.pending();
    leave();
    return more;
  }

  @Override
  public long deadline() {
    long soonest = Math.min(out.deadline(), into.deadline());
    soonest = Math.min(soonest, Math.min(received.deadline(), transmitted.deadline()));
    if (receive.polled() || transmit.polled()) {
      soonest = Math.min(soonest, clock.nanos() + POLLED_NANOS);
    }
    return Math.min(soonest, device.deadline());
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public String name() {
    return name;
  }

  /// Announces the guest to its network, in its place: a [braid.port.wire.Rarp] of `mac` comes out of
  /// [#receive] as soon as the guest may send.
  public void announce(long mac) {
    out.announce(mac);
    wake();
  }

  // From here on: for the device, on the worker.

  /// Its pump has something to do.
  void wake() {
    onWork.run();
  }

  /// Lets its pump sleep, but not while frames are out, because only a flush returns their buffers.
  /// Nor while a frame waits for buffers, a queue is paused, or a translation is missing.
  WakeSource wakeSource() {
    return new WakeSource() {
      @Override
      public void onWork(Runnable wake) {
        onWork = wake;
      }

      @Override
      public boolean idle() {
        return out.outstanding() == 0
            && out.lastResult() != DeviceQueue.MISS
            && !into.stuck()
            && !receive.owesCall()
            && !transmit.owesCall()
            && device.deadline() == Long.MAX_VALUE;
      }
    };
  }

  /// What these two queues alone have counted.
  PortCounters own() {
    return own;
  }

  /// What may be done with the queues now.
  ///
  /// @param served the driver may be served
  void update(boolean served) {
    out.enable(transmit.live() && served, transmit.enabled);
    boolean receives = receive.enabled && served && wanted;
    into.enable(receive.live() && receives);
    boolean up = receive.present() && receives && transmit.present() && transmit.enabled;
    link = up ? LinkState.UP : LinkState.DOWN;
    noteDelay();
  }

  /// Both queues are disabled, and nothing is left to do for them until a kick or a command comes.
  boolean idle() {
    return !receive.enabled
        && !transmit.enabled
        && out.outstanding() == 0
        && !into.stuck()
        && deadline() == Long.MAX_VALUE;
  }

  /// Whether the driver wants frames here; [#update] follows.
  void want(boolean on) {
    wanted = on;
  }

  /// One of the queues is looked at at once, without a kick.
  void awake() {
    armed = false;
  }

  /// When the guest is called for the queue that it receives from.
  Coalescing received() {
    return received;
  }

  /// The same for the queue that it transmits to.
  Coalescing transmitted() {
    return transmitted;
  }

  /// The way to the guest.
  ReceivePath into() {
    return into;
  }

  /// The way from the guest.
  TransmitPath out() {
    return out;
  }

  /// What the worker was doing here threw. Asked once.
  boolean leftInside() {
    boolean left = inside;
    inside = false;
    return left;
  }
}
