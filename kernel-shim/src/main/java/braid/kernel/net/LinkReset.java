package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// Sets a NIC down and up. That frees the frames in its queues, and lets its driver start the
/// hardware anew.
///
/// The kernel takes the NIC's VLAN devices down with it, and deletes the IPv6 addresses and the
/// routes of all of them. It then brings every VLAN device up, even one that was down. [#finish]
/// undoes both.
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
