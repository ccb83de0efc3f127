package braid.daemon.bond;

import braid.daemon.config.BondSpec;
import braid.daemon.config.MacAddresses;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.fabric.RemoteNic;
import braid.ssi.bond.MemberConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes which members a bond must add and remove. This is a pure function; the caller gathers
/// the facts and applies the result.
public final class MemberChanges {
  /// One step, to be applied in the order of the list.
  public sealed interface Change {}

  /// Adds a member.
  ///
  /// @param remote the directory's record of another node's NIC; null for a NIC of this node
  public record Add(MemberConfig config, @Nullable NicRecord remote) implements Change {}

  /// Removes the member of this name.
  public record Remove(String name) implements Change {}

  /// A local or remote member that the bond has now. A bridge's uplink and a guest's devices are
  /// not chosen here, and are not listed.
  ///
  /// @param remote    the NIC that its session leads to; null for a NIC of this node
  /// @param connected whether that session is established
  public record Present(MemberConfig config, @Nullable RemoteNic remote, boolean connected) {}

  /// The NICs that a bond may use now.
  ///
  /// @param own     the names of this node's NICs
  /// @param chosen  the other nodes' NICs that the bond uses without naming them
  /// @param dropped the names of members that were chosen before, and are not any more
  public record Candidates(List<String> own, List<NicRecord> chosen, Set<String> dropped) {}

  private MemberChanges() {}

  /// Returns the steps that lead from the present members to the wanted ones. New members come
  /// before the removal of unwanted ones, so that they can take over those members' frames.
  ///
  /// @param here this node's name
  public static List<Change> compute(
      BondSpec bond, String here, NicMap map, Candidates candidates, List<Present> present) {
    Map<String, MemberSelection.Match> wanted =
        MemberSelection.wanted(bond, here, candidates.own(), map, candidates.chosen());
    List<Change> changes = new ArrayList<>();
    for (MemberSelection.Match seat : wanted.values()) {
      Add add = new Add(configOf(bond, here, seat), seat.remote());
      Present member =
          present.stream()
              .filter(each -> each.config().name().equals(seat.name()))
              .findFirst()
              .orElse(null);
      if (member == null) {
        changes.add(add);
      } else if (outdated(member, add)) {
        changes.add(new Remove(seat.name()));
        changes.add(add);
      }
    }
    for (Present member : present) {
      String name = member.config().name();
      if (!wanted.containsKey(name)
          && (candidates.dropped().contains(name) || removable(bond, map, member))) {
        changes.add(new Remove(name));
      }
    }
    return changes;
  }

  private static MemberConfig configOf(BondSpec bond, String here, MemberSelection.Match seat) {
    boolean remote = seat.remote() != null;
    long mac = MacAddresses.of(here + " " + bond.name() + " " + seat.name());
    return new MemberConfig(seat.name(), mac, bond.priority(seat.name()), remote ? 1 : 0, remote);
  }

  /// Whether the member's rank has changed, or its session is lost and its node has moved.
  private static boolean outdated(Present member, Add wanted) {
    if (!member.config().equals(wanted.config())) {
      return true;
    }
    NicRecord listed = wanted.remote();
    RemoteNic used = member.remote();
    return used != null
        && !member.connected()
        && listed != null
        && listed.fabricAddress() != null
        && !listed.fabricAddress().socketAddress().equals(used.address());
  }

  private static boolean removable(BondSpec bond, NicMap map, Present member) {
    RemoteNic nic = member.remote();
    if (nic == null) {
      return true;
    }
    boolean fits = bond.members().stream().anyMatch(each -> each.fits(nic.node(), nic.nic()));
    return MemberSelection.mayGo(map, fits, member.connected());
  }
}
