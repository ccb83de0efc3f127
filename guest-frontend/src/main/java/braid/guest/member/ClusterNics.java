package braid.guest.member;

import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The cluster's NICs as a guest uses them: the lists of its devices, merged with what its own bond
/// does with each device. Immutable.
public final class ClusterNics {
  /// Before any list has come.
  public static final ClusterNics NONE = of(List.of());

  /// The largest speed that is believed: 10 Tbit/s. Sums of it fit an `int`.
  private static final int SPEED_MAX = 10_000_000;

  private static final String NO_NIC = "none";

  /// The list of one device.
  ///
  /// @param device the use of the device in the guest's own bond
  public record Source(NicList list, State device) {}

  /// One NIC.
  ///
  /// @param reason why it is in its state; may be empty
  public record Row(String name, State state, String reason, int speedMbps, int mtu) {}

  /// Other NICs carry the traffic.
  ///
  /// @param from the names of the NICs that were active, joined by `+`, or `none`
  /// @param to   the same for those that are active now
  public record Change(String from, String to, String reason) {}

  private final Map<String, Row> rows;

  private ClusterNics(Map<String, Row> rows) {
    this.rows = rows;
  }

  /// Merges lists. A NIC that several devices lead to is shown once, in its best state.
  public static ClusterNics of(List<Source> sources) {
    Map<String, Row> rows = new TreeMap<>();
    for (Source source : sources) {
      for (NicList.Nic nic : source.list.nics()) {
        rows.merge(
            nic.name(),
            row(source, nic),
            (one, other) -> one.state.compareTo(other.state) <= 0 ? one : other);
      }
    }
    return new ClusterNics(rows);
  }

  private static Row row(Source source, NicList.Nic nic) {
    // The guest checks a dedicated NIC itself, and knows sooner than the list does.
    boolean byDevice = source.list.dedicated() || source.device.compareTo(nic.state()) > 0;
    State state = byDevice ? source.device : nic.state();
    String reason = nic.cause().text();
    if (state == State.DOWN && nic.state() != State.DOWN && nic.cause() != Cause.SILENT) {
      reason = "its device is down";
    } else if (state != State.DOWN && nic.state() == State.DOWN) {
      reason = "";
    }
    int speed = state == State.DOWN ? 0 : Math.min(nic.speedMbps(), SPEED_MAX);
    return new Row(nic.name(), state, reason, speed, nic.mtu());
  }

  /// The speed of a device with this list in Mbit/s, 0 when it is not known.
  static int speedInUse(NicList list) {
    long sum =
        list.nics().stream()
            .filter(nic -> nic.state() == State.ACTIVE)
            .mapToLong(NicList.Nic::speedMbps)
            .sum();
    return (int) Math.min(sum, SPEED_MAX);
  }

  /// The NIC that a device with this list stands for, if it stands for one.
  static Optional<String> dedicatedName(NicList list) {
    return list.dedicated() && list.nics().size() == 1
        ? Optional.of(list.nics().getFirst().name())
        : Optional.empty();
  }

  /// All NICs, by name.
  public List<Row> all() {
    return List.copyOf(rows.values());
  }

  /// The step from `before` to this, if other NICs carry the traffic now. The loss of
  /// all lists is none: it says nothing about the traffic.
  public Optional<Change> changeFrom(ClusterNics before) {
    if (rows.isEmpty() || active().equals(before.active())) {
      return Optional.empty();
    }
    String reason =
        before.rows.values().stream()
            .filter(old -> old.state == State.ACTIVE)
            .map(old -> whyLeft(old.name))
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElse(before.rows.isEmpty() ? "first list" : "preferred");
    return Optional.of(new Change(before.active(), active(), reason));
  }

  private String whyLeft(String name) {
    Row now = rows.get(name);
    return now == null ? "removed" : now.state == State.ACTIVE ? "" : now.reason;
  }

  private String active() {
    String names =
        rows.values().stream()
            .filter(row -> row.state == State.ACTIVE)
            .map(Row::name)
            .collect(Collectors.joining("+"));
    return names.isEmpty() ? NO_NIC : names;
  }
}
