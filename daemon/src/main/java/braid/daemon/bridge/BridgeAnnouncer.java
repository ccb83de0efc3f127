package braid.daemon.bridge;

import braid.daemon.runtime.ControlFrames;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Frame;
import braid.port.Rarp;
import braid.port.VlanTag;
import braid.ssi.announce.ProxyReport;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/// Tells the LAN where a bridge's stations are: RARP for each, IGMP or MLD for each group.
///
/// A change is followed by four rounds in about a second. On request further rounds follow, at most
/// one in 2 s and 20 frames a second on average. The host is announced once a second.
///
/// One thread; times are nanoseconds; errors are [LinuxException].
final class BridgeAnnouncer implements AutoCloseable {
  private static final long MS = 1_000_000;
  private static final long SECOND = 1_000 * MS;

  /// After this time switches have forgotten an address by themselves (IEEE 802.1Q's default).
  static final long AGEING_NANOS = 300 * SECOND;

  /// How long after a change frames that took the former way may come back from the LAN.
  private static final long REPAIR_NANOS = 5 * SECOND;

  private static final long READ_NANOS = 1_500 * MS;

  private static final long[] GAPS = {100 * MS, 200 * MS, 700 * MS};
  private static final int SLOW_RATE = 20;
  private static final int BURST = 64;

  private final BridgeStations stations;
  private final FrameSocket socket = new FrameSocket(0);
  private final ControlFrames memory = ControlFrames.of(1);
  private final Deque<BridgeStations.Notice> queue = new ArrayDeque<>();
  private int rounds = GAPS.length + 1;
  private long gap;
  private long dueAt;
  private long hostAt;
  private long readAt;
  private long repairUntil;

  /// @param recent the file of the [RecentStations]
  BridgeAnnouncer(Netlink netlink, Path recent) {
    this.stations = new BridgeStations(netlink, new RecentStations(recent));
  }

  /// The way to the LAN has changed.
  void restart(long now) {
    queue.clear();
    rounds = 0;
    dueAt = now;
    hostAt = now;
    repairUntil = now + REPAIR_NANOS;
  }

  /// Notes where the stations are, unless that is recent, so that the rounds after a change can
  /// repair the FDB.
  void remember(BridgeLinks at, long now) {
    if (!quick() && now >= readAt) {
      List<BridgeStations.Notice> _ = stations.read(at, false, now);
      readAt = now + READ_NANOS;
    }
  }

  /// The rounds after the last change are not over.
  boolean quick() {
    return rounds <= GAPS.length || !queue.isEmpty();
  }

  /// Everything was announced since the last change.
  boolean announced() {
    return rounds > (queue.isEmpty() ? 0 : 1);
  }

  /// Sends what is due.
  ///
  /// @param exit   the port to send on
  /// @param repeat further rounds are wanted
  /// @param rate   most frames a second
  /// @return when to call again
  long turn(BridgeLinks at, Link exit, boolean repeat, int rate, long now) {
    socket.bind(exit);
    if (now >= hostAt) {
      stations.host().forEach(this::send);
      hostAt = now + SECOND;
    }
    if (!quick() && !repeat) {
      return hostAt;
    }
    if (now >= dueAt) {
      if (queue.isEmpty()) {
        queue.addAll(stations.read(at, quick() || now < repairUntil, now));
        readAt = now + READ_NANOS;
        gap =
            rounds < GAPS.length
                ? GAPS[rounds]
                : Math.max(2 * SECOND, queue.size() * SECOND / SLOW_RATE);
        rounds++;
      }
      int count = Math.min(Math.min(BURST, rate), queue.size());
      for (int i = 0; i < count; i++) {
        send(queue.remove());
      }
      dueAt = now + Math.max(count * SECOND / rate, queue.isEmpty() ? gap : 0);
    }
    return Math.min(dueAt, hostAt);
  }

  private void send(BridgeStations.Notice notice) {
    Frame frame = Objects.requireNonNull(memory.pool().take());
    BridgeDatabase.MdbEntry group = notice.group();
    if (group == null) {
      Rarp.announce(frame, notice.mac());
    } else {
      ProxyReport.write(frame, notice.mac(), group.group(), group.source());
    }
    if (notice.tag() != 0) {
      VlanTag.Edit _ = VlanTag.insert(frame, notice.tag() >>> 16, notice.tag() & 0xffff);
    }
    socket.send(frame);
    frame.release();
  }

  @Override
  public void close() {
    socket.close();
  }
}
