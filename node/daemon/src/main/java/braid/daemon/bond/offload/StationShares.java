package braid.daemon.bond.offload;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Divides the places in each interface's filters among its guests by max-min fairness, so that a
/// guest with many stations cannot keep the others from being offloaded.
final class StationShares {
  /// The most stations on one interface. Two filters for so many fit into the memory that a socket
  /// has for options before Linux 6.9.
  static final int STATIONS_MAX = 64;

  /// What one guest asks for.
  ///
  /// @param link the index of the interface
  record Demand(int link, int stations) {}

  private StationShares() {}

  /// How many stations each of these guests gets, in the same order.
  static List<Integer> of(List<Demand> demands) {
    Map<Integer, Integer> waiting = new HashMap<>();
    demands.forEach(demand -> waiting.merge(demand.link, 1, Integer::sum));
    List<Integer> smallestFirst =
        IntStream.range(0, demands.size())
            .boxed()
            .sorted(Comparator.comparingInt(i -> demands.get(i).stations))
            .toList();
    Map<Integer, Integer> used = new HashMap<>();
    int[] shares = new int[demands.size()];
    for (int i : smallestFirst) {
      Demand demand = demands.get(i);
      int free = STATIONS_MAX - used.getOrDefault(demand.link, 0);
      int guests = waiting.getOrDefault(demand.link, 1);
      shares[i] = Math.min(demand.stations, Math.ceilDiv(free, guests));
      used.merge(demand.link, shares[i], Integer::sum);
      waiting.put(demand.link, guests - 1);
    }
    return Arrays.stream(shares).boxed().toList();
  }
}
