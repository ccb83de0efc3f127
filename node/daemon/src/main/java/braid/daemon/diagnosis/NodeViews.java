package braid.daemon.diagnosis;

import braid.control.ClusterControl;
import braid.control.NodeView;
import braid.control.NodeView.PortKind;
import braid.control.Version;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Level;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.daemon.bond.MemberUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NodeConfig;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.Rings;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.NicRecords;
import braid.daemon.wiring.Wiring;
import braid.directory.Endpoint;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.port.Counter;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.wrap.CapturePort;
import braid.ssi.BondMode;
import braid.ssi.bond.MemberStatus;
import braid.ssi.plan.MemberPlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The running wiring as operators see it, copied at one moment: the worker's state is read there,
/// in one go. Any thread.
public final class NodeViews {
  private static final List<String> ORDINARY = List.of("rx_drop_inactive", "rx_drop_own");
  private static final String GUEST_ABSENT = "tx_drop_link_down";
  private static final String LOOPS = "loops";

  /// State of the node outside the wiring.
  ///
  /// @param config    in force
  /// @param source    of it
  /// @param startedAt when the node began
  /// @param appliedAt when `config` came into force
  /// @param ready      it can serve guests at all
  /// @param conditions what is wrong
  /// @param unsaved   changes that the next reload undoes
  /// @param frontEnd  its devices, if it runs in a guest
  public record About(
      NodeConfig config,
      String source,
      Instant startedAt,
      Instant appliedAt,
      boolean ready,
      List<Condition> conditions,
      List<String> unsaved,
      NodeView.FrontEnd frontEnd) {}

  private final NodeThreads threads;
  private final Wiring wiring;
  private final Cluster cluster;

  public NodeViews(NodeThreads threads, Wiring wiring, Cluster cluster) {
    this.threads = threads;
    this.wiring = wiring;
    this.cluster = cluster;
  }

  /// Everything.
  public NodeView.Status status(About about) {
    return threads.call(() -> onWorker(about));
  }

  private NodeView.Status onWorker(About about) {
    return new NodeView.Status(
        about.config.node(),
        Version.number(),
        ProcessHandle.current().pid(),
        about.startedAt,
        about.source,
        about.appliedAt,
        about.ready,
        about.conditions,
        Health.lines(about.conditions, Level.FAULT),
        Health.lines(about.conditions, Level.WARNING),
        directory(about.config.directory()),
        guests(),
        bonds(),
        cluster.peers(),
        portsOnWorker(),
        cluster.certificates(),
        wiring.protection().all().stream().map(BridgeViews::of).toList(),
        about.unsaved,
        about.frontEnd,
        Stream.of(notes(), wiring.advice(), PerNicFindings.notes(wiring))
            .flatMap(List::stream)
            .toList());
  }

  private static List<String> notes() {
    return Rings.usesFallback()
        ? List.of("runs on ppoll in place of io_uring, so a hostile VMM can stall it")
        : List.of();
  }

  private NodeView.Directory directory(@Nullable DirectorySpec spec) {
    NicMap map = cluster.map();
    var staleness = map.staleness();
    return new NodeView.Directory(
        spec == null ? "none" : Field.word(spec.kind()),
        staleness != null,
        staleness == null ? "" : staleness.reason(),
        map.version(),
        map.members(),
        cluster.control().map(ClusterControl::voters).orElse(List.of()),
        cluster.stopped());
  }

  private List<NodeView.Guest> guests() {
    return wiring.guests().stream()
        .sorted(Comparator.comparing((GuestUnit guest) -> guest.spec().name()))
        .map(guest ->
            new NodeView.Guest(
                guest.spec().name(),
                guest.spec().vhost() ? guest.spec().socket().toAbsolutePath().toString() : "",
                guest.ready(),
                MacAddresses.text(
                    guest.address() == 0
                        ? guest.spec().deviceMac(cluster.node())
                        : guest.address()),
                guest.spec().mtu(),
                guest.spec().behind().name(),
                guest.refusal(),
                guest.spec().queues(),
                Field.word(guest.spec().mode()),
                guest.spec().tap(),
                guest.spec().view() == GuestSpec.View.ON,
                guest.dedicatedNic(),
                wiring.offload().state(guest).offloaded(),
                wiring.offload().obstacle(guest),
                guest.spec().vhostUser().fixedMemory(),
                guest.vhost().filter(vhost -> vhost.server().connected()).isPresent(),
                guest.sendsThrough()))
        .toList();
  }

  private List<NodeView.Bond> bonds() {
    return wiring.bonds().stream()
        .sorted(Comparator.comparing((BondUnit bond) -> bond.spec().name()))
        .map(this::bond)
        .toList();
  }

  private NodeView.Bond bond(BondUnit unit) {
    Map<String, String> options = new LinkedHashMap<>(unit.spec().texts());
    String mode = String.valueOf(options.remove("mode"));
    List<MemberStatus> members = unit.bond().members();
    boolean pools = unit.spec().settings().mode() == BondMode.BALANCE_ALB;
    List<MemberStatus> active =
        members.stream().filter(pools ? MemberStatus::active : MemberStatus::inUse).toList();
    BondPaths.Risks risks = BondPaths.risks(unit, wiring, cluster.node(), cluster.host());
    return new NodeView.Bond(
        unit.spec().name(),
        mode,
        unit.bond().link().up(),
        unit.bond().link().speedMbps(),
        active.size() == 1 ? active.getFirst().name() : "",
        options,
        members.stream()
            .map(member -> member(unit, member))
            .sorted(
                Comparator.comparingInt((NodeView.Member member) -> -member.priority())
                    .thenComparingInt(NodeView.Member::distance)
                    .thenComparing(NodeView.Member::name))
            .toList(),
        risks.failures(),
        risks.none() && unit.plan().findings().isEmpty() && hasStandbyIfBridge(unit),
        BondPaths.of(unit));
  }

  private boolean hasStandbyIfBridge(BondUnit unit) {
    return wiring.protection().get(unit.spec().name()) == null || unit.plan().standby();
  }

  private NodeView.Member member(BondUnit bond, MemberStatus status) {
    MemberUnit unit = bond.member(status.name());
    MemberPlan plan = bond.plan().member(status.name());
    String node = unit instanceof RemoteMember remote ? remote.nic().node() : cluster.node();
    return new NodeView.Member(
        status.name(),
        node,
        Field.word(status.state()),
        status.inUse(),
        status.draining(),
        status.link().up(),
        status.link().speedMbps(),
        status.priority(),
        status.distance(),
        status.failures(),
        status.missed(),
        status.silenceNanos() / 1_000,
        plan.finding().text(),
        plan.rule().text(),
        plan.lossPercent(),
        bond.bond().pooling().explain(status.name()));
  }

  /// All ports, with only their counters of losses that are not 0. Not among them: copies that a
  /// LAN floods to every member of a bond, and frames for a guest that is not there.
  public List<NodeView.Port> portsWithFaults() {
    // Asked every second, so the worker only lists the ports.
    return threads.call(this::listPorts).stream().map(port -> port.view(port::trouble)).toList();
  }

  private List<NodeView.Port> portsOnWorker() {
    return listPorts().stream()
        .map(port -> port.view((_, _) -> true))
        .sorted(Comparator.comparing(NodeView.Port::kind).thenComparing(NodeView.Port::name))
        .toList();
  }

  private List<Listed> listPorts() {
    List<Listed> ports = new ArrayList<>();
    wiring.guests().forEach(one -> ports.add(new Listed(one.capturePort(), PortKind.GUEST)));
    standbyPorts().forEach(point -> ports.add(new Listed(point, PortKind.GUEST)));
    for (BondUnit bond : wiring.allBonds()) {
      ports.add(new Listed(bond.capturePort(), PortKind.BOND));
      bond.switchUsers()
          .hub()
          .ports()
          .forEach(inside -> ports.add(new Listed(inside, PortKind.SWITCH)));
      for (MemberUnit member : bond.members()) {
        CapturePort point = member.capturePort();
        if (point != null) {
          ports.add(
              new Listed(point, member instanceof DeviceMember ? PortKind.NIC : PortKind.REMOTE));
        }
      }
    }
    for (NicUnit nic : wiring.nics()) {
      ports.add(new Listed(nic.ports().capturePort(), PortKind.NIC, nic));
      nic.switchUsers()
          .hub()
          .ports()
          .forEach(inside -> ports.add(new Listed(inside, PortKind.SWITCH)));
    }
    cluster.sessions().forEach(point -> ports.add(new Listed(point, PortKind.SESSION)));
    return ports;
  }

  private Stream<CapturePort> standbyPorts() {
    return wiring.protection().all().stream().flatMap(bridge -> bridge.capturePort().stream());
  }

  private interface CounterFilter {
    boolean test(String name, long value);
  }

  /// A port as the worker saw it; any thread may read its counters.
  private record Listed(
      String name, PortKind kind, LinkState link, PortCounters counters, @Nullable NicUnit nic) {
    Listed(Port port, PortKind kind) {
      this(port, kind, null);
    }

    Listed(Port port, PortKind kind, @Nullable NicUnit nic) {
      this(port.name(), kind, port.link(), port.counters(), nic);
    }

    boolean trouble(String counter, long value) {
      return value != 0
          && NodeView.Port.loss(counter)
          && !ORDINARY.contains(counter)
          && !(kind == PortKind.GUEST && counter.equals(GUEST_ABSENT));
    }

    NodeView.Port view(CounterFilter wanted) {
      Map<String, Long> values = new LinkedHashMap<>();
      for (Counter counter : counters.all()) {
        long value = counter.get();
        if (wanted.test(counter.name(), value)) {
          values.put(counter.name(), value);
        }
      }
      if (nic != null && wanted.test(LOOPS, nic.loops())) {
        values.put(LOOPS, nic.loops());
      }
      return new NodeView.Port(name, kind, link.up(), link.speedMbps(), values);
    }
  }

  /// Where frames can be captured, by the port's name.
  public Map<String, CapturePort> taps() {
    return threads.call(() -> {
      Map<String, CapturePort> taps = new TreeMap<>();
      standbyPorts().forEach(point -> taps.put(point.name(), point));
      wiring.guests().forEach(one -> taps.put(one.capturePort().name(), one.capturePort()));
      wiring
          .nics()
          .forEach(one -> taps.put(one.ports().capturePort().name(), one.ports().capturePort()));
      for (BondUnit bond : wiring.allBonds()) {
        taps.put(bond.capturePort().name(), bond.capturePort());
        for (MemberUnit member : bond.members()) {
          CapturePort point = member.capturePort();
          if (point != null) {
            taps.put(point.name(), point);
          }
        }
      }
      cluster.sessions().forEach(point -> taps.put(point.name(), point));
      return taps;
    });
  }

  /// The NICs of all nodes in the directory; without a directory, only this node's.
  public NodeView.NicMap nics() {
    NicMap map = cluster.map();
    var staleness = map.staleness();
    List<NicRecord> records =
        map.nics().isEmpty()
            ? List.copyOf(NicRecords.of(wiring, cluster.node(), cluster.address(), Map.of()))
            : map.nics();
    return new NodeView.NicMap(
        map.version(),
        staleness != null,
        staleness == null ? "" : staleness.reason(),
        staleness == null ? Instant.now() : staleness.since(),
        records.stream().map(NodeViews::nic).toList());
  }

  /// In a guest: the cluster's NICs, as far as its front-end is told of them.
  public static NodeView.NicMap nics(NodeView.FrontEnd frontEnd) {
    List<NodeView.Nic> nics = new ArrayList<>();
    for (NodeView.ClusterNic nic : frontEnd.nics()) {
      String[] name = nic.name().split("/", 2);
      boolean up = !nic.state().equals("down");
      nics.add(
          new NodeView.Nic(
              name[0], name[1], "", "", up, nic.speedMbps(), nic.mtu(), List.of(), 0, "", ""));
    }
    return new NodeView.NicMap(0, false, "", Instant.now(), nics);
  }

  private static NodeView.Nic nic(NicRecord nic) {
    Endpoint address = nic.fabricAddress();
    return new NodeView.Nic(
        nic.node(),
        nic.nic(),
        nic.kind(),
        MacAddresses.text(nic.mac()),
        nic.carrier(),
        nic.speedMbps(),
        nic.mtu(),
        nic.offloads(),
        nic.loadPercent(),
        address == null ? "" : address.toString(),
        nic.lan().name());
  }
}
