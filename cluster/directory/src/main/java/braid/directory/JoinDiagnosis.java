package braid.directory;

import braid.directory.JGroupsLogText.Cause;
import braid.directory.JGroupsLogText.Explanation;
import braid.directory.table.BoundedMaps;
import braid.pki.NodeIdentity;
import braid.pki.RefusedPeer;
import braid.port.Clock;
import braid.port.thread.Threads;
import braid.port.time.LogLimiter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// Why nodes do not find each other. For each missing member: the reason, found by probing its
/// address ([MemberProbe]) as long as it is missing. For refused nodes: the last one, as long as it
/// tries.
///
/// Any thread.
final class JoinDiagnosis {
  /// How long a member may take to join before it is probed.
  static final Duration SETTLING = Duration.ofSeconds(1);

  /// Time between two probes of a missing member.
  static final Duration AGAIN = Duration.ofSeconds(5);

  /// How long a refusal counts: a refused node tries again every few seconds.
  private static final Duration TRYING = Duration.ofSeconds(30);

  /// The same for another cluster or version, which JGroups reports again after a minute.
  private static final Duration MIXED = Duration.ofMinutes(3);

  /// How long a host's handshakes must keep failing to finish before that is reported.
  private static final Duration UNFINISHED = Duration.ofMinutes(1);

  /// How many hosts with unfinished handshakes are followed.
  private static final int UNFINISHED_HOSTS_MAX = 64;

  /// An unknown peer can cause the same warning again and again.
  private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(10);

  private static final Pattern FIGURES = Pattern.compile("[0-9]+");

  private final ClusterSettings settings;
  private final Clock clock;
  private final LogLimiter log;
  private final Map<String, String> missing = new ConcurrentHashMap<>();
  private final Map<String, String> last = new ConcurrentHashMap<>();
  private final Map<String, String> hosts = new ConcurrentHashMap<>();
  private final Set<String> asked = ConcurrentHashMap.newKeySet();

  /// The missing members whose last probe found no running node.
  private final Set<String> silent = ConcurrentHashMap.newKeySet();

  /// When each host had the first of its unfinished handshakes, with no gap of [#TRYING] since.
  private final Map<String, Long> unfinishedSince;

  private volatile Map<String, Endpoint> voters = Map.of();
  private volatile MemberProbe probe;
  private volatile Set<String> present = Set.of();
  private volatile @Nullable Heard refusedNode;
  private volatile @Nullable Heard mixed;

  private record Heard(String text, long at) {}

  /// @param told gets refused nodes, few lines
  JoinDiagnosis(ClusterSettings settings, Clock clock, Consumer<String> told) {
    this.settings = settings;
    this.clock = clock;
    this.probe = new MemberProbe(settings.bind(), settings.identity());
    this.log = new LogLimiter(1, BETWEEN_WARNINGS, clock, (_, text) -> told.accept(text));
    this.unfinishedSince = BoundedMaps.expiring(UNFINISHED_HOSTS_MAX, clock, _ -> TRYING);
    voters(settings.voters());
  }

  /// Sets the members that are probed while they are missing.
  void voters(Map<String, Endpoint> now) {
    voters = now;
    missing.keySet().retainAll(now.keySet());
    silent.retainAll(now.keySet());
    hosts.keySet().retainAll(now.keySet());
    // Enough for addresses; a host name is resolved when the member is probed.
    now.forEach((node, at) -> hosts.putIfAbsent(node, at.host()));
  }

  /// Probes with other certificates from now on.
  void renew(NodeIdentity identity) {
    probe = new MemberProbe(settings.bind(), identity);
  }

  /// With the present certificates.
  MemberProbe probe() {
    return probe;
  }

  /// Sets the present members.
  void members(Set<String> now) {
    present = Set.copyOf(now);
    missing.keySet().removeAll(now);
    silent.removeAll(now);
  }

  /// Probes the missing members; returns at once.
  void ask() {
    voters.forEach((node, at) -> {
      if (absent(node) && asked.add(node)) {
        Threads.task("braid-directory-why", () -> ask(node, at));
      }
    });
  }

  private boolean absent(String node) {
    return !node.equals(settings.node()) && !present.contains(node);
  }

  private void ask(String node, Endpoint at) {
    try {
      var address = at.socketAddress().getAddress();
      hosts.put(node, address == null ? at.host() : address.getHostAddress());
      String why = probe.ask(node, at);
      if (MemberProbe.runs(why)) {
        silent.remove(node);
      } else {
        silent.add(node);
      }
      found(node, why == null ? elsewhere(at) : why);
    } finally {
      asked.remove(node);
    }
  }

  /// A new reason counts when it is found twice, because a node that starts or ends answers
  /// strangely for a moment.
  private void found(String node, String why) {
    String cause = FIGURES.matcher(why).replaceAll("");
    boolean again = cause.equals(last.put(node, cause));
    if (absent(node) && (again || !missing.containsKey(node))) {
      missing.put(node, why);
    }
  }

  private String elsewhere(Endpoint at) {
    Heard heard = mixed;
    return heard != null && fresh(heard, MIXED)
        ? heard.text
        : "it answers at "
            + at
            + " and has not joined. It may be starting; if this lasts, compare 'cluster' and"
            + " 'members' of the directory on both nodes";
  }

  private boolean fresh(Heard heard, Duration time) {
    return clock.nanos() - heard.at < time.toNanos();
  }

  /// Why a member is missing, and the remedy; empty while that is unknown.
  Optional<String> why(String node) {
    return Optional.ofNullable(missing.get(node));
  }

  /// Whether a member is missing, and did not answer its last probe or has no known address.
  boolean isSilent(String node) {
    return absent(node) && (silent.contains(node) || !voters.containsKey(node));
  }

  /// The last refused node, why, and the remedy.
  Optional<String> refusedNode() {
    Heard last = refusedNode;
    return last == null || !fresh(last, TRYING) ? Optional.empty() : Optional.of(last.text);
  }

  /// A node sent a message that makes no sense; it was thrown away.
  void malformedMessage(String node, String why) {
    log.line(
        node,
        Level.WARN,
        "a message of node "
            + node
            + " was thrown away: "
            + why
            + ". Run the same version of braid on all nodes");
  }

  /// A node without the capability marks was refused.
  void unmarked(String node) {
    heard(
        new Explanation(
            node,
            "node %s runs a release that is too old for this cluster. %s"
                .formatted(node, CapabilityFilter.REMEDY),
            Cause.MIXED));
  }

  /// A certificate was refused.
  void refused(RefusedPeer peer) {
    heard(peer.host(), peer.toString());
  }

  /// A warning of JGroups.
  void heard(Explanation told) {
    if (told.cause() == Cause.UNFINISHED && !goesOn(told.host())) {
      return;
    }
    if (told.cause() == Cause.MIXED) {
      mixed = new Heard(told.text(), clock.nanos());
      if (voters.keySet().stream().anyMatch(this::absent)) {
        return; // most likely that one, which is reported by name
      }
    }
    heard(told.host(), told.text());
  }

  /// Records an unfinished handshake, and returns whether that host has had them for long enough.
  private boolean goesOn(String host) {
    long now = clock.nanos();
    long first = unfinishedSince.merge(host, now, (before, _) -> before);
    return now - first >= UNFINISHED.toNanos();
  }

  private void heard(String host, String text) {
    for (Map.Entry<String, String> member : hosts.entrySet()) {
      if (member.getValue().equals(host) && absent(member.getKey())) {
        return; // that is what the probe is for
      }
    }
    refusedNode = new Heard(text, clock.nanos());
    log.line("host " + host, Level.WARN, text);
  }
}
