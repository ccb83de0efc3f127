package braid.daemon.frontend;

import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.ssi.view.NicList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the interface that a transparent front-end serves, and gives it the alternative name
/// `ssi0`. That is the one to which an added device belongs, or else one on which a node lists its
/// NICs.
///
/// **Thread**: the control thread. **Errors**: [braid.kernel.LinuxException].
final class KernelNicChoice implements AutoCloseable {
  static final String ALTNAME = "ssi0";

  /// By the index of the interface.
  private final Map<Integer, KernelNicQuery> queries = new HashMap<>();

  private Optional<Link> chosen = Optional.empty();

  /// Chooses again, and keeps the present choice among equals.
  ///
  /// @param links all interfaces
  /// @param nics those that may be chosen
  /// @param tags of the added devices
  void follow(Netlink netlink, List<Link> links, List<Link> nics, List<Integer> tags) {
    int before = index();
    List<Link> ordered =
        Stream.concat(nics.stream().filter(nic -> nic.index() == before), nics.stream()).toList();
    Optional<Link> paired = ordered.stream().filter(nic -> tags.contains(nic.index())).findFirst();
    query(paired.map(List::of).orElse(nics).stream().filter(Link::carrier).toList(), links);
    chosen =
        paired.or(() ->
            ordered.stream()
                .filter(nic -> nic.index() == before || listOf(nic).isPresent())
                .findFirst());
    chosen
        .filter(nic -> !nic.altnames().contains(ALTNAME))
        .ifPresent(nic -> name(netlink, nic, links, nics));
  }

  private void query(List<Link> nics, List<Link> links) {
    for (int index : List.copyOf(queries.keySet())) {
      if (nics.stream().noneMatch(nic -> nic.index() == index)) {
        Objects.requireNonNull(queries.remove(index)).close();
      }
    }
    for (Link nic : nics) {
      Link upper =
          links.stream().filter(link -> link.index() == nic.master()).findFirst().orElse(nic);
      queries
          .computeIfAbsent(nic.index(), _ -> new KernelNicQuery())
          .follow(nic, upper, Clock.SYSTEM.nanos());
    }
  }

  /// The name moves from an earlier choice, but is not taken from any other interface.
  private static void name(Netlink netlink, Link nic, List<Link> links, List<Link> nics) {
    for (Link other : links) {
      if (other.altnames().contains(ALTNAME) && nics.contains(other)) {
        netlink.removeName(other.index(), ALTNAME);
      } else if (other.altnames().contains(ALTNAME) || other.name().equals(ALTNAME)) {
        return;
      }
    }
    netlink.addName(nic.index(), ALTNAME);
  }

  Optional<Link> link() {
    return chosen;
  }

  /// The index of the chosen interface, 0 for none.
  int index() {
    return chosen.map(Link::index).orElse(0);
  }

  /// The NICs behind the chosen interface.
  Optional<NicList> list() {
    return chosen.flatMap(this::listOf);
  }

  private Optional<NicList> listOf(Link nic) {
    return Optional.ofNullable(queries.get(nic.index())).flatMap(KernelNicQuery::list);
  }

  @Override
  public void close() {
    query(List.of(), List.of());
  }
}
