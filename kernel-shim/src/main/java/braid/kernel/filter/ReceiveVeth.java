package braid.kernel.filter;

import braid.kernel.LinuxException;
import braid.kernel.bpf.OffloadPrograms;
import braid.kernel.filter.Redirect.End;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import java.util.List;
import java.util.Optional;

/// A veth pair through which redirected frames reach a TAP as if the TAP had received them.
///
/// The kernel decides whether a frame is for this host when an interface receives it, and a
/// redirect keeps that decision. So a frame from an interface with another MAC address would be
/// dropped. The far end of this pair has the TAP's address and decides again.
///
/// **Thread**: that of the [Netlink]. **Errors**: [LinuxException] when the kernel refuses.
public final class ReceiveVeth {
  /// Each name goes on with the index of the TAP.
  private static final String ENTRY = "brd-oi";

  private static final String EXIT = "brd-oo";

  private static final byte NO_ADDRESS = (byte) Sys.IN6_ADDR_GEN_MODE_NONE();
  private static final int MTU = 65_535;

  private ReceiveVeth() {}

  /// The end into which frames for this TAP are to be sent, if the pair is as [#make] left it.
  ///
  /// @param links all interfaces of the host
  public static Optional<Link> find(List<Link> links, Link tap) {
    return named(links, EXIT + tap.index())
        .filter(exit -> exit.up() && exit.mac() == tap.mac())
        .flatMap(_ -> named(links, ENTRY + tap.index()))
        .filter(Link::up);
  }

  private static Optional<Link> named(List<Link> links, String name) {
    return links.stream().filter(link -> link.name().equals(name)).findFirst();
  }

  /// Whether an interface is an end of such a pair.
  public static boolean is(Link link) {
    return link.kind().equals("veth") && link.name().matches("(" + ENTRY + "|" + EXIT + ")\\d+");
  }

  /// Makes the pair for a TAP, in place of an earlier one. After a failure there is none.
  ///
  /// @return the end into which frames are to be sent
  public static Link make(Netlink netlink, Link tap) {
    delete(netlink, tap);
    try {
      return create(netlink, tap);
    } catch (LinuxException e) {
      delete(netlink, tap);
      throw e;
    }
  }

  private static Link create(Netlink netlink, Link tap) {
    NetlinkMessage out =
        NetlinkMessage.link(
                Sys.RTM_NEWLINK(), Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL(), 0)
            .attribute(Sys.IFLA_IFNAME(), ENTRY + tap.index())
            .attribute(Sys.IFLA_MTU(), MTU);
    int info = out.open(Sys.IFLA_LINKINFO());
    int data = out.attribute(Sys.IFLA_INFO_KIND(), "veth").open(Sys.IFLA_INFO_DATA());
    int peer = out.open(Sys.VETH_INFO_PEER());
    out.body(ifinfomsg.sizeof());
    out.attribute(Sys.IFLA_IFNAME(), EXIT + tap.index()).attribute(Sys.IFLA_MTU(), MTU);
    NetlinkClient.of(netlink)
        .request(out.close(peer).close(data).close(info), "make a veth pair for " + tap.name());

    Link entry = netlink.requireLink(ENTRY + tap.index());
    Link exit = netlink.requireLink(EXIT + tap.index());
    netlink.setMac(exit.index(), tap.mac());
    new Redirect(End.ingress(exit), tap.index())
        .put(netlink, OffloadPrograms.simple(), Redirect.TagEdit.NONE, End.ingress(tap));
    for (Link end : List.of(entry, exit)) {
      preventIpv6Addresses(netlink, end);
      netlink.setUp(end.index(), true);
    }
    return entry;
  }

  private static void preventIpv6Addresses(Netlink netlink, Link link) {
    NetlinkMessage out = NetlinkMessage.link(Sys.RTM_NEWLINK(), Sys.NLM_F_ACK(), link.index());
    int families = out.open(Sys.IFLA_AF_SPEC());
    int ipv6 = out.open(Sys.AF_INET6());
    out.attribute(Sys.IFLA_INET6_ADDR_GEN_MODE(), new byte[] {NO_ADDRESS})
        .close(ipv6)
        .close(families);
    try {
      NetlinkClient.of(netlink).request(out, "keep IPv6 addresses from " + link.name());
    } catch (LinuxException _) {
      // The kernel has no IPv6.
    }
  }

  /// Deletes a pair if it is there.
  ///
  /// @param link its TAP, which may be gone, or one of its ends
  public static void delete(Netlink netlink, Link link) {
    netlink
        .link(is(link) ? link.name() : ENTRY + link.index())
        .filter(ReceiveVeth::is)
        .ifPresent(end -> netlink.delete(end.index()));
  }
}
