package braid.tck.device;

import braid.tck.peer.Probe;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/// Takes a driver's virtqueues to their limits. Each phase returns if the driver has passed, and
/// throws [RuleViolation] or [NotApplicable] otherwise.
final class RingPhases {
  private static final int WRAP = 1 << 16;
  private static final int ROUNDS = 3;
  private static final int STREAM = 512;

  /// The frames that a driver usually takes in one turn.
  private static final int BATCH = 64;

  /// A pace below the limits that network stacks put on ICMP replies.
  private static final long PACE_MILLIS = 10;

  /// Buffers are not kept longer across a wrap, because a driver may wait for each.
  static final long KEEP_MILLIS = 500;

  /// A guest that needs longer to fill its ring or to go round it is not judged on that.
  private static final long LAP_MAX_MILLIS = 60_000;

  private static final long SETTLE_MILLIS = 50;
  private static final long WRAP_MILLIS = 300_000;
  private static final long SAMPLE_MILLIS = 15_000;

  private final JudgedLink link;
  private final ProbeTraffic traffic;
  private final Conduct conduct;

  /// The driver has reset the device after a buffer was kept for long, as a watchdog does.
  private boolean watchdog;

  RingPhases(JudgedLink link, ProbeTraffic traffic) {
    this.link = link;
    this.traffic = traffic;
    this.conduct = link.conduct;
  }

  void ordinary() {
    for (boolean onlyEventIndex : new boolean[] {false, true}) {
      conduct.onlyEventIndex = onlyEventIndex;
      for (int i = 0; i < 16; i++) {
        traffic.ping(ProbeTraffic.SMALL);
        traffic.awaitKicks();
      }
      traffic.stream(traffic.lap(), _ -> ProbeTraffic.SMALL);
      traffic.awaitKicks();
    }
  }

  void slowDevice() {
    conduct.holdNanos = 2_000_000;
    for (int round = 0; round < 8; round++) {
      traffic.stream(8, i -> ProbeTraffic.SMALL + i);
    }
  }

  /// It takes two laps, because a driver may refill only when half of its ring is empty.
  void suppressedNotifications() {
    conduct.quiet = true;
    traffic.pings();
    traffic.stream(2 * traffic.lap(), _ -> ProbeTraffic.SMALL);
    conduct.quiet = false;
    traffic.pings();
  }

  /// A guest may be busy or limit its replies, so only losses that recur at a slow pace count.
  void singleFrames() {
    conduct.onlyEventIndex = true;
    if (!twoLosses(0, traffic.patienceMillis).isEmpty()) {
      traffic.ping(ProbeTraffic.SMALL);
      String lost = twoLosses(PACE_MILLIS, traffic.stallMillis);
      if (!lost.isEmpty()) {
        throw new RuleViolation(lost + " were each sent alone, and got no reply; " + link.state());
      }
    }
  }

  private String twoLosses(long pauseMillis, long waitMillis) {
    Probe lost = null;
    for (int left = 2 * traffic.lap(); left > 0; left--) {
      Probe probe = single(waitMillis);
      if (!probe.answered()) {
        if (lost != null) {
          return lost + " and " + probe;
        }
        lost = probe;
      }
      if (pauseMillis > 0) {
        traffic.await(() -> false, pauseMillis);
      }
    }
    return "";
  }

  private Probe single(long waitMillis) {
    Probe probe = traffic.send(traffic.prober.ping(ProbeTraffic.SMALL));
    traffic.await(probe::answered, waitMillis);
    traffic.awaitKicks();
    return probe;
  }

  /// ARP requests are among them, because a stack limits the ICMP replies that it has under way.
  private List<Packet> requests(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            i -> i % 3 == 2 ? link.host.arpRequest() : traffic.prober.ping(18 + i % 64).packet())
        .toList();
  }

  /// Uses every receive buffer before the driver sees the first of them.
  void fullReceiveRing() {
    int fewestStuck = Integer.MAX_VALUE;
    long quietMillis = quietMillis();
    for (int round = 0; round < ROUNDS; round++) {
      settle(() -> link.receive(queue -> queue.backlog), quietMillis);
      List<Probe> pings =
          IntStream.range(0, Math.max(1, link.receive(queue -> queue.mostBuffers)))
              .mapToObj(i -> traffic.prober.ping(18 + i % 64))
              .toList();
      link.burst(pings.stream().map(Probe::packet).toList());
      // The guest may drop some, but must not keep them until another frame wakes it up.
      IntSupplier answered = () -> (int) pings.stream().filter(Probe::answered).count();
      int unprompted = -1;
      while (unprompted != answered.getAsInt()) {
        unprompted = answered.getAsInt();
        traffic.await(pings.getLast()::answered, traffic.patienceMillis);
      }
      traffic.ping(ProbeTraffic.SMALL);
      fewestStuck = Math.min(fewestStuck, answered.getAsInt() - unprompted);
    }
    if (fewestStuck > 0) {
      throw new RuleViolation(
          "in each of %d bursts, at least %d pings were answered only after a later frame"
              .formatted(ROUNDS, fewestStuck));
    }
    traffic.pings();
  }

  void fullTransmitRing() {
    for (int round = 0; round < ROUNDS; round++) {
      stall(2 * traffic.lap());
      conduct.stalls = false;
      traffic.ping(ProbeTraffic.SMALL);
    }
    traffic.pings();
  }

  /// Stops serving the transmit queues, and waits until the replies to `count` requests pile up.
  private void stall(int count) {
    long quietMillis = quietMillis();
    conduct.stalls = true;
    long start = ProbeTraffic.millis();
    link.burst(requests(count));
    IntSupplier backlog = () -> link.transmit(queue -> queue.backlog);
    if (!traffic.await(() -> backlog.getAsInt() > 0, traffic.stallMillis)) {
      conduct.stalls = false;
      traffic.ping(ProbeTraffic.SMALL);
      throw new NotApplicable("the guest dropped a whole burst of requests");
    }
    // The first replies show how long the guest's turns are now.
    settle(
        () -> backlog.getAsInt() + link.receive(queue -> queue.completed),
        Math.max(quietMillis, 2 * (ProbeTraffic.millis() - start)));
    link.toGuest.clear();
  }

  /// Returns the time without progress after which this guest has nothing left to do. A guest may
  /// work through a whole batch of frames before the device sees anything of it.
  private long quietMillis() {
    long start = ProbeTraffic.millis();
    traffic.stream(BATCH, _ -> ProbeTraffic.SMALL);
    return Math.max(SETTLE_MILLIS, 2 * (ProbeTraffic.millis() - start));
  }

  /// Waits until a count stops changing.
  private void settle(IntSupplier count, long quietMillis) {
    long start = ProbeTraffic.millis();
    boolean changed = true;
    while (changed) {
      requirePace(start);
      int before = count.getAsInt();
      changed = traffic.await(() -> count.getAsInt() != before, quietMillis);
    }
  }

  private void requirePace(long startMillis) {
    if (ProbeTraffic.millis() - startMillis > LAP_MAX_MILLIS) {
      link.toGuest.clear();
      throw new NotApplicable("the guest needs over a minute for one lap of its ring");
    }
  }

  private void requireAnyOrder() {
    if (link.has(Bits.IN_ORDER)) {
      throw new NotApplicable("IN_ORDER was negotiated");
    }
  }

  void receiveOutOfOrder() {
    requireAnyOrder();
    if (link.receive(queue -> queue.mostBuffers) < 2) {
      throw new NotApplicable("the driver offers one receive buffer at a time");
    }
    overtake(0);
  }

  void transmitOutOfOrder() {
    requireAnyOrder();
    overtake(1);
  }

  /// Keeps one buffer of the receive (0) or transmit (1) queues while later ones are used.
  private void overtake(int parity) {
    if (watchdog) {
      throw new NotApplicable("the driver resets a device that keeps a buffer for a whole lap");
    }
    Set<Integer> stops = new HashSet<>();
    for (int round = 0; round < ROUNDS; round++) {
      int overtaken = keepOne(parity);
      traffic.pings();
      if (overtaken == 0) {
        throw new NotApplicable(
            "the driver offered no second buffer while the device kept the first");
      }
      stops.add(Math.min(overtaken, traffic.lap()));
    }
    // A driver that waits for the kept buffer stops at the same place in each round.
    if (!stops.contains(traffic.lap()) && Collections.max(stops) - Collections.min(stops) > 2) {
      throw new NotApplicable("the guest paused before it had gone round its ring");
    }
  }

  /// Keeps the buffer until the driver has gone round its ring or makes no more progress.
  ///
  /// @return how many buffers have overtaken it
  private int keepOne(int parity) {
    int before = conduct.unusualCompletions.get();
    int starts = conduct.starts.get();
    long start = ProbeTraffic.millis();
    long progress = start;
    int overtaken = 0;
    conduct.keepsOneOf = parity;
    traffic.send(traffic.prober.ping(ProbeTraffic.SMALL));
    while (overtaken < traffic.lap()
        && starts == conduct.starts.get()
        && ProbeTraffic.millis() - progress < traffic.patienceMillis) {
      requirePace(start);
      traffic.await(
          traffic.send(traffic.prober.ping(18 + overtaken % 64))::answered, SETTLE_MILLIS);
      int now = conduct.unusualCompletions.get() - before;
      progress = now == overtaken ? progress : ProbeTraffic.millis();
      overtaken = now;
    }
    conduct.keepsOneOf = -1;
    // Only transmit queues have watchdogs. A reset soon after the first overtaking is a fault.
    watchdog =
        parity == 1
            && starts != conduct.starts.get()
            && ProbeTraffic.millis() - start > KEEP_MILLIS
            && (overtaken == 0 || overtaken > 8);
    return overtaken;
  }

  void batches() {
    if (!link.has(Bits.IN_ORDER)) {
      throw new NotApplicable("IN_ORDER was not negotiated");
    }
    int before = conduct.unusualCompletions.get();
    conduct.batches = true;
    for (int round = 0; round < ROUNDS; round++) {
      stall(traffic.lap() / 2);
      conduct.stalls = false;
      traffic.stream(traffic.lap(), _ -> ProbeTraffic.SMALL);
    }
    if (conduct.unusualCompletions.get() == before) {
      throw new NotApplicable("the driver sends one frame at a time");
    }
  }

  /// Takes a receive and a transmit queue past the next wrap of their indices. Receive buffers are
  /// always in flight across it, and the device keeps some transmit buffers so that they are too.
  ///
  /// @param unlimited go on however slow the guest is
  void wrap(boolean unlimited) {
    conduct.onlyEventIndex = true;
    conduct.holdsAtWrap = true;
    int lap = traffic.lap();
    long start = ProbeTraffic.millis();
    // The guest's own traffic may have passed a wrap while the kit did not look.
    int receiveWrap = (received() / WRAP + 1) * WRAP;
    int transmitWrap = (sent() / WRAP + 1) * WRAP;
    IntSupplier left = () -> Math.max(receiveWrap - received(), transmitWrap - sent());
    int first = left.getAsInt();
    int starts = conduct.starts.get();
    boolean lossless = true;
    while (left.getAsInt() > -lap) {
      if (starts != conduct.starts.get()) {
        throw new NotApplicable("the device was reset before the wrap");
      }
      long spent = ProbeTraffic.millis() - start;
      long rate = 1000L * Math.max(0, first - left.getAsInt()) / Math.max(1, spent);
      if (!unlimited && spent > SAMPLE_MILLIS && rate * WRAP_MILLIS / 1000 < left.getAsInt()) {
        traffic.ping(ProbeTraffic.SMALL);
        throw new NotApplicable(
            "at %d frames a second it takes over %d minutes; select only this test to run it"
                .formatted(rate, WRAP_MILLIS / 60_000));
      }
      // Near a wrap frames go one by one, so that no later notification hides a missing one.
      int toReceive = receiveWrap - received();
      int toSend = transmitWrap - sent();
      int room = Math.min(ahead(toReceive), ahead(toSend)) - lap;
      if (room > 0) {
        traffic.stream(Math.min(room, STREAM), i -> 18 + i % 128);
        continue;
      }
      boolean strict = lossless && (Math.abs(toReceive) <= 2 || Math.abs(toSend) <= 2);
      Probe probe = single(strict ? traffic.stallMillis : traffic.patienceMillis);
      if (!probe.answered()) {
        if (strict) {
          throw new RuleViolation(
              probe + " got no reply at the wrap of the index; " + link.state());
        }
        lossless = false;
        traffic.ping(ProbeTraffic.SMALL);
      }
    }
    traffic.pings();
  }

  /// A wrap that lies well behind no longer limits the stream.
  private static int ahead(int untilWrap) {
    return untilWrap < -8 ? Integer.MAX_VALUE : untilWrap;
  }

  /// The guest is idle at first, so that no real notification coincides with the spurious ones.
  void spuriousNotifications() {
    if (!link.locked(open -> open.queues.stream().anyMatch(QueueSide::canNotify), true)) {
      throw new NotApplicable("no running ring has a call descriptor");
    }
    long quietMillis = quietMillis();
    conduct.callsForNothing = true;
    traffic.await(() -> false, quietMillis);
    traffic.pings();
  }

  private int received() {
    return link.receive(queue -> queue.completed);
  }

  private int sent() {
    return link.transmit(queue -> queue.completed);
  }
}
