package braid.vm.demo;

import braid.vm.cluster.ClusterHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/// Tells what the hosts have sent to the LAN during a sliding window. One thread.
final class PortMeter {
  /// The traffic of one window.
  ///
  /// @param megabits Mbit/s through each host's port
  record Rates(List<Double> megabits) {
    double total() {
      return megabits.stream().mapToDouble(Double::doubleValue).sum();
    }

    /// Returns the part of all bytes that took the least used port; 0 without any traffic.
    double leastShare() {
      double least = megabits.stream().mapToDouble(Double::doubleValue).min().orElse(0);
      return least == 0 ? 0 : least / total();
    }
  }

  private record Reading(long nanos, List<Long> bytes) {}

  private final List<ClusterHost> hosts;
  private final long windowNanos;
  private final Deque<Reading> readings = new ArrayDeque<>();

  /// Takes the first reading.
  PortMeter(List<ClusterHost> hosts, Duration window) {
    this.hosts = hosts;
    this.windowNanos = window.toNanos();
    read();
  }

  /// Takes a reading, and returns whether the readings span a whole window.
  boolean read() {
    long now = System.nanoTime();
    readings.add(new Reading(now, hosts.stream().map(ClusterHost::sentBytes).toList()));
    Reading first = readings.removeFirst();
    while (!readings.isEmpty() && now - readings.getFirst().nanos >= windowNanos) {
      first = readings.removeFirst();
    }
    readings.addFirst(first);
    return now - first.nanos >= windowNanos;
  }

  /// Returns the rates in the window that ends with the last reading.
  Rates rates() {
    Reading first = readings.getFirst();
    Reading last = readings.getLast();
    double micros = Math.max(1, last.nanos - first.nanos) / 1e3;
    return new Rates(
        IntStream.range(0, hosts.size())
            .mapToObj(i -> (last.bytes.get(i) - first.bytes.get(i)) * 8 / micros)
            .toList());
  }
}
