package braid.tck.device;

import braid.tck.choice.Choice;
import braid.tck.choice.Combinations;
import braid.tck.choice.Effort;
import braid.tck.choice.Search;
import braid.tck.choice.SessionPlan;
import braid.tck.peer.Probe;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Verdict;
import braid.tck.wire.Bits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Combines what the other phases do one at a time, within one boot. In each session every reply
/// must be whole, the guest must go on answering, and the [Watch] applies its rules.
///
/// A failure is shrunk if the guest recovers from it. Otherwise the phase fails with the whole plan.
final class SessionPhase implements Search.Target<DriverRule> {
  private static final Choice FLAGS = Choice.of("flags", "none", "unknown", "data-valid");
  private static final Choice FIELDS = Choice.of("fields", "zero", "csum-start", "hdr-len");
  private static final Choice BEHIND = Choice.of("behind", "nothing", "filler");
  private static final Choice LENGTHS = Choice.of("lengths", "short", "varied", "longest");
  private static final Choice BATCH = Choice.of("batch", "1", "4", "15");
  private static final Choice KICKS = Choice.of("kicks", "asked", "by-index", "suppressed");
  private static final Choice CALLS = Choice.of("calls", "due", "spurious");
  private static final Choice PACE = Choice.of("pace", "fast", "slow");
  private static final Choice ORDER =
      Choice.of("order", "kept", "receive-overtaken", "transmit-overtaken", "batched");

  static final List<Choice> CHOICES =
      List.of(FLAGS, FIELDS, BEHIND, LENGTHS, BATCH, KICKS, CALLS, PACE, ORDER);

  private static final int ROUNDS = 3;
  private static final int FINDINGS_MAX = 16;
  private static final long HOLD_NANOS = 500_000;

  /// A guest may drop some of a batch, or wait for a buffer that the device keeps.
  private static final long BATCH_MILLIS = 50;

  private final JudgedLink link;
  private final ProbeTraffic traffic;
  private final PhaseSchedule schedule;
  private final BooleanSupplier recovers;
  private Set<DriverRule> brokenBefore = Set.of();
  private @Nullable Search<DriverRule> search;

  /// @param recovers says after a failure whether the driver works again
  SessionPhase(
      JudgedLink link, ProbeTraffic traffic, PhaseSchedule schedule, BooleanSupplier recovers) {
    this.link = link;
    this.traffic = traffic;
    this.schedule = schedule;
    this.recovers = recovers;
  }

  /// Returns the test that tries a pick alone.
  private static DriverRule testOf(String pick) {
    return switch (pick) {
      case "flags=unknown" -> DriverRule.UNKNOWN_FLAGS_ARE_IGNORED;
      case "flags=data-valid" -> DriverRule.OFFLOADED_CHECKSUMS_ARE_ACCEPTED;
      case "fields=csum-start" -> DriverRule.THE_CHECKSUMS_PLACE_MEANS_NOTHING_WITHOUT_ITS_FLAG;
      case "fields=hdr-len" -> DriverRule.A_WRONG_LENGTH_OF_HEADERS_IS_BORNE;
      case "behind=filler" -> DriverRule.WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED;
      case "lengths=varied", "lengths=longest" -> DriverRule.FRAMES_OF_EVERY_SIZE_STAY_INTACT;
      case "calls=spurious" -> DriverRule.A_NOTIFICATION_WITHOUT_REASON_IS_BORNE;
      case "order=receive-overtaken" -> DriverRule.RECEIVE_BUFFERS_RETURN_IN_ANY_ORDER;
      case "order=transmit-overtaken" -> DriverRule.TRANSMIT_BUFFERS_RETURN_IN_ANY_ORDER;
      case "order=batched" -> DriverRule.WITH_IN_ORDER_ONE_ENTRY_COMPLETES_A_BATCH;
      default -> DriverRule.THE_GUEST_KEEPS_ANSWERING;
    };
  }

  /// Returns the rules that a session is about.
  static List<String> rules(SessionPlan plan) {
    return Stream.concat(
            plan.picks().stream().map(SessionPhase::testOf),
            Stream.of(DriverRule.GENERATED_SESSIONS))
        .flatMap(rule -> rule.clauses().stream())
        .distinct()
        .toList();
  }

  private boolean isLegal(String pick) {
    return switch (pick) {
      case "flags=data-valid" -> link.has(Bits.GUEST_CSUM);
      case "kicks=by-index" -> link.has(Bits.EVENT_IDX);
      case "order=batched" -> link.has(Bits.IN_ORDER);
      case "order=receive-overtaken", "order=transmit-overtaken" -> !link.has(Bits.IN_ORDER);
      default -> true;
    };
  }

  /// Runs the sessions that the user has named, and then draws its own.
  void run() {
    brokenBefore = link.watch.broken();
    for (SessionPlan plan : schedule.sessions.plans(false)) {
      if (plan.picks().stream().allMatch(this::isLegal)) {
        repeat(plan);
      }
    }
    if (!schedule.isSelected(DriverRule.GENERATED_SESSIONS)) {
      return;
    }
    // What fails alone has its finding already.
    List<Choice> possible =
        CHOICES.stream()
            .map(each -> each.limitedTo(pick -> isLegal(pick) && !schedule.hasFailed(testOf(pick))))
            .toList();
    Effort effort = schedule.sessions.effort;
    Combinations combinations = new Combinations(possible, effort.strength(), effort.seed());
    schedule.sessions.plans(true).forEach(combinations::exclude);
    Search<DriverRule> begun = new Search<>(combinations, this);
    search = begun;
    try {
      begun.run(List.of(), effort.extra());
    } finally {
      begun.findings().stream()
          .filter(Search.Finding::repeats)
          .forEach(finding -> failed(finding.plan(), finding.evidence()));
    }
    for (Search.Finding<DriverRule> finding : begun.findings()) {
      if (!finding.repeats()) {
        throw inSession(finding.plan(), finding.evidence());
      }
    }
    if (!goesOn()) {
      throw new RuleViolation("the search ended at its limit of " + FINDINGS_MAX + " failures");
    }
  }

  private void repeat(SessionPlan plan) {
    try {
      String evidence = run(plan, false).get(DriverRule.GENERATED_SESSIONS);
      if (evidence != null) {
        failed(plan, evidence);
      } else {
        schedule.sessions.add(
            plan,
            new Verdict(
                SessionResults.test(plan), Outcome.KEPT, true, "", link.watch.negotiated()));
      }
    } catch (RuleViolation e) {
      failed(plan, String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void failed(SessionPlan plan, String evidence) {
    schedule.leaveUndecided(DriverRule.GENERATED_SESSIONS, "its failures have names of their own");
    schedule.sessions.add(
        plan, Verdict.failed(SessionResults.test(plan), evidence).in(link.watch.negotiated()));
  }

  private static RuleViolation inSession(SessionPlan plan, String evidence) {
    return new RuleViolation("in '" + SessionResults.test(plan).name() + "': " + evidence);
  }

  /// @throws RuleViolation if the guest has stopped, or another test has the finding
  @Override
  public Map<DriverRule, String> run(SessionPlan plan, boolean brief) {
    link.circumstances.action = "the device played the session with " + plan;
    try {
      play(plan);
      return Map.of();
    } catch (RuleViolation e) {
      String evidence = String.valueOf(e.getMessage());
      String circumstances = link.circumstances.of(DriverRule.GENERATED_SESSIONS);
      boolean explained =
          link.watch.broken().stream()
              .anyMatch(rule -> rule.explainsFailure() && !brokenBefore.contains(rule));
      if (explained || !recovers.getAsBoolean()) {
        throw inSession(plan, evidence);
      }
      return Map.of(DriverRule.GENERATED_SESSIONS, evidence + circumstances);
    }
  }

  private void play(SessionPlan plan) {
    Conduct conduct = link.conduct;
    byte[] filler = new byte[plan.is(BEHIND, "filler") ? 32 : 0];
    Arrays.fill(filler, (byte) 0xee);
    try {
      conduct.behindLength = filler;
      conduct.unknownFlags = plan.is(FLAGS, "unknown");
      conduct.dataValid = plan.is(FLAGS, "data-valid");
      conduct.checksumPlace = plan.is(FIELDS, "csum-start");
      conduct.wrongHeaderLength = plan.is(FIELDS, "hdr-len");
      conduct.onlyEventIndex = plan.is(KICKS, "by-index");
      conduct.quiet = plan.is(KICKS, "suppressed");
      conduct.callsForNothing = plan.is(CALLS, "spurious");
      conduct.holdNanos = plan.is(PACE, "slow") ? HOLD_NANOS : 0;
      conduct.batches = plan.is(ORDER, "batched");
      for (int round = 0; round < ROUNDS; round++) {
        round(plan, round);
      }
      traffic.awaitKicks();
    } finally {
      conduct.behave();
    }
    traffic.ping(ProbeTraffic.SMALL);
  }

  private void round(SessionPlan plan, int round) {
    int count = Integer.parseInt(plan.get(BATCH));
    link.conduct.keepsOneOf =
        plan.is(ORDER, "receive-overtaken") ? 0 : plan.is(ORDER, "transmit-overtaken") ? 1 : -1;
    List<Probe> pings = new ArrayList<>();
    // The second batch overtakes a kept buffer even if each has a single frame.
    for (int batch = 0; batch < 2; batch++) {
      int first = (2 * round + batch) * count;
      List<Probe> next =
          IntStream.range(first, first + count)
              .mapToObj(number -> traffic.prober.ping(data(plan, number)))
              .toList();
      link.burst(next.stream().map(Probe::packet).toList());
      pings.addAll(next);
      if (batch == 1 || link.conduct.keepsOneOf < 0) {
        traffic.await(pings.getLast()::answered, BATCH_MILLIS);
      }
    }
    link.conduct.keepsOneOf = -1;
    traffic.ping(data(plan, round));
  }

  private int data(SessionPlan plan, int number) {
    int most = traffic.mostData();
    return switch (plan.get(LENGTHS)) {
      case "varied" -> most - number * 397 % most;
      case "longest" -> most;
      default -> ProbeTraffic.SMALL;
    };
  }

  @Override
  public boolean excludes(DriverRule check) {
    return true;
  }

  @Override
  public boolean goesOn() {
    return search == null || search.findings().size() < FINDINGS_MAX;
  }
}
