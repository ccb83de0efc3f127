package braid.daemon.bridge;

import braid.daemon.config.BridgeSpec;
import braid.daemon.host.Uplinks;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.EventFd;
import braid.kernel.net.CarriedRules;
import braid.kernel.net.Link;
import braid.kernel.net.RuleEvents;
import braid.kernel.rules.Difference;
import braid.kernel.rules.PortComparison;
import braid.kernel.rules.PortComparison.Pair;
import braid.kernel.rules.PortComparison.Port;
import braid.kernel.rules.PortComparison.Result;
import braid.kernel.rules.PortComparison.Subject;
import braid.port.Clock;
import braid.port.text.ShellWord;
import braid.port.thread.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows the host's rules for the uplink of one protected bridge. It gives those that a failover
/// can carry over to the standby port, and forbids a failover while there are others that the
/// operator has not accepted.
///
/// A failover that this process has inherited goes on with the differences that it had.
///
/// **Thread**: it has one of its own, because a large rule set takes seconds. [#watch], [#accept],
/// [#started] and [#close] are for the control thread, the others for any. Only [#allowsNow] waits.
public final class RuleWatch implements AutoCloseable {
  /// The legacy tables report no change, so they are looked at this often.
  private static final int IDLE_MILLIS = 5_000;

  private static final int FAILED_OVER_MILLIS = 250;

  /// On a host whose rules keep changing, it pauses this many times as long as it has read.
  private static final int IDLE_PAUSE_FACTOR = 10;

  private static final int NAMED_MAX = 8;

  /// @param number grows with each change of the subject
  private record Watched(Subject subject, long number) {}

  private final String bridge;
  private final Runnable membersChanged;
  private final RuleEvents events = new RuleEvents();
  private final EventFd wake = EventFd.create();
  private final Thread thread;

  /// The names of the differences that the bridge had when this process started to act on it.
  private final Set<String> initial = ConcurrentHashMap.newKeySet();

  private volatile Runnable listener = () -> {};
  private volatile @Nullable Watched watched;
  private volatile @Nullable Result result;
  private volatile List<String> accepted = List.of();
  private volatile long startedAt = Long.MAX_VALUE;
  private volatile boolean failedOver;
  private volatile boolean inherited;
  private volatile boolean running = true;

  // Guarded by this object's lock.
  private final PortComparison comparison = new PortComparison();
  private long compared;

  /// @param membersChanged called when [#forbids] may have changed; it must not wait
  RuleWatch(String bridge, Runnable membersChanged) {
    this.bridge = bridge;
    this.membersChanged = membersChanged;
    this.thread = Threads.restarting("rules-" + bridge, this::run);
    thread.start();
  }

  /// Why a bridge that has no standby port yet could not fail over, with the remedy; empty if it
  /// could. It reads all rules of the host on the caller's thread.
  public static String refusalBeforeProtection(BridgeSpec spec, Link uplink, HostSnapshot host) {
    Pair pair = new Pair(uplink.master(), Port.of(uplink), new Port(spec.standby(), -2, "tun"));
    Subject subject = new Subject(List.of(pair), below(uplink, host), List.of());
    return refusal(
        "bridge " + spec.name() + " could not fail over",
        spec.name(),
        new PortComparison().update(subject, Set.of(), true).differences(),
        spec.accepted());
  }

  /// Sets the interfaces.
  void watch(BridgeLinks at, HostSnapshot host) {
    Watched before = watched;
    List<Pair> pairs = new ArrayList<>();
    for (BridgeLinks one : at.all()) {
      Link standby = one.standby();
      if (standby != null) {
        pairs.add(new Pair(one.bridge().index(), Port.of(one.uplink()), Port.of(standby)));
      }
    }
    // An uplink's VLAN devices go with it, and their frames still must not enter the bridge.
    boolean gone = before != null && host.link(at.uplink().index()).isEmpty();
    Subject next =
        new Subject(
            pairs,
            below(at.uplink(), host),
            before != null && gone ? before.subject.tags() : takenTags(at, host));
    if (before == null || !next.equals(before.subject)) {
      watched = new Watched(next, before == null ? 1 : before.number + 1);
      wake.signal();
    }
  }

  private static List<Port> below(Link uplink, HostSnapshot host) {
    return Uplinks.below(uplink, host.links()).stream().map(Port::of).toList();
  }

  private static List<Integer> takenTags(BridgeLinks at, HostSnapshot host) {
    List<Integer> following =
        at.vlanBridges().stream()
            .filter(one -> one.standby() != null)
            .map(one -> one.uplink().index())
            .toList();
    return VlanBridges.devicesOn(at.uplink(), host.links()).stream()
        .filter(device -> !following.contains(device.index()))
        .map(host::details)
        .map(device -> device.vlanProtocol() << 16 | device.vlanId())
        .toList();
  }

  /// Sets the names of the differences that forbid nothing.
  void accept(List<String> names) {
    if (!names.equals(accepted)) {
      accepted = names;
      changed();
    }
  }

  /// Sets what is called when [#forbids] or [#carried] may have changed. It must not wait.
  void onChange(Runnable changed) {
    listener = changed;
  }

  /// This process acts on the bridge now, and [#watch] has been given all its interfaces.
  void started() {
    Watched now = watched;
    startedAt = now == null ? 0 : now.number;
  }

  /// The bridge has been in a failover since before this process.
  void failoverInherited() {
    inherited = true;
    failedOver = true;
    wake.signal();
  }

  /// A failover has begun or ended.
  void failedOver(boolean now) {
    failedOver = now;
    if (inherited) {
      inherited = false;
      changed();
    }
    if (now) {
      wake.signal();
    }
  }

  /// The rules for the lease; null until the host's have been read.
  @Nullable CarriedRules carried() {
    Result known = result;
    return known == null ? null : known.carried();
  }

  /// Whether a difference is known that rules a failover out.
  boolean forbids() {
    return names()
        .anyMatch(name -> !accepted.contains(name) && !(inherited && initial.contains(name)));
  }

  /// Whether a failover may begin. It first reads what has changed, which usually is nothing.
  boolean allowsNow() {
    update(true);
    return result != null && !forbids();
  }

  /// Why the bridge is not protected, with the remedy; empty if no difference is in the way.
  String refusal(boolean inFailover) {
    String what = inFailover ? " cannot fail over again" : " does not fail over";
    return refusal("bridge " + bridge + what, bridge, differences(), accepted);
  }

  private static String refusal(
      String what, String bridge, List<Difference> all, List<String> accepted) {
    List<Difference> open = all.stream().filter(one -> !accepted.contains(one.name())).toList();
    if (open.isEmpty()) {
      return "";
    }
    Stream<String> names = open.stream().limit(NAMED_MAX).map(Difference::name);
    return "%s, because %s%s. %s; or allow the difference with 'braid protect %s accept=%s'"
        .formatted(
            what,
            open.getFirst().text(),
            open.size() == 1 ? "" : " (the first of " + open.size() + " differences)",
            open.getFirst().remedy(),
            ShellWord.of(bridge),
            String.join(",", Stream.concat(accepted.stream(), names).toList()));
  }

  private List<Difference> differences() {
    Result known = result;
    return known == null ? List.of() : known.differences();
  }

  private Stream<String> names() {
    return differences().stream().map(Difference::name);
  }

  private void changed() {
    listener.run();
    membersChanged.run();
  }

  private void run() {
    while (running) {
      wake.drain();
      long began = Clock.SYSTEM.nanos();
      update(failedOver);
      int took = (int) TimeUnit.NANOSECONDS.toMillis(Clock.SYSTEM.nanos() - began);
      if (running
          && !wake.await(Math.min(IDLE_MILLIS, took * (failedOver ? 1 : IDLE_PAUSE_FACTOR)))) {
        events.await(wake.fd(), failedOver ? FAILED_OVER_MILLIS : IDLE_MILLIS);
      }
    }
  }

  private synchronized void update(boolean thorough) {
    Watched now = watched;
    Set<RuleEvents.Change> changes =
        events.drain(index -> now != null && now.subject.has(index), comparison::uses);
    if (now == null) {
      return;
    }
    Result next = comparison.update(now.subject, changes, thorough);
    if (compared < startedAt) {
      next.differences().forEach(one -> initial.add(one.name()));
    }
    compared = now.number;
    if (!next.equals(result)) {
      result = next;
      changed();
    }
  }

  /// Ends its thread, and waits for that.
  @Override
  public void close() {
    running = false;
    wake.signal();
    try (events;
        wake) {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
