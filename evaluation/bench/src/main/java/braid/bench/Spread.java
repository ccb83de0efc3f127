package braid.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The middle and the ends of some values.
public record Spread(double median, double least, double most) {
  /// The spread of `of` over all elements; at least one.
  public static <T> Spread of(List<T> list, ToDoubleFunction<T> of) {
    double[] values = list.stream().mapToDouble(of).sorted().toArray();
    return new Spread(PairStatistics.median(values), values[0], values[values.length - 1]);
  }

  /// Puts it into a JSON object.
  void fields(Map<String, Object> map, String name) {
    map.put(name + "_median", median);
    map.put(name + "_min", least);
    map.put(name + "_max", most);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%.2f (%.2f..%.2f)", median, least, most);
  }
}
