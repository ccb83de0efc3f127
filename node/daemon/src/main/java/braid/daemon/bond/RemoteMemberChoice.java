package braid.daemon.bond;

import braid.daemon.config.BondSpec;
import braid.daemon.runtime.NodeThreads;
import braid.directory.NicChoice;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.port.Clock;
import braid.ssi.bond.MemberState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The NICs of other nodes that a bond uses without naming them: at most `remote-max`.
///
/// **Thread**: the control thread.
public final class RemoteMemberChoice {
  private final NodeThreads threads;
  private final String node;
  private final NicChoice choice;

  /// @param node this node's name
  /// @param bond the bond's name
  RemoteMemberChoice(NodeThreads threads, String node, String bond) {
    this.threads = threads;
    this.node = node;
    this.choice = new NicChoice(node + "/" + bond, Clock.SYSTEM);
  }

  /// Chooses again, and returns the NICs that the bond may use now.
  ///
  /// @param own the names of this node's NICs that it may use
  public MemberChanges.Candidates choose(BondUnit bond, List<String> own, NicMap map) {
    BondSpec spec = bond.spec();
    if (!spec.chooses()) {
      return new MemberChanges.Candidates(own, List.of(), Set.of());
    }
    Map<String, Boolean> used = used(bond, spec.named(), map);
    Set<String> admitted = bond.plan().admitted();
    Predicate<NicRecord> may =
        MemberSelection.open(spec, node).and(nic -> admitted.contains(nic.name()));
    used.replaceAll((name, fit) -> fit && !bond.plan().refuses(name));
    // The choice keeps all members while the map is stale, which is right only for missing ones.
    Set<String> dropped = new HashSet<>(used.keySet());
    dropped.removeIf(name -> !bond.plan().excludes(name));
    used.keySet().removeAll(dropped);
    NicChoice.Change change = choice.next(map, may, used, spec.remoteMax());
    dropped.addAll(change.dropped());
    List<NicRecord> chosen = new ArrayList<>(change.taken());
    for (MemberUnit member : bond.members()) {
      if (member instanceof RemoteMember remote
          && used.containsKey(remote.name())
          && !dropped.contains(remote.name())) {
        Optional<NicRecord> listed = map.find(remote.nic().node(), remote.nic().nic());
        listed.filter(nic -> nic.fabricAddress() != null).ifPresent(chosen::add);
      }
    }
    return new MemberChanges.Candidates(own, chosen, dropped);
  }

  /// The chosen members, and whether each can carry traffic.
  private Map<String, Boolean> used(BondUnit bond, Set<String> named, NicMap map) {
    Map<String, Boolean> used = new LinkedHashMap<>();
    threads.run(() ->
        bond.bond()
            .members()
            .forEach(member -> {
              if (bond.member(member.name()) instanceof RemoteMember remote
                  && !named.contains(member.name())) {
                MemberState state = member.state();
                // A process that takes over lends before it is in the directory.
                boolean early = member.active() && map.of(remote.nic().node()).isEmpty();
                used.put(
                    member.name(),
                    early || state == MemberState.UP || state == MemberState.HOLDING);
              }
            }));
    return used;
  }
}
