package braid.daemon.wiring.view;

import braid.directory.NicRecord;
import braid.ssi.bond.MemberStatus;
import braid.ssi.plan.BondPlan;
import braid.ssi.plan.PlanFinding;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.State;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes a member of a bond as an entry of a guest's list. Pure.
final class MemberEntries {
  private MemberEntries() {}

  /// @param name      `NODE/NIC`
  /// @param reachable the NIC is this node's, or the session to its node lives
  /// @param record    what its node publishes of it; null when that is not known
  static NicList.Nic of(
      String name, MemberStatus member, boolean reachable, @Nullable NicRecord record) {
    Cause cause = cause(member, reachable, record);
    boolean usable =
        switch (member.fitness()) {
          case UP, HOLDING, LAST, DRAINING -> true;
          case DOUBTFUL, DRAINING_DOUBTFUL, SILENT, DEAD -> false;
        };
    State state = member.inUse() ? State.ACTIVE : usable ? State.STANDBY : State.DOWN;
    return new NicList.Nic(
        name, state, cause, state == State.DOWN ? 0 : member.link().speedMbps(), mtu(record));
  }

  /// The entry of a NIC that does not work for a guest.
  static NicList.Nic down(NicList.Nic nic, Cause cause) {
    return new NicList.Nic(nic.name(), State.DOWN, cause, 0, nic.mtu());
  }

  /// Marks an entry in use if its bond reaches no LAN. A bond stays on its member when it has no
  /// better one, so the member's own state does not show that.
  static NicList.Nic judged(NicList.Nic nic, BondPlan plan) {
    boolean unreachable =
        plan.findings().stream().anyMatch(it -> it.kind() == PlanFinding.Kind.LAN_UNREACHABLE);
    return unreachable && nic.state() == State.ACTIVE && nic.cause() == Cause.NONE
        ? new NicList.Nic(nic.name(), nic.state(), Cause.SILENT, nic.speedMbps(), nic.mtu())
        : nic;
  }

  /// The entry of a device that stands for one NIC. The bond of that NIC alone does not rank it,
  /// so it knows only some of the reasons for which the device has no link.
  ///
  /// @param own    the entry in that bond
  /// @param ranked the entry in the configured bond
  /// @param link   the device has a link
  static NicList.Nic ofDevice(NicList.Nic own, NicList.Nic ranked, boolean link) {
    boolean explains = ranked.cause() != Cause.NONE && ranked.cause() != Cause.RECOVERING;
    return link ? own : down(own, explains ? ranked.cause() : own.cause());
  }

  /// Returns a bond's entries by name, with those of dead hosts. The bond drops such members, but a
  /// guest should see why it has fewer NICs.
  ///
  /// @param before the last result for this bond
  /// @param lost   whether the node with this name has died
  static List<NicList.Nic> withLost(
      List<NicList.Nic> members, List<NicList.Nic> before, Predicate<String> lost) {
    Set<String> names = members.stream().map(NicList.Nic::name).collect(Collectors.toSet());
    Stream<NicList.Nic> dead =
        before.stream()
            .map(NicList.Nic::name)
            .filter(name -> !names.contains(name))
            .filter(name -> lost.test(name.substring(0, name.indexOf('/'))))
            .map(name -> new NicList.Nic(name, State.DOWN, Cause.HOST_UNREACHABLE, 0, 0));
    return Stream.concat(members.stream(), dead)
        .limit(NicList.NICS_MAX)
        .sorted(Comparator.comparing(NicList.Nic::name))
        .toList();
  }

  private static Cause cause(MemberStatus member, boolean reachable, @Nullable NicRecord record) {
    return switch (member.fitness()) {
      case UP -> Cause.NONE;
      case HOLDING -> member.inUse() ? Cause.NONE : Cause.RECOVERING;
      case LAST -> Cause.LIMITED;
      case DRAINING -> Cause.DRAINED;
      case DOUBTFUL, DRAINING_DOUBTFUL -> Cause.SILENT;
      case SILENT -> Cause.HOST_UNREACHABLE;
      case DEAD -> {
        if (!reachable) {
          yield Cause.HOST_UNREACHABLE;
        }
        yield record != null && record.lan().withheld() ? Cause.DRAINED : Cause.NO_CARRIER;
      }
    };
  }

  /// The MTU that beacons have found, or else the configured one; 0 when neither is known.
  static int mtu(@Nullable NicRecord record) {
    if (record == null) {
      return 0;
    }
    return record.lan().mtu() > 0 ? record.lan().mtu() : record.mtu();
  }
}
