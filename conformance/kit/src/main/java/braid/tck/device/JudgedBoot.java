package braid.tck.device;

import braid.tck.program.BootPlan;
import braid.tck.program.JudgedMachine;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Verdict;
import braid.tck.wire.Bits;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One boot of the guest with one offer: waits for its first answer, and runs phases and hostile
/// cases until they are over or the guest stops. The judging thread owns it.
final class JudgedBoot {
  private static final long ASK_MILLIS = 200;
  private static final int ATTEMPTS = 3;
  private static final String UNDECIDED =
      "the guest fell silent: its driver may have given the device up, or it may hang";

  final Offer offer;
  final JudgedLink link;
  final ProbeTraffic traffic;
  final List<Phase> phases;

  /// What happens now, for any thread.
  volatile String activity = "waiting for the guest";

  /// Why the guest cannot be judged further in this boot; empty while it can.
  volatile String ended = "";

  /// The guest has stopped in the very last phase, and a selected test reports that.
  boolean endedLast;

  private final Watch watch;
  private final PhaseSchedule schedule;
  private final @Nullable JudgedMachine machine;
  private final @Nullable ComplaintRules complaints;
  private boolean hostile;

  /// @param plan null if the kit does not boot the guest again
  /// @param notes gets what a reader should know beside the verdicts
  JudgedBoot(
      DriverJudge.Options options,
      Offer offer,
      @Nullable BootPlan plan,
      PhaseSchedule schedule,
      Consumer<String> notes) {
    this.offer = offer;
    this.schedule = schedule;
    machine = plan == null ? null : plan.machine();
    complaints = machine == null ? null : new ComplaintRules(machine, schedule, notes);
    link = new JudgedLink(options, offer, plan);
    watch = link.watch;
    traffic = new ProbeTraffic(link, options.patienceMillis());
    phases =
        Phase.all(
            link,
            traffic,
            this::onlyWrapIsSelected,
            new SessionPhase(link, traffic, schedule, this::recovers));
    if (machine != null) {
      traffic.aborted = machine::end;
    }
  }

  private boolean onlyWrapIsSelected() {
    return schedule.onlyWrapIsSelected(phases);
  }

  /// Waits until the guest answers, and fails a test if it does not.
  ///
  /// @param hopeless ends the wait before `millis` are over
  boolean reaches(long millis, BooleanSupplier hopeless) {
    ended = "";
    watch.forget(DriverRule.THE_GUEST_ANSWERS);
    try {
      awaitGuest(millis, hopeless);
      watch.see(DriverRule.THE_GUEST_ANSWERS, true, () -> "");
    } catch (RuleViolation e) {
      blame(DriverRule.THE_GUEST_ANSWERS, e, Stream.ofNullable(watch.fatal()));
      ended = "the guest never answered";
    } catch (NotApplicable e) {
      ended = ProbeTraffic.CANCELLED;
    }
    hearComplaints();
    return ended.isEmpty();
  }

  /// Notes what the machine has said about the driver, unless a broken device may have caused it.
  void hearComplaints() {
    if (complaints != null && !hostile) {
      complaints.look(watch, traffic.featuresAtReply);
    }
  }

  private void awaitGuest(long millis, BooleanSupplier hopeless) {
    long start = ProbeTraffic.millis();
    do {
      boolean known = traffic.prober.guestMac() >= 0;
      long waited = ProbeTraffic.millis() - start;
      if (waited > millis || hopeless.getAsBoolean()) {
        String hint = known ? "" : link.host.whySilent();
        String evidence =
            "no reply to %s in %d ms; %s%s"
                .formatted(
                    known ? "pings" : "ARP",
                    Math.min(waited, millis),
                    hint.isEmpty() ? "" : hint + "; ",
                    link.state());
        if (!known && hint.isEmpty()) {
          tryOtherHeaderSize();
        }
        throw new RuleViolation(evidence);
      }
      if (link.toGuest.isEmpty()) {
        link.toGuest.addAll(link.host.arpRequests());
        if (known) {
          traffic.send(traffic.prober.ping(ProbeTraffic.SMALL));
        }
      }
    } while (!traffic.await(() -> traffic.prober.answers() > 0, ASK_MILLIS));
    traffic.startsAtReply = link.conduct.starts.get();
    traffic.featuresAtReply = link.card.features();
  }

  /// A driver with a header of the wrong size understands no request. If it sends nothing by
  /// itself, only its reply to a request with that size shows the fault.
  private void tryOtherHeaderSize() {
    if (link.running() && !link.has(Bits.MRG_RXBUF)) {
      link.conduct.otherHeaderSize = true;
      try {
        link.toGuest.addAll(link.host.arpRequests());
        traffic.await(() -> false, traffic.patienceMillis);
      } finally {
        link.conduct.behave();
      }
    }
  }

  /// Fails a test, unless a selected one among `causes` has already reported the fault.
  ///
  /// @return the test that has the finding
  private DriverRule blame(DriverRule rule, RuleViolation failure, Stream<DriverRule> causes) {
    Optional<DriverRule> cause = causes.filter(schedule::isSelected).findFirst();
    if (cause.isPresent()) {
      watch.leaveOut(rule, PhaseSchedule.after(cause.get()) + ": " + failure.getMessage());
    } else {
      watch.see(rule, false, () -> String.valueOf(failure.getMessage()));
    }
    return cause.orElse(rule);
  }

  /// Goes through the remaining phases, until the guest stops.
  ///
  /// @param told gets a line for each
  void judge(Consumer<String> told) {
    for (Phase phase : schedule.remaining(phases)) {
      Optional<String> skipped = schedule.whySkipped(phase, link.has(Bits.MRG_RXBUF));
      if (skipped.isPresent()) {
        watch.leaveOut(phase.rule(), skipped.get());
        schedule.done(phase);
      } else if (ended.isEmpty()) {
        activity = "%d/%d %s".formatted(phases.indexOf(phase) + 1, phases.size(), phase.title());
        told.accept(phase.title());
        begin(phase.action());
        traffic.smallFrames = schedule.needsSmallFrames();
        run(phase);
        hearComplaints();
        schedule.done(phase);
      }
    }
    link.circumstances.action = "the kit had ended its tests of this boot";
    activity = "finished";
  }

  private void begin(String action) {
    link.circumstances.action = action;
    if (machine != null) {
      machine.mark();
    }
  }

  private void run(Phase phase) {
    Set<DriverRule> before = watch.broken();
    try {
      runWithoutReset(phase);
      watch.see(phase.rule(), true, () -> "");
    } catch (NotApplicable e) {
      watch.leaveOut(phase.rule(), String.valueOf(e.getMessage()));
    } catch (RuleViolation e) {
      Stream<DriverRule> causes =
          Stream.concat(
              Stream.ofNullable(watch.fatal()),
              watch.broken().stream()
                  .filter(rule -> !before.contains(rule) && rule.explainsFailure()));
      DriverRule failed = blame(phase.rule(), e, causes);
      schedule.failed(phase, failed);
      if (!recovers()) {
        ended = PhaseSchedule.after(failed);
        endedLast = phase.equals(phases.getLast()) && schedule.isSelected(failed);
      }
    }
    if (traffic.cancelled() && ended.isEmpty()) {
      ended = ProbeTraffic.CANCELLED;
    }
  }

  /// A driver may hide a fault by resetting the device. A booting guest resets it too, but not in
  /// every attempt.
  private void runWithoutReset(Phase phase) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      // A guest that has gone must not be taken for one that lacks the phase's feature.
      traffic.ping(ProbeTraffic.SMALL);
      int starts = link.conduct.starts.get();
      try {
        phase.body().run();
      } catch (NotApplicable e) {
        if (starts == link.conduct.starts.get()) {
          throw e;
        }
      } finally {
        link.conduct.behave();
      }
      if (starts == link.conduct.starts.get()) {
        return;
      }
    }
    throw new RuleViolation("the driver reset the device in each of " + ATTEMPTS + " attempts");
  }

  /// Whether the driver works again after a failure, so that a later one would be another fault.
  private boolean recovers() {
    link.toGuest.clear();
    traffic.prober.forget();
    try {
      if (!traffic.answers(() -> traffic.prober.ping(ProbeTraffic.SMALL), traffic.patienceMillis)) {
        return false;
      }
      traffic.stream(2 * traffic.lap(), _ -> ProbeTraffic.SMALL);
      return true;
    } catch (RuleViolation | NotApplicable e) {
      return false;
    }
  }

  /// Whether the guest answers a ping in time.
  boolean answers() {
    try {
      return ended.isEmpty()
          && traffic.answers(() -> traffic.prober.ping(ProbeTraffic.SMALL), traffic.stallMillis);
    } catch (RuleViolation | NotApplicable e) {
      return false;
    }
  }

  /// From now on the device breaks rules itself, so what the driver does counts no more.
  void beginHostileCases() {
    hearComplaints();
    hostile = true;
    watch.close();
    traffic.lenient = true;
    JudgedMachine watched = machine;
    if (watched != null) {
      watched.mark();
      traffic.aborted = () -> watched.crash() == null ? watched.end() : watched.crash();
    }
  }

  /// Runs a hostile case on a guest that answers. The boot has ended unless the driver bears it.
  Verdict commit(DeviceFault misdeed, Consumer<String> told) {
    activity = "a broken device: " + misdeed;
    begin("the device returned " + misdeed);
    Verdict verdict = attempt(misdeed);
    told.accept(activity + ": " + verdict.outcome());
    if (verdict.outcome() != Outcome.BORNE && !verdict.leftOut()) {
      ended = "the driver stopped after '" + misdeed + "'";
    }
    if (verdict.passed()) {
      return verdict.outcome() == Outcome.STOPPED
          ? misdeed.verdict(Outcome.LEFT_OUT, UNDECIDED)
          : verdict;
    }
    String expected = "The driver may give a broken device up, but its machine goes on.";
    return misdeed.verdict(
        verdict.outcome(), verdict.detail() + link.circumstances.of(expected, true));
  }

  private Verdict attempt(DeviceFault misdeed) {
    try {
      if (misdeed == DeviceFault.NUM_BUFFERS_BEYOND_WHAT_CAME && !link.has(Bits.MRG_RXBUF)) {
        throw new NotApplicable("MRG_RXBUF was not negotiated");
      }
      link.conduct.misdeed.set(misdeed);
      traffic.send(traffic.prober.ping(ProbeTraffic.SMALL));
      if (!traffic.await(() -> link.conduct.misdeed.get() == null, traffic.stallMillis)) {
        throw new NotApplicable("the driver offered no receive buffer for it");
      }
      // A driver may wait for the buffers that a wrong num_buffers has promised.
      link.burst(Stream.generate(link.host::arpRequest).limit(DeviceFault.BUFFERS).toList());
      if (traffic.answers(() -> traffic.prober.ping(ProbeTraffic.SMALL), traffic.stallMillis)) {
        // One processor may still answer while another reports a panic.
        traffic.await(() -> machine == null, traffic.patienceMillis / 2);
        return misdeed.verdict(Outcome.BORNE, "");
      }
      boolean stopped = link.session() != null || watch.refusedSinceClose();
      return misdeed.verdict(stopped ? Outcome.STOPPED : Outcome.ENDED, link.state());
    } catch (RuleViolation e) {
      return misdeed.verdict(Outcome.ENDED, String.valueOf(e.getMessage()));
    } catch (NotApplicable e) {
      return misdeed.verdict(Outcome.LEFT_OUT, String.valueOf(e.getMessage()));
    } finally {
      link.conduct.misdeed.set(null);
    }
  }
}
