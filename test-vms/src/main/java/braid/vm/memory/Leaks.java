package braid.vm.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// Finds memory that grows with each fault.
///
/// A pool that grows once is no leak, and neither is a session that comes and goes. So the growth
/// is the median of the slopes between pairs of samples. A pair spans a quarter of the samples,
/// which also finds a leak in one rare kind of fault. For mappings it is two neighbours, because
/// sessions and threads change them by megabytes.
final class Leaks {
  /// Half of the smallest leak that must be found.
  private static final long BYTES_PER_FAULT_MAX = 25_000;

  private static final int SAMPLES_MIN = 12;

  private record Sample(int faults, Allocations memory) {}

  private record Growth(String memory, long bytesPerFault) {
    @Override
    public String toString() {
      return memory + " " + bytesPerFault;
    }
  }

  private final List<Sample> samples = new ArrayList<>();

  /// Adds a sample, unless no fault has begun since the last one.
  ///
  /// @param faults how many have begun so far
  void add(int faults, Allocations memory) {
    if (samples.isEmpty() || faults > samples.getLast().faults) {
      samples.add(new Sample(faults, memory));
    }
  }

  /// Returns a sentence for each kind of memory that leaks.
  List<String> findings() {
    return growths().stream()
        .filter(growth -> growth.bytesPerFault > BYTES_PER_FAULT_MAX)
        .map(it -> "the node leaks " + it.bytesPerFault + " bytes for each fault in " + it.memory)
        .toList();
  }

  String text() {
    List<Growth> growths = growths();
    return growths.isEmpty()
        ? "too few faults to judge leaks"
        : "bytes allocated for each fault, at most " + BYTES_PER_FAULT_MAX + ": " + growths;
  }

  private List<Growth> growths() {
    if (samples.size() < SAMPLES_MIN) {
      return List.of();
    }
    int quarter = samples.size() / 4;
    return List.of(
        new Growth("the Java heap", medianSlope(Allocations::heap, quarter)),
        new Growth("malloc", medianSlope(Allocations::malloc, quarter)),
        new Growth("mappings", medianSlope(Allocations::mappings, 1)));
  }

  private long medianSlope(ToLongFunction<Allocations> bytes, int span) {
    long[] slopes =
        IntStream.range(span, samples.size())
            .mapToLong(i -> {
              Sample from = samples.get(i - span);
              Sample to = samples.get(i);
              return (bytes.applyAsLong(to.memory) - bytes.applyAsLong(from.memory))
                  / (to.faults - from.faults);
            })
            .sorted()
            .toArray();
    return slopes[slopes.length / 2];
  }
}
