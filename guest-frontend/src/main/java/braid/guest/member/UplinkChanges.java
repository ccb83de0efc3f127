package braid.guest.member;

import braid.guest.member.ClusterNics.Row;
import braid.ssi.view.NicList.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tells when other NICs carry a guest's traffic, and why.
///
/// The guest's bond leaves a device as soon as that has no link, and the node's list with the
/// reason comes a moment later. Such a change is therefore held back until the list has come.
///
/// **Thread**: one at a time.
public final class UplinkChanges {
  /// How long a change waits for its reason. A node sends a list every 100 ms at most.
  private static final long PATIENCE_NANOS = 500_000_000;

  private static final String NO_NIC = "none";
  private static final String FIRST_LIST = "first list";
  private static final String PREFERRED = "preferred";

  /// Other NICs carry the traffic.
  ///
  /// @param from   the names of the NICs that were active, joined by `+`, or `none`
  /// @param to     the same for those that are active now
  /// @param reason why a NIC was left; `first list` or `preferred` if none has a fault
  /// @param cause  the same, but with the true cause in those two cases
  public record Change(String from, String to, String reason, String cause) {}

  /// The NICs before the change that is held back, or else the present ones.
  private ClusterNics reported = ClusterNics.NONE;

  private ClusterNics latest = ClusterNics.NONE;
  private long changedAt;
  private boolean hadUplink;

  /// Takes the present NICs, and returns the changes to report now. Call it after each change, and
  /// once a second. The loss of all lists is no change: it says nothing about the traffic.
  ///
  /// @param now nanoseconds of any monotonic clock
  public List<Change> follow(ClusterNics next, long now) {
    List<Change> changes = new ArrayList<>();
    if (!active(next).equals(active(latest))) {
      report(latest, next).ifPresent(changes::add);
      changedAt = now;
    }
    latest = next;
    boolean explained = !whyLeft(next, next).equals(ClusterNics.DEVICE_DOWN);
    if (explained || now - changedAt >= PATIENCE_NANOS) {
      report(next, next).ifPresent(changes::add);
    }
    return changes;
  }

  /// The change from the reported NICs to `after`.
  ///
  /// @param newest may know a reason that `after` does not
  private Optional<Change> report(ClusterNics after, ClusterNics newest) {
    List<String> from = active(reported);
    List<String> to = active(after);
    Optional<Change> change = Optional.empty();
    if (!after.all().isEmpty() && !to.equals(from)) {
      String fault = whyLeft(after, newest);
      String reason = reported.all().isEmpty() ? FIRST_LIST : PREFERRED;
      change =
          Optional.of(
              fault.isEmpty()
                  ? new Change(text(from), text(to), reason, causeWithoutFault(from, to))
                  : new Change(text(from), text(to), fault, fault));
    }
    hadUplink |= !to.isEmpty();
    reported = after;
    return change;
  }

  /// The fault of a NIC that was active and is not in `after`; empty if there is none.
  private String whyLeft(ClusterNics after, ClusterNics newest) {
    List<String> stay = active(after);
    for (String name : active(reported)) {
      String reason = after.find(name).map(Row::reason).orElse("removed");
      if (reason.equals(ClusterNics.DEVICE_DOWN)) {
        reason = newest.find(name).map(Row::reason).filter(it -> !it.isEmpty()).orElse(reason);
      }
      if (!stay.contains(name) && !reason.isEmpty() && !reason.equals(ClusterNics.NO_DEVICE)) {
        return reason;
      }
    }
    return "";
  }

  private String causeWithoutFault(List<String> from, List<String> to) {
    if (!hadUplink) {
      return "start";
    }
    if (reported.all().isEmpty()) {
      return "the node lists its NICs again";
    }
    if (from.isEmpty()) {
      return "a NIC works again";
    }
    if (to.isEmpty()) {
      return "its device changes to another NIC";
    }
    if (to.size() > 1) {
      return "pooling";
    }
    return from.size() > 1 && from.containsAll(to) ? "pooling has ended" : PREFERRED;
  }

  private static List<String> active(ClusterNics nics) {
    return nics.all().stream().filter(row -> row.state() == State.ACTIVE).map(Row::name).toList();
  }

  private static String text(List<String> names) {
    return names.isEmpty() ? NO_NIC : String.join("+", names);
  }
}
