package braid.daemon.datapath;

import braid.directory.NicMap;
import braid.directory.Ownership;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/// Keeps another node from using the address of a guest that it does not own: wraps the session of
/// that node, and drops its frames with such a source address.
///
/// Addresses without an owner pass, so that guests go on when the directory cannot decide. So do
/// new owners that this node does not know yet: while the map is not stale it is only milliseconds
/// behind. A former owner is blocked as soon as the map shows the new one. See also [#inForce].
///
/// **Thread**: the worker.
public final class OwnerGuard extends ThroughPort {
  private static final int MACS_BYTES = 12;

  /// Drops count as lasting after this time. The last frames of a guest that has moved take less.
  private static final long LASTING_NANOS = 3_000_000_000L;

  /// A longer pause ends a series of drops.
  private static final long PAUSE_NANOS = 10_000_000_000L;

  private static final int LASTING_FRAMES = 4;

  private final Clock clock;
  private final String node;
  private final Counter dropForeign;
  private long[] foreign = new long[0];
  private long[] own = new long[0];
  private long seriesFrames;
  private long firstDropAt;
  private long lastDropAt;
  private long lastSource;

  /// The same with the clock for [#keepsDropping].
  public OwnerGuard(Port inner, String node, Clock clock) {
    super(inner);
    this.clock = clock;
    this.node = node;
    this.dropForeign = inner.counters().counter("rx_drop_not_owner");
  }

  /// The owners that apply to a session of `node`. Another node's ownership does not while that
  /// node is absent or the map is stale: its guest may have been started on `node` since.
  private static List<Ownership> inForce(NicMap map, String node) {
    Set<String> present = map.stale() ? Set.of() : Set.copyOf(map.members());
    return map.owners().stream()
        .filter(owner -> owner.node().equals(node) || present.contains(owner.node()))
        .toList();
  }

  /// Applies the owners of a new map.
  public void follow(NicMap map) {
    owners(inForce(map, node));
  }

  /// Sets the present owners.
  public void owners(List<Ownership> owners) {
    foreign = foreign(owners, node).sorted().toArray();
    if (Arrays.binarySearch(foreign, lastSource) < 0) {
      seriesFrames = 0;
    }
    own =
        owners.stream()
            .filter(owner -> owner.node().equals(node))
            .mapToLong(Ownership::mac)
            .sorted()
            .toArray();
  }

  /// The node at the other end has a guest with this address.
  public boolean owns(long mac) {
    return Arrays.binarySearch(own, mac) >= 0;
  }

  private static LongStream foreign(List<Ownership> owners, String node) {
    return owners.stream().filter(owner -> !owner.node().equals(node)).mapToLong(Ownership::mac);
  }

  /// A guard with this map drops frames of `node` with the source `mac`.
  public static boolean refuses(NicMap map, String node, long mac) {
    return foreign(inForce(map, node), node).anyMatch(each -> each == mac);
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    if (foreign.length == 0) {
      return got;
    }
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (frame.headLength() >= MACS_BYTES
          && Arrays.binarySearch(foreign, frame.mac(Ethernet.SOURCE)) >= 0) {
        dropped(frame.mac(Ethernet.SOURCE));
        frame.release();
      } else {
        into[kept++] = frame;
      }
    }
    return kept;
  }

  private void dropped(long source) {
    long now = clock.nanos();
    if (seriesFrames == 0 || now - lastDropAt > PAUSE_NANOS) {
      seriesFrames = 0;
      firstDropAt = now;
    }
    seriesFrames++;
    lastDropAt = now;
    lastSource = source;
    dropForeign.add(1);
  }

  /// The source address of the last dropped frame, if drops have gone on for seconds until now.
  public OptionalLong keepsDropping() {
    return seriesFrames >= LASTING_FRAMES
            && lastDropAt - firstDropAt >= LASTING_NANOS
            && clock.nanos() - lastDropAt <= PAUSE_NANOS
        ? OptionalLong.of(lastSource)
        : OptionalLong.empty();
  }

  /// The node at the other end.
  public String node() {
    return node;
  }
}
