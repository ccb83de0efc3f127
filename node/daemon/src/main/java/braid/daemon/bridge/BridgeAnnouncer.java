package braid.daemon.bridge;

import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.runtime.ControlFrames;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Frame;
import braid.port.wire.Rarp;
import braid.port.wire.VlanTag;
import braid.ssi.announce.ProxyReport;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells the LAN where a bridge's stations are: RARP for each, IGMP or MLD for each group.
///
/// A change is followed by four rounds in about a second. On request further rounds follow, at most
/// one in 2 s and 20 frames a second on average. The host is announced once a second.
///
/// The stations come from the [HostMonitor]'s last snapshot, so no round waits for the kernel. If
/// the monitor is still reading the FDB, the four rounds are repeated when it has finished. Only
/// the [GuestDevices] are read from the kernel, after the first frames of each round.
///
/// It sends only from addresses for which there is [AddressEvidence].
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

  /// How often it checks whether the monitor has finished reading the FDB.
  private static final long POLL_NANOS = 20 * MS;

  private static final long[] GAPS = {100 * MS, 200 * MS, 700 * MS};
  private static final int SLOW_RATE = 20;
  private static final int BURST = 64;

  private final HostMonitor host;
  private final Netlink netlink;
  private final RecentStations recent;
  private final AddressEvidence evidence = new AddressEvidence();
  private final QuietStations quiet = new QuietStations();
  private final GuestDevices devices;
  private final FrameSocket socket = new FrameSocket(0);
  private final ControlFrames memory = ControlFrames.of(1);
  private final Deque<BridgeStations.Notice> queue = new ArrayDeque<>();
  private boolean echoes = true;
  private int rounds = GAPS.length + 1;
  private long gap;
  private long dueAt;
  private long hostAt;
  private long readAt;
  private long repairUntil;
  private boolean awaitingFdb;
  private @Nullable BridgeLinks selected;

  /// @param host    stays the caller's, as `netlink` does
  /// @param recent  the file of the [RecentStations]
  BridgeAnnouncer(HostMonitor host, Netlink netlink, Path recent) {
    this.host = host;
    this.netlink = netlink;
    this.recent = new RecentStations(recent);
    this.devices = new GuestDevices(netlink, GuestDevices.NAMED_NAMESPACES);
  }

  /// Notes the state of the way to the LAN; at least once a second, and before [#turn].
  ///
  /// @param connected it is known to forward
  /// @param echoes    frames that took a former way may still come back from the LAN
  void observe(boolean connected, boolean echoes, long now) {
    evidence.connected(connected, now);
    this.echoes = echoes;
  }

  /// Renews the evidence that depends on earlier readings, and [#unreadable]. It sends nothing.
  void survey(BridgeLinks at, long now) {
    BridgeStations stations = stations(at);
    noteRouters(stations, now);
    if (stations.complete()) {
      quiet.survey(stations.entries(), entry -> stations.hasPort(entry.port()) && stayed(entry));
    }
    devices.read(at, host.latest(), now);
  }

  private boolean stayed(BridgeDatabase.FdbEntry entry) {
    return livePort(entry)
        .filter(port ->
            new BridgeDatabase(netlink, port.master()).portOf(entry.mac(), entry.vlan()) == 0)
        .isPresent();
  }

  private Optional<Link> livePort(BridgeDatabase.FdbEntry entry) {
    return host.latest().link(entry.port()).filter(port -> port.carrier() && port.master() != 0);
  }

  private void noteRouters(BridgeStations stations, long now) {
    if (stations.complete()) {
      evidence.stations(stations.entries(), now);
    }
  }

  /// See [GuestDevices#unreadable]. Any thread.
  List<Long> unreadable() {
    return devices.unreadable();
  }

  /// The way to the LAN has changed.
  void restart(long now) {
    queue.clear();
    quiet.flushed();
    rounds = 0;
    dueAt = now;
    hostAt = now;
    repairUntil = now + REPAIR_NANOS;
    awaitingFdb = true;
  }

  /// Nobody has announced for this long, so the recent stations have had no chance of a repair.
  /// That time does not count for their age.
  void startedLate(long nanos) {
    recent.keepLonger(nanos);
  }

  /// Notes where the stations are, unless that is recent, so that the rounds after a change can
  /// repair the FDB.
  void remember(BridgeLinks at, long now) {
    if (now >= readAt) {
      entries(at, stations(at), false, now);
    }
  }

  private BridgeStations stations(BridgeLinks at) {
    if (!at.equals(selected)) {
      selected = at;
      host.select(this, snapshot -> new BridgeStack(at, snapshot).ports());
    }
    return new BridgeStations(at, host.latest());
  }

  /// The snapshot's stations, the quiet ones, and the recent ones of ports that have not been read yet.
  ///
  /// @param repair recent stations that the FDB has lost are put back, and are returned too
  private List<BridgeDatabase.FdbEntry> entries(
      BridgeLinks at, BridgeStations stations, boolean repair, long now) {
    readAt = now + READ_NANOS;
    noteRouters(stations, now);
    List<BridgeDatabase.FdbEntry> entries = new ArrayList<>(stations.entries());
    quiet.all().stream()
        .filter(entry -> stations.hasPort(entry.port()) && livePort(entry).isPresent())
        .forEach(entries::add);
    for (BridgeDatabase.FdbEntry lost : recent.update(entries, stations::unread, echoes, now)) {
      if (stations.unread(lost.port())
          || (repair && stations.hasPort(lost.port()) && relearn(at, lost))) {
        entries.add(lost);
      }
    }
    return entries;
  }

  private boolean relearn(BridgeLinks at, BridgeDatabase.FdbEntry entry) {
    try {
      new BridgeDatabase(netlink, at.bridge().index()).learn(entry);
      return true;
    } catch (LinuxException _) {
      return false; // its port is down or has left the VLAN, so the station is gone
    }
  }

  /// The rounds after the last change are not over.
  boolean quick() {
    return rounds <= GAPS.length || !queue.isEmpty() || awaitingFdb;
  }

  /// Everything was announced since the last change.
  boolean announced() {
    return rounds > (queue.isEmpty() ? 0 : 1) && (!awaitingFdb || recent.inherited());
  }

  /// Sends what is due.
  ///
  /// @param exit   the port to send on
  /// @param repeat further rounds are wanted
  /// @param rate   most frames a second
  /// @return when to call again
  long turn(BridgeLinks at, Link exit, boolean repeat, int rate, long now) {
    socket.bind(exit);
    if (awaitingFdb && stations(at).complete()) {
      awaitingFdb = false;
      queue.clear();
      rounds = 0;
      dueAt = now;
    }
    if (now >= hostAt) {
      BridgeStations stations = stations(at);
      stations.host().forEach(notice -> send(notice, now));
      // A round can take minutes, and a guest that has left may by then run on another host.
      if (!queue.isEmpty()) {
        Set<BridgeStations.Notice> present = new HashSet<>(round(at, stations, now));
        present.addAll(guestDevices(at, now));
        queue.retainAll(present);
      }
      hostAt = now + SECOND;
    }
    if (!quick() && !repeat) {
      return hostAt;
    }
    if (now >= dueAt) {
      boolean begins = queue.isEmpty();
      if (begins) {
        queue.addAll(round(at, stations(at), now));
        gap =
            rounds < GAPS.length
                ? GAPS[rounds]
                : Math.max(2 * SECOND, queue.size() * SECOND / SLOW_RATE);
        rounds++;
      }
      int count = Math.min(Math.min(BURST, rate), queue.size());
      for (int i = 0; i < count; i++) {
        send(queue.remove(), now);
      }
      if (begins) {
        guestDevices(at, now).forEach(queue::addFirst);
        for (; count < Math.min(BURST, rate) && !queue.isEmpty(); count++) {
          send(queue.remove(), now);
        }
      }
      dueAt = now + Math.max(count * SECOND / rate, queue.isEmpty() ? gap : 0);
    }
    return Math.min(dueAt, awaitingFdb ? now + POLL_NANOS : hostAt);
  }

  private List<BridgeStations.Notice> round(BridgeLinks at, BridgeStations stations, long now) {
    boolean repair = rounds <= GAPS.length || now < repairUntil;
    return stations.all(entries(at, stations, repair, now));
  }

  private List<BridgeStations.Notice> guestDevices(BridgeLinks at, long now) {
    return stations(at).notices(devices.read(at, host.latest(), now));
  }

  private void send(BridgeStations.Notice notice, long now) {
    if (evidence.inDoubt(notice.mac(), now)) {
      return;
    }
    Frame frame = Objects.requireNonNull(memory.pool().take());
    BridgeDatabase.MdbEntry group = notice.group();
    if (group == null) {
      Rarp.announce(frame, notice.mac());
    } else {
      ProxyReport.write(frame, notice.mac(), group.group(), group.source());
    }
    if (notice.tag() != 0) {
      VlanTag.insert(frame, notice.tag() >>> 16, notice.tag() & 0xffff);
    }
    socket.send(frame);
    frame.release();
  }

  @Override
  public void close() {
    host.deselect(this);
    devices.close();
    socket.close();
  }
}
