package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.ssi.BondMode;
import braid.ssi.station.AnnounceTarget;
import braid.ssi.station.PortStations;
import braid.ssi.station.Segments;
import braid.ssi.station.Snooper;
import braid.ssi.station.StationAnnouncer;
import braid.ssi.station.StationPort;
import braid.ssi.station.StationTable;
import braid.ssi.vswitch.Switch;
import braid.ssi.wire.LocalAddresses;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The stations behind a bond, and their announcement at the active member.
///
/// A bond behind a [Switch] uses that switch's table, and one with [LearnedHosts] theirs. Any other
/// bond keeps a table of its own with one port, the bond's upper side, and stores there the
/// segments in which its hosts have sent.
///
/// **Refreshing.** While a station's frames leave under other source addresses, switches
/// do not learn from its traffic. Stations that send are announced again every 30 s then.
///
/// **Repeating.** A guest's announcements can be lost as a whole: a node that is late reads those
/// of two devices together, and leaves the address with the one that it reads first. Hosts that
/// only answer would never correct that, so a guest's bond announces again 1, 3 and 7 s later.
///
/// **Thread**: the bond's.
final class BondStations implements AnnounceTarget, StationPort {
  /// A tenth of the usual ageing time of a switch.
  static final long REFRESH_NANOS = 30_000_000_000L;

  /// Most queries that wait for a host without a switch.
  private static final int QUERIES_MAX = 32;

  private static final long FIRST_REPEAT_NANOS = 1_000_000_000;
  private static final int REPEATS = 3;

  private static final long NEVER_NANOS = Long.MAX_VALUE / 4;

  final Snooper snooper;
  final StationAnnouncer announcer;

  /// The aliases of receive balancing that stations of the LAN may use.
  final List<AnnounceTarget> aliases = new ArrayList<>();

  /// The members are a guest's devices.
  boolean repeats;

  private final LocalAddresses hosts;
  private final MembersInUse inUse;
  private final StationTable table;

  /// Null unless the table is its own.
  private final @Nullable PortStations own;

  private final Queue<Frame> queries = new ArrayDeque<>(QUERIES_MAX);
  private boolean refreshes;
  private long refreshAt = Long.MAX_VALUE;
  private long repeatAt = Long.MAX_VALUE;
  private int repeated;

  BondStations(
      LocalAddresses hosts,
      MembersInUse inUse,
      FramePool control,
      BondCounters counters,
      long now) {
    this.hosts = hosts;
    this.inUse = inUse;
    if (hosts instanceof Switch hub) {
      this.table = hub.stations();
      this.own = null;
      hub.onUnannounced(this::announcePort);
    } else if (hosts instanceof LearnedHosts learned) {
      this.table = learned.table;
      this.own = null;
      learned.attach(this);
    } else {
      this.table = new StationTable(4 * StationTable.PORT_QUOTA, NEVER_NANOS, now);
      this.own = table.add(this);
    }
    this.snooper = new Snooper(table);
    this.announcer =
        new StationAnnouncer(table, hosts, control, counters.announced, counters.noControlFrame);
  }

  void configure(BondConfig config) {
    announcer.configure(config.announce());
    refreshes = config.mode() == BondMode.BALANCE_TLB;
  }

  /// Reads the first of a run of `count` frames of a host, before its source address is changed.
  void sent(Frame frame, int count, long now) {
    if (own != null && hosts.contains(frame.mac(Ethernet.SOURCE))) {
      table.seen(own, Segments.of(frame), frame.mac(Ethernet.SOURCE), count, now);
    } else if (hosts instanceof LearnedHosts learned) {
      learned.sent(frame, count, now);
    }
    snooper.sent(frame, now);
    if (refreshes && inUse.size() > 1) {
      refreshLater(now);
    }
  }

  /// Reads a frame of the LAN that goes to the hosts.
  void received(Frame frame, long now) {
    if (hosts instanceof LearnedHosts learned) {
      learned.received(frame, now);
    }
    snooper.received(frame);
  }

  /// Notes that an address is in use from which switches may see no frames.
  void refreshLater(long now) {
    if (refreshAt == Long.MAX_VALUE) {
      refreshAt = now + REFRESH_NANOS;
    }
  }

  /// Whether a frame from the LAN with a host's address is that host's own ([StationTable#echo]).
  boolean echo(Frame frame, long withinNanos, long now) {
    return own != null
        || table.echo(Segments.of(frame), frame.mac(Ethernet.SOURCE), withinNanos, now);
  }

  /// A frame from the LAN was dropped for its source ([StationTable#guardedSeenOnLan]).
  void refused(Frame frame, long echoNanos, long now) {
    table.guardedSeenOnLan(Segments.of(frame), frame.mac(Ethernet.SOURCE), echoNanos, now);
  }

  /// The members in use have changed.
  void announce(long now) {
    long first = hosts.first();
    if (own != null && first != 0 && !table.contains(first)) {
      table.seen(own, 0, first, now);
    }
    announcer.announce(this, now, now);
    if (repeats) {
      repeated = 0;
      repeatAt = now + FIRST_REPEAT_NANOS;
    }
  }

  /// The stations may have been behind another member or bond until now.
  private void announcePort(PortStations port, long now) {
    announcer.announce(this, port, now);
  }

  /// A unicast frame for a host came in at another member than that of `target`.
  void strayed(AnnounceTarget target, Frame frame, long now) {
    announcer.repair(target, Segments.of(frame), frame.mac(Ethernet.DESTINATION), now);
  }

  /// When [#turn] has something to do.
  long dueAt() {
    return inUse.size() == 0
        ? Long.MAX_VALUE
        : Math.min(announcer.dueAt(), Math.min(refreshAt, repeatAt));
  }

  /// Sends the announcements that are due.
  void turn(long now) {
    if (now < dueAt()) {
      return;
    }
    if (now >= refreshAt) {
      long since = refreshAt - REFRESH_NANOS;
      refreshAt = Long.MAX_VALUE;
      announcer.refresh(this, since, now);
      for (AnnounceTarget alias : aliases) {
        announcer.refresh(alias, since, now);
      }
    }
    if (now >= repeatAt) {
      repeatAt = ++repeated < REPEATS ? now + (FIRST_REPEAT_NANOS << repeated) : Long.MAX_VALUE;
      announcer.refresh(this, now - NEVER_NANOS, now);
    }
    announcer.send(now);
  }

  /// Appends waiting queries to the `count` frames that a host without a switch receives.
  ///
  /// @return the new count
  int takeQueries(Frame[] into, int count, int max) {
    int all = count;
    while (all < max && !queries.isEmpty()) {
      into[all++] = queries.remove();
    }
    return all;
  }

  void close() {
    while (!queries.isEmpty()) {
      queries.remove().release();
    }
  }

  @Override
  public @Nullable Port member() {
    Member active = inUse.activeOrNull();
    return active == null ? null : active.port();
  }

  @Override
  public long source(long mac) {
    return mac;
  }

  @Override
  public long querier() {
    return inUse.active().probeMac();
  }

  @Override
  public boolean carries(int segment) {
    return true;
  }

  @Override
  public void deliver(Frame frame, long now) {
    if (queries.size() < QUERIES_MAX) {
      queries.add(frame);
    } else {
      frame.release();
    }
  }
}
