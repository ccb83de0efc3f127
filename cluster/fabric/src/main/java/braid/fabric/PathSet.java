package braid.fabric;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The paths of a session's dialling end: which are kept connected, and when the session moves.
///
/// **One path** is dialled and greeted directly, as nodes without standby connections expect.
/// Only nodes that take them publish several addresses.
///
/// **Several paths** are each connected and probed ([PathState]), except those over the same links
/// as one that works. The session takes the best that is ready, and moves to a better one after
/// that one's hold time.
///
/// **A silent path.** When nothing has come for [#SUSPECT_NANOS] after we sent something, the peer
/// is asked on all paths at once. If a standby answers twice in a row and the active path does not,
/// the fault is the path's, and the session moves. A peer may lose its processor between two
/// connections, but it serves both before it answers one again. A needless move loses no frame.
///
/// **A path that is cut outwards only** still brings bytes. So when the peer has confirmed nothing
/// for [#CONFIRM_NANOS], it is pinged, and a missing answer is a suspicion that only a confirmation
/// ends. Bulk data counts as one: the answer may be queued behind it, and it stops by itself when
/// our acknowledgements are lost.
///
/// **Thread**: the worker's. **Never**: allocation in a turn in which nothing changes.
final class PathSet {
  /// A little more than the interval of continuity checks, which then need no extra probes.
  private static final long SUSPECT_NANOS = 12_000_000;

  /// How much later than a standby the active path may answer.
  private static final long MARGIN_NANOS = 3_000_000;

  /// Continuity checks are not acknowledged, so this sets the rate of pings beside them.
  private static final long CONFIRM_NANOS = 20_000_000;

  /// So many bytes from the peer are bulk data.
  private static final int BULK_BYTES = 16 << 10;

  private static final long NONE = Long.MAX_VALUE;

  /// The rank of the active path after it was withdrawn.
  private static final int WITHDRAWN = Integer.MAX_VALUE;

  private static final CloseReason SILENT =
      new CloseReason(FabricEvent.Kind.HUNG, "it fell silent while another path answered");

  private static final CloseReason EXCLUDED =
      new CloseReason(
          FabricEvent.Kind.UNREACHABLE, "the only way there is by an interface in 'exclude'");

  private final RemoteNic remote;
  private final SessionContext context;
  private final PathDialer dialer;

  /// Best first; never empty.
  private List<PathState> paths = List.of();

  private @Nullable PathState active;
  private boolean probing;

  /// The session goes through shared memory, which needs no standby.
  private boolean shared;

  /// When we first sent something after the last bytes came.
  private long sentAt = NONE;

  private long suspectedAt = NONE;

  /// A standby has answered since then, and was asked again.
  private boolean askedAgain;

  /// When we first sent something after the last confirmation.
  private long unconfirmedAt = NONE;

  /// When we pinged to get a confirmation.
  private long pingedAt = NONE;

  /// Bytes that came since the last confirmation.
  private int heardBytes;

  /// Begins with the address of `remote` as the only path.
  PathSet(RemoteNic remote, SessionContext context, PathDialer dialer) {
    this.remote = remote;
    this.context = context;
    this.dialer = dialer;
    offer(List.of(new FabricPath(remote.address(), "", 0)));
  }

  /// See [FabricPort#paths(List)].
  void offer(List<FabricPath> offered) {
    long addresses = offered.stream().map(FabricPath::address).distinct().count();
    if (offered.isEmpty() || offered.size() > FabricPath.MAX || addresses < offered.size()) {
      throw new IllegalArgumentException(
          "paths " + offered + ": give 1 to " + FabricPath.MAX + " with different addresses");
    }
    List<PathState> next = new ArrayList<>(offered.stream().map(this::stateOf).toList());
    for (PathState old : paths) {
      if (old == active && !next.contains(old)) {
        old.path(new FabricPath(old.path().address(), old.path().links(), WITHDRAWN));
        next.add(old);
      } else if (!next.contains(old)) {
        old.close();
      }
    }
    next.sort(Comparator.comparingInt(each -> each.path().rank()));
    paths = next;
    probing = offered.size() > 1 || (probing && active != null);
    restUnlessProbing();
  }

  private PathState stateOf(FabricPath path) {
    for (PathState known : paths) {
      if (known.path().address().equals(path.address())) {
        known.path(path);
        return known;
      }
    }
    return new PathState(path, context, made -> dial(made, made));
  }

  private void dial(PathState path, PathDialer.Outcome outcome) {
    if (path.path().rank() == FabricPath.EXCLUDED) {
      outcome.failed(EXCLUDED);
    } else {
      dialer.dial(new RemoteNic(remote.node(), remote.nic(), path.path().address()), outcome);
    }
  }

  private void restUnlessProbing() {
    if (!probing) {
      paths.stream().filter(path -> path != active && path.works()).forEach(PathState::rest);
    }
  }

  /// The session gets its connections by [#take], not by [#dialOnly].
  boolean probing() {
    return probing;
  }

  /// Dials the only path for the session itself.
  void dialOnly(PathDialer.Outcome session) {
    PathState only = paths.getFirst();
    only.rest();
    activate(only, context.clock().nanos());
    dial(only, session);
  }

  /// The address of the active path; null when there is none.
  @Nullable InetSocketAddress address() {
    return active == null ? null : active.path().address();
  }

  /// @param up the session is established
  List<FabricPath.Status> status(boolean up) {
    return paths.stream()
        .map(path ->
            path == active && !up
                ? new FabricPath.Status(path.path(), FabricPath.Use.UNUSED, "")
                : path.status())
        .toList();
  }

  /// Keeps the standby connections.
  ///
  /// @return a new fault of the best path while none works, for the session to report
  @Nullable CloseReason turn(long now) {
    boolean some = false;
    for (int i = 0; i < paths.size(); i++) {
      PathState path = paths.get(i);
      if (wanted(i)) {
        path.turn(active != null, now);
      } else if (path != active) {
        path.rest();
      }
      some |= path.works();
    }
    CloseReason fault = paths.getFirst().takeFault();
    return some ? null : fault;
  }

  /// No path over the same links works that is active or comes first.
  private boolean wanted(int index) {
    if (!probing || shared) {
      return false;
    }
    FabricPath path = paths.get(index).path();
    for (int i = 0; i < paths.size(); i++) {
      PathState other = paths.get(i);
      boolean first = i < index || (other == active && other.path().rank() <= path.rank());
      if (i != index && first && other.works() && other.path().links().equals(path.links())) {
        return false;
      }
    }
    return true;
  }

  boolean arm() {
    boolean more = false;
    for (int i = 0; i < paths.size(); i++) {
      more |= paths.get(i).arm();
    }
    return more;
  }

  /// @param up the session is established
  long deadline(boolean up) {
    long at = up ? Math.min(pingAt(), Math.min(suspectAt(), moveAt())) : NONE;
    for (int i = 0; i < paths.size(); i++) {
      if (wanted(i)) {
        at = Math.min(at, paths.get(i).deadline(active != null));
      }
    }
    return at;
  }

  /// A standby can be taken.
  boolean ready() {
    return firstReady() != null;
  }

  private @Nullable PathState firstReady() {
    for (int i = 0; i < paths.size(); i++) {
      if (paths.get(i).ready()) {
        return paths.get(i);
      }
    }
    return null;
  }

  /// The best standby connection, for a session without one; null when none is ready.
  @Nullable Connection take(long now) {
    PathState best = firstReady();
    return best == null ? null : activate(best, now);
  }

  private @Nullable Connection activate(PathState path, long now) {
    active = path;
    confirmed();
    return path.take(now);
  }

  /// The session is established on the active path.
  ///
  /// @param throughMemory its bytes go through shared memory
  void established(boolean throughMemory) {
    shared = throughMemory;
  }

  /// Bytes came on the active path.
  void heard(int bytes) {
    sentAt = NONE;
    heardBytes += bytes;
    if (heardBytes >= BULK_BYTES) {
      confirmed();
    } else if (pingedAt == NONE || suspectedAt < pingedAt + SUSPECT_NANOS) {
      suspectedAt = NONE;
      askedAgain = false;
    }
  }

  /// The peer has answered on the active path, so that works in both directions.
  void confirmed() {
    sentAt = NONE;
    suspectedAt = NONE;
    askedAgain = false;
    unconfirmedAt = NONE;
    pingedAt = NONE;
    heardBytes = 0;
  }

  /// A ping on the active path took so long there and back.
  void measured(long nanos) {
    if (active != null) {
      active.measured(nanos);
    }
  }

  /// Bytes were sent on the active path.
  void sent(long now) {
    sentAt = Math.min(sentAt, now);
    unconfirmedAt = Math.min(unconfirmedAt, now);
  }

  private long pingAt() {
    boolean due = unconfirmedAt != NONE && pingedAt == NONE && ready();
    return due ? unconfirmedAt + CONFIRM_NANOS : NONE;
  }

  private long suspectAt() {
    long since = Math.min(sentAt, pingedAt);
    return since == NONE || suspectedAt != NONE || !ready() ? NONE : since + SUSPECT_NANOS;
  }

  /// Asks for a confirmation when that is due. Probes all standbys when the active path has become
  /// suspect, and again after the first answer.
  ///
  /// @return true when the session is to ping on the active path now
  boolean check(long now) {
    if (suspectedAt != NONE && !askedAgain && ready()) {
      askedAgain = true;
      probeAll(now);
    }
    boolean pings = now >= pingAt();
    if (pings) {
      pingedAt = now;
    }
    if (now < suspectAt()) {
      return pings;
    }
    suspectedAt = now;
    probeAll(now);
    return true;
  }

  private void probeAll(long now) {
    for (int i = 0; i < paths.size(); i++) {
      paths.get(i).probe(now);
    }
  }

  /// A standby has answered and the active path has not: a move is near.
  boolean leaving() {
    return askedAgain;
  }

  private long moveAt() {
    PathState from = active;
    PathState to = askedAgain ? firstReady() : null;
    return from == null || to == null
        ? NONE
        : Math.max(to.answeredAt(), suspectedAt + 2 * from.roundTrip()) + MARGIN_NANOS;
  }

  /// The connection to which an established session is to move now; null when it stays.
  @Nullable Connection move(long now) {
    PathState from = active;
    PathState to = firstReady();
    if (from == null || to == null) {
      return null;
    }
    int rank = from.path().rank();
    if (now >= moveAt()) {
      from.lost(SILENT, now);
    } else if (rank == WITHDRAWN || (to.path().rank() < rank && to.settled())) {
      from.rest();
    } else {
      return null;
    }
    forgetIfWithdrawn(from);
    return activate(to, now);
  }

  /// The session has lost its connection, or got none. The standbys must answer again before one
  /// is taken: they may have the same fault.
  void lost(CloseReason why, long now) {
    PathState from = active;
    active = null;
    shared = false;
    confirmed();
    if (from != null) {
      from.lost(why, now);
      forgetIfWithdrawn(from);
    }
    probing = paths.size() > 1;
    restUnlessProbing();
    probeAll(now);
  }

  private void forgetIfWithdrawn(PathState path) {
    if (path.path().rank() == WITHDRAWN) {
      paths.remove(path);
    }
  }

  /// Ends all standby connections for good.
  void close() {
    probing = false;
    active = null;
    paths.forEach(PathState::close);
  }
}
