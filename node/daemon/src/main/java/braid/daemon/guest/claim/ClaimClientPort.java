package braid.daemon.guest.claim;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// The guest's end of a claim: wraps the port of an added device, and makes the round trips for a
/// [PathLease]. It has no link unless the device belongs to the interface that the front-end
/// serves.
///
/// **Thread**: the worker, except where a method says otherwise.
public final class ClaimClientPort extends ThroughPort {
  private static final long PERIOD_NANOS = 200 * PathLease.MILLISECOND;
  private static final long RETRY_NANOS = 10 * PathLease.MILLISECOND;

  private final long mac;
  private final Clock clock;
  private final PathLease lease;
  private final Counter unclaimed;
  private final FramePool frames = ClaimMessage.pool();
  private final Frame[] one = new Frame[1];
  private boolean claimed;
  private long sendAt;
  private long receivesUntil = Long.MIN_VALUE;
  private volatile long answersUntil = Long.MAX_VALUE;
  private volatile int tag;
  private volatile int served;

  /// @param mac source address of the requests
  /// @param clock the worker's
  public ClaimClientPort(Port device, long mac, Clock clock, PathLease lease) {
    super(device);
    this.mac = mac;
    this.clock = clock;
    this.lease = lease;
    this.unclaimed = device.counters().shared("rx_drop_unclaimed");
  }

  /// The tag of the kernel's NIC that this device belongs to, 0 while unknown; any thread.
  public int tag() {
    return tag;
  }

  /// Sets the tag of the interface that the front-end serves, 0 for none; any thread.
  public void serve(int interfaceTag) {
    served = interfaceTag;
  }

  /// Whether the node has answered lately, or still has time for its first answer; any thread.
  public boolean answers(long now) {
    return now < answersUntil;
  }

  /// Whether the device works, but does not belong to the interface that is served; any thread.
  public boolean unpaired(long now) {
    return answers(now) && !serves();
  }

  private boolean serves() {
    return tag != 0 && tag == served;
  }

  @Override
  public LinkState link() {
    return serves() ? super.link() : LinkState.DOWN;
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = clock.nanos();
    int got = super.receive(into, max);
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (ClaimMessage.isAnswer(frame)) {
        read(frame, now);
        frame.release();
      } else if (now < receivesUntil || Ethernet.type(frame) == Ethernet.TYPE_CFM) {
        into[kept++] = frame;
      } else {
        // It has waited while the process was stopped, or the kernel's NIC has received it too.
        unclaimed.add(1);
        frame.release();
      }
    }
    boolean claim = lease.claiming(now) && serves();
    if (now >= sendAt || claim != claimed) {
      claimed = claim;
      request(now);
    }
    return kept;
  }

  private void read(Frame answer, long now) {
    long millis = now / PathLease.MILLISECOND;
    int age = (int) millis - ClaimMessage.stamp(answer);
    if (age < 0 || age >= PathLease.LEASE_MILLIS) {
      return;
    }
    answersUntil = now + PathLease.LEASE_NANOS;
    // A node that has just started has no tag yet, but the device belongs to the same NIC.
    int told = ClaimMessage.tag(answer);
    if (told != 0) {
      tag = told;
    }
    if (serves()) {
      boolean granted = ClaimMessage.millis(answer) >= PathLease.LEASE_MILLIS;
      lease.answered((millis - age) * PathLease.MILLISECOND, granted, now);
    }
  }

  private void request(long now) {
    if (answersUntil == Long.MAX_VALUE) {
      answersUntil = now + PathLease.LEASE_NANOS;
    }
    Frame frame = room() > 0 ? frames.take() : null;
    sendAt = now + (frame == null && super.link().up() ? RETRY_NANOS : PERIOD_NANOS);
    if (frame != null) {
      int stamp = (int) (now / PathLease.MILLISECOND);
      ClaimMessage.request(frame, mac, stamp, claimed ? PathLease.LEASE_MILLIS : 0, 0);
      receivesUntil = claimed ? now + PathLease.LEASE_NANOS : receivesUntil;
      one[0] = frame;
      super.send(one, 1);
      super.flush();
    }
  }

  @Override
  public long deadline() {
    return Math.min(super.deadline(), sendAt);
  }
}
