package braid.tck.device;

import braid.tck.report.Broken;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import braid.tck.report.LeftOut;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import braid.tck.wire.Bits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Judges a driver and its front-end: is their device, talks to the guest through it, and looks at
/// everything that they do.
///
/// **Theory of operation.** The device is the reference device with a [Watch]. Behind it is a host
/// that pings the guest. In one phase after the other the device does something unusual that a
/// driver has to bear; afterwards the guest must still answer. What never comes up, because the
/// driver did not accept the feature for instance, is left out.
///
/// One thread calls [#select], [#reaches], [#judge] and [#misbehave], in this order. Any thread may
/// call the other methods at any time.
public final class DriverJudge implements AutoCloseable {
  private static final long ASK_MILLIS = 200;
  private static final int ATTEMPTS = 3;
  private static final String UNDECIDED =
      "the guest fell silent: its driver may have given the device up, or it may hang";
  private static final String NOT_SELECTED = "not selected";

  /// How to judge.
  ///
  /// @param socket         where the device listens or, if it is told to connect, the driver does
  /// @param connect        the driver listens
  /// @param guest          the guest's IPv4 address, which answers pings; DHCP leases it
  /// @param packed         offer packed rings
  /// @param offloads       offer checksum and segmentation offloads
  /// @param translated     offer ACCESS_PLATFORM: a driver behind an IOMMU needs it
  /// @param patienceMillis how long to wait for an answer; a guest has stopped when it gives none
  ///                       for eight times as long
  public record Options(
      Path socket,
      boolean connect,
      int guest,
      boolean packed,
      boolean offloads,
      boolean translated,
      int patienceMillis) {}

  private final JudgedLink link;
  private final Watch watch;
  private final ProbeTraffic traffic;
  private final List<Phase> phases;
  private final Map<Misdeed, Verdict> misdeeds = new ConcurrentHashMap<>();
  private Predicate<Case> selected = _ -> true;
  private volatile String activity = "waiting for the guest";

  /// Why no further phase can run; empty while they can.
  private volatile String ended = "";

  /// The guest has stopped or never answered, so the run is incomplete.
  private volatile boolean gone;

  /// Waits for the driver from now on.
  public DriverJudge(Options options) {
    link = new JudgedLink(options);
    watch = link.watch;
    traffic = new ProbeTraffic(link, options.patienceMillis);
    phases = Phase.all(link, traffic, this::onlyWrapIsSelected);
  }

  /// Every test that [#findings] names, in the same order. The names are unique and stable.
  public static List<Case> cases() {
    return Stream.concat(
            Stream.of(DriverRule.values()).map(DriverRule::shape),
            Stream.of(Misdeed.values()).map(Misdeed::shape))
        .toList();
  }

  /// Whether a test is about what the VMM does, and not the guest's driver.
  public static boolean concernsFrontEnd(Case test) {
    return Stream.of(DriverRule.values())
        .anyMatch(rule -> rule.concernsFrontEnd() && rule.sentence().equals(test.name()));
  }

  /// Leaves out the phases that serve only other tests than these. [#findings] still reports what
  /// was seen of the others.
  public void select(Predicate<Case> tests) {
    selected = tests;
  }

  private boolean isSelected(DriverRule rule) {
    return selected.test(rule.shape());
  }

  private boolean onlyWrapIsSelected() {
    return phases.stream()
        .allMatch(
            phase -> isSelected(phase.rule()) == (phase.rule() == DriverRule.RING_INDICES_WRAP));
  }

  /// Most tests have no phase of their own and watch all traffic. If only such tests are selected,
  /// every phase runs, because any of them may provoke the fault.
  private boolean isWanted(Phase phase) {
    List<DriverRule> active = phases.stream().map(Phase::rule).toList();
    boolean watched =
        Stream.of(DriverRule.values())
            .filter(rule -> !active.contains(rule) && rule.dependsOnTraffic())
            .anyMatch(this::isSelected);
    boolean general = phase.rule() == DriverRule.THE_GUEST_KEEPS_ANSWERING;
    return isSelected(phase.rule())
        || (watched && (general || active.stream().noneMatch(this::isSelected)));
  }

  /// One short line about what happens now.
  public String progress() {
    int answers = traffic.prober.answers();
    return answers == 0 ? activity : activity + ", " + answers + " replies so far";
  }

  /// Reports that the guest's machine has ended. Waits return at once, and the test in progress
  /// fails with this reason.
  public void abort(String reason) {
    traffic.abort(reason);
  }

  /// Ends the run without a failure. Waits return at once, and the remaining tests are left out.
  public void cancel() {
    traffic.cancel();
  }

  /// Waits until the guest answers.
  ///
  /// @param millis how long: a virtual machine may have to start
  /// @return false when it does not, which is a failure unless the run was cancelled or a later
  ///     call succeeds
  public boolean reaches(long millis) {
    ended = "";
    gone = false;
    watch.forget(DriverRule.THE_GUEST_ANSWERS);
    try {
      awaitGuest(millis);
      watch.see(DriverRule.THE_GUEST_ANSWERS, true, () -> "");
    } catch (Broken e) {
      blame(DriverRule.THE_GUEST_ANSWERS, e, Stream.ofNullable(watch.fatal()));
      gone = true;
      ended = "the guest never answered";
    } catch (LeftOut e) {
      ended = ProbeTraffic.CANCELLED;
    }
    return ended.isEmpty();
  }

  private void awaitGuest(long millis) {
    long start = ProbeTraffic.millis();
    do {
      boolean known = traffic.prober.guestMac() >= 0;
      if (ProbeTraffic.millis() - start > millis) {
        throw new Broken(
            "no reply to %s in %d ms; %s".formatted(known ? "pings" : "ARP", millis, link.state()));
      }
      if (link.toGuest.isEmpty()) {
        link.toGuest.add(link.host.arpRequest());
        if (known) {
          traffic.send(traffic.prober.ping(ProbeTraffic.SMALL));
        }
      }
    } while (!traffic.await(() -> traffic.prober.answers() > 0, ASK_MILLIS));
  }

  /// Fails a test, unless a selected one among `causes` has already reported the fault.
  ///
  /// @return the test that has the finding
  private DriverRule blame(DriverRule rule, Broken failure, Stream<DriverRule> causes) {
    Optional<DriverRule> cause = causes.filter(this::isSelected).findFirst();
    if (cause.isPresent()) {
      watch.leaveOut(rule, after(cause.get()) + ": " + failure.getMessage());
    } else {
      watch.see(rule, false, () -> String.valueOf(failure.getMessage()));
    }
    return cause.orElse(rule);
  }

  private static String after(DriverRule failed) {
    return "not judged after the failure of '" + failed.sentence() + "'";
  }

  /// Goes through all phases. The guest has to be reached before.
  ///
  /// @param told gets a line for each
  public void judge(Consumer<String> told) {
    for (Phase phase : phases) {
      Optional<DriverRule> failed = watch.broken().stream().filter(phase::reliesOn).findFirst();
      if (!isWanted(phase)) {
        watch.leaveOut(phase.rule(), NOT_SELECTED);
      } else if (!ended.isEmpty() || failed.isPresent()) {
        watch.leaveOut(phase.rule(), failed.map(DriverJudge::after).orElse(ended));
      } else {
        activity = "%d/%d %s".formatted(phases.indexOf(phase) + 1, phases.size(), phase.title());
        told.accept(phase.title());
        run(phase);
      }
    }
    activity = "finished";
  }

  private void run(Phase phase) {
    Set<DriverRule> before = watch.broken();
    try {
      runWithoutReset(phase);
      watch.see(phase.rule(), true, () -> "");
    } catch (LeftOut e) {
      watch.leaveOut(phase.rule(), String.valueOf(e.getMessage()));
    } catch (Broken e) {
      Stream<DriverRule> causes =
          Stream.concat(
              Stream.ofNullable(watch.fatal()),
              watch.broken().stream()
                  .filter(rule -> !before.contains(rule) && rule.explainsFailure()));
      DriverRule failed = blame(phase.rule(), e, causes);
      if (!recovers() || phase.reliesOn(phase.rule())) {
        ended = after(failed);
        gone = !phase.equals(phases.getLast()) || !isSelected(failed);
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
      } catch (LeftOut e) {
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
    throw new Broken("the driver reset the device in each of " + ATTEMPTS + " attempts");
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
    } catch (Broken | LeftOut e) {
      return false;
    }
  }

  /// Is a broken device, after all that is to be judged. The driver may give it up; then the
  /// machine has to be started again for the rest.
  ///
  /// @param told gets a line for each
  public void misbehave(Consumer<String> told) {
    watch.close();
    traffic.lenient = true;
    String obstacle = ended;
    for (Misdeed misdeed : Misdeed.values()) {
      if (!obstacle.isEmpty() || !selected.test(misdeed.shape())) {
        misdeeds.put(
            misdeed,
            misdeed.verdict(Outcome.LEFT_OUT, obstacle.isEmpty() ? NOT_SELECTED : obstacle));
        continue;
      }
      activity = "a broken device: " + misdeed;
      Verdict verdict = commit(misdeed);
      misdeeds.put(
          misdeed,
          verdict.outcome() == Outcome.STOPPED
              ? misdeed.verdict(Outcome.LEFT_OUT, UNDECIDED)
              : verdict);
      told.accept(activity + ": " + verdict.outcome());
      if (verdict.outcome() != Outcome.BORNE && !verdict.leftOut()) {
        obstacle = "the driver stopped after '" + misdeed + "'";
      }
    }
    activity = "finished";
  }

  private Verdict commit(Misdeed misdeed) {
    try {
      traffic.ping(ProbeTraffic.SMALL);
      if (misdeed == Misdeed.NUM_BUFFERS_BEYOND_WHAT_CAME && !link.has(Bits.MRG_RXBUF)) {
        throw new LeftOut("MRG_RXBUF was not negotiated");
      }
      link.conduct.misdeed.set(misdeed);
      traffic.send(traffic.prober.ping(ProbeTraffic.SMALL));
      if (!traffic.await(() -> link.conduct.misdeed.get() == null, traffic.stallMillis)) {
        throw new LeftOut("the driver offered no receive buffer for it");
      }
      // A driver may wait for the buffers that a wrong num_buffers has promised.
      link.burst(Stream.generate(link.host::arpRequest).limit(Misdeed.BUFFERS).toList());
      if (traffic.answers(() -> traffic.prober.ping(ProbeTraffic.SMALL), traffic.stallMillis)) {
        return misdeed.verdict(Outcome.BORNE, "");
      }
      boolean stopped = link.session() != null || watch.refusedSinceClose();
      return misdeed.verdict(stopped ? Outcome.STOPPED : Outcome.ENDED, link.state());
    } catch (Broken e) {
      return misdeed.verdict(Outcome.ENDED, String.valueOf(e.getMessage()));
    } catch (LeftOut e) {
      return misdeed.verdict(Outcome.LEFT_OUT, String.valueOf(e.getMessage()));
    } finally {
      link.conduct.misdeed.set(null);
    }
  }

  /// Why the device refused requests or ended sessions; empty when all went well.
  public List<String> refusals() {
    return watch.refusals();
  }

  /// What was seen so far, a verdict for each of [#cases].
  public Findings findings() {
    String obstacle = ended.isEmpty() && traffic.cancelled() ? ProbeTraffic.CANCELLED : ended;
    List<Verdict> verdicts = new ArrayList<>();
    for (DriverRule rule : DriverRule.values()) {
      verdicts.add(
          watch.verdict(
              rule, obstacle.isEmpty() ? rule.whyUnseen(link.card.features()) : obstacle));
    }
    String unrun =
        obstacle.isEmpty() ? "the kit has not acted as a broken device (--broken)" : obstacle;
    for (Misdeed misdeed : Misdeed.values()) {
      verdicts.add(misdeeds.getOrDefault(misdeed, misdeed.verdict(Outcome.LEFT_OUT, unrun)));
    }
    return new Findings(verdicts, 0, gone);
  }

  @Override
  public void close() {
    link.close();
  }
}
