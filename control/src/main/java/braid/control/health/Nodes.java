package braid.control.health;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// The other nodes that should be there: those of the configuration always, others for a day after
/// they were last seen, unless they sent a goodbye. Any thread.
public final class Nodes {
  private static final Duration REMEMBERED = Duration.ofDays(1);
  private static final Duration LEAVING = Duration.ofSeconds(10);

  private static final int NODES_MAX = 4096;

  private final String own;
  private volatile Set<String> configured = Set.of();
  private final Map<String, Instant> seen = new TreeMap<>();
  private final Map<String, Instant> departed = new TreeMap<>();

  /// @param own        this node
  /// @param configured nodes that the configuration names
  public Nodes(String own, Collection<String> configured) {
    this.own = own;
    expect(configured);
  }

  /// Sets the nodes that always have to be there, in place of those of the configuration.
  public void expect(Collection<String> nodes) {
    Set<String> others = new TreeSet<>(nodes);
    others.remove(own);
    configured = others;
  }

  /// The configuration names it.
  public boolean expects(String node) {
    return configured.contains(node);
  }

  /// A node sent a goodbye; the directory may see it a moment longer.
  public synchronized void departed(String node, Instant now) {
    if (seen.containsKey(node)) {
      departed.put(node, now);
    }
  }

  /// Nodes that were seen before and are not now.
  public synchronized List<String> absent(Collection<String> present) {
    Set<String> here = Set.copyOf(present);
    return seen.keySet().stream().filter(node -> !here.contains(node)).toList();
  }

  /// Conditions for the missing nodes.
  ///
  /// @param members nodes seen now
  /// @param why     returns why a node is missing and, as a second sentence, the remedy, if known
  public synchronized List<Condition> judge(
      Collection<String> members, Instant now, Function<String, Optional<String>> why) {
    Set<String> present = Set.copyOf(members);
    for (String node : present) {
      if (!node.equals(own) && (seen.containsKey(node) || seen.size() < NODES_MAX)) {
        seen.put(node, now);
      }
      Instant goodbye = departed.get(node);
      if (goodbye != null && now.isAfter(goodbye.plus(LEAVING))) {
        departed.remove(node);
      }
    }
    seen.entrySet()
        .removeIf(
            entry ->
                !configured.contains(entry.getKey())
                    && !present.contains(entry.getKey())
                    && (departed.containsKey(entry.getKey())
                        || now.isAfter(entry.getValue().plus(REMEMBERED))));
    departed.keySet().retainAll(seen.keySet());
    Set<String> expected = new TreeSet<>(configured);
    expected.addAll(seen.keySet());
    expected.removeAll(present);
    return expected.stream().map(node -> condition(node, why.apply(node))).toList();
  }

  private Condition condition(String node, Optional<String> why) {
    boolean known = seen.containsKey(node);
    String what =
        "node "
            + node
            + (!known
                ? " is in the configuration and was never seen"
                : departed.containsKey(node)
                    ? " has left, but the configuration names it"
                    : " is gone without a goodbye");
    String unknown =
        known
            ? " (killed, hung or cut off?). Start it again, or see its log and the network to it"
            : ". Start it, or see its log; if there is none of this name, take it out of the"
                + " directory's members";
    return Condition.of(
        known ? Kind.NODE_LOST : Kind.NODE_UNSEEN,
        node,
        Level.WARNING,
        what + why.map(reason -> ": " + reason).orElse(unknown));
  }
}
