package braid.daemon.nic.queues;

import java.util.ArrayDeque;
import java.util.Deque;

/// Finds the rate at which a NIC keeps a saturated uplink busy and its queue short.
///
/// Pacing begins when the uplink has had a queue for 200 ms: one of 8 ms, or one that overflows.
/// Its *capacity* is the most that it has sent in 200 ms since then. The rate is 1.05 times that
/// with an empty queue, and falls to 0.75 times as the queue grows. So the NIC is never held far
/// below what the whole link has carried, whoever else fills the queue.
///
/// Every 500 ms pacing ends if the link is no longer saturated. If it does not shorten the queue,
/// or holds back frames that are not for the uplink, it ends for 1 s, and on a repeat for 30 s.
///
/// No I/O; time is an argument. **Thread**: one.
final class PacingRate {
  private static final double SPAN_SECONDS = 0.2;
  private static final double REVIEW_SECONDS = 0.5;
  private static final double FIRST_HOLD_OFF_SECONDS = 1;
  private static final double HOLD_OFF_SECONDS = 30;
  private static final double REPEAT_SECONDS = 3;
  private static final double STANDING_SECONDS = 0.008;

  /// Well below that, because less traffic also leaves less in a fixed delay.
  private static final double SHORT_SECONDS = 0.005;

  /// The time in which a queue is to be sent; above that between two samples, or it oscillates.
  private static final double DRAIN_SECONDS = 0.04;

  /// Bytes written for each one sent, from which on a short queue counts as overflowing.
  private static final double OVERLOAD = 1.4;

  private static final double GAIN_MAX = 1.05;
  private static final double GAIN_MIN = 0.75;

  /// 4 Mbit/s; a slower queue is stuck.
  private static final double BYTES_PER_SECOND_MIN = 500_000;

  /// Counters at one time, in bytes.
  ///
  /// @param written by the NIC so far
  /// @param sent    by the uplink so far
  /// @param backlog in the uplink's queue
  record Sample(double seconds, long written, long sent, long backlog) {
    double rateSince(Sample earlier) {
      return (sent - earlier.sent) / (seconds - earlier.seconds);
    }
  }

  private final Deque<Sample> span = new ArrayDeque<>();
  private final Deque<Sample> sinceReview = new ArrayDeque<>();

  /// Bytes a second; 0 while it does not pace.
  private double capacity;

  private double heldOffUntil = Double.NEGATIVE_INFINITY;

  /// Takes the next sample: every 20 ms while [#active], otherwise at any interval.
  ///
  /// @return the rate in bytes a second, 0 for none
  double next(Sample now) {
    if (active() && now.sent < span.getLast().sent) {
      stop(); // the qdisc was replaced
    }
    if (capacity == 0 && (now.backlog == 0 || now.seconds < heldOffUntil)) {
      stop();
      return 0;
    }
    span.add(now);
    while (now.seconds - span.getFirst().seconds >= SPAN_SECONDS) {
      measure(span.removeFirst(), now);
    }
    if (capacity > 0) {
      sinceReview.add(now);
      if (now.seconds - sinceReview.getFirst().seconds >= REVIEW_SECONDS) {
        review(sinceReview.getFirst(), now);
        sinceReview.clear();
      }
    }
    return capacity == 0 ? 0 : capacity * gain(now);
  }

  /// It paces, or sees a queue.
  boolean active() {
    return !span.isEmpty();
  }

  private void measure(Sample first, Sample last) {
    double rate = last.rateSince(first);
    boolean standing =
        last.written - first.written > OVERLOAD * (last.sent - first.sent)
            || span.stream().allMatch(each -> each.backlog >= rate * STANDING_SECONDS);
    if (capacity > 0 || (standing && rate >= BYTES_PER_SECOND_MIN)) {
      capacity = Math.max(capacity, rate);
    }
  }

  private double gain(Sample at) {
    return Math.max(GAIN_MIN, GAIN_MAX - at.backlog / capacity / DRAIN_SECONDS);
  }

  private void review(Sample first, Sample last) {
    double possible = capacity * (last.seconds - first.seconds);
    long sent = last.sent - first.sent;
    boolean useless =
        sinceReview.stream().allMatch(each -> each.backlog > capacity * SHORT_SECONDS)
            && first.backlog - last.backlog < possible / 10;
    boolean elsewhere = last.written - first.written - sent > possible / 4;
    boolean saturated =
        sent >= possible * GAIN_MIN && sinceReview.stream().anyMatch(each -> each.backlog > 0);
    if (useless || elsewhere) {
      boolean repeat = last.seconds - heldOffUntil < REPEAT_SECONDS;
      heldOffUntil = last.seconds + (repeat ? HOLD_OFF_SECONDS : FIRST_HOLD_OFF_SECONDS);
    }
    if (useless || elsewhere || !saturated) {
      stop();
    }
  }

  private void stop() {
    capacity = 0;
    span.clear();
    sinceReview.clear();
  }
}
