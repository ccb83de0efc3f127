package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import java.util.Arrays;

/// The hosts that a NIC has heard of and has not asked yet. Each gets one ARP request, so a host
/// with many guests, or a flood of ARP, causes only a few.
///
/// **Thread**: the worker. Nothing is allocated.
final class Candidates {
  /// How long a candidate has for its reply.
  static final long REPLY_NANOS = 100 * MS;

  private static final int WAITING_MAX = 16;
  private static final int REJECTED_MAX = 64;
  private static final long REJECTED_NANOS = 60 * SECOND;
  private static final long PAUSE_NANOS = 500 * MS;

  /// After a burst of [#WAITING_MAX] candidates, one is tried in this time.
  private static final long SLOW_NANOS = 10 * SECOND;

  private final int[] addresses = new int[WAITING_MAX];
  private final long[] macs = new long[WAITING_MAX];
  private final int[] rejected = new int[REJECTED_MAX];
  private final long[] rejectedAt = new long[REJECTED_MAX];
  private int waiting;
  private boolean offered;
  private int nextRejected;
  private long takenAt = NEVER;

  /// The theoretical arrival time of a leaky bucket.
  private long bucketAt = NEVER;

  Candidates() {
    Arrays.fill(rejectedAt, NEVER);
  }

  /// Adds a host unless it waits already or was rejected lately. If too many wait, the oldest goes.
  ///
  /// @param mac 0 if it is unknown
  void offer(int address, long mac, long now) {
    for (int i = 0; i < waiting; i++) {
      if (addresses[i] == address) {
        return;
      }
    }
    for (int i = 0; i < REJECTED_MAX; i++) {
      if (rejected[i] == address && now - rejectedAt[i] < REJECTED_NANOS) {
        return;
      }
    }
    if (waiting == WAITING_MAX) {
      waiting--;
      System.arraycopy(addresses, 1, addresses, 0, waiting);
      System.arraycopy(macs, 1, macs, 0, waiting);
    }
    addresses[waiting] = address;
    macs[waiting++] = mac;
    offered = true;
  }

  /// Whether one has been added since the last call.
  boolean takeOffer() {
    boolean added = offered;
    offered = false;
    return added;
  }

  /// A host does not answer, or is a station of the cluster.
  void reject(int address, long now) {
    rejected[nextRejected] = address;
    rejectedAt[nextRejected] = now;
    nextRejected = (nextRejected + 1) % REJECTED_MAX;
  }

  /// Whether one is to be tried now, which is not before `earliest`.
  boolean due(Schedule turn, long earliest) {
    long paced = Math.max(takenAt + PAUSE_NANOS, bucketAt - WAITING_MAX * SLOW_NANOS);
    return waiting > 0 && turn.due(Math.max(paced, earliest));
  }

  /// Removes the latest one, which [#address] and [#mac] give until the next [#offer].
  void take(long now) {
    waiting--;
    takenAt = now;
    bucketAt = Math.max(bucketAt, now) + SLOW_NANOS;
  }

  int address() {
    return addresses[waiting];
  }

  long mac() {
    return macs[waiting];
  }
}
