package braid.daemon.diagnosis;

import braid.control.NodeView;
import braid.control.NodeView.SingleFailure;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.config.PerNicSpec;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.path.NodePaths;
import braid.daemon.host.path.SingleFailures;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.wiring.Wiring;
import braid.daemon.wiring.pernic.PerNicState;
import braid.ssi.bond.Fitness;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.MemberStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// The paths of a bond's members as operators see them. **Thread**: the worker.
final class BondPaths {
  private BondPaths() {}

  /// @param failures that would each cut some guest of a bond off
  /// @param none     it is known that no single failure would
  record Risks(List<SingleFailure> failures, boolean none) {}

  /// The risks of a bond's guests. A member that is used last may not carry all their traffic, so
  /// nothing is promised that depends on it.
  ///
  /// @param node this node's name
  static Risks risks(BondUnit bond, Wiring wiring, String node, HostNetwork host) {
    List<SingleFailure> found =
        new ArrayList<>(singleFailures(bond, _ -> true, wiring.nics(), host).found());
    Predicate<MemberStatus> whole = member -> member.fitness() != Fitness.LAST;
    boolean none = singleFailures(bond, whole, wiring.nics(), host).none();
    for (PerNicState guest : wiring.perNic().states()) {
      if (!guest.running() || !guest.bond().equals(bond.spec().name())) {
        continue;
      }
      none &= guest.failsOver();
      if (!guest.usedLast().isEmpty()) {
        Predicate<MemberStatus> carries =
            member -> !guest.usedLast().containsKey(PerNicSpec.clusterName(node, member.name()));
        SingleFailures its = singleFailures(bond, carries, wiring.nics(), host);
        none &= its.none();
        for (SingleFailure failure : its.found()) {
          if (found.stream().noneMatch(known -> known.name().equals(failure.name()))) {
            String text = "for the VLANs of guest " + guest.guest() + ", " + failure.text();
            found.add(new SingleFailure(failure.kind(), failure.name(), text));
          }
        }
      }
    }
    return new Risks(found, none);
  }

  /// What the members that could carry traffic now depend on.
  private static SingleFailures singleFailures(
      BondUnit bond, Predicate<MemberStatus> counts, Collection<NicUnit> nics, HostNetwork host) {
    SingleFailures failures = new SingleFailures(host);
    for (MemberStatus member : bond.bond().members()) {
      boolean usable = member.state() == MemberState.UP || member.state() == MemberState.HOLDING;
      if (!usable || !counts.test(member)) {
        continue;
      }
      if (bond.member(member.name()) instanceof RemoteMember remote) {
        failures.remote(remote.nic().node(), remote.paths());
      } else {
        nics.stream()
            .filter(nic -> nic.spec().name().equals(member.name()))
            .forEach(nic -> failures.local(nic.spec().watched()));
      }
    }
    return failures;
  }

  /// By member, and each member's best first.
  static List<NodeView.Path> of(BondUnit bond) {
    return bond.members().stream()
        .filter(RemoteMember.class::isInstance)
        .map(RemoteMember.class::cast)
        .sorted(Comparator.comparing(RemoteMember::name))
        .flatMap(member -> member.paths().stream().map(path -> NodePaths.view(member.name(), path)))
        .toList();
  }
}
