package braid.tck.device;

import braid.tck.choice.Effort;
import braid.tck.program.BootPlan;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
/// One thread calls [#select], [#reaches], [#judge] and [#misbehave], in this order, which judges
/// one boot with one offer. Any thread may call the other methods at any time.
public final class DriverJudge implements AutoCloseable {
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

  private final GuestRun run;

  /// Waits for the driver from now on.
  public DriverJudge(Options options) {
    run = new GuestRun(options, null);
  }

  /// Waits for a guest that [#run] then manages. It serves `braid conformance driver`.
  @SuppressWarnings("exports") // Only Braid's own modules have a plan.
  public DriverJudge(Options options, BootPlan plan) {
    run = new GuestRun(options, plan);
  }

  /// Every test that [#findings] names, in the same order. The names are unique and stable.
  public static List<Case> cases() {
    return Stream.concat(
            Stream.of(DriverRule.values()).map(DriverRule::shape),
            Stream.of(DeviceFault.values()).map(DeviceFault::shape))
        .toList();
  }

  /// Returns the test of one generated session, if this is the name of such a failure.
  public static Optional<Case> session(String name) {
    return SessionResults.plan(name).map(SessionResults::test);
  }

  /// Whether a test is about what the VMM does, and not the guest's driver.
  public static boolean concernsFrontEnd(Case test) {
    return Stream.of(DriverRule.values())
        .anyMatch(rule -> rule.concernsFrontEnd() && rule.sentence().equals(test.name()));
  }

  /// Whether a test causes no traffic of its own, and only watches that of the others.
  public static boolean onlyWatches(Case test) {
    return Stream.of(DriverRule.values())
        .anyMatch(rule -> !rule.hasPhase() && rule.sentence().equals(test.name()));
  }

  /// Leaves out the phases that serve only other tests than these. [#findings] still reports what
  /// was seen of the others.
  public void select(Predicate<Case> tests) {
    run.schedule.selected = tests;
  }

  /// Sets how many offers and sessions are generated. Each boot takes the extra time.
  ///
  /// @param tests those of them that are from [#session] also run
  public void generate(Effort effort, List<Case> tests) {
    SessionResults sessions = run.schedule.sessions;
    sessions.effort = effort;
    tests.forEach(test -> SessionResults.plan(test.name()).ifPresent(sessions::request));
  }

  /// One short line about what happens now.
  public String progress() {
    JudgedBoot boot = run.boot();
    int answers = boot.traffic.prober.answers();
    return answers == 0 ? boot.activity : boot.activity + ", " + answers + " replies so far";
  }

  /// Reports that the guest's machine has ended. Waits return at once, and the test in progress
  /// fails with this reason.
  public void abort(String reason) {
    run.boot().traffic.abort(reason);
  }

  /// Ends the run without a failure. Waits return at once, and the remaining tests are left out.
  public void cancel() {
    run.cancel();
  }

  /// Waits until the guest answers.
  ///
  /// @param millis how long: a virtual machine may have to start
  /// @return false when it does not, which is a failure unless the run was cancelled or a later
  ///     call succeeds
  public boolean reaches(long millis) {
    return run.reaches(millis);
  }

  /// Goes through all phases. The guest has to be reached before.
  ///
  /// @param told gets a line for each
  public void judge(Consumer<String> told) {
    run.judge(told);
  }

  /// Is a broken device, after all that is to be judged. The driver may give it up; then the
  /// machine has to be started again for the rest.
  ///
  /// @param told gets a line for each
  public void misbehave(Consumer<String> told) {
    run.boot().beginHostileCases();
    run.misbehave(told);
  }

  /// Takes the guest through all boots and offers of the plan that this judge was made with, in
  /// place of [#reaches], [#judge] and [#misbehave].
  ///
  /// @param told gets a line for each step
  /// @return what a reader should know about the run as a whole, a sentence each
  public List<String> run(Consumer<String> told) {
    run.run(told);
    return run.notes();
  }

  /// Why the device refused requests or ended sessions; empty when all went well.
  public List<String> refusals() {
    return run.refusals();
  }

  /// What was seen so far, a verdict for each of [#cases], and then for each [#session] that has
  /// failed or was asked for.
  public Findings findings() {
    return run.findings();
  }

  @Override
  public void close() {
    run.close();
  }
}
