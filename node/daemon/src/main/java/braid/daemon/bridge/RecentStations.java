package braid.daemon.bridge;

import braid.kernel.net.BridgeDatabase;
import braid.ssi.wire.Macs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The stations that a bridge's FDB has shown in the last 10 s. A station's own frame that comes
/// back from the LAN moves its entry to the uplink, so the FDB alone would lose it.
///
/// They are kept in a file in memory, which the [Watchdog] reads when the node has failed. One
/// thread; times are nanoseconds of the system's clock; errors are [UncheckedIOException].
final class RecentStations {
  private static final long KEEP_NANOS = 10_000_000_000L;
  private static final int STATIONS_MAX = 131_072;
  private static final int RECORD_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

  private record Seen(BridgeDatabase.FdbEntry entry, long at) {}

  private final Path file;
  private List<Seen> seen = new ArrayList<>();
  private boolean updated;
  private boolean inherited;

  /// Begins with those of `file`, which may be empty or written in part.
  RecentStations(Path file) {
    this.file = file;
    try {
      ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
      int count = in.remaining() < Integer.BYTES ? 0 : in.getInt();
      while (seen.size() < count && in.remaining() >= RECORD_BYTES) {
        seen.add(
            new Seen(
                new BridgeDatabase.FdbEntry(in.getLong(), in.getInt(), in.getInt()), in.getLong()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Takes a time off the age of all stations.
  void keepLonger(long nanos) {
    seen = seen.stream().map(old -> new Seen(old.entry, old.at + nanos)).toList();
  }

  /// Notes a reading of the FDB.
  ///
  /// @param unread the ports that the reading does not cover; their stations do not age
  /// @param echoes whether a frame can have come back. If not, a missing station has left. So has
  ///               a virtual router, which leaves its port without any other sign
  /// @return the recent stations that it lacks
  List<BridgeDatabase.FdbEntry> update(
      List<BridgeDatabase.FdbEntry> present, IntPredicate unread, boolean echoes, long now) {
    inherited |= !updated && seen.stream().anyMatch(old -> now - old.at < KEEP_NANOS);
    updated = true;
    Set<Long> keys = present.stream().map(RecentStations::key).collect(Collectors.toSet());
    List<Seen> missing =
        seen.stream()
            .filter(old -> now - old.at < KEEP_NANOS && !keys.contains(key(old.entry)))
            .filter(old ->
                unread.test(old.entry.port()) || (echoes && !Macs.virtualRouter(old.entry.mac())))
            .map(old -> unread.test(old.entry.port()) ? new Seen(old.entry, now) : old)
            .toList();
    seen =
        Stream.concat(present.stream().map(entry -> new Seen(entry, now)), missing.stream())
            .limit(STATIONS_MAX)
            .toList();
    save();
    return missing.stream().map(Seen::entry).toList();
  }

  /// Whether the first [#update] found recent stations that another process had left in the file.
  boolean inherited() {
    return inherited;
  }

  private static long key(BridgeDatabase.FdbEntry entry) {
    return (long) entry.vlan() << 48 | entry.mac();
  }

  /// Without truncation, because the node may stop at any point.
  private void save() {
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + seen.size() * RECORD_BYTES).putInt(seen.size());
    for (Seen one : seen) {
      out.putLong(one.entry.mac())
          .putInt(one.entry.vlan())
          .putInt(one.entry.port())
          .putLong(one.at);
    }
    try {
      Files.write(file, out.array(), StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
