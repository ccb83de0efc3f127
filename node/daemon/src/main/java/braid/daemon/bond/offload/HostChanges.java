package braid.daemon.bond.offload;

import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicInterfaces;
import braid.kernel.LinuxException;
import braid.kernel.filter.ReceiveVeth;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The marks and veth pairs that the routes need. Those that no route has asked for since the last
/// [#sweep] are removed by the next.
///
/// **Thread**: the control thread. **Errors**: [LinuxException] when the kernel refuses.
final class HostChanges {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final NicInterfaces marks;

  // By the index of the marked interface, and of the pair's TAP.
  private final Map<Integer, Link> marked = new HashMap<>();
  private final Map<Integer, Link> veths = new HashMap<>();
  private final Set<Integer> marksInUse = new HashSet<>();
  private final Map<Integer, Link> vethsInUse = new HashMap<>();

  HostChanges(NicInterfaces marks) {
    this.marks = marks;
  }

  /// Marks an interface that may get redirects.
  void mark(Link link) {
    if (!marked.containsKey(link.index())) {
      marks.markOffload(link);
      marked.put(link.index(), link);
    }
    marksInUse.add(link.index());
  }

  /// The entry of the [ReceiveVeth] of a marked TAP. The pair is made if it is not in order.
  Link veth(Link tap, HostSnapshot host) {
    Link entry = vethsInUse.computeIfAbsent(tap.index(), _ -> find(tap, host));
    veths.put(tap.index(), entry);
    mark(entry); // the TAP, whose mark covers the pair too, may be deleted while no node runs
    return entry;
  }

  /// A pair of another process may lack its redirect.
  private Link find(Link tap, HostSnapshot host) {
    return ReceiveVeth.find(host.links(), tap)
        .filter(_ -> veths.containsKey(tap.index()))
        .orElseGet(() -> make(tap));
  }

  private static Link make(Link tap) {
    try (Netlink netlink = new Netlink()) {
      return ReceiveVeth.make(netlink, tap);
    }
  }

  /// Undoes what is no longer asked for. No redirect may use it any more.
  void sweep() {
    veths
        .entrySet()
        .removeIf(pair ->
            !vethsInUse.containsKey(pair.getKey()) && undone(() -> delete(pair.getValue())));
    marked
        .values()
        .removeIf(
            link -> !marksInUse.contains(link.index()) && undone(() -> marks.unmarkOffload(link)));
    marksInUse.clear();
    vethsInUse.clear();
  }

  private static void delete(Link veth) {
    try (Netlink netlink = new Netlink()) {
      ReceiveVeth.delete(netlink, veth);
    }
  }

  private static boolean undone(Runnable undo) {
    try {
      undo.run();
      return true;
    } catch (LinuxException e) {
      LOG.debug("a change for the offload stays until the next try: {}", e.getMessage());
      return false;
    }
  }
}
