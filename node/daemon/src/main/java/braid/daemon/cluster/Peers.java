package braid.daemon.cluster;

import braid.control.ClusterEvent;
import braid.control.EventHub;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.daemon.host.path.NodePaths;
import braid.directory.table.BoundedMaps;
import braid.fabric.FabricEvent;
import braid.fabric.FabricListener;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// The connections to other nodes, and their events: a fault that repeats with every new attempt is
/// reported once, and a connection that is full again and again only from time to time.
///
/// **Thread**: any; [#event] the worker.
public final class Peers implements FabricListener {
  private static final Duration BLOCKED_PAUSE = Duration.ofSeconds(10);

  /// A session that keeps trying causes an event every second or so. After so long without one it
  /// is over: the NIC is no longer offered, or no longer wanted.
  private static final Duration TRYING = Duration.ofMinutes(1);

  /// A peer without a certificate may use any number of names.
  private static final int SESSIONS_MAX = 1024;

  /// The last known state of a session.
  ///
  /// @param event     the last change of its state
  /// @param since     when that was
  /// @param toldFull  when it was last reported as full
  /// @param full      it was reported as full, and not yet as free
  private record Known(FabricEvent event, Instant since, Instant toldFull, boolean full) {
    boolean connected() {
      return event.kind() == FabricEvent.Kind.CONNECTED;
    }
  }

  private final EventHub events;
  private final InstantSource date;
  private final UnaryOperator<String> addressOf;
  private final Map<String, Known> sessions;

  /// How often each event happened, by session, also after its end: a session that comes back does
  /// not begin at 0. Guarded by `sessions`.
  private final Map<String, Map<FabricEvent.Kind, Long>> counts = BoundedMaps.of(SESSIONS_MAX);

  /// The sessions that we dial and that the peer has closed. It is no news that they stay
  /// unreachable.
  private final Set<String> closed = Collections.newSetFromMap(BoundedMaps.of(SESSIONS_MAX));

  /// @param addressOf returns a node's address, as far as known
  public Peers(EventHub events, InstantSource date, UnaryOperator<String> addressOf) {
    this.events = events;
    this.date = date;
    this.addressOf = addressOf;
    this.sessions =
        BoundedMaps.expiring(
            SESSIONS_MAX,
            () -> TimeUnit.MILLISECONDS.toNanos(date.millis()),
            known -> known.connected() ? ChronoUnit.FOREVER.getDuration() : TRYING);
  }

  @Override
  public void event(FabricEvent event) {
    count(event);
    if (event.kind() == FabricEvent.Kind.LOST && event.nic().isEmpty()) {
      // No session was lost: a caller hung up before it asked for one, as it does on a spare path.
      return;
    }
    boolean said =
        switch (event.kind()) {
          case BLOCKED -> full(event, true);
          case UNBLOCKED -> full(event, false);
          case CONNECTED,
              UNREACHABLE,
              REFUSED,
              PEER_CLOSED,
              LOST,
              HUNG,
              MISBEHAVED,
              REPLACED,
              EXPIRED ->
              changed(event);
        };
    if (!followsGoodbye(event) && said) {
      events.publish(onFabricEvent(event));
    }
  }

  private boolean followsGoodbye(FabricEvent event) {
    boolean dialled = event.address() != null;
    if (dialled && event.kind() == FabricEvent.Kind.CONNECTED) {
      closed.remove(session(event));
    }
    return switch (event.kind()) {
      case PEER_CLOSED -> dialled && !closed.add(session(event));
      case UNREACHABLE, LOST, HUNG -> closed.contains(session(event));
      case CONNECTED, REFUSED, BLOCKED, UNBLOCKED, MISBEHAVED, REPLACED, EXPIRED -> false;
    };
  }

  private void count(FabricEvent event) {
    synchronized (sessions) {
      counts
          .computeIfAbsent(session(event), _ -> new EnumMap<>(FabricEvent.Kind.class))
          .merge(event.kind(), 1L, Long::sum);
    }
  }

  private Map<String, Long> counted(FabricEvent event) {
    Map<String, Long> named = new LinkedHashMap<>();
    counts
        .getOrDefault(session(event), Map.of())
        .forEach((kind, count) -> named.put(kind.name().toLowerCase(Locale.ROOT), count));
    return named;
  }

  private static String session(FabricEvent event) {
    return event.node() + " " + event.user() + " " + event.nic();
  }

  private boolean changed(FabricEvent event) {
    synchronized (sessions) {
      Known before = sessions.get(session(event));
      if (before != null && !before.connected() && before.event.kind() == event.kind()) {
        // The present fault, with the time since when the session does not work.
        sessions.put(session(event), new Known(event, before.since, Instant.MIN, false));
        return false;
      }
      if (before != null && hidesPath(event, before)) {
        return true;
      }
      if (ended(event)) {
        sessions.remove(session(event));
      } else {
        sessions.put(session(event), new Known(event, date.instant(), Instant.MIN, false));
      }
      return true;
    }
  }

  /// The sessions in both directions share an entry when both nodes use the same names. Only the
  /// one that we dialled knows its path.
  private static boolean hidesPath(FabricEvent event, Known before) {
    return (event.kind() == FabricEvent.Kind.CONNECTED
            || event.kind() == FabricEvent.Kind.PEER_CLOSED)
        && event.address() == null
        && before.connected()
        && before.event.address() != null;
  }

  private boolean full(FabricEvent event, boolean now) {
    synchronized (sessions) {
      Known known = sessions.get(session(event));
      if (known == null || known.full == now) {
        return false;
      }
      Instant time = date.instant();
      if (now && !time.isAfter(known.toldFull.plus(BLOCKED_PAUSE))) {
        return false;
      }
      Instant told = now ? time : known.toldFull;
      sessions.put(session(event), new Known(known.event, known.since, told, now));
      return true;
    }
  }

  /// The session has ended for good.
  private static boolean ended(FabricEvent event) {
    return event.kind() == FabricEvent.Kind.REPLACED || event.kind() == FabricEvent.Kind.EXPIRED;
  }

  private static String name(FabricEvent event) {
    String nic = event.nic().isEmpty() ? "" : "/" + event.nic();
    return event.node() + nic + (event.user().isEmpty() ? "" : " (" + event.user() + ")");
  }

  private String where(FabricEvent event) {
    InetSocketAddress path = event.address();
    String at = path == null ? addressOf.apply(event.node()) : NodePaths.endpoint(path).toString();
    return at + (event.shared() ? " (shm)" : "");
  }

  private NodeEvent onFabricEvent(FabricEvent event) {
    String who = name(event);
    String where = where(event);
    return switch (event.kind()) {
      case CONNECTED -> new ClusterEvent.FabricConnected(who, where);
      case BLOCKED -> new ClusterEvent.FabricBlocked(who, where, true);
      case UNBLOCKED -> new ClusterEvent.FabricBlocked(who, where, false);
      case REFUSED, MISBEHAVED -> new ClusterEvent.FabricRefused(who, where, event.detail());
      case PEER_CLOSED -> new ClusterEvent.FabricClosed(who, where, event.detail());
      case UNREACHABLE, LOST, HUNG, REPLACED, EXPIRED ->
          new ClusterEvent.FabricLost(who, where, event.detail());
    };
  }

  /// All known sessions, for status.
  ///
  /// @param stopped the nodes that are absent after a goodbye
  List<NodeView.Peer> view(Collection<String> stopped) {
    List<NodeView.Peer> peers = new ArrayList<>();
    synchronized (sessions) {
      for (Known known : new TreeMap<>(sessions).values()) {
        boolean connected = known.connected();
        NodeView.PeerState state = state(known.event.kind());
        String reason = connected ? (known.full ? "it takes no more" : "") : known.event.detail();
        if (!connected
            && state != NodeView.PeerState.REFUSED
            && stopped.contains(known.event.node())) {
          state = NodeView.PeerState.STOPPED;
          reason = "its node is stopped";
        }
        peers.add(
            new NodeView.Peer(
                name(known.event),
                where(known.event),
                state,
                reason,
                known.since,
                counted(known.event)));
      }
    }
    return peers;
  }

  private static NodeView.PeerState state(FabricEvent.Kind kind) {
    return switch (kind) {
      case CONNECTED, BLOCKED, UNBLOCKED -> NodeView.PeerState.CONNECTED;
      case UNREACHABLE -> NodeView.PeerState.CONNECTING;
      case REFUSED, MISBEHAVED -> NodeView.PeerState.REFUSED;
      case PEER_CLOSED, LOST, HUNG, REPLACED, EXPIRED -> NodeView.PeerState.LOST;
    };
  }
}
