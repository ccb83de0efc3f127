package braid.tck.device;

import braid.tck.peer.Probe;
import braid.tck.peer.Prober;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends requests to the guest, and waits for as long as it makes progress.
///
/// Every wait throws [RuleViolation] after a wrong reply, a fatal violation or [#abort], and [NotApplicable]
/// after [#cancel]. Any thread may call those two; the rest belongs to the judging thread.
final class ProbeTraffic {
  /// Bytes of data in an ordinary ping.
  static final int SMALL = 56;

  static final String CANCELLED = "the run was interrupted";

  private static final int WINDOW = 32;
  private static final int[] SIZES = {18, 56, 500, 1000, 1472};

  final Prober prober;

  /// After this time a request counts as lost.
  final long patienceMillis;

  /// After this time without any reply the guest counts as stopped.
  final long stallMillis;

  /// Whether wrong replies are tolerated.
  boolean lenient;

  /// Whether [#mostData] is that of a small frame, because longer ones are known to fail.
  boolean smallFrames;

  private final JudgedLink link;

  /// Gives the reason why the guest cannot answer any more, or null.
  volatile Supplier<@Nullable String> aborted = () -> null;

  /// How often the device had been started before the latest request that was answered.
  int startsAtReply;

  /// The features that were negotiated then.
  long featuresAtReply;

  private volatile boolean cancelled;

  ProbeTraffic(JudgedLink link, int patienceMillis) {
    this.link = link;
    this.prober = link.host.prober();
    this.patienceMillis = patienceMillis;
    this.stallMillis = 8L * patienceMillis;
  }

  /// A monotonic time.
  static long millis() {
    return System.nanoTime() / 1_000_000;
  }

  void abort(String reason) {
    aborted = () -> reason;
  }

  void cancel() {
    cancelled = true;
  }

  boolean cancelled() {
    return cancelled;
  }

  private void check() {
    if (cancelled) {
      throw new NotApplicable(CANCELLED);
    }
    String reason = aborted.get();
    if (reason != null) {
      throw new RuleViolation(reason);
    }
    DriverRule fatal = link.watch.fatal();
    if (fatal != null) {
      throw new RuleViolation(
          "the device cannot go on after a violation of '" + fatal.sentence() + "'");
    }
    String damage = prober.takeDamage();
    if (!damage.isEmpty() && !lenient) {
      throw new RuleViolation(damage);
    }
  }

  /// Whether the condition became true within `millis`.
  boolean await(BooleanSupplier condition, long millis) {
    long start = millis();
    while (true) {
      int answers = prober.answers();
      boolean late = millis() - start > millis;
      boolean met = condition.getAsBoolean();
      check();
      if (met || late) {
        return met;
      }
      try {
        prober.awaitReply(answers, 2);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        cancel();
      }
    }
  }

  Probe send(Probe probe) {
    link.toGuest.add(probe.packet());
    return probe;
  }

  /// Waits until each notification that is due has come or has been reported as missing. Further
  /// traffic would hide a missing one behind the next.
  void awaitKicks() {
    await(() -> !link.kickDue(), stallMillis);
  }

  /// Repeats a request at growing intervals until one is answered.
  ///
  /// @return false after `millis` without a reply to any request
  boolean answers(Supplier<Probe> request, long millis) {
    int starts = link.conduct.starts.get();
    int first = send(request.get()).number();
    long interval = 1 + patienceMillis / 16;
    long silent = 0;
    int answers = prober.answers();
    while (!await(() -> prober.newestAnswered() >= first, interval)) {
      awaitKicks();
      silent = answers == prober.answers() ? silent + interval : 0;
      answers = prober.answers();
      if (silent >= millis) {
        return false;
      }
      if (silent > 0 && link.toGuest.isEmpty()) {
        send(request.get());
      }
      interval = Math.min(2 * interval, patienceMillis);
    }
    startsAtReply = starts;
    featuresAtReply = link.card.features();
    return true;
  }

  /// Requires a reply to a request, which `what` names in the evidence.
  void require(Supplier<Probe> request, String what) {
    if (!answers(request, stallMillis)) {
      throw new RuleViolation(
          "after %d replies the guest did not answer %s for %d ms; %s"
              .formatted(prober.answers(), what, stallMillis, link.state()));
    }
  }

  /// Requires a reply to a ping with so many bytes of data.
  void ping(int data) {
    require(
        () -> prober.ping(data), "pings in frames of " + (Prober.PING_HEADERS + data) + " bytes");
  }

  /// The most data in a ping that every guest must answer.
  int mostData() {
    int mtu = Math.min(1500, link.locked(_ -> link.card.mtu(), 1500));
    return smallFrames ? SMALL : Math.min(mtu + 14, link.frameRoom()) - Prober.PING_HEADERS;
  }

  /// Requires replies to some pings of several sizes, one at a time.
  void pings() {
    for (int i = 0; i < 4 * SIZES.length; i++) {
      ping(Math.min(SIZES[i % SIZES.length], mostData()));
    }
  }

  /// Sends pings, several at a time. The guest may drop some, but must go on answering.
  ///
  /// @param data the bytes of data for each index
  void stream(int count, IntUnaryOperator data) {
    for (int i = 0; i < count; i++) {
      int number = send(prober.ping(data.applyAsInt(i))).number();
      if (!await(() -> number - prober.newestAnswered() < WINDOW, patienceMillis / 16)) {
        ping(SMALL);
      }
    }
    ping(SMALL);
  }

  /// So many frames take the largest ring once round, and a little further.
  int lap() {
    return Math.max(link.receive(queue -> queue.size), link.transmit(queue -> queue.size)) + 8;
  }
}
