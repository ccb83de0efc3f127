package braid.ssi.station;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One port's part of a [StationTable]: its stations, their IP addresses, and the segments in which
/// they listen to multicast groups. Changed through the table.
public final class PortStations {
  /// A station that has sent frames over so long a time is not replaced by a new one.
  private static final long ESTABLISHED_NANOS = 2_000_000_000L;

  /// Stations examined to find one to replace.
  private static final int CANDIDATES = 8;

  private static final long OVERFLOW_SHOWN_NANOS = 60_000_000_000L;

  final List<Station> stations = new ArrayList<>();

  /// Its part of the [AgedStations], the oldest first.
  final List<Station> aged = new ArrayList<>();

  final List<IpBindings.Binding> bindings = new ArrayList<>();
  final GroupListeners listeners = new GroupListeners();

  /// Its configured MACs; none when it learns.
  long[] guarded = {};

  /// The segment of the frames that are untagged at this port.
  int untagged;

  boolean attached = true;

  /// It was not attached when it should have been announced.
  boolean missed;

  /// The source of its last frame, which saves most look-ups.
  @Nullable Station last;

  /// The binding to be replaced next.
  int nextBinding;

  private final StationPort port;
  private int nextCandidate;
  private long overflowUntil = Long.MIN_VALUE;

  PortStations(StationPort port) {
    this.port = port;
  }

  /// The port that they are behind.
  public StationPort port() {
    return port;
  }

  /// Whether a station found no room in the last minute.
  public boolean overflowed(long now) {
    return now < overflowUntil;
  }

  void overflow(long now) {
    overflowUntil = now + OVERFLOW_SHOWN_NANOS;
  }

  /// A segment of the LAN as the stations see it: 0 for the one that is untagged here.
  int inside(int segment) {
    return segment == untagged ? 0 : segment;
  }

  /// The reverse of [#inside].
  int outside(int segment) {
    return segment == 0 ? untagged : segment;
  }

  void add(Station station) {
    station.port = this;
    station.index = stations.size();
    stations.add(station);
  }

  /// The last station takes the position of the removed one.
  void remove(Station station) {
    Station moved = stations.removeLast();
    if (moved != station) {
      moved.index = station.index;
      stations.set(moved.index, moved);
    }
    station.port = null;
    last = null;
  }

  /// A learned station that has hardly sent anything, so that a flood of invented addresses
  /// replaces itself; null when none was found.
  @Nullable Station replaceable() {
    for (int i = Math.min(CANDIDATES, stations.size()); i > 0; i--) {
      nextCandidate = (nextCandidate + 1) % stations.size();
      Station station = stations.get(nextCandidate);
      if (!station.guarded && station.seenAt - station.learnedAt < ESTABLISHED_NANOS) {
        return station;
      }
    }
    return null;
  }

  /// Its stations, the busiest first and the aged ones last. A counting sort, because a failover waits for it.
  Station[] byActivity(long now) {
    int[] ends = new int[Station.ACTIVITY_LEVELS];
    for (int i = 0; i < stations.size(); i++) {
      ends[stations.get(i).activity(now)]++;
    }
    for (int level = ends.length - 2; level >= 0; level--) {
      ends[level] += ends[level + 1];
    }
    Station[] sorted = new Station[stations.size() + aged.size()];
    for (int i = 0; i < aged.size(); i++) {
      sorted[stations.size() + i] = aged.get(i);
    }
    for (int i = stations.size() - 1; i >= 0; i--) {
      Station station = stations.get(i);
      sorted[--ends[station.activity(now)]] = station;
    }
    return sorted;
  }
}
