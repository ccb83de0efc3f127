package braid.daemon.cluster;

import braid.daemon.bond.RemoteMember;
import braid.daemon.host.path.NodePaths;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.Endpoint;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.NodeAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds this node's addresses to the records of its NICs, and offers each remote member the paths
/// that its node's record and this host's routes allow.
///
/// **Thread**: the control thread; [#withAddresses] any.
final class ClusterPaths {
  private final NodeThreads threads;
  private final NodePaths own;
  private final Map<String, NicUnit> nics = new ConcurrentHashMap<>();

  /// With the last record of each: a member outlives its record while the directory is cut off.
  private final Map<RemoteMember, NicRecord> members = new HashMap<>();

  ClusterPaths(NodeThreads threads, NodePaths own) {
    this.threads = threads;
    this.own = own;
  }

  void add(NicUnit nic) {
    nics.put(nic.spec().name(), nic);
  }

  void remove(NicUnit nic) {
    nics.remove(nic.spec().name());
  }

  /// The record of one of our NICs, with this node's addresses.
  NicRecord withAddresses(NicRecord record) {
    NicUnit nic = nics.get(record.nic());
    return nic == null ? record : record.with(own.published(nic.spec().watched()));
  }

  /// Keeps the member's paths up to date until it is retired.
  void add(RemoteMember member, NicRecord record) {
    members.put(member, record);
    offer(member, record);
  }

  /// The last record of each NIC that is a member.
  Collection<NicRecord> records() {
    return members.values().stream()
        .collect(Collectors.toMap(NicRecord::name, nic -> nic, (one, _) -> one))
        .values();
  }

  /// The map or the host's network may have changed.
  void follow(NicMap map) {
    members.keySet().removeIf(RemoteMember::retired);
    members.replaceAll((_, last) ->
        map.find(last.node(), last.nic()).filter(now -> now.fabricAddress() != null).orElse(last));
    members.forEach(this::offer);
  }

  private void offer(RemoteMember member, NicRecord record) {
    List<String> interfaces = nics.values().stream().map(nic -> nic.spec().watched()).toList();
    member.offer(own.to(record, interfaces), threads);
  }

  /// Every address at which a node of the map accepts fabric connections.
  static List<Endpoint> endpoints(NicMap map) {
    return map.nics().stream()
        .flatMap(nic ->
            Stream.concat(
                Stream.ofNullable(nic.fabricAddress()),
                nic.addresses().stream().map(NodeAddress::at)))
        .distinct()
        .toList();
  }
}
