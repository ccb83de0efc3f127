package braid.sim;

import braid.fabric.CloseReason;
import braid.fabric.Dialer;
import braid.fabric.FabricEvent;
import braid.fabric.PathDialer;
import braid.fabric.RemoteNic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/// The network between the nodes, over which the fabric's connections run: latency, one-way and
/// two-way cuts, and the nodes that can be reached.
final class Network {
  private static final long MS = 1_000_000;
  private static final long REFUSED_NANOS = MS;

  /// How long TCP waits at most before it tries again after a cut was mended: a few doublings of
  /// its 200 ms are spared by the keep-alive of probes.
  private static final long RETRY_NANOS = 250 * MS;

  /// Memory between a worker and its I/O thread, each way.
  private static final int RING_BYTES = 128 << 10;

  private final EventQueue time;
  private final RandomGenerator random;
  private final int ringBytes;
  private final Map<String, FabricEnd> processes = new HashMap<>();
  private final Set<String> cuts = new HashSet<>();
  private final List<SimWire> wires = new ArrayList<>();
  private BiPredicate<String, String> apart = (_, _) -> false;
  private long bytes;

  Network(EventQueue time, RandomGenerator random) {
    this(time, random, RING_BYTES);
  }

  /// @param ringBytes memory between a worker and its I/O thread, each way; a power of two
  Network(EventQueue time, RandomGenerator random, int ringBytes) {
    this.time = time;
    this.random = random;
    this.ringBytes = ringBytes;
  }

  int ringBytes() {
    return ringBytes;
  }

  /// Bytes that connections have carried so far.
  long bytes() {
    return bytes;
  }

  void carried(int more) {
    bytes += more;
  }

  /// Cuts all nodes that `between` says are apart from each other; bytes sent meanwhile are
  /// repeated when it says so no more.
  void partition(BiPredicate<String, String> between) {
    apart = between;
    time.after(random.nextLong(RETRY_NANOS), () -> wires.forEach(SimWire::retry));
  }

  EventQueue time() {
    return time;
  }

  RandomGenerator random() {
    return random;
  }

  /// `process` now answers under its name.
  void register(FabricEnd process) {
    processes.put(process.host().name(), process);
  }

  /// Cuts one direction between two nodes.
  void cut(String from, String to) {
    cuts.add(from + ">" + to);
  }

  /// Repairs that; bytes sent meanwhile are repeated after a while.
  void mend(String from, String to) {
    if (cuts.remove(from + ">" + to)) {
      time.after(random.nextLong(RETRY_NANOS), () -> wires.forEach(SimWire::retry));
    }
  }

  boolean blocked(String from, String to) {
    return apart.test(from, to) || (!cuts.isEmpty() && cuts.contains(from + ">" + to));
  }

  /// Breaks every connection between the two, as a middlebox that lost its table does.
  void reset(String one, String other) {
    for (SimWire wire : List.copyOf(wires)) {
      if (wire.between(one, other)) {
        wire.reset();
      }
    }
  }

  /// A process was killed: its kernel closes its sockets.
  void died(Host host) {
    for (SimWire wire : List.copyOf(wires)) {
      wire.died(host);
    }
    wires.removeIf(SimWire::over);
  }

  /// How a process makes connections.
  Dialer dialer(FabricEnd from) {
    return (remote, port) -> dial(from, remote, port);
  }

  /// Begins one attempt to connect.
  void dial(FabricEnd from, RemoteNic remote, PathDialer.Outcome outcome) {
    time.after(latency() * 3, () -> connect(from, remote, outcome));
  }

  private void connect(FabricEnd from, RemoteNic remote, PathDialer.Outcome port) {
    Host caller = from.host();
    if (caller.dead()) {
      return;
    }
    FabricEnd to = processes.get(remote.node());
    boolean silent = blocked(caller.name(), remote.node()) || blocked(remote.node(), caller.name());
    if (to == null || to.host().dead() || silent || to.host().paused()) {
      // Without an answer the attempt takes as long as the time limit allows.
      long after = silent ? from.handshake() : REFUSED_NANOS;
      CloseReason why =
          new CloseReason(FabricEvent.Kind.UNREACHABLE, "nobody answers at " + remote.node());
      caller.io(after, () -> caller.submit(() -> port.failed(why)));
      return;
    }
    wires.removeIf(SimWire::over);
    SimWire wire = new SimWire(this, from, to);
    wires.add(wire);
    caller.submit(() -> port.dialed(wire.near()));
    to.host().submit(() -> to.sessions().accepted(wire.far()));
  }

  long latency() {
    return 20_000 + random.nextLong(60_000);
  }
}
