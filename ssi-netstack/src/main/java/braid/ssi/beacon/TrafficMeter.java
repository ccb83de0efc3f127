package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.port.Frame;
import braid.ssi.silence.RecentMaximum;

/// Follows the counters of a [HostInterface], to find whether data still passes its port.
///
/// A port's stated speed may be wrong, and a shaper may lower it at any moment. So traffic counts
/// as *bulk* for as long as it would occupy the slowest port that is supported.
///
/// **Thread**: the worker. Nothing is allocated.
final class TrafficMeter {
  /// The time of a byte at 1.5 Mbit/s, which leaves a margin for a port of 2 Mbit/s.
  private static final long BYTE_NANOS = 5_333;

  /// The time between two readings while a reply is missing, and otherwise.
  private static final long CLOSE_NANOS = 3 * MS;

  private static final long ROUTINE_NANOS = 9 * MS;

  /// A reading that has taken longer may have missed the latest arrivals.
  private static final long PROMPT_NANOS = 10 * MS;

  /// Arrivals have not stopped before this time is over, however regular they were.
  private static final long STOPPED_NANOS = 25 * MS;

  /// Counters that have missed a reply are not trusted for this time.
  private static final long STALE_NANOS = 5 * SECOND;

  /// Frames above this size have been merged by their sender, so the next may have any size.
  private static final int MERGED_BYTES = 2_000;

  private static final long MERGED_NANOS = 5 * SECOND;

  /// The rate of the arrivals is measured over this time.
  private static final long RATE_NANOS = SECOND / 2;

  private final HostInterface wire;
  private final BeaconSender sender;
  private final RecentMaximum pauses = new RecentMaximum(SECOND);
  private final RecentMaximum frameBytes = new RecentMaximum(SECOND / 2);

  /// A reading is under way, which began at [#begunAt].
  private boolean reading;

  private long begunAt;

  /// Since when no reading has been prompt; [Long#MAX_VALUE] if the last one was.
  private long lateSince = Long.MAX_VALUE;

  // As of the last reading.
  private long readAt = NEVER;
  private long received;
  private long frames;
  private long sent;

  /// The frames that the monitor has read since then. They are no data.
  private long ownFrames;

  private long ownBytes;

  /// Those of them that are probes of peers, which say nothing about the data.
  private long probes;

  /// The time of the last reading that showed new arrivals.
  private long arrivedAt = NEVER;

  /// The same for any frame, a peer's probe included.
  private long changedAt = NEVER;

  /// Until when a frame of the largest size is expected, and its time at the rate of the arrivals.
  private long mergedUntil = NEVER;

  private long largestFrameNanos;
  private long rateBeganAt = NEVER;
  private long rateBytes;
  private long loadedUntil = NEVER;
  private long sendingUntil = NEVER;
  private long bulkUntil = NEVER;
  private boolean arrivalExpected;

  /// A reply came before the reading began, so that must show an arrival.
  private boolean arrivalDue;

  private long staleUntil = NEVER;

  TrafficMeter(HostInterface wire, BeaconSender sender) {
    this.sender = sender;
    this.wire = wire;
  }

  /// Begins a reading of the counters, unless that was done a moment ago.
  ///
  /// @param waiting a probe has no reply
  void read(long now, boolean waiting) {
    if (reading || now - readAt < (waiting ? CLOSE_NANOS : ROUTINE_NANOS)) {
      return;
    }
    reading = true;
    begunAt = now;
    lateSince = Math.min(lateSince, now);
    arrivalDue = arrivalExpected;
    arrivalExpected = false;
    wire.readCounters();
    if (complete()) {
      take(now);
    }
  }

  /// Whether a reading waits for [#take].
  boolean complete() {
    return reading && wire.countersRead();
  }

  /// Whether a verdict is to wait for a reading. A NIC whose counters hang gets one all the same.
  boolean awaited(long now) {
    return now >= lateSince && now - lateSince < Congestion.PATIENCE_NANOS;
  }

  /// Evaluates a reading that is [#complete].
  void take(long now) {
    reading = false;
    lateSince = now - begunAt <= PROMPT_NANOS ? Long.MAX_VALUE : lateSince;
    long receivedBefore = received;
    long sentBefore = sent;
    received = wire.receivedBytes();
    sent = wire.sentBytes() - sender.acceptedBytes();
    long in = readAt == NEVER ? 0 : Math.max(0, received - receivedBefore - ownBytes);
    long out = readAt == NEVER ? 0 : Math.max(0, sent - sentBefore);
    long frameNanos = 0;
    if (received != receivedBefore) {
      changedAt = now;
      arrivalExpected = false; // the reading may include a reply that came while it was taken
      frameNanos = arrived(in, now) * BYTE_NANOS;
    } else if (arrivalDue) {
      staleUntil = now + STALE_NANOS;
    }
    measureRate(in, now);
    long most = Math.max(in, out);
    long latest = now + Congestion.PATIENCE_NANOS;
    sendingUntil = occupied(Math.max(sendingUntil, now), out, latest);
    loadedUntil = occupied(loadedUntil, most, latest);
    bulkUntil = occupied(bulkUntil, most, now + longestPause(true, true, now));
    if (frameNanos > STOPPED_NANOS) {
      // A large frame may have come at the end of a long time between two readings.
      bulkUntil = Math.max(bulkUntil, now + frameNanos);
    }
    ownFrames = 0;
    ownBytes = 0;
    probes = 0;
    readAt = now;
  }

  /// Notes new arrivals, and returns the mean size of their frames.
  private long arrived(long bytes, long now) {
    long count = wire.receivedFrames() - frames;
    frames += count;
    if (count <= probes) {
      return 0;
    }
    if (readAt < loadedUntil) {
      pauses.add(readAt - arrivedAt, now);
    }
    arrivedAt = now;
    long size = Math.min(bytes / Math.max(1, count - ownFrames), Frame.BYTES_MAX);
    frameBytes.add(size, now);
    mergedUntil = size > MERGED_BYTES ? now + MERGED_NANOS : mergedUntil;
    return size;
  }

  private void measureRate(long bytes, long now) {
    rateBytes += bytes;
    if (now - rateBeganAt >= RATE_NANOS) {
      double byteNanos = (double) (now - rateBeganAt) / Math.max(1, rateBytes);
      // A shaper's bucket lets the measured rate exceed the true one.
      largestFrameNanos = (long) (Frame.BYTES_MAX * Math.min(1.25 * byteNanos, BYTE_NANOS));
      rateBeganAt = now;
      rateBytes = 0;
    }
  }

  private long occupied(long until, long bytes, long latest) {
    long nanos = Math.min(bytes, Integer.MAX_VALUE) * BYTE_NANOS;
    return Math.min(Math.max(until, readAt) + nanos, latest);
  }

  /// The probe of time `sentAt` was answered.
  void replied(long sentAt) {
    arrivalExpected |= sentAt >= changedAt;
  }

  /// The monitor has read a frame of this size.
  void heard(int bytes) {
    ownBytes += bytes;
    ownFrames++;
  }

  /// That frame was a probe of a peer.
  void probed() {
    probes++;
  }

  /// Whether the counters lag. Some drivers update them only every second or two.
  boolean stale() {
    return readAt < staleUntil;
  }

  /// Whether the port has sent bulk traffic so lately that its send queue may be full.
  boolean sending() {
    return readAt < sendingUntil;
  }

  /// Whether the port carries bulk traffic in either direction.
  boolean bulk() {
    return readAt < bulkUntil;
  }

  /// Whether there is bulk traffic, and frames still arrive as regularly as they did.
  boolean flowing() {
    return bulk() && readAt - arrivedAt <= usualPause();
  }

  /// The longest time between two arrivals that is no surprise.
  long usualPause() {
    return 2 * pauses.get(readAt);
  }

  /// Until when the next frame of the bulk traffic may yet arrive.
  ///
  /// @param full      the port is full, so the arrivals show its rate
  /// @param rateKnown it has been full for so long that its pauses are known
  long expectedUntil(boolean full, boolean rateKnown) {
    return Math.min(bulkUntil, arrivedAt + longestPause(full, !rateKnown, readAt));
  }

  /// A shaper holds a large frame back until it may send all of it.
  private long longestPause(boolean full, boolean atSlowestRate, long now) {
    long recent = atSlowestRate ? frameBytes.get(now) * BYTE_NANOS : 0;
    long frame = Math.max(recent, full && now < mergedUntil ? largestFrameNanos : 0);
    return Math.clamp(
        Math.max(frame, 2 * pauses.get(now)), STOPPED_NANOS, Congestion.PATIENCE_NANOS);
  }
}
