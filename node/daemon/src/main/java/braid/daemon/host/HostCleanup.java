package braid.daemon.host;

import braid.kernel.LinuxException;
import braid.kernel.filter.BridgeBypass;
import braid.kernel.filter.ReceiveVeth;
import braid.kernel.filter.Redirect;
import braid.kernel.net.AddressMove;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Restores interfaces to their state before nodes used them. Missing interfaces are skipped; one
/// that the kernel refuses to change keeps its mark, so that it can be tried again.
public final class HostCleanup {
  private final Netlink netlink;

  /// Bridges that still have the addresses of an interface, because these could not be moved back.
  private final Set<Integer> needed = new HashSet<>();

  private final Map<Link, String> problems = new LinkedHashMap<>();

  private HostCleanup(Netlink netlink) {
    this.netlink = netlink;
  }

  /// Undoes these, in their order.
  ///
  /// @return the failures, and why
  public static Map<Link, String> run(Netlink netlink, List<StaleChanges.Undo> undone) {
    HostCleanup back = new HostCleanup(netlink);
    undone.forEach(back::undo);
    return back.problems;
  }

  private void removeOffload(Link link, boolean qdisc) {
    Redirect.removeAll(netlink, link);
    ReceiveVeth.delete(netlink, link);
    if (qdisc) {
      Redirect.removeUnusedQdisc(netlink, link);
    }
  }

  private void undo(StaleChanges.Undo undo) {
    Link link = undo.link();
    try {
      if (netlink.link(link.name()).filter(now -> now.index() == link.index()).isEmpty()) {
        return;
      }
      if (needed.contains(link.index())) {
        problems.put(link, "this host is reached at it");
        return;
      }
      if (undo.remove()) {
        netlink.delete(link.index());
        return;
      }
      for (HostMark mark : undo.marks()) {
        if (mark.did() == HostMark.Did.FILTER) {
          BridgeBypass.removeFilters(netlink, link, mark.detail() == 1);
        } else if (mark.did() == HostMark.Did.OFFLOAD) {
          removeOffload(link, mark.detail() == 1);
        }
      }
      if (undo.bridge() != null) {
        netlink.setMaster(link.index(), 0);
      }
      Link addresses = undo.addresses();
      if (addresses != null) {
        AddressMove.move(netlink, addresses, link);
      }
      if (undo.mtu() > 0 && undo.mtu() != link.mtu()) {
        netlink.setMtu(link.index(), undo.mtu());
      }
      if (undo.down()) {
        netlink.setUp(link.index(), false);
      }
      undo.marks().forEach(mark -> netlink.removeName(link.index(), mark.text()));
    } catch (LinuxException e) {
      if (netlink.link(link.name()).isPresent()) {
        problems.put(link, String.valueOf(e.getMessage()));
        Link addresses = undo.addresses();
        if (addresses != null) {
          needed.add(addresses.index());
        }
      }
    }
  }
}
