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
/// they were last seen, unless they sent a goodbye. Such a node is *stopped*, and is missed only if
/// the configuration names it and it stays away for longer than a reboot takes. Any thread.
public final class Nodes {
  private static final Duration REMEMBERED = Duration.ofDays(1);
  private static final Duration LEAVING = Duration.ofSeconds(10);

  private static final Duration REBOOT = Duration.ofMinutes(15);
  private static final int NODES_MAX = 4096;

  private final String own;
  private volatile Set<String> configured = Set.of();
  private final Map<String, Instant> seen = new TreeMap<>();
  private final Map<String, Instant> departed = new TreeMap<>();
  private final Set<String> removed = new TreeSet<>();
  private Set<String> present = Set.of();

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

  /// A node was taken out of the cluster, so it is neither missed nor stopped.
  public synchronized void removed(String node, Instant now) {
    departed(node, now);
    removed.add(node);
  }

  /// The nodes that are absent after a goodbye, sorted.
  public synchronized List<String> stopped() {
    return departed.keySet().stream()
        .filter(node -> !present.contains(node) && !removed.contains(node))
        .toList();
  }

  /// Sets the nodes that are seen now. The goodbye of one that comes back counts no longer.
  public synchronized void present(Collection<String> members, Instant now) {
    for (String node : members) {
      if (!node.equals(own) && (seen.containsKey(node) || seen.size() < NODES_MAX)) {
        seen.put(node, now);
      }
      Instant goodbye = departed.get(node);
      if (goodbye != null && (!present.contains(node) || now.isAfter(goodbye.plus(LEAVING)))) {
        departed.remove(node);
      }
    }
    present = Set.copyOf(members);
    seen.entrySet()
        .removeIf(entry ->
            !configured.contains(entry.getKey()) && now.isAfter(entry.getValue().plus(REMEMBERED)));
    departed.keySet().retainAll(seen.keySet());
    removed.retainAll(departed.keySet());
  }

  /// Whether a node is absent, and has neither said goodbye nor been removed.
  public synchronized boolean lost(String node, Collection<String> present) {
    return seen.containsKey(node) && !present.contains(node) && !departed.containsKey(node);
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
    present(members, now);
    Set<String> expected = new TreeSet<>(configured);
    expected.addAll(seen.keySet());
    expected.removeAll(present);
    expected.removeIf(node ->
        departed.containsKey(node)
            && (!configured.contains(node)
                || now.isBefore(seen.getOrDefault(node, now).plus(REBOOT))));
    return expected.stream().map(node -> condition(node, why.apply(node))).toList();
  }

  private Condition condition(String node, Optional<String> why) {
    if (departed.containsKey(node)) {
      return Condition.of(
          Kind.NODE_LOST,
          node,
          Level.WARNING,
          "node "
              + node
              + " is a voter, and has not come back since it was stopped"
              + why.map(reason -> ": " + reason).orElse(". Start it, or name other voters"));
    }
    boolean known = seen.containsKey(node);
    String what =
        "node "
            + node
            + (!known
                ? " is in the configuration and was never seen"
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
