package braid.directory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes one map of the nodes' publications and of the membership: a pure state machine, one
/// thread, without a clock.
///
/// Publications may come late, twice, in any order, and before the membership that explains them:
/// the newest (incarnation, sequence) of a node wins, and only the membership decides what is
/// shown. A missing node is forgotten while the map is current. While the map is stale its last
/// publication stays, because then this node may be the one that is cut off.
public final class NicTable {
  /// Most NICs of one node.
  public static final int NICS_MAX = 256;

  /// Most nodes whose NICs are kept.
  public static final int NODES_MAX = 4096;

  private int expected;
  private final Map<String, Publication> publications = new HashMap<>();

  /// The nodes that have published, sorted; null after one came or went.
  private @Nullable List<String> order;

  private Set<String> seen = Set.of();
  private List<String> members = List.of();
  private List<Ownership> owners = List.of();
  private @Nullable Staleness staleness;
  private NicMap map = NicMap.EMPTY;
  private boolean changed;

  /// An empty table.
  ///
  /// @param expected how many nodes there should be, 0 when unknown
  public NicTable(int expected) {
    this.expected = expected;
  }

  /// A publication of a node.
  ///
  /// @param node        its name
  /// @param incarnation larger in each life of the node
  /// @param sequence    larger with each publication of one life
  /// @param nics        all NICs of this node, checked
  /// @return whether it was used; false: older than the known one, or one node too many
  public boolean publish(String node, long incarnation, long sequence, Collection<NicRecord> nics) {
    return publish(new Publication(node, incarnation, sequence, List.copyOf(nics)));
  }

  boolean publish(Publication publication) {
    Publication known = publications.get(publication.node());
    if (known == null ? publications.size() >= NODES_MAX : !newer(publication, known)) {
      return false;
    }
    publications.put(publication.node(), publication);
    order = known == null ? null : order;
    List<NicRecord> before = known == null ? List.of() : known.nics();
    changed |= shown(publication.node()) && !before.equals(publication.nics());
    return true;
  }

  /// A node's NICs have changed.
  ///
  /// @return false when the publication before is not known: the node is to be asked for all NICs
  /// @throws IllegalArgumentException when the node would have more than it can have
  boolean change(NicDelta delta) {
    Publication known = publications.get(delta.node());
    if (known == null || known.incarnation() < delta.incarnation()) {
      return false;
    }
    if (known.incarnation() > delta.incarnation() || known.sequence() >= delta.sequence()) {
      return true; // it comes late
    }
    return known.sequence() == delta.sequence() - 1 && publish(delta.on(known));
  }

  /// The nodes that are seen and have published nothing.
  List<String> silent() {
    return seen.stream().filter(node -> !publications.containsKey(node)).toList();
  }

  private boolean shown(String node) {
    return staleness != null || seen.contains(node);
  }

  /// A node was restarted: forgets its old publication, and accepts the next one whatever its
  /// numbers are (the clock of a machine that was off may show an earlier day).
  public void forget(String node) {
    changed |= publications.remove(node) != null && shown(node);
    order = null;
  }

  /// The membership changed.
  ///
  /// @param nodes the nodes that are seen now
  /// @param stale why this may be incomplete; null when it is not
  /// @param now   since when it is so, if the map was current until now
  public void members(Collection<String> nodes, @Nullable String stale, Instant now) {
    Staleness was = staleness;
    Staleness is = stale == null ? null : new Staleness(stale, was == null ? now : was.since());
    if (!java.util.Objects.equals(was, is)) {
      staleness = is;
      changed = true;
    }
    Set<String> present = Set.copyOf(nodes);
    if (!seen.equals(present)) {
      seen = present;
      members = present.stream().sorted().toList();
      changed = true;
    }
    if (is == null && publications.keySet().retainAll(seen)) {
      order = null;
    }
  }

  /// Sets how many nodes there should be.
  void expect(int nodes) {
    changed |= expected != nodes;
    expected = nodes;
  }

  /// Sets the owners of guests' addresses.
  public void owners(Collection<Ownership> ownerships) {
    List<Ownership> sorted = new ArrayList<>(ownerships);
    sorted.sort(Comparator.comparingLong(Ownership::mac));
    if (!sorted.equals(owners)) {
      owners = List.copyOf(sorted);
      changed = true;
    }
  }

  /// The map as of now: the same object as long as nothing changed, a larger version if it did.
  /// Takes time for each node, but copies no NIC.
  public NicMap map() {
    if (changed) {
      changed = false;
      List<String> nodes = order == null ? publications.keySet().stream().sorted().toList() : order;
      order = nodes;
      List<List<NicRecord>> nics = new ArrayList<>(nodes.size());
      for (String node : nodes) {
        Publication publication = publications.get(node);
        if (publication != null && shown(node) && !publication.nics().isEmpty()) {
          nics.add(publication.nics());
        }
      }
      map =
          new NicMap(
              map.version() + 1, members, expected, new NicsOfNodes(nics), owners, staleness);
    }
    return map;
  }

  private static boolean newer(Publication publication, Publication known) {
    return publication.incarnation() > known.incarnation()
        || (publication.incarnation() == known.incarnation()
            && publication.sequence() > known.sequence());
  }
}
