package braid.tck.device;

import braid.tck.program.BootPlan;
import braid.tck.program.JudgedMachine;
import braid.tck.program.QemuCommand;
import braid.tck.program.StartException;
import braid.tck.report.Findings;
import braid.tck.report.Outcome;
import braid.tck.wire.Bits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes a guest through its boots: the phases and the hostile cases with the first offer, and the
/// phases with each further one. A guest that has stopped is booted again. Without a machine, a
/// boot is a new connection of the front-end after a hang-up.
///
/// One thread judges; any thread may cancel the run or ask for its results.
final class GuestRun implements AutoCloseable {
  /// A front-end that has left so many sessions in one boot cannot take the offer.
  private static final int SESSIONS_MAX = 3;

  private static final int REMARKS_MAX = 20;

  private static final String TOO_MANY_BOOTS =
      "the run ended at its limit of " + BootPlan.BOOTS_MAX + " boots";

  private static final String NO_TRACE =
      "QEMU printed no trace: its -D diverts that, and builds without the trace back-end 'log', such as Fedora's and RHEL's, have none";

  final PhaseSchedule schedule = new PhaseSchedule();

  private final DriverJudge.Options options;
  private final @Nullable BootPlan plan;
  private final @Nullable JudgedMachine machine;
  private final List<Offer> offers;
  private final DeviceSocket socket;
  private final DriverResults results = new DriverResults(schedule);
  private final List<String> notes = new CopyOnWriteArrayList<>();
  private final List<String> refusals = new CopyOnWriteArrayList<>();

  /// The offers that the driver was judged with, and what it may have accepted of each.
  private final Map<Offer, Long> judged = new LinkedHashMap<>();

  /// The features that the device saw accepted with each offer.
  private final List<Long> negotiated = new ArrayList<>();

  private volatile JudgedBoot boot;
  private volatile boolean cancelled;

  /// Why the run has ended early; empty otherwise.
  private volatile String obstacle = "";

  /// The current boot is over. Its findings have been added to the results, or do not count.
  private volatile boolean retired;

  /// No further boot is possible.
  private boolean lost;

  /// Why the guest stopped last.
  private String stoppedAfter = "";

  private int boots = 1;

  /// Their first boots do not count towards the limit, which is for failures.
  private int generatedOffers;

  private long firstBootMillis;

  /// @param plan null if the guest gets one boot, whose steps the caller takes
  GuestRun(DriverJudge.Options options, @Nullable BootPlan plan) {
    this.options = options;
    this.plan = plan;
    machine = plan == null ? null : plan.machine();
    offers = Offer.all(options, plan == null ? 0 : plan.withdrawn());
    boot = newBoot(offers.getFirst(), 0);
    socket = new DeviceSocket(options.socket(), options.connect(), boot.link);
  }

  private JudgedBoot newBoot(Offer offer, int knownAddress) {
    JudgedBoot next = new JudgedBoot(options, offer, plan, schedule, this::note);
    if (plan != null && plan.findsAddress()) {
      next.link.host.findAddress(knownAddress);
    }
    return next;
  }

  /// Each boot may repeat a remark, and a guest can cause any number of them.
  private void note(String remark) {
    if (notes.size() < REMARKS_MAX && !notes.contains(remark)) {
      notes.add(remark);
    }
  }

  JudgedBoot boot() {
    return boot;
  }

  /// Follows the plan to its end.
  ///
  /// @throws StartException if the machine does not start
  void run(Consumer<String> told) {
    BootPlan whole = Objects.requireNonNull(plan, "this judge was made without a plan");
    if (machine != null) {
      machine.start(boot.offer.features());
    }
    long start = ProbeTraffic.millis();
    if (!reaches(whole.bootTime().toMillis())) {
      if (machine != null && machine.refusedToStart() && !boot.link.ran()) {
        retired = true;
        throw new StartException(String.valueOf(machine.end()));
      }
      if (machine != null && machine.end() != null && !boot.link.ran()) {
        // Nothing shows that the driver has run at all.
        boot.link.watch.forget(DriverRule.THE_GUEST_ANSWERS);
        obstacle = "the machine ended before the guest had started a queue";
        notes.add(obstacle + ": " + machine.end());
      }
      return;
    }
    firstBootMillis = ProbeTraffic.millis() - start;
    noteAccepted();
    judge(told);
    if (whole.hostile()) {
      misbehave(told);
    }
    for (Offer offer : offers) {
      if (obstacle.isEmpty() && !cancelled && isNew(offer)) {
        judgeFurther(offer, told);
      }
    }
    for (Offer offer : Offer.generated(offers, schedule.sessions.effort)) {
      if (obstacle.isEmpty() && !cancelled && !lost && isNew(offer)) {
        generatedOffers++;
        judgeFurther(offer, told);
      }
    }
    if (machine != null && machine.hasLargerQueues() && obstacle.isEmpty() && !cancelled) {
      judgeFurther(offers.getFirst().withLargestQueues(), told);
    }
    retire(true);
  }

  /// Waits for the guest's first answer.
  boolean reaches(long millis) {
    boolean reached = boot.reaches(millis, () -> false);
    obstacle = boot.ended;
    return reached;
  }

  /// Goes through the phases with the first offer.
  void judge(Consumer<String> told) {
    if (obstacle.isEmpty() && !finishPhases(told) && obstacle.isEmpty()) {
      obstacle = cancelled ? ProbeTraffic.CANCELLED : stoppedAfter;
    }
    schedule
        .remaining(boot.phases)
        .forEach(phase -> schedule.leaveUndecided(phase.rule(), obstacle));
  }

  /// Returns false if the guest has stopped, and cannot be booted again for the remaining phases.
  private boolean finishPhases(Consumer<String> told) {
    boot.judge(told);
    while (!boot.ended.isEmpty() && !boot.endedLast) {
      stoppedAfter = boot.ended;
      if (machine != null && !cancelled && schedule.remaining(boot.phases).isEmpty()) {
        return true;
      }
      if (!bootAgain(told)) {
        return false;
      }
      boot.judge(told);
    }
    return true;
  }

  /// Goes through the hostile cases.
  void misbehave(Consumer<String> told) {
    for (DeviceFault misdeed : DeviceFault.values()) {
      String skipped =
          schedule.selected.test(misdeed.shape()) ? obstacle : PhaseSchedule.NOT_SELECTED;
      if (skipped.isEmpty() && !lost) {
        boot.beginHostileCases();
        if (!boot.answers()) {
          stoppedAfter = boot.ended.isEmpty() ? "the guest had fallen silent before" : boot.ended;
          lost = !bootAgain(told);
          boot.beginHostileCases();
        }
      }
      if (skipped.isEmpty() && lost) {
        skipped = cancelled ? ProbeTraffic.CANCELLED : stoppedAfter;
      }
      results.add(
          misdeed,
          skipped.isEmpty()
              ? boot.commit(misdeed, told).in(boot.link.watch.negotiated())
              : misdeed.verdict(Outcome.LEFT_OUT, skipped));
    }
    boot.activity = "finished";
  }

  /// Boots with the same offer, and returns whether the guest answers.
  private boolean bootAgain(Consumer<String> told) {
    if (!start(
        boot.offer,
        "the guest has stopped, so the kit "
            + (machine == null ? "hangs up, and awaits a new connection" : "boots it again"),
        told)) {
      return false;
    }
    if (awaitGuest(false)) {
      return true;
    }
    if (machine != null && !cancelled) {
      obstacle = "the guest did not answer in boot " + boots;
      notes.add(obstacle);
    }
    // Nothing shows that a front-end which the user runs has booted the guest again.
    retire(machine != null);
    lost = true;
    return false;
  }

  /// Ends the current boot and begins another, unless there can be none.
  private boolean start(Offer offer, String announcement, Consumer<String> told) {
    if (plan == null || lost || cancelled) {
      return false;
    }
    retire(true);
    if (boots - generatedOffers >= BootPlan.BOOTS_MAX) {
      obstacle = TOO_MANY_BOOTS;
      notes.add(obstacle);
      return false;
    }
    boots++;
    told.accept(announcement);
    JudgedBoot next = newBoot(offer, boot.link.host.foundAddress());
    synchronized (this) {
      boot = next;
      retired = false;
    }
    if (cancelled) {
      next.traffic.cancel();
    }
    socket.attach(next.link);
    if (machine != null) {
      if (offer.largestQueues()) {
        machine.startWithLargestQueues(offer.features());
      } else {
        machine.start(offer.features());
      }
      machine.mark();
    }
    return true;
  }

  /// Waits for the guest in a later boot, and gives up early where it will not come.
  ///
  /// @param mayDecline the offer is new, so that the driver may never start its queues
  private boolean awaitGuest(boolean mayDecline) {
    JudgedLink link = boot.link;
    long start = ProbeTraffic.millis();
    long[] lastConnected = {start};
    long usual = 3 * firstBootMillis + boot.traffic.stallMillis;
    return boot.reaches(
        Objects.requireNonNull(plan).bootTime().toMillis(),
        () -> {
          long now = ProbeTraffic.millis();
          lastConnected[0] = link.session() == null ? lastConnected[0] : now;
          boolean absent =
              now - lastConnected[0] > 3 * boot.traffic.patienceMillis
                  || link.sessions.get() > SESSIONS_MAX
                  || (link.resumed() && now - start > boot.traffic.stallMillis);
          return (machine == null && absent)
              || (mayDecline && !link.running() && now - start > usual);
        });
  }

  private boolean isNew(Offer offer) {
    return judged.entrySet().stream()
        .noneMatch(each -> each.getKey().covers(offer, each.getValue()));
  }

  /// Notes what the driver has accepted, and returns whether no earlier offer led to the same.
  private synchronized boolean noteAccepted() {
    // QEMU does not tell which of its own features the driver has accepted.
    long hidden = machine != null && machine.isQemu() ? QemuCommand.OWN_FEATURES : 0;
    long accepted = (boot.link.card.features() | hidden) & boot.offer.features();
    negotiated.add(boot.link.card.features());
    boolean known = judged.containsValue(accepted);
    judged.put(boot.offer, accepted);
    return !known;
  }

  private void judgeFurther(Offer offer, Consumer<String> told) {
    String skipped = "the offer '" + offer.name() + "' was skipped: ";
    if (!start(offer, "next offer: " + offer.name(), told)) {
      if (obstacle.isEmpty() && !cancelled) {
        notes.add(skipped + "the front-end did not return");
      }
      return;
    }
    boolean reached = awaitGuest(true);
    String unfit = machine == null ? whyUnfit() : "";
    if (!unfit.isEmpty()) {
      notes.add(skipped + unfit);
      lost = boot.link.sessions.get() == 0;
      retire(false);
    } else if (reached) {
      schedule.nextOffer();
      skipKnownWrap();
      if (offer.largestQueues()) {
        boot.phases.stream().filter(phase -> !phase.fillsRings()).forEach(schedule::done);
      }
      if ((noteAccepted() || offer.largestQueues())
          && !finishPhases(told)
          && obstacle.isEmpty()
          && !cancelled) {
        notes.add(
            "the rest of the offer '"
                + offer.name()
                + "' was skipped: the front-end did not return");
      }
    } else if (!cancelled && hasDeclined()) {
      boot.link.watch.forget(DriverRule.THE_GUEST_ANSWERS);
      notes.add("the driver declined the offer '" + offer.name() + "'");
    }
  }

  /// The wrap takes most of a boot's time, and depends only on the features of the rings.
  private synchronized void skipKnownWrap() {
    long now = boot.link.card.features();
    long rings = Bits.PACKED | Bits.EVENT_IDX | Bits.IN_ORDER;
    if (negotiated.stream().anyMatch(earlier -> ((earlier ^ now) & rings) == 0)) {
      boot.phases.stream()
          .filter(phase -> phase.rule() == DriverRule.RING_INDICES_WRAP)
          .forEach(schedule::done);
    }
  }

  /// Returns why a front-end that the user runs has not taken the offer, or nothing if it has.
  private String whyUnfit() {
    JudgedLink link = boot.link;
    if (link.sessions.get() == 0) {
      return "the front-end did not return";
    }
    boolean oldFeatures = link.watch.of(DriverRule.ONLY_OFFERED_FEATURES_ARE_ACCEPTED).broken() > 0;
    return oldFeatures || link.resumed() || (link.sessions.get() > SESSIONS_MAX && !link.ran())
        ? "the front-end did not let its driver negotiate again"
        : "";
  }

  /// A driver declines cleanly if it leaves no queue running, and nothing crashes.
  private boolean hasDeclined() {
    JudgedLink link = boot.link;
    return link.watch.fatal() == null
        && (machine == null || machine.crash() == null)
        && !link.running()
        && !(link.ran() && link.session() == null);
  }

  /// Ends the current boot.
  ///
  /// @param counts whether its findings count
  private void retire(boolean counts) {
    if (retired) {
      return;
    }
    // QEMU stops the rings when it ends, and there are rules for that too.
    if (machine != null) {
      machine.stop();
    }
    boot.hearComplaints();
    boot.link.hangUp();
    synchronized (this) {
      retired = true;
      if (counts) {
        results.add(boot.link.watch);
        refusals.addAll(boot.link.watch.refusals());
      }
    }
    if (counts && machine != null && machine.isQemu()) {
      results.add(initialization(machine));
    }
  }

  /// Only the initialization after which the guest last answered is judged, and not the firmware's.
  private Watch initialization(JudgedMachine stopped) {
    Circumstances circumstances = boot.link.circumstances;
    circumstances.action = "the driver initialized the device, as QEMU's trace shows";
    Watch watch = new Watch(rule -> circumstances.of(rule.expectation(), false));
    watch.negotiate(boot.traffic.featuresAtReply, 0);
    List<JudgedMachine.Step> steps = stopped.initialization(boot.traffic.startsAtReply);
    InitializationRules.look(watch, steps, (boot.traffic.featuresAtReply & Bits.VERSION_1) == 0);
    if (steps.isEmpty() && boots == 1 && boot.traffic.prober.answers() > 0) {
      // The status that QEMU tells a back-end is its own, and shows nothing of the driver.
      InitializationRules.RULES.forEach(rule -> schedule.leaveUndecided(rule, NO_TRACE));
    }
    return watch;
  }

  void cancel() {
    cancelled = true;
    boot.traffic.cancel();
  }

  /// Returns what a reader should know about the run as a whole, a sentence each.
  List<String> notes() {
    return List.copyOf(notes);
  }

  synchronized List<String> refusals() {
    List<String> all = new ArrayList<>(refusals);
    all.addAll(retired ? List.of() : boot.link.watch.refusals());
    return all.stream().distinct().toList();
  }

  synchronized Findings findings() {
    String why = obstacle.isEmpty() && cancelled ? ProbeTraffic.CANCELLED : obstacle;
    boolean gone = !why.isEmpty() && !why.equals(ProbeTraffic.CANCELLED);
    List<Long> features = negotiated.isEmpty() ? List.of(boot.link.card.features()) : negotiated;
    return new Findings(
        results.verdicts(retired ? new Watch() : boot.link.watch, why, features), 0, gone);
  }

  @Override
  public void close() {
    socket.close();
  }
}
