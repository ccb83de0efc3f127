package braid.tck.session;

import static braid.tck.session.DeviceChoices.BATCH;
import static braid.tck.session.DeviceChoices.CALLS;
import static braid.tck.session.DeviceChoices.FRAMES;
import static braid.tck.session.DeviceChoices.KICKS;
import static braid.tck.session.DeviceChoices.LOG;
import static braid.tck.session.DeviceChoices.MIDWAY;
import static braid.tck.session.DeviceChoices.START;

import braid.kernel.LinuxException;
import braid.tck.choice.SessionPlan;
import braid.tck.driver.Arrival;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.PageLog;
import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.ReceiveTraffic;
import braid.tck.driver.Setup;
import braid.tck.driver.Virtqueue;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Plays one plan on one queue, and judges it: traffic, what happens midway, and traffic again. The
/// plan decides everything, so it alone repeats the session.
///
/// Only [Check#TRAFFIC_IS_INTACT] ends it. A device that always gets a header field wrong is still
/// judged on all the rest.
public final class LegalSession {
  private static final int ROUNDS = 10;
  private static final int ROUNDS_OF_LONGEST = 3;

  /// A packed ring of 64 entries then has the other wrap counter.
  private static final int DISTANCE = 40_003;

  final Map<Check, String> failures = new EnumMap<>(Check.class);

  /// The checks that have had something to look at.
  final Set<Check> applied = EnumSet.noneOf(Check.class);

  /// The numbers of the pages into which frames have come.
  private final NavigableSet<Long> written = new TreeSet<>();

  private final Subject subject;
  private final QueueKind queue;
  private final SessionPlan plan;
  private final Setup setup;

  private LegalSession(Subject subject, QueueKind queue, boolean packed, SessionPlan plan) {
    this.subject = subject;
    this.queue = queue;
    this.plan = plan;
    setup = DeviceChoices.setup(plan, queue, packed);
  }

  /// Runs a session, and returns it with its results.
  static LegalSession run(Subject subject, QueueKind queue, boolean packed, SessionPlan plan) {
    LegalSession session = new LegalSession(subject, queue, packed, plan);
    try (QueueTraffic traffic = queue.open(subject, session.setup)) {
      try {
        if (plan.is(LOG, "on")) {
          session.playLogged(traffic);
        } else {
          session.play(traffic);
        }
      } catch (RuleViolation e) {
        throw new RuleViolation(e.getMessage() + " (" + traffic.position() + ")");
      }
    } catch (NotApplicable e) {
      session.failures.put(Check.THE_SESSION_IS_POSSIBLE, String.valueOf(e.getMessage()));
    } catch (RuleViolation | IllegalStateException | LinuxException e) {
      session.failures.put(Check.TRAFFIC_IS_INTACT, String.valueOf(e.getMessage()));
    }
    return session;
  }

  /// Runs a session as the body of a test that is about one check.
  ///
  /// @param picks as in the name of a failure
  /// @throws RuleViolation if that check fails, or the traffic does
  /// @throws NotApplicable if the session is not possible, or shows nothing of the check
  public static void require(
      Subject subject, QueueKind queue, boolean packed, Check check, String picks) {
    LegalSession session =
        run(subject, queue, packed, SessionPlan.parse(picks, DeviceChoices.ALL).orElseThrow());
    String evidence =
        session.failures.get(session.failures.containsKey(check) ? check : Check.TRAFFIC_IS_INTACT);
    if (evidence != null) {
      throw new RuleViolation("in a session with " + picks + ": " + evidence);
    }
    if (!session.applied.contains(check)) {
      throw new NotApplicable(
          session.failures.getOrDefault(Check.THE_SESSION_IS_POSSIBLE, whyUnseen(check)));
    }
  }

  static String whyUnseen(Check check) {
    return check == Check.TRAFFIC_IS_INTACT
        ? "the buffers came back, but no far end shows their frames"
        : "the session did not show whether " + check;
  }

  private void playLogged(QueueTraffic traffic) {
    try (PageLog log = new PageLog()) {
      log.start(traffic.driver());
      traffic.recover();
      play(traffic);
      // A device may mark a page after it has returned the buffer, but not after this answer.
      traffic.stop();
      written.removeIf(log::marks);
      see(
          Check.WRITTEN_PAGES_ARE_LOGGED,
          written.isEmpty(),
          () -> "no mark for the page at 0x%x".formatted(written.first() * PageLog.PAGE));
    }
  }

  private void play(QueueTraffic traffic) {
    Ends ends = traffic.ends();
    if (ends != null && plan.is(START, "disabled")) {
      see(
          Check.THE_RING_BEGINS_DISABLED,
          ends.premature() == null,
          () -> "before any SET_VRING_ENABLE of this session, the ring passed " + ends.premature());
    }
    if (traffic instanceof ReceiveTraffic receive) {
      receive.observeArrivals(arrival -> look(traffic.driver(), arrival));
    } else {
      traffic.observe(this::look);
    }
    if (plan.is(KICKS, "when-asked")) {
      traffic.driver().kickOnlyWhenAsked();
    }
    batches(traffic);
    midway(traffic);
    batches(traffic);
    traffic.driver().answers();
    traffic.reapAll();
    if (ends != null || queue == QueueKind.CONTROL) {
      applied.add(Check.TRAFFIC_IS_INTACT);
    } else if (Ends.possible(subject)) {
      // The receive queue's sessions report that. Each further one here would wait in vain too.
      throw new NotApplicable("the buffers came back, but the device echoed no frame");
    }
  }

  private void batches(QueueTraffic traffic) {
    if (plan.is(CALLS, "none")) {
      byte[] none = new PayloadBytes().u64(traffic.ring().index() | Request.NO_FD).done();
      traffic.driver().must(Request.SET_VRING_CALL, none);
      traffic.recover();
    }
    traffic.mix(DeviceChoices.frames(plan));
    int rounds = plan.is(BATCH, "longest") ? ROUNDS_OF_LONGEST : ROUNDS;
    for (int round = 0; round < rounds; round++) {
      int wanted =
          switch (plan.get(BATCH)) {
            case "4" -> 4;
            case "uneven" -> 1 + 4 * round % 9;
            case "longest" -> QueueTraffic.BURST;
            default -> 1;
          };
      int count = Math.clamp(room(), 1, wanted);
      if (plan.is(CALLS, "awaited")) {
        traffic.runNotified(count);
      } else {
        if (plan.is(CALLS, "suppressed")) {
          traffic.queue().calls(false);
        }
        traffic.burst(count);
      }
    }
    traffic.mix(null);
    String changed = traffic.queue().changeInDriversPart();
    see(Check.THE_RING_IS_NOT_WRITTEN, changed.isEmpty(), () -> changed);
  }

  /// Returns the longest batch of which no frame may be lost. Half of a receive ring is left to the
  /// frames of others.
  private int room() {
    int buffers = setup.size() / setup.style().entries(queue == QueueKind.CONTROL ? 1 : 0);
    if (queue.receives()) {
      return buffers / Math.ceilDiv(Packet.HEADER + DeviceChoices.FRAME_MAX, setup.buffer()) / 2;
    }
    int received = Ends.echoes(subject) ? setup.size() / 2 : QueueTraffic.BURST;
    return Math.min(buffers, plan.is(FRAMES, "large") ? received / 2 : received);
  }

  private void midway(QueueTraffic traffic) {
    NetDriver driver = traffic.driver();
    switch (plan.get(MIDWAY)) {
      case "restart", "move" -> {
        traffic.stop();
        if (plan.is(MIDWAY, "move")) {
          traffic.remakeAt(DISTANCE);
        }
        traffic.resume();
      }
      case "unkicked" -> {
        traffic.stop();
        see(
            Check.THE_RING_STARTS_WITHOUT_A_KICK,
            traffic.resumeWithoutKick(),
            () -> "a buffer that waited at SET_VRING_KICK was used only after a kick");
      }
      case "reset" -> traffic.reset();
      case "disable" -> {
        driver.enable(traffic.ring(), false);
        driver.enable(traffic.ring(), true);
        traffic.recover();
      }
      case "repeat" -> {
        driver.share();
        driver.accept(driver.accepted());
        traffic.recover();
      }
      case "full-ring" -> traffic.fullRing();
      default -> {}
    }
  }

  private void look(QueueTraffic.Returned buffer) {
    see(
        Check.BUFFERS_ARE_NOT_WRITTEN,
        Arrays.equals(buffer.offered(), buffer.returned()),
        () -> "a buffer to read changed: " + Hex.difference(buffer.offered(), buffer.returned()));
    // With a split ring, a device may write more than it reports (2.7.8.2).
    long length = buffer.used().written();
    boolean exact = (setup.must() & Bits.PACKED) != 0;
    see(
        Check.THE_USED_LENGTH_IS_RIGHT,
        exact ? length == buffer.writtenBytes() : length <= buffer.writtenBytes(),
        () -> "a used length of " + length + " for " + buffer.writtenBytes() + " written bytes");
  }

  private void look(NetDriver driver, Arrival arrival) {
    Packet packet = arrival.packet();
    arrival.parts().forEach(part -> PageLog.pages(driver, part).forEach(written::add));
    Supplier<String> came = () -> "came: " + packet;
    if (!driver.has(Bits.MRG_RXBUF)) {
      see(Check.NUM_BUFFERS_IS_1, packet.buffers() == 1, came);
    }
    for (Virtqueue.Used part : arrival.parts().subList(0, arrival.parts().size() - 1)) {
      see(
          Check.MERGED_BUFFERS_ARE_FULL,
          part.written() == setup.buffer(),
          () ->
              "a buffer of "
                  + setup.buffer()
                  + " bytes got "
                  + part.written()
                  + ", and more follow");
    }
    if (!driver.has(Bits.GUEST_CSUM)) {
      see(Check.FLAGS_ARE_0, packet.flags() == 0, came);
    }
    if ((driver.accepted() & (Bits.GUEST_TSO4 | Bits.GUEST_TSO6)) == 0) {
      see(Check.GSO_TYPE_IS_NONE, packet.gsoType() == 0, came);
    }
  }

  private void see(Check check, boolean kept, Supplier<String> evidence) {
    applied.add(check);
    if (!kept) {
      failures.computeIfAbsent(check, _ -> evidence.get());
    }
  }
}
