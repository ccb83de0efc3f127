package braid.daemon.bond;

import braid.daemon.config.BondSpec;
import braid.daemon.config.MemberPattern;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses a bond's members: the NICs that match its patterns. Pure.
///
/// The map of other nodes only provides new members. A member in use stays as long as its session
/// lives, even if the map has lost it; and while the map is stale no member is removed.
public final class MemberSelection {
  /// A matching NIC.
  ///
  /// @param name   in the bond: `a0`, or `b/b0` for another node's
  /// @param remote the directory's record of another node's NIC; null for one of this node
  public record Match(String name, @Nullable NicRecord remote) {}

  private MemberSelection() {}

  /// The members that a bond should have now, each once: this node's NICs first.
  ///
  /// @param here   this node's name
  /// @param own    names of this node's NICs
  /// @param chosen NICs of other nodes, of those that [#open] accepts
  public static Map<String, Match> wanted(
      BondSpec bond, String here, List<String> own, NicMap map, List<NicRecord> chosen) {
    Map<String, Match> seats = new LinkedHashMap<>();
    for (String nic : own) {
      if (bond.members().stream().anyMatch(pattern -> pattern.fitsOwn(here, nic))) {
        seats.put(nic, new Match(nic, null));
      }
    }
    for (String name : bond.named()) {
      int slash = name.indexOf('/');
      map.find(name.substring(0, slash), name.substring(slash + 1))
          .filter(nic -> reachable(nic, here))
          .ifPresent(nic -> seats.put(name, new Match(name, nic)));
    }
    chosen.forEach(nic -> seats.put(nic.name(), new Match(nic.name(), nic)));
    return seats;
  }

  /// The NICs of other nodes that match a bond's patterns and that it does not name: it may use any
  /// of them.
  public static Predicate<NicRecord> open(BondSpec bond, String here) {
    List<MemberPattern> patterns = bond.members().stream().filter(MemberPattern::open).toList();
    Set<String> named = bond.named();
    return nic ->
        reachable(nic, here)
            && patterns.stream().anyMatch(each -> each.fits(nic.node(), nic.nic()))
            && (named.isEmpty() || !named.contains(nic.name()));
  }

  private static boolean reachable(NicRecord nic, String here) {
    return !nic.node().equals(here) && nic.fabricAddress() != null;
  }

  /// Whether a remote member that is no longer in the map may be removed.
  ///
  /// @param fits      the configuration still wants NICs of that name
  /// @param connected its session lives
  public static boolean mayGo(NicMap map, boolean fits, boolean connected) {
    return !fits || (!map.stale() && !connected);
  }
}
