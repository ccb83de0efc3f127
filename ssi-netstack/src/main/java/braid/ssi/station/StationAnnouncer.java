package braid.ssi.station;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wire.Rarp;
import braid.ssi.announce.AnnounceConfig;
import braid.ssi.wire.LocalAddresses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells the LAN's switches where the stations of a [StationTable] are.
///
/// Each station gets a RARP request in its segment, which moves its MAC and claims no IP address:
/// that may belong to another machine by now. Stations that use IGMP or MLD are queried, and report
/// their groups themselves; the queries never reach the LAN.
///
/// **Order.** The ports take turns, frame by frame, and each has its own rounds: a port with many
/// stations does not delay the others. Within a port, and among ports, the busiest come first.
///
/// **Pace.** No second has more frames than [AnnounceConfig#rate]; a fiftieth of them may go at
/// once.
///
/// **Thread**: the worker's. Allocates when announcements begin, not for a frame.
public final class StationAnnouncer {
  private static final long SECOND = 1_000_000_000;
  private static final long RETRY_NANOS = 1_000_000;

  /// The stations of a port that go before its queries.
  private static final int BEFORE_QUERIES = 64;

  /// The rounds of one port at one target.
  private static final class Series implements Comparable<Series> {
    final AnnounceTarget target;
    final PortStations port;
    final Station[] stations;
    final int activity;

    /// Only stations that have sent a frame since then are announced.
    final long activeSince;

    int rounds;
    long dueAt;
    long roundBegan;
    int nextStation;
    int nextQuery;

    Series(AnnounceTarget target, PortStations port, long activeSince, long now) {
      this.target = target;
      this.port = port;
      this.stations = port.byActivity(now);
      this.activity = stations.length == 0 ? 0 : stations[0].activity(now);
      this.activeSince = activeSince;
    }

    @Override
    public int compareTo(Series other) {
      return Integer.compare(other.activity, activity);
    }
  }

  private final StationTable table;
  private final LocalAddresses hosts;
  private final FramePool pool;
  private final Counter sent;
  private final Counter noFrame;
  private final List<Series> running = new ArrayList<>();
  private final Frame[] one = new Frame[1];
  private AnnounceConfig config = AnnounceConfig.DEFAULT;
  private long frameNanos;
  private long burstNanos;

  /// The time up to which the frames sent have used the rate.
  private long usedUntil = Long.MIN_VALUE / 2;

  private long dueAt = Long.MAX_VALUE;
  private int turn;

  /// @param hosts   only stations among them are announced
  /// @param sent    counts announcements
  /// @param noFrame counts how often `pool` had no frame; the announcement follows later
  public StationAnnouncer(
      StationTable table, LocalAddresses hosts, FramePool pool, Counter sent, Counter noFrame) {
    this.table = table;
    this.hosts = hosts;
    this.pool = pool;
    this.sent = sent;
    this.noFrame = noFrame;
    configure(config);
  }

  /// Changes the settings, also of announcements that have begun.
  public void configure(AnnounceConfig next) {
    config = next;
    int burst = Math.max(1, next.rate() / 50);
    frameNanos = Math.ceilDiv(SECOND, next.rate() - burst + 1);
    burstNanos = (burst - 1) * frameNanos;
    for (Series series : running) {
      series.rounds = Math.min(series.rounds, next.count());
    }
  }

  /// Announces all stations at `target`, in place of what remains to be announced there.
  ///
  /// @param at when to begin
  public void announce(AnnounceTarget target, long at, long now) {
    table.expire(now);
    cancel(target, null);
    for (PortStations port : table.ports) {
      begin(new Series(target, port, Long.MIN_VALUE, now), config.count(), at);
    }
    Collections.sort(running);
    turn = 0;
  }

  /// The same for the stations of one port, at once.
  public void announce(AnnounceTarget target, PortStations port, long now) {
    cancel(target, port);
    begin(new Series(target, port, Long.MIN_VALUE, now), config.count(), now);
  }

  /// @param port null for all
  private void cancel(AnnounceTarget target, @Nullable PortStations port) {
    for (int i = running.size() - 1; i >= 0; i--) {
      Series series = running.get(i);
      if (series.target.equals(target) && (port == null || series.port == port)) {
        running.remove(i);
      }
    }
  }

  /// Announces once, and without queries, the stations that have sent a frame since `since`; unless
  /// announcements are running at `target`.
  public void refresh(AnnounceTarget target, long since, long now) {
    for (Series series : running) {
      if (series.target.equals(target)) {
        return;
      }
    }
    for (PortStations port : table.ports) {
      begin(new Series(target, port, since, now), Math.min(1, config.count()), now);
    }
  }

  private void begin(Series series, int rounds, long at) {
    series.rounds = rounds;
    series.dueAt = at;
    series.roundBegan = at;
    if (rounds > 0) {
      running.add(series);
      dueAt = Math.min(dueAt, at);
    }
  }

  /// A switch has forgotten a station, or has it at another member: announces it now, if the rate
  /// allows it, and at most once a second at each target.
  public void repair(AnnounceTarget target, int segment, long mac, long now) {
    Station station = table.station(Station.key(segment, mac), now);
    Port member = target.member();
    if (station == null
        || !mayAnnounce(station, target, now)
        || member == null
        || now < usedUntil - burstNanos) {
      return;
    }
    if (now - station.repairedAt >= SECOND) {
      station.repairedAt = now;
      station.repaired = 0;
    }
    long bit = 1L << (LongMap.mix(target.source(mac)) >>> 58);
    if ((station.repaired & bit) == 0 && rarp(station, target, member, now)) {
      station.repaired |= bit;
    }
  }

  /// When [#send] has something to do; [Long#MAX_VALUE] for never.
  public long dueAt() {
    return dueAt;
  }

  /// Sends what is due, as far as the rate allows.
  public void send(long now) {
    int idle = 0;
    while (idle < running.size() && now >= usedUntil - burstNanos) {
      turn = turn < running.size() ? turn : 0;
      Series series = running.get(turn);
      Port member = series.target.member();
      if (series.rounds == 0 || member == null) {
        running.remove(turn);
      } else if (now < series.dueAt) {
        idle++;
        turn++;
      } else {
        idle = 0;
        turn++;
        step(series, member, now);
      }
    }
    long next = Long.MAX_VALUE;
    for (int i = 0; i < running.size(); i++) {
      next = Math.min(next, running.get(i).dueAt);
    }
    dueAt = Math.max(next, usedUntil - burstNanos);
  }

  /// Sends the next frame of a series, or ends its round.
  private void step(Series series, Port member, long now) {
    series.port.missed |= !series.port.attached;
    Station station = nextStation(series, now);
    int query = station == null || series.nextStation >= BEFORE_QUERIES ? nextQuery(series) : -1;
    boolean done = true;
    if (query >= 0) {
      done = query(series, query, now);
      series.nextQuery = done ? query + 1 : query;
    } else if (station != null) {
      done = rarp(station, series.target, member, now);
      series.nextStation += done ? 1 : 0;
    } else {
      series.rounds--;
      series.nextStation = 0;
      series.nextQuery = 0;
      series.dueAt = Math.max(now, series.roundBegan + config.intervalNanos());
      series.roundBegan = series.dueAt;
    }
    if (!done) {
      series.dueAt = now + RETRY_NANOS;
    }
  }

  /// Skips the stations that have gone since the series began.
  private @Nullable Station nextStation(Series series, long now) {
    for (; series.nextStation < series.stations.length; series.nextStation++) {
      Station station = series.stations[series.nextStation];
      if (station.port == series.port
          && station.seenAt >= series.activeSince
          && mayAnnounce(station, series.target, now)) {
        return station;
      }
    }
    return null;
  }

  private boolean mayAnnounce(Station station, AnnounceTarget target, long now) {
    return table.present(station, now)
        && hosts.presumes(station.mac())
        && target.source(station.mac()) != 0;
  }

  private static int nextQuery(Series series) {
    boolean wanted =
        series.activeSince == Long.MIN_VALUE
            && series.port.attached
            && series.target.querier() != 0;
    return wanted ? series.port.listeners.queries.nextSetBit(series.nextQuery) : -1;
  }

  private boolean rarp(Station station, AnnounceTarget target, Port member, long now) {
    Frame frame = member.room() > 0 ? take(now) : null;
    if (frame == null) {
      return false;
    }
    Rarp.announce(frame, target.source(station.mac()));
    Segments.tag(frame, station.segment());
    station.announcedAt = now;
    one[0] = frame;
    member.send(one, 1);
    sent.add(1);
    return true;
  }

  /// Counts against the rate, because its answer goes to the LAN.
  private boolean query(Series series, int query, long now) {
    PortStations port = series.port;
    if (!port.port().carries(port.outside(query / 2))) {
      return true;
    }
    Frame frame = take(now);
    if (frame == null) {
      return false;
    }
    port.listeners.write(frame, query, series.target.querier());
    port.port().deliver(frame, now);
    return true;
  }

  private @Nullable Frame take(long now) {
    Frame frame = pool.take();
    if (frame == null) {
      noFrame.add(1);
    } else {
      usedUntil = Math.max(usedUntil, now) + frameNanos;
    }
    return frame;
  }
}
