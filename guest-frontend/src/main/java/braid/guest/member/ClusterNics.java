package braid.guest.member;

import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The cluster's NICs as a guest uses them: the lists of its devices, merged with what its own bond
/// does with each device. Immutable.
public final class ClusterNics {
  /// Before any list has come.
  public static final ClusterNics NONE = of(List.of());

  /// The largest speed that is believed: 10 Tbit/s. Sums of it fit an `int`.
  private static final int SPEED_MAX = 10_000_000;

  /// The reason of a NIC whose device has no link, while its node names no cause.
  static final String DEVICE_DOWN = "its device is down";

  /// The reason of a working NIC for which a per-NIC guest has no device.
  static final String NO_DEVICE = "no device";

  /// The list of one device.
  ///
  /// @param device the use of the device in the guest's own bond
  public record Source(NicList list, State device) {}

  /// One NIC.
  ///
  /// @param reason why it is in its state; may be empty
  public record Row(String name, State state, String reason, int speedMbps, int mtu) {
    /// Whether it works, and the guest has no device for it.
    public boolean withoutDevice() {
      return reason.equals(NO_DEVICE);
    }

    /// Whether it is down because an operator has removed it or stopped its node.
    public boolean retired() {
      return reason.equals(Cause.REMOVED.text()) || reason.equals(Cause.STOPPED.text());
    }
  }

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
    for (Source source : sources) {
      source.list.withoutDevice().forEach(nic -> rows.putIfAbsent(nic.name(), withoutDevice(nic)));
    }
    return new ClusterNics(rows);
  }

  /// Such a NIC stands by, because the node leads a device there when no other NIC is left.
  private static Row withoutDevice(NicList.Nic nic) {
    return nic.state() == State.DOWN
        ? new Row(nic.name(), State.DOWN, nic.cause().text(), 0, nic.mtu())
        : new Row(
            nic.name(), State.STANDBY, NO_DEVICE, Math.min(nic.speedMbps(), SPEED_MAX), nic.mtu());
  }

  private static Row row(Source source, NicList.Nic nic) {
    // The guest checks a dedicated NIC itself, and knows sooner than the list does.
    boolean byDevice = source.list.dedicated() || source.device.compareTo(nic.state()) > 0;
    State state = byDevice ? source.device : nic.state();
    String reason = nic.cause().text();
    boolean explained = nic.state() == State.DOWN ? !reason.isEmpty() : nic.cause() == Cause.SILENT;
    if (state == State.DOWN && !explained) {
      reason = DEVICE_DOWN;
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

  /// The NIC of this name.
  public Optional<Row> find(String name) {
    return Optional.ofNullable(rows.get(name));
  }
}
