package braid.tck.device;

import braid.tck.clause.Catalogue;
import braid.tck.report.Coverage;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import braid.tck.wire.FeatureCoverage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps count of how a driver and its front-end keep to the rules. Any thread.
public final class Watch {
  /// What was seen of a rule.
  ///
  /// @param kept     times
  /// @param broken   times
  /// @param evidence of the first time that it was broken, otherwise empty
  /// @param coverage the sessions in which it was broken, or else those in which it was kept
  public record Seen(long kept, long broken, String evidence, Coverage coverage) {}

  private static final Seen NEVER = new Seen(0, 0, "", Coverage.NONE);

  private static final int REFUSALS_MAX = 10;

  private boolean blind;
  private boolean refusedWhileBlind;
  private final List<String> refusals = new ArrayList<>();
  private final Map<DriverRule, Seen> seen = new EnumMap<>(DriverRule.class);
  private final Map<DriverRule, Verdict> leftOut = new EnumMap<>(DriverRule.class);
  private final Function<DriverRule, String> circumstances;
  private volatile @Nullable DriverRule fatal;
  private volatile Coverage negotiated = Coverage.NONE;

  /// Nothing seen yet.
  public Watch() {
    this(_ -> "");
  }

  /// @param circumstances gives the text that follows a rule's evidence, and must take no lock that
  ///                      is held while a rule is noted
  Watch(Function<DriverRule, String> circumstances) {
    this.circumstances = circumstances;
  }

  /// Notes something.
  ///
  /// @param evidence what was expected and what came, asked for when it is broken the first time
  public synchronized void see(DriverRule rule, boolean kept, Supplier<String> evidence) {
    if (blind) {
      return;
    }
    Seen before = seen.getOrDefault(rule, NEVER);
    Seen now;
    if (before.broken > 0) {
      now =
          kept
              ? new Seen(before.kept + 1, before.broken, before.evidence, before.coverage)
              : new Seen(
                  before.kept,
                  before.broken + 1,
                  before.evidence,
                  before.coverage.plus(negotiated));
    } else {
      now =
          kept
              ? new Seen(before.kept + 1, 0, "", before.coverage.plus(negotiated))
              : new Seen(before.kept, 1, evidence.get() + circumstances.apply(rule), negotiated);
    }
    seen.put(rule, now);
  }

  /// What is seen from now on holds for these features and protocol features.
  void negotiate(long features, long protocol) {
    negotiated =
        FeatureCoverage.ofFeatures(features, protocol).plus(FeatureCoverage.ofRings(features));
  }

  /// Returns what was negotiated last.
  Coverage negotiated() {
    return negotiated;
  }

  /// Notes something without which the device cannot go on.
  ///
  /// @throws Breach when it is broken
  synchronized void must(DriverRule rule, boolean kept, Supplier<String> evidence) {
    see(rule, kept, evidence);
    if (!kept) {
      if (!blind && fatal == null) {
        fatal = rule;
      }
      throw new Breach(rule.sentence() + ": " + evidence.get());
    }
  }

  /// The first rule whose violation kept the device from going on, or null.
  @Nullable DriverRule fatal() {
    return fatal;
  }

  /// The rule cannot count as kept in this run. A violation still counts.
  synchronized void leaveOut(DriverRule rule, String reason) {
    leftOut.putIfAbsent(rule, Verdict.skipped(rule.shape(), reason).in(negotiated));
  }

  /// What was seen of the rule so far is the effect of another fault.
  synchronized void excuse(DriverRule rule, String reason) {
    if (!blind && seen.remove(rule) != null) {
      leaveOut(rule, reason);
    }
  }

  synchronized void forget(DriverRule rule) {
    seen.remove(rule);
    leftOut.remove(rule);
  }

  /// The rules that were broken so far.
  synchronized Set<DriverRule> broken() {
    Set<DriverRule> rules = EnumSet.allOf(DriverRule.class);
    rules.removeIf(rule -> of(rule).broken == 0);
    return rules;
  }

  /// The verdict so far.
  ///
  /// @param unseen the reason to give if nothing is known about the rule
  synchronized Verdict verdict(DriverRule rule, String unseen) {
    Seen now = of(rule);
    if (now.broken > 0) {
      String count = now.broken == 1 ? "" : now.broken + " times, the first: ";
      return new Verdict(rule.shape(), Outcome.WRONG, false, count + now.evidence, now.coverage);
    }
    String untestable = Catalogue.all().find(rule.clauses().getFirst()).getFirst().unseen();
    Verdict skipped = leftOut.get(rule);
    if (skipped != null) {
      return skipped;
    }
    return now.kept > 0 && untestable.isEmpty()
        ? new Verdict(rule.shape(), Outcome.KEPT, true, "", now.coverage)
        : Verdict.skipped(rule.shape(), untestable.isEmpty() ? unseen : untestable);
  }

  /// From now on the device breaks rules itself, so what the driver does counts no more.
  synchronized void close() {
    blind = true;
  }

  /// Since [#close], the device has found a ring or a request that it could not serve.
  synchronized boolean refusedSinceClose() {
    return refusedWhileBlind;
  }

  /// Notes why the device refused a request or ended a session.
  synchronized void refused(Throwable why) {
    refusedWhileBlind |= blind && why instanceof Breach;
    if (!blind && refusals.size() < REFUSALS_MAX) {
      refusals.add(String.valueOf(why.getMessage()));
    }
  }

  /// Why the device refused requests or ended sessions, the first times.
  public synchronized List<String> refusals() {
    return List.copyOf(refusals);
  }

  /// What was seen of a rule so far.
  public synchronized Seen of(DriverRule rule) {
    return seen.getOrDefault(rule, NEVER);
  }
}
