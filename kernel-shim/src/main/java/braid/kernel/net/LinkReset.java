package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Sets a NIC down and up. That frees the frames in its queues, and lets its driver start the
/// hardware anew.
///
/// The kernel takes the NIC's VLAN devices down with it, and deletes the IPv6 addresses, the routes
/// and the neighbours of all of them. It then brings every VLAN device up, even one that was down.
/// [#finish] undoes both. It cannot restore nexthop objects; see [#losesNexthops].
///
/// **Thread**: one at a time; a driver may block it for seconds. **Errors**: [LinuxException].
public final class LinkReset {
  private final Netlink netlink;
  private final Link nic;
  private final List<Runnable> repairs = new ArrayList<>();
  private boolean up;

  private LinkReset(Netlink netlink, Link nic) {
    this.netlink = netlink;
    this.nic = nic;
  }

  /// Notes what will be lost, and resets a NIC that is up. Both requests go in one write, so the
  /// NIC does not stay down if this process is killed.
  ///
  /// @param netlink stays the caller's, and is used until [#finish] has succeeded
  public static LinkReset begin(Netlink netlink, Link nic) {
    LinkReset reset = new LinkReset(netlink, nic);
    List<Link> affected = withVlanDevices(nic, netlink.links());
    for (Link link : affected) {
      if (!link.up()) {
        reset.repairs.add(() -> netlink.setUp(link.index(), false));
      }
    }
    reset.repairs.addAll(AddressMove.restoration(netlink, affected));
    reset.repairs.addAll(StaticNeighbours.restoration(netlink, indexes(affected)));
    String tried = "reset " + nic.name();
    try (NetlinkSocket socket = new NetlinkSocket(0)) {
      int errno =
          new NetlinkBatch(List.of(setFlags(nic, 0), setFlags(nic, Sys.IFF_UP())))
              .send(socket, tried, _ -> {});
      reset.up = errno == 0;
      if (!reset.up && netlink.requireLink(nic.name()).up()) {
        throw new LinuxException("rtnetlink", errno, tried);
      }
    }
    return reset;
  }

  /// Whether a reset could delete nexthop objects, and the routes that use them. The kernel does so
  /// when their interface loses its carrier, and accepts them again only with one.
  public static boolean losesNexthops(Netlink netlink, Link nic) {
    List<Link> all = netlink.links();
    List<Link> above = new ArrayList<>(List.of(nic));
    for (int i = 0; i < above.size() && i < all.size(); i++) {
      Link below = above.get(i);
      // A veth's `lower` is its peer, and a bridge that has failed over keeps its carrier.
      all.stream()
          .filter(link ->
              link.index() == below.master()
                  ? !link.kind().equals("bridge")
                  : link.lower() == below.index() && !link.kind().equals("veth"))
          .forEach(above::add);
    }
    Set<Integer> used =
        netlink.list(
            NetlinkMessage.all(Sys.RTM_GETNEXTHOP(), Sys.SIZEOF_nhmsg(), 0),
            "list nexthop objects",
            HashSet<Integer>::new,
            (links, body) ->
                links.add(
                    NetlinkMessage.unsigned(body.asSlice(Sys.SIZEOF_nhmsg()), Sys.NHA_OIF())));
    return !Collections.disjoint(used, indexes(above));
  }

  private static Set<Integer> indexes(List<Link> links) {
    return links.stream().map(Link::index).collect(Collectors.toSet());
  }

  private static List<Link> withVlanDevices(Link nic, List<Link> all) {
    List<Link> found = new ArrayList<>(List.of(nic));
    for (int i = 0; i < found.size() && i < all.size(); i++) {
      int lower = found.get(i).index();
      all.stream()
          .filter(link -> link.kind().equals("vlan") && link.lower() == lower)
          .forEach(found::add);
    }
    return found;
  }

  private static NetlinkMessage setFlags(Link link, int flags) {
    NetlinkMessage message = new NetlinkMessage(Sys.RTM_NEWLINK(), Sys.NLM_F_ACK());
    MemorySegment body = message.body(ifinfomsg.sizeof());
    ifinfomsg.ifi_index(body, link.index());
    ifinfomsg.ifi_flags(body, flags);
    ifinfomsg.ifi_change(body, Sys.IFF_UP());
    return message;
  }

  /// Whether the NIC has come up again.
  public boolean up() {
    return up;
  }

  /// Sets the NIC up if that failed before, and restores what was lost.
  ///
  /// @throws LinuxException when something is left to do; another call tries that again
  public void finish() {
    if (!up) {
      netlink.setUp(nic.index(), true);
      up = true;
    }
    List<LinuxException> failures = new ArrayList<>();
    for (Runnable repair : List.copyOf(repairs)) {
      try {
        repair.run();
        repairs.remove(repair);
      } catch (LinuxException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }
}
