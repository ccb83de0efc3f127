package braid.daemon.guest.claim;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// The node's end of the claims: wraps the port of one device of a [TransparentGuest].
///
/// An added device passes nothing, not even the continuity check, until its driver has sent a
/// request. So a front-end that is not transparent finds no node there, and leaves it alone.
///
/// **Limits.** A claim lasts 10 s at most. The next begins no sooner than 100 ms after one has
/// ended, because an end moves addresses and announces them.
///
/// **Thread**: the worker.
public final class ClaimPort extends ThroughPort {
  private static final int CLAIM_MAX_MILLIS = 10_000;
  private static final long GAP_NANOS = 100 * PathLease.MILLISECOND;

  private final TransparentGuest guest;
  private final boolean added;
  private final long mac;
  private final Clock clock;
  private final Runnable ended;
  private final Counter claims;
  final Counter unclaimed;
  private final FramePool frames = ClaimMessage.pool();
  private final Frame[] one = new Frame[1];
  private boolean requested;
  private boolean claimed;
  private long expiresAt = Long.MIN_VALUE;
  private long nextClaimAt = Long.MIN_VALUE;
  private boolean owed;
  private int stamp;
  private int grantedMillis;

  /// @param added false for the kernel's NIC
  /// @param mac source address of the answers
  /// @param clock the worker's
  /// @param ended runs when a claim has ended
  public ClaimPort(
      Port device, TransparentGuest guest, boolean added, long mac, Clock clock, Runnable ended) {
    super(device);
    this.guest = guest;
    this.added = added;
    this.mac = mac;
    this.clock = clock;
    this.ended = ended;
    this.claims = device.counters().shared("claims");
    this.unclaimed = device.counters().shared("rx_drop_unclaimed");
    guest.devices.add(this);
  }

  /// Whether the guest's frames are delivered to this added device.
  public boolean claimed() {
    return claimed;
  }

  /// A device that has released its claim may still send what was queued behind the release.
  boolean maySend() {
    return claimed || clock.nanos() < expiresAt;
  }

  /// Continues a claim that the previous process has granted.
  public void resume() {
    requested = true;
    grant(PathLease.LEASE_MILLIS);
  }

  /// Forgets what the device's driver has said, because that has left.
  public void reset() {
    requested = false;
    owed = false;
    expiresAt = Long.MIN_VALUE;
    end();
    if (!added) {
      guest.tag = 0;
    }
  }

  /// Leaves the guest.
  public void close() {
    reset();
    guest.devices.remove(this);
    if (!added) {
      guest.disconnectKernelNic();
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (ClaimMessage.isRequest(frame)) {
        read(frame);
        frame.release();
      } else if (requested || !added) {
        into[kept++] = frame;
      } else {
        unclaimed.add(1);
        frame.release();
      }
    }
    if (claimed && clock.nanos() >= expiresAt) {
      end();
    }
    Frame answer = owed && room() > 0 ? frames.take() : null;
    if (answer != null) {
      owed = false;
      ClaimMessage.answer(answer, mac, stamp, claimed ? grantedMillis : 0, guest.tag);
      one[0] = answer;
      super.send(one, 1);
    }
    return kept;
  }

  private void read(Frame request) {
    if (!added) {
      guest.tag = ClaimMessage.tag(request);
      return;
    }
    requested = true;
    owed = true;
    stamp = ClaimMessage.stamp(request);
    int millis = Math.min(ClaimMessage.millis(request), CLAIM_MAX_MILLIS);
    if (millis > 0 && guest.admitted() != null && clock.nanos() >= nextClaimAt) {
      grant(millis);
    } else {
      end();
    }
  }

  private void grant(int millis) {
    grantedMillis = millis;
    expiresAt = clock.nanos() + millis * PathLease.MILLISECOND;
    if (!claimed) {
      claimed = true;
      guest.claims++;
      claims.add(1);
    }
  }

  private void end() {
    if (claimed) {
      claimed = false;
      guest.claims--;
      nextClaimAt = clock.nanos() + GAP_NANOS;
      ended.run();
    }
  }

  @Override
  public long deadline() {
    return claimed ? Math.min(super.deadline(), expiresAt) : super.deadline();
  }
}
