package braid.control;

import java.time.Duration;
import java.util.List;

/// The result of a failover on purpose, of one bridge or bond.
///
/// @param target the host that was asked by ARP
/// @param passed there is a standby member, and all steps succeeded
/// @param steps  one for each standby member, then the return
/// @param untested the running guests whose traffic the drill does not move
public record DrillReport(
    String name, String target, boolean passed, List<Step> steps, List<Untested> untested) {
  /// How long a request for drills may take.
  public static final Duration PATIENCE = Duration.ofMinutes(10);

  /// Copies the lists.
  public DrillReport {
    steps = List.copyOf(steps);
    untested = List.copyOf(untested);
  }

  /// A report that names no untested guest.
  public DrillReport(String name, String target, boolean passed, List<Step> steps) {
    this(name, target, passed, steps, List.of());
  }

  /// A guest about which the result says nothing.
  ///
  /// @param reason why, and how to test it if there is a way
  public record Untested(String guest, String reason) {}

  /// One change of the active member, or the check of a member that gets no traffic.
  ///
  /// @param pauseMicros from the order to change until the target's answer; 0 after a failure
  /// @param failure     empty when that member works
  /// @param checkOnly   the member was checked without a change, so there is no pause
  public record Step(String member, long pauseMicros, String failure, boolean checkOnly) {
    /// A change, or a member that was not tried.
    public Step(String member, long pauseMicros, String failure) {
      this(member, pauseMicros, failure, false);
    }

    /// The check of a member that gets no traffic.
    public static Step checked(String member, String failure) {
      return new Step(member, 0, failure, true);
    }
  }
}
