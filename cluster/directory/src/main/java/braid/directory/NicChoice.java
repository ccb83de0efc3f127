package braid.directory;

import braid.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Chooses which NICs of other nodes a bond uses when it may use any of them: a few, because each
/// costs a session.
///
/// **Spread**: over as many nodes as possible. Among equals a random order decides that follows
/// from the user's name, so that a thousand nodes do not all choose the same NICs; one with more
/// free capacity comes first more often.
///
/// **Stable**: a NIC that is fit for use stays, whatever its load. One that has not been fit for
/// [#PATIENCE] gives its place to another, if there is one, and is not chosen again for [#SHUNNED]
/// unless nothing else is left. While no NIC at all is fit, the fault is likely to be near: then
/// only one is replaced at a time.
///
/// Pure: no threads, and time only from the clock. One thread.
public final class NicChoice {
  /// How long a NIC may be unfit, a new one included, until another takes its place.
  public static final Duration PATIENCE = Duration.ofSeconds(5);

  /// How long one that was replaced is not chosen again.
  public static final Duration SHUNNED = Duration.ofMinutes(1);

  /// Taken for a line rate that is unknown.
  private static final int SPEED_UNKNOWN = 1_000;

  private static final double HASH_RANGE = 0x1p53;
  private static final double TAKEN = Double.MAX_VALUE;

  private final String user;
  private final Clock clock;
  private final Map<String, Long> unfitSince = new HashMap<>();
  private final Map<String, Long> shunnedSince = new HashMap<>();
  private long replacedAt;

  /// What changes.
  ///
  /// @param taken   to be used from now on
  /// @param dropped names (`NODE/NIC`) of those to be used no longer
  public record Change(List<NicRecord> taken, Set<String> dropped) {}

  private enum Condition {
    /// Unfit for too long.
    FAILED,
    /// Unfit for a moment, or new.
    UNSETTLED,
    FIT
  }

  /// A choice for one user.
  ///
  /// @param user its name, unique in the cluster: decides between equals
  public NicChoice(String user, Clock clock) {
    this.user = user;
    this.clock = clock;
    this.replacedAt = clock.nanos() - PATIENCE.toNanos();
  }

  /// Decides anew. To be called when the map has changed, and about once a second.
  ///
  /// @param map  as known now
  /// @param may  which of its NICs may be used
  /// @param used names (`NODE/NIC`) of those in use, and whether each is fit: its path works
  /// @param most how many may be used, 1 or more
  public Change next(NicMap map, Predicate<NicRecord> may, Map<String, Boolean> used, int most) {
    if (used.size() == most && !used.containsValue(false)) {
      unfitSince.clear();
      return new Change(List.of(), Set.of());
    }
    long now = clock.nanos();
    unfitSince.keySet().retainAll(used.keySet());
    shunnedSince.values().removeIf(since -> now - since >= SHUNNED.toNanos());
    Set<String> nodes = new HashSet<>();
    used.keySet().forEach(name -> nodes.add(node(name)));
    Set<String> listed = new HashSet<>();
    List<NicRecord> others = new ArrayList<>();
    for (NicRecord nic : map.nics()) {
      if (!may.test(nic)) {
        continue;
      }
      if (nodes.contains(nic.node()) && used.containsKey(nic.name())) {
        listed.add(nic.name());
      } else {
        others.add(nic);
      }
    }
    // A stale map may lack NICs that are still there.
    Map<String, Condition> left = judge(used, map.stale() ? used.keySet() : listed, now);
    left.keySet().removeAll(excess(left, most));
    List<String> failed =
        left.keySet().stream().filter(name -> left.get(name) == Condition.FAILED).toList();
    boolean near = !left.containsValue(Condition.FIT);
    int replaceable = near && now - replacedAt < PATIENCE.toNanos() ? 0 : near ? 1 : most;
    int free = most - left.size();
    Map<String, Integer> seats = new HashMap<>();
    left.keySet().forEach(name -> seats.merge(node(name), 1, Integer::sum));
    List<NicRecord> taken =
        best(others, nic -> good(map, nic), seats, free + Math.min(failed.size(), replaceable));
    for (String name : failed.subList(0, Math.max(0, taken.size() - free))) {
      left.remove(name);
      shunnedSince.put(name, now);
      replacedAt = now;
    }
    taken.addAll(best(others, nic -> !good(map, nic), seats, free - taken.size()));
    Set<String> dropped = new HashSet<>(used.keySet());
    dropped.removeAll(left.keySet());
    return new Change(taken, dropped);
  }

  private static String node(String name) {
    return name.substring(0, name.indexOf('/'));
  }

  /// Those that are not gone.
  private Map<String, Condition> judge(Map<String, Boolean> used, Set<String> listed, long now) {
    Map<String, Condition> left = new LinkedHashMap<>();
    used.forEach((name, fit) -> {
      if (fit) {
        unfitSince.remove(name);
        left.put(name, Condition.FIT);
      } else if (listed.contains(name)) {
        long since = unfitSince.computeIfAbsent(name, _ -> now);
        left.put(name, now - since < PATIENCE.toNanos() ? Condition.UNSETTLED : Condition.FAILED);
      }
    });
    return left;
  }

  /// Those above the limit, the least fit.
  private static List<String> excess(Map<String, Condition> used, int most) {
    return used.keySet().stream()
        .sorted(Comparator.comparing(used::get))
        .limit(Math.max(0, used.size() - most))
        .toList();
  }

  private boolean good(NicMap map, NicRecord nic) {
    return nic.carrier() && map.seen(nic) && !shunnedSince.containsKey(nic.name());
  }

  /// The best `count` of those that `which` accepts.
  ///
  /// @param seats how many NICs of each node are in use; updated
  private List<NicRecord> best(
      List<NicRecord> nics, Predicate<NicRecord> which, Map<String, Integer> seats, int count) {
    List<NicRecord> best = new ArrayList<>();
    if (count <= 0) {
      return best;
    }
    List<NicRecord> able = nics.stream().filter(which).toList();
    double[] scores = able.stream().mapToDouble(this::score).toArray();
    while (best.size() < Math.min(count, able.size())) {
      int next = lowest(able, scores, seats);
      NicRecord nic = able.get(next);
      scores[next] = TAKEN;
      best.add(nic);
      seats.merge(nic.node(), 1, Integer::sum);
    }
    return best;
  }

  /// First those of the nodes with the fewest in use, then the lowest score.
  private static int lowest(List<NicRecord> nics, double[] scores, Map<String, Integer> seats) {
    int lowest = -1;
    int fewest = Integer.MAX_VALUE;
    for (int i = 0; i < scores.length; i++) {
      if (scores[i] != TAKEN && (fewest > 0 || scores[i] < scores[lowest])) {
        int taken = seats.getOrDefault(nics.get(i).node(), 0);
        if (taken < fewest || (taken == fewest && scores[i] < scores[lowest])) {
          lowest = i;
          fewest = taken;
        }
      }
    }
    return lowest;
  }

  /// Weighted rendezvous hashing: the lowest wins, and with twice the free capacity twice as often.
  private double score(NicRecord nic) {
    long hash = mix(mix(mix(user.hashCode()) + nic.node().hashCode()) + nic.nic().hashCode());
    double chance = ((hash >>> 11) + 1) / HASH_RANGE;
    int speed = nic.speedMbps() == 0 ? SPEED_UNKNOWN : nic.speedMbps();
    return -Math.log(chance) / (speed * (101.0 - nic.loadPercent()));
  }

  /// The finalizer of SplitMix64: neighbouring numbers become unlike each other.
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d0_49bb_1331_11ebL;
    return mixed ^ (mixed >>> 31);
  }
}
