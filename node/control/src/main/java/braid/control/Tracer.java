package braid.control;

import braid.control.health.Finding;
import java.util.List;

/// Answers which way frames go, and how far it is to another node.
///
/// **Threads**: any.
public interface Tracer {
  /// The way that a frame would take now, by the tables in use. Nothing is sent or changed.
  ///
  /// @throws RefusedException when there is no such guest
  TraceResult trace(TraceRequest question);

  /// Asks another node for a sign of life, over the session that carries frames; waits a second.
  ///
  /// @param target a node, or `NODE/NIC`
  /// @throws RefusedException when no bond of this node uses such a NIC
  PingAnswer ping(String target);

  /// Looks at what lies between this node and each other one: ports, size of packets, clocks. Waits
  /// for them, some seconds at most.
  List<Finding> checkPeers();
}
