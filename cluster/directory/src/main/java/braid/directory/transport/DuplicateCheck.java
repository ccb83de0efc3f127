package braid.directory.transport;

import braid.directory.table.BoundedMaps;
import braid.directory.transport.AddressBook.Entry;
import braid.port.Clock;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps a second machine with a node's certificate from displacing the one that runs.
///
/// A new process of a node is refused while the connection of another one works. After a takeover
/// or a reboot that connection is closed or silent. If it still delivers a second after the new
/// process first called, both run, and the new one is told to yield.
///
/// A process that has yielded uses no connection for the rest of its life. It would otherwise get
/// in at the next restart of the first machine. It goes on calling, so that the others can report
/// it.
///
/// **Thread**: any.
final class DuplicateCheck {
  /// A connection works if it has delivered within this time, which is four heartbeats.
  private static final long WORKING_NANOS = Duration.ofSeconds(2).toNanos();

  /// Longer than the last bytes of a process that has ended can be under way.
  private static final long OVERLAP_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration REMEMBERED = Duration.ofMinutes(1);
  private static final int CALLERS_MAX = 256;

  /// The decision on a connection.
  ///
  /// @param yieldTo the addresses of the machine to which the other end must yield; empty for none
  record Verdict(boolean admitted, String yieldTo) {
    static final Verdict ADMITTED = new Verdict(true, "");
    static final Verdict REFUSED = new Verdict(false, "");
  }

  private final long id = new SecureRandom().nextLong();
  private final Clock clock;
  private final long startedAt;
  private final Supplier<Entry> own;
  private final Collection<PathSocket> connections;

  /// When each refused process first called.
  private final Map<String, Long> firstCalls;

  private volatile String yieldedTo = "";

  /// Gets each duplicate whenever it calls, and this process once when it yields.
  volatile Consumer<Duplicate> listener = _ -> {};

  /// @param connections those in use, as a live view
  DuplicateCheck(Clock clock, Supplier<Entry> own, Collection<PathSocket> connections) {
    this.clock = clock;
    this.startedAt = clock.nanos();
    this.own = own;
    this.connections = connections;
    this.firstCalls = BoundedMaps.expiring(CALLERS_MAX, clock, _ -> REMEMBERED);
  }

  ProcessInfo process() {
    return new ProcessInfo(id, startedAt, working().findAny().isPresent(), yieldedTo);
  }

  boolean yielded() {
    return !yieldedTo.isEmpty();
  }

  private Stream<PathSocket> working() {
    long now = clock.nanos();
    return connections.stream()
        .filter(each -> !each.isClosed() && now - each.readAt < WORKING_NANOS);
  }

  /// Decides on the other end of a new connection.
  Verdict judge(Entry peer, ProcessInfo process) {
    if (yielded()) {
      return Verdict.REFUSED;
    }
    if (!process.yieldedTo().isEmpty()) {
      listener.accept(new Duplicate(peer.node(), process.yieldedTo(), where(peer), false));
      return Verdict.REFUSED;
    }
    if (peer.node().equals(own.get().node())) {
      return process.id() == id ? Verdict.ADMITTED : Verdict.REFUSED;
    }
    return working()
        .filter(each -> isOtherProcess(each, peer, process))
        .max(Comparator.comparingLong(each -> each.readAt))
        .map(first -> refuse(first, peer, process))
        .orElse(Verdict.ADMITTED);
  }

  /// The same for a caller. Of two machines with one identity that meet, the called one decides:
  /// the one that is connected to other nodes stays, or else the older process.
  Verdict judgeCaller(Entry peer, ProcessInfo process) {
    Verdict verdict = judge(peer, process);
    if (verdict.admitted() || yielded() || !peer.node().equals(own.get().node())) {
      return verdict;
    }
    if (!process.yieldedTo().isEmpty()) {
      return verdict;
    }
    ProcessInfo self = process();
    if (self.connected() == process.connected() ? process.youngerThan(self) : self.connected()) {
      listener.accept(new Duplicate(peer.node(), where(own.get()), where(peer), false));
      return new Verdict(false, where(own.get()));
    }
    yieldTo(where(peer));
    return verdict;
  }

  private static boolean isOtherProcess(PathSocket known, Entry peer, ProcessInfo process) {
    Entry entry = Objects.requireNonNull(known.peer);
    return entry.node().equals(peer.node()) && known.process().id() != process.id();
  }

  private Verdict refuse(PathSocket first, Entry peer, ProcessInfo process) {
    String caller = Long.toString(process.id());
    long calledAt = firstCalls.merge(caller, clock.nanos(), (before, _) -> before);
    if (first.readAt - calledAt < OVERLAP_NANOS) {
      return Verdict.REFUSED;
    }
    if (process.connected() && first.process().youngerThan(process)) {
      // This node has met the second machine first, and the other nodes will tell that to yield.
      return Verdict.REFUSED;
    }
    String addresses = where(Objects.requireNonNull(first.peer));
    listener.accept(new Duplicate(peer.node(), addresses, where(peer), false));
    return new Verdict(false, addresses);
  }

  /// Takes this process out of the cluster, in favour of the machine with these addresses.
  synchronized void yieldTo(String addresses) {
    if (!yielded()) {
      yieldedTo = addresses;
      connections.forEach(PathSocket::close);
      listener.accept(new Duplicate(own.get().node(), addresses, where(own.get()), true));
    }
  }

  private static String where(Entry entry) {
    List<InetAddress> all =
        entry.addresses().isEmpty() ? List.of(entry.identity().getAddress()) : entry.addresses();
    return all.stream()
        .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
        .collect(Collectors.joining(", "));
  }
}
