package braid.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// All NICs of all nodes, as this node knows them: an immutable snapshot.
///
/// While the map is stale, it keeps the NICs of missing nodes as they were last seen: a NIC is
/// given up when the path to it fails, not when the directory has no majority.
///
/// @param version   grows with each change of what this node knows; 0 before the first; does not
///     compare with another node's
/// @param members   nodes seen now, sorted; this node is one of them
/// @param expected  how many nodes are configured; 0 when that is not known
/// @param nics      sorted by node, then NIC
/// @param owners    the owners of guests' addresses, sorted by address
/// @param staleness null while the map is current
public record NicMap(
    long version,
    List<String> members,
    int expected,
    List<NicRecord> nics,
    List<Ownership> owners,
    @Nullable Staleness staleness) {

  /// The empty map, before the first publication.
  public static final NicMap EMPTY = new NicMap(0, List.of(), 0, List.of(), List.of(), null);

  /// Copies the lists, unless they are immutable.
  public NicMap {
    members = List.copyOf(members);
    nics = nics instanceof NicsOfNodes ? nics : List.copyOf(nics);
    owners = List.copyOf(owners);
  }

  /// Whether it may be out of date.
  public boolean stale() {
    return staleness != null;
  }

  /// The NIC that a node calls `nic`.
  public Optional<NicRecord> find(String node, String nic) {
    return of(node).stream().filter(record -> record.nic().equals(nic)).findFirst();
  }

  /// The NICs of a node.
  public List<NicRecord> of(String node) {
    int from = first(node, false);
    return nics.subList(from, Math.max(from, first(node, true)));
  }

  /// The place of the first NIC whose node is `node` or a later one; `after`: a later one.
  private int first(String node, boolean after) {
    int low = 0;
    int high = nics.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = nics.get(middle).node().compareTo(node);
      if (order < 0 || (after && order == 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Whether the node of a record is seen now; if not, the record may be out of date.
  public boolean seen(NicRecord nic) {
    return Collections.binarySearch(members, nic.node()) >= 0;
  }
}
