package braid.control.page;

import braid.control.NodeView;
import braid.control.WholeGuest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Rates of guests, NICs and members of bonds, from the bytes that their ports have counted. One
/// thread.
///
/// The keys are `guest vm1`, `nic a0`, `nic beta/b0` (what this node sends through it) and `member
/// bond0 a0`.
final class Rates {
  private Map<String, OutIn> before = Map.of();
  private long beforeNanos;

  static String guest(String name) {
    return "guest " + name;
  }

  static String nic(String name) {
    return "nic " + name;
  }

  static String member(String bond, String name) {
    return "member " + bond + " " + name;
  }

  /// Bytes since each port began.
  static Map<String, OutIn> bytes(NodeView.Status status) {
    Map<String, OutIn> bytes = new HashMap<>();
    Map<String, NodeView.Port> ports =
        status.ports().stream()
            .collect(Collectors.toMap(NodeView.Port::name, Function.identity(), (one, _) -> one));
    for (NodeView.Port port : status.ports()) {
      if (port.kind() == NodeView.PortKind.GUEST) {
        // What a guest's port gives is what the guest sends.
        OutIn sent = sent(port);
        bytes.merge(
            guest(WholeGuest.nameOf(port.name())), new OutIn(sent.in(), sent.out()), OutIn::plus);
      } else if (port.kind() == NodeView.PortKind.NIC) {
        bytes.put(nic(port.name()), sent(port));
      }
    }
    for (NodeView.Bond bond : status.bonds()) {
      for (NodeView.Member member : bond.members()) {
        String remote = member.name() + " (" + bond.name() + ")";
        NodeView.Port port = ports.get(bond.name() + "@" + member.name());
        port = port == null ? ports.get(remote) : port;
        port = port == null ? ports.get(member.name()) : port;
        if (port != null) {
          bytes.put(member(bond.name(), member.name()), sent(port));
          if (port.name().equals(remote)) {
            bytes.merge(nic(member.name()), sent(port), OutIn::plus);
          }
        }
        NodeView.Port devices = ports.get(WholeGuest.devicesPort(bond, member));
        if (devices != null) {
          bytes.merge(member(bond.name(), member.name()), sent(devices), OutIn::plus);
          if (!member.node().equals(status.node())) {
            bytes.merge(nic(member.name()), sent(devices), OutIn::plus);
          }
        }
      }
    }
    return bytes;
  }

  private static OutIn sent(NodeView.Port port) {
    return new OutIn(
        port.counters().getOrDefault("tx_bytes", 0L), port.counters().getOrDefault("rx_bytes", 0L));
  }

  /// Bits per second since the last call; 0 for what is new.
  Map<String, OutIn> next(Map<String, OutIn> bytes, long nanos) {
    double seconds = (nanos - beforeNanos) / 1e9;
    Map<String, OutIn> rates = new HashMap<>();
    bytes.forEach((key, now) -> {
      OutIn last = before.getOrDefault(key, now);
      rates.put(
          key,
          new OutIn(rate(now.out() - last.out(), seconds), rate(now.in() - last.in(), seconds)));
    });
    before = bytes;
    beforeNanos = nanos;
    return rates;
  }

  private static long rate(long bytes, double seconds) {
    // A port of the same name may have begun anew.
    return bytes <= 0 || seconds <= 0 ? 0 : Math.round(bytes * 8 / seconds);
  }
}
