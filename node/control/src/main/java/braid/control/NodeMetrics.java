package braid.control;

import braid.control.health.Health;
import braid.port.thread.Threads;
import braid.port.wake.LostWakeUps;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// A node's state as Prometheus metrics, all of the same moment.
///
/// docs/metrics.md lists them. Port counters are named by a rule, so that a new one needs no change
/// here: `rx_frames` is `braid_port_rx_frames_total`, `tx_drop_full` is
/// `braid_port_tx_dropped_frames_total{reason="full"}`, any other is
/// `braid_port_events_total{event="its name"}`.
final class NodeMetrics {
  private static final String[] PORT = {"port", "kind"};
  private static final String[] MEMBER = {"bond", "member"};

  /// In bytes: Prometheus has one unit for an amount of data.
  private static final double MEGABIT = 125_000;

  /// Counters of a port that have a metric of their own.
  private static final Pattern OWN_METRIC = Pattern.compile("[rt]x_(frames|bytes|drop_.*)");

  private final PrometheusRegistry registry = new PrometheusRegistry();

  private NodeMetrics() {}

  static MetricSnapshots of(NodeView.Status status, NodeView.NicMap nics) {
    NodeMetrics metrics = new NodeMetrics();
    metrics.node(status);
    metrics.ports(status);
    metrics.bonds(status);
    metrics.bridges(status.bridges());
    metrics.fabric(status);
    metrics.nics(nics);
    return metrics.registry.scrape();
  }

  private void node(NodeView.Status status) {
    gauge(
        "braid_node_info",
        "1; who and what runs.",
        labels("node", "version"),
        call -> call.call(1, status.node(), status.version()));
    gauge(
        "braid_node_start_time_seconds",
        "When the node started, seconds since 1970.",
        labels(),
        call -> call.call(status.startedAt().toEpochMilli() / 1e3));
    gauge(
        "braid_node_config_applied_time_seconds",
        "When the configuration was last applied, seconds since 1970.",
        labels(),
        call -> call.call(status.configApplied().toEpochMilli() / 1e3));
    conditions(status);
    gauge(
        "braid_guest_attached",
        "1 when a front-end is connected and its driver is ready.",
        labels("guest"),
        call -> status.guests().forEach(g -> call.call(bit(g.attached()), g.name())));
    gauge(
        "braid_guest_refused",
        "1 when the guest is kept off the network.",
        labels("guest"),
        call -> status.guests().forEach(g -> call.call(bit(!g.refusal().isEmpty()), g.name())));
    gauge(
        "braid_guest_sends_through",
        "1 for each NIC through which a per-NIC guest sends.",
        labels("guest", "nic"),
        call ->
            WholeGuest.of(status)
                .forEach(g -> g.nics().forEach(nic -> call.call(1, g.name(), nic))));
  }

  private void bridges(List<NodeView.Bridge> all) {
    gauge(
        "braid_bridge_protected",
        "1 when the bridge uses its uplink and another NIC stands by.",
        labels("bridge"),
        call ->
            all.forEach(
                b -> call.call(bit(b.state() == NodeView.BridgeState.PROTECTED), b.name())));
    gauge(
        "braid_bridge_failed_over",
        "1 when the bridge forwards through another NIC than its uplink.",
        labels("bridge"),
        call ->
            all.forEach(
                b -> call.call(bit(b.state() == NodeView.BridgeState.FAILED_OVER), b.name())));
    counter(
        "braid_bridge_failovers",
        "How often the bridge has left its uplink.",
        labels("bridge"),
        call -> all.forEach(b -> call.call((double) b.failovers(), b.name())));
  }

  private void conditions(NodeView.Status status) {
    gauge(
        "braid_condition",
        "1 for each thing that is wrong; /healthz says it in words.",
        labels("kind", "subject", "level"),
        call ->
            status
                .conditions()
                .forEach(c -> call.call(1, c.kind(), c.subject(), NodeView.word(c.level()))));
    gauge(
        "braid_condition_since_time_seconds",
        "Since when it is wrong, seconds since 1970.",
        labels("kind", "subject"),
        call ->
            status
                .conditions()
                .forEach(c -> call.call(c.since().toEpochMilli() / 1e3, c.kind(), c.subject())));
    gauge(
        "braid_certificate_expires_time_seconds",
        "When the first certificate in the file expires, seconds since 1970.",
        labels("file"),
        call ->
            status
                .certificates()
                .forEach(c -> call.call((double) c.expires().getEpochSecond(), c.file())));
    gauge(
        "braid_health",
        "The worst condition: 0 none, 1 warning, 2 fault.",
        labels(),
        call -> call.call(Health.worst(status.conditions()).number()));
    gauge(
        "braid_ready",
        "1 when the node can serve guests; /readyz says the same.",
        labels(),
        call -> call.call(bit(status.ready())));
    gauge(
        "braid_node_failures",
        "Conditions that are faults.",
        labels(),
        call -> call.call(status.failures().size()));
    gauge(
        "braid_node_warnings",
        "Conditions that are warnings.",
        labels(),
        call -> call.call(status.warnings().size()));
    counter(
        "braid_thread_failures",
        "What a thread threw.",
        labels("thread"),
        call -> Threads.failures().forEach(f -> call.call((double) f.count(), f.thread())));
    counter(
        "braid_lost_wakeups",
        "How often an idle guest had work that no notification announced.",
        labels(),
        call -> call.call((double) LostWakeUps.PROCESS.count()));
  }

  private void ports(NodeView.Status status) {
    for (String direction : new String[] {"rx", "tx"}) {
      String verb = direction.equals("rx") ? "gave" : "took";
      counter(
          "braid_port_" + direction + "_frames",
          "Frames that the port " + verb + ".",
          PORT,
          call -> each(status, direction + "_frames", call));
      counter(
          "braid_port_" + direction + "_bytes",
          "Bytes that the port " + verb + ", without virtio_net_hdr and FCS.",
          PORT,
          call -> each(status, direction + "_bytes", call));
      counter(
          "braid_port_" + direction + "_dropped_frames",
          "Frames that the port dropped, by reason.",
          labels("port", "kind", "reason"),
          call -> drops(status, direction + "_drop_", call));
    }
    counter(
        "braid_port_events",
        "What else the port counts.",
        labels("port", "kind", "event"),
        call -> others(status, call));
    gauge(
        "braid_port_up",
        "1 with carrier.",
        PORT,
        call ->
            status.ports().forEach(p -> call.call(bit(p.up()), p.name(), NodeView.word(p.kind()))));
    gauge(
        "braid_port_speed_bytes_per_second",
        "Line rate, bytes a second; 0 for unknown.",
        PORT,
        call ->
            status
                .ports()
                .forEach(
                    p -> call.call(p.speedMbps() * MEGABIT, p.name(), NodeView.word(p.kind()))));
  }

  private static void each(NodeView.Status status, String name, Sample call) {
    for (NodeView.Port port : status.ports()) {
      Long value = port.counters().get(name);
      if (value != null) {
        call.call(value, port.name(), NodeView.word(port.kind()));
      }
    }
  }

  private static void drops(NodeView.Status status, String prefix, Sample call) {
    for (NodeView.Port port : status.ports()) {
      port.counters()
          .forEach((name, value) -> {
            if (name.startsWith(prefix)) {
              String reason = name.substring(prefix.length());
              call.call(value, port.name(), NodeView.word(port.kind()), reason);
            }
          });
    }
  }

  private static void others(NodeView.Status status, Sample call) {
    for (NodeView.Port port : status.ports()) {
      port.counters()
          .forEach((name, value) -> {
            if (!OWN_METRIC.matcher(name).matches()) {
              call.call(value, port.name(), NodeView.word(port.kind()), name);
            }
          });
    }
  }

  private void bonds(NodeView.Status status) {
    String[] bond = labels("bond");
    gauge(
        "braid_bond_up",
        "1 when some member is usable.",
        bond,
        call -> status.bonds().forEach(b -> call.call(bit(b.up()), b.name())));
    gauge(
        "braid_bond_speed_bytes_per_second",
        "Sum of the usable members' line rates, bytes a second.",
        bond,
        call -> status.bonds().forEach(b -> call.call(b.speedMbps() * MEGABIT, b.name())));
    gauge(
        "braid_bond_info",
        "1; how the bond spreads frames.",
        labels("bond", "mode"),
        call -> status.bonds().forEach(b -> call.call(1, b.name(), b.mode())));
    members("braid_member_usable", "1 in state up.", status, m -> bit(m.state().equals("up")));
    members("braid_member_active", "1 when sent through.", status, m -> bit(m.active()));
    members("braid_member_up", "1 with carrier.", status, m -> bit(m.up()));
    members(
        "braid_member_loss_ratio",
        "The share of probes that are lost through it.",
        status,
        m -> m.lossPercent() / 100.0);
    members("braid_member_draining", "1 when moved off.", status, m -> bit(m.draining()));
    counter(
        "braid_member_failures",
        "How often the member stopped being usable.",
        MEMBER,
        call -> eachMember(status, NodeView.Member::failures, call));
    counter(
        "braid_member_missed_continuity",
        "Continuity messages that never came.",
        MEMBER,
        call -> eachMember(status, NodeView.Member::missed, call));
  }

  private interface Of {
    double member(NodeView.Member member);
  }

  private void members(String name, String help, NodeView.Status status, Of value) {
    gauge(name, "Member of a bond: " + help, MEMBER, call -> eachMember(status, value, call));
  }

  private static void eachMember(NodeView.Status status, Of value, Sample call) {
    for (NodeView.Bond bond : status.bonds()) {
      bond.members().forEach(m -> call.call(value.member(m), bond.name(), m.name()));
    }
  }

  private void fabric(NodeView.Status status) {
    gauge(
        "braid_fabric_peer_connected",
        "1 when frames flow to and from that node.",
        labels("peer"),
        call ->
            status
                .peers()
                .forEach(p -> call.call(bit(p.state() == NodeView.PeerState.CONNECTED), p.node())));
    counter(
        "braid_fabric_peer_events",
        "Events of the connection, such as connected, lost, hung, refused or blocked.",
        labels("peer", "event"),
        call -> {
          for (NodeView.Peer peer : status.peers()) {
            for (Map.Entry<String, Long> entry : peer.counters().entrySet()) {
              call.call(entry.getValue(), peer.node(), entry.getKey());
            }
          }
        });
  }

  private void nics(NodeView.NicMap nics) {
    gauge(
        "braid_directory_stale",
        "1 when the map of NICs may be out of date.",
        labels(),
        call -> call.call(bit(nics.stale())));
    gauge(
        "braid_directory_version",
        "Version of the map of NICs.",
        labels(),
        call -> call.call((double) nics.version()));
    gauge(
        "braid_directory_nics",
        "NICs in the map, by node.",
        labels("node"),
        call -> {
          Map<String, Long> counts = new TreeMap<>();
          nics.nics().forEach(nic -> counts.merge(nic.node(), 1L, Long::sum));
          counts.forEach((node, count) -> call.call(count, node));
        });
  }

  private static String[] labels(String... names) {
    return names;
  }

  private static double bit(boolean set) {
    return set ? 1 : 0;
  }

  /// Takes one value and its labels.
  private interface Sample {
    void call(double value, String... labels);
  }

  private void gauge(String name, String help, String[] labels, Consumer<Sample> values) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .callback(callback -> values.accept(callback::call))
        .register(registry);
  }

  private void counter(String name, String help, String[] labels, Consumer<Sample> values) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .callback(callback -> values.accept(callback::call))
        .register(registry);
  }
}
