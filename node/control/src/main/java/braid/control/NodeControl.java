package braid.control;

import braid.port.wrap.CapturePort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// All that an operator can ask of a running node, and do to it. The node implements it, and the
/// control socket ([ControlServer]) and the metrics ([MetricsServer]) use only this.
///
/// **Threads**: any, several at once. A call may wait for the worker, for the directory or, in
/// [#drainNic], for frames; an interrupt ends the wait. The node carries out changes one after the
/// other.
///
/// **Errors**: [RefusedException] names the problem and the remedy; then nothing has changed.
public interface NodeControl {
  /// Everything at one moment: guests, bonds, peers, ports with their counters, and what is wrong.
  NodeView.Status status();

  /// The bonds alone.
  default List<NodeView.Bond> bonds() {
    return status().bonds();
  }

  /// The NICs of all nodes, as the directory knows them. Never waits for another node: with the
  /// directory's majority gone this is the last map, marked stale.
  NodeView.NicMap nics();

  /// Passes each new [#nics] to `listener` until closed. The current map comes first. It is called
  /// by one thread at a time and must return quickly.
  Watch watchNics(Consumer<NodeView.NicMap> listener);

  /// For questions about the ways of frames.
  Tracer ways();

  /// Makes `member` the active one as long as it is healthy.
  ///
  /// @param member a member's name, or the empty text: the bond chooses again by its own rules
  /// @throws RefusedException when there is no such bond or member, the member is not healthy, or
  ///     the bond's mode knows no active member
  void setActive(String bond, String member);

  /// Changes how the bond spreads frames, without losing one.
  ///
  /// @param mode as in the configuration: `active-backup`, `balance-xor`, ...
  void setMode(String bond, String mode);

  /// Changes options of the bond in one go, all or none, without losing a frame.
  ///
  /// @param options keys of the bond in the configuration, such as `hash` or `primary`, and values
  ///     as there; an empty value takes the key out
  void setOptions(String bond, Map<String, String> options);

  /// Plugs in a NIC of this node: into the bonds that the specification names.
  void addNic(NodeView.NicSpec nic);

  /// Takes a NIC of this node out of its bonds, and closes it.
  ///
  /// @param force false refuses when it is the last usable member of a bond
  void removeNic(String name, boolean force);

  /// Moves traffic off a NIC of this node and returns when it holds no frame any more. It stays
  /// plugged in, unused, until [#undrainNic] or [#removeNic].
  ///
  /// @param patience how long to wait for frames to leave
  /// @throws RefusedException also when the time is over; the NIC then stays unused
  void drainNic(String name, Duration patience);

  /// Uses a drained NIC again.
  void undrainNic(String name);

  /// Reads the configuration file again, checks it whole, and applies what differs.
  ///
  /// @return what was changed, a line each; empty when nothing differs
  /// @throws RefusedException when the file is wrong, with file, line and remedy
  List<String> reload();

  /// Gives NICs and guests to another process of this machine, and ends this node.
  ///
  /// @param socket where that process listens
  /// @throws RefusedException when something cannot be given; everything goes on here then
  void handOver(Path socket);

  /// For changes to the whole cluster.
  ///
  /// @throws RefusedException when the node is in no cluster of several hosts
  ClusterControl cluster();

  /// For changes that last.
  ///
  /// @throws RefusedException when the node cannot save any
  Provisioning provisioning();

  /// Fails over to one standby member, checks the others, and returns whatever happens.
  ///
  /// @param name   a bridge or bond; empty for all bridges, or all bonds if there is no bridge
  /// @param target an IPv4 address on the LAN; empty for the default gateway
  /// @param full   fails over to each standby member in turn
  List<DrillReport> drill(String name, String target, boolean full);

  /// The node's events.
  EventHub events();

  /// Where frames can be captured, by the port's name. Ports come and go; this is a copy.
  Map<String, CapturePort> taps();

  /// A subscription; closing it ends it.
  @FunctionalInterface
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }
}
