package braid.daemon.diagnosis;

import braid.control.NodeView;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.path.NodePaths;
import braid.daemon.host.path.SingleFailures;
import braid.daemon.nic.uplink.NicUnit;
import braid.ssi.MemberState;
import braid.ssi.MemberStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// The paths of a bond's members as operators see them. **Thread**: the worker.
final class BondPaths {
  private BondPaths() {}

  /// What the members that could carry traffic now depend on.
  static SingleFailures singleFailures(BondUnit bond, Collection<NicUnit> nics, HostNetwork host) {
    SingleFailures failures = new SingleFailures(host);
    for (MemberStatus member : bond.bond().members()) {
      if (member.state() != MemberState.UP && member.state() != MemberState.HOLDING) {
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
