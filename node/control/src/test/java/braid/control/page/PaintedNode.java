package braid.control.page;

import braid.control.ClusterControl;
import braid.control.DrillReport;
import braid.control.EventHub;
import braid.control.NodeControl;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.Provisioning;
import braid.control.RefusedException;
import braid.control.Tracer;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.port.Clock;
import braid.port.wrap.CapturePort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// A cluster as a node would show it, painted: two bonds over the NICs of three nodes, with traffic
/// of a given rate. Tests change what is alive.
final class PaintedNode implements NodeControl, AutoCloseable {
  private static final double MBIT = 1e6 / 8;

  /// The hub's time, so that events of the past can be published.
  final AtomicReference<Duration> ago = new AtomicReference<>(Duration.ZERO);

  volatile boolean a0Dead;
  volatile String hostile = "";
  volatile int moreGuests;
  volatile int moreNics;
  volatile boolean silent;
  private final EventHub events =
      new EventHub(() -> InstantSource.system().instant().minus(ago.get()));
  private final Instant start = Instant.now();
  private final Map<String, double[]> bytes = new HashMap<>();
  private long lastNanos = Clock.SYSTEM.nanos();
  private double seconds;

  /// A member died, and its traffic goes on through another.
  void killA0() {
    a0Dead = true;
    events.publish(new NodeEvent.LinkChanged("a0", "eth0", false, true));
    events.publish(new NodeEvent.ActiveChanged("bond0", "a0", "a1", "carrier", 0, 3, 0));
    events.publish(new NodeEvent.MemberChanged("bond0", "a0", "up", "down"));
  }

  @Override
  public synchronized NodeView.Status status() {
    if (silent) {
      throw new IllegalStateException("silent");
    }
    long nanos = Clock.SYSTEM.nanos();
    seconds = (nanos - lastNanos) / 1e9;
    lastNanos = nanos;
    List<NodeView.Port> ports = new ArrayList<>();
    List<NodeView.Guest> guests = new ArrayList<>();
    guest(guests, ports, "db", "bond0", true, 84, 12);
    guest(guests, ports, "mail", "bond0", true, 0.3, 0.9);
    guest(guests, ports, "web", "flow", true, 410, 38);
    guest(guests, ports, "spare", "flow", false, 0, 0);
    if (!hostile.isEmpty()) {
      guest(guests, ports, hostile, "bond0", true, 1, 1);
    }
    for (int i = 0; i < moreGuests; i++) {
      guest(guests, ports, "vm%03d".formatted(i), i % 2 == 0 ? "bond0" : "flow", true, i % 9, 1);
    }
    double first = a0Dead ? 0 : 84.3;
    double second = a0Dead ? 84.3 : 0;
    ports.add(
        port("a0", NodeView.PortKind.NIC, !a0Dead, first + (a0Dead ? 0 : 200), a0Dead ? 0 : 32));
    ports.add(port("a1", NodeView.PortKind.NIC, true, second, second / 7));
    for (int i = 0; i < moreNics; i++) {
      ports.add(port("x%03d".formatted(i), NodeView.PortKind.NIC, i % 7 > 0, i % 5, i % 3));
    }
    ports.add(port("bond0@a0", NodeView.PortKind.SWITCH, !a0Dead, first, first / 7));
    ports.add(port("bond0@a1", NodeView.PortKind.SWITCH, true, second, second / 7));
    ports.add(port("beta/b0 (flow)", NodeView.PortKind.REMOTE, true, 210, 18));
    ports.add(
        port("flow@a0", NodeView.PortKind.SWITCH, !a0Dead, a0Dead ? 0 : 200, a0Dead ? 0 : 20));
    List<Condition> conditions = conditions();
    return new NodeView.Status(
        "alpha",
        "0.1.0",
        4711,
        start,
        "/etc/braid/braid.yaml",
        start,
        true,
        conditions,
        Health.lines(conditions, Level.FAULT),
        Health.lines(conditions, Level.WARNING),
        new NodeView.Directory(
            "jgroups", false, "", 7, List.of("alpha", "beta", "gamma"), List.of(), List.of()),
        guests,
        bonds(),
        List.of(),
        ports,
        List.of(),
        List.of(),
        List.of(),
        NodeView.FrontEnd.NONE,
        List.of());
  }

  private List<Condition> conditions() {
    if (!a0Dead) {
      return List.of();
    }
    Condition down =
        Condition.of(
            Kind.NIC_DOWN,
            "a0",
            Level.WARNING,
            "nic a0: eth0 has no carrier, and its bonds use other members",
            "Check the cable and the switch's port");
    return List.of(
        new Condition(
            down.kind(), down.subject(), down.level(), Instant.now(), down.text(), down.remedy()));
  }

  @Override
  public List<NodeView.Bond> bonds() {
    String dead = a0Dead ? "down" : "up";
    return List.of(
        new NodeView.Bond(
            "bond0",
            "active-backup",
            true,
            12_000,
            a0Dead ? "a1" : "a0",
            Map.of(),
            List.of(
                member("a0", "alpha", dead, !a0Dead, 10_000),
                member("a1", "alpha", "up", a0Dead, 1_000),
                member("beta/b0", "beta", "up", false, 10_000),
                member("gamma/c0", "gamma", "up", false, 1_000)),
            List.of(),
            false,
            List.of()),
        new NodeView.Bond(
            "flow",
            "flowlet",
            true,
            20_000,
            "",
            Map.of(),
            List.of(
                member("a0", "alpha", dead, !a0Dead, 10_000),
                member("beta/b0", "beta", "up", true, 10_000)),
            List.of(),
            false,
            List.of()));
  }

  private NodeView.Member member(String name, String node, String state, boolean used, long speed) {
    boolean up = !state.equals("down");
    return new NodeView.Member(
        name, node, state, used, false, up, speed, 0, 0, up ? 0 : 1, 0, 0, "", "", 0, "");
  }

  private void guest(
      List<NodeView.Guest> guests,
      List<NodeView.Port> ports,
      String name,
      String uplink,
      boolean attached,
      double out,
      double in) {
    guests.add(
        new NodeView.Guest(
            name,
            "/run/braid/vm.sock",
            attached,
            "02:00:00:00:00:01",
            1500,
            uplink,
            "",
            1,
            "server",
            "",
            false,
            "",
            false,
            "",
            false,
            attached,
            ""));
    // The port takes what comes from the network, and gives what the guest sends.
    ports.add(port(name, NodeView.PortKind.GUEST, attached, in, out));
  }

  private NodeView.Port port(
      String name, NodeView.PortKind kind, boolean up, double txMbit, double rxMbit) {
    double[] counted = bytes.computeIfAbsent(name, _ -> new double[2]);
    counted[0] += seconds * txMbit * MBIT;
    counted[1] += seconds * rxMbit * MBIT;
    return new NodeView.Port(
        name,
        kind,
        up,
        name.equals("a1") ? 1_000 : 10_000,
        Map.of(
            "tx_bytes", (long) counted[0],
            "rx_bytes", (long) counted[1]));
  }

  @Override
  public ClusterControl cluster() {
    throw ClusterControl.none();
  }

  @Override
  public Provisioning provisioning() {
    throw new RefusedException(RefusedException.Kind.CONFLICT, "this node saves no changes");
  }

  @Override
  public List<DrillReport> drill(String name, String target, boolean full) {
    throw new RefusedException(RefusedException.Kind.CONFLICT, "this node runs no drills");
  }

  @Override
  public EventHub events() {
    return events;
  }

  @Override
  public void close() {
    events.close();
  }

  // The page reads only; all else would be a mistake.

  private static UnsupportedOperationException never() {
    return new UnsupportedOperationException("the page only reads");
  }

  @Override
  public NodeView.NicMap nics() {
    throw never();
  }

  @Override
  public Watch watchNics(Consumer<NodeView.NicMap> listener) {
    throw never();
  }

  @Override
  public void setActive(String bond, String member) {
    throw never();
  }

  @Override
  public void setMode(String bond, String mode) {
    throw never();
  }

  @Override
  public void setOptions(String bond, Map<String, String> options) {
    throw never();
  }

  @Override
  public void addNic(NodeView.NicSpec nic) {
    throw never();
  }

  @Override
  public void removeNic(String name, boolean force) {
    throw never();
  }

  @Override
  public void drainNic(String name, Duration patience) {
    throw never();
  }

  @Override
  public void undrainNic(String name) {
    throw never();
  }

  @Override
  public List<String> reload() {
    throw never();
  }

  @Override
  public void handOver(Path socket) {
    throw never();
  }

  @Override
  public Map<String, CapturePort> taps() {
    throw never();
  }

  @Override
  public Tracer ways() {
    throw never();
  }
}
