package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifaddrmsg;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.UnknownHostException;

/// An IP address of this host.
///
/// @param link    index of the interface that has it
/// @param address the address
/// @param prefix  length of the network part in bits
public record IpAddress(int link, InetAddress address, int prefix) {

  /// Hosts beyond the interface's own link can reach it.
  public boolean reachable() {
    return !address.isLinkLocalAddress() && !address.isLoopbackAddress();
  }

  @Override
  public String toString() {
    String text = address.getHostAddress().replaceFirst("%.*", "");
    // IPv6 in the usual notation: one run of zeros is left out.
    return text.replaceFirst("(^|:)0(:0)+(:|$)", "::") + "/" + prefix;
  }

  /// Reads an RTM_NEWADDR.
  ///
  /// @param body what follows the netlink header
  static IpAddress parse(MemorySegment body) {
    MemorySegment attributes = body.asSlice(ifaddrmsg.sizeof());
    MemorySegment own = NetlinkMessage.find(attributes, Sys.IFA_LOCAL());
    MemorySegment value =
        own.byteSize() > 0 ? own : NetlinkMessage.find(attributes, Sys.IFA_ADDRESS());
    return new IpAddress(
        ifaddrmsg.ifa_index(body), address(value), ifaddrmsg.ifa_prefixlen(body) & 0xff);
  }

  private static InetAddress address(MemorySegment value) {
    try {
      return InetAddress.getByAddress(value.toArray(ValueLayout.JAVA_BYTE));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the kernel told an address of " + value.byteSize(), e);
    }
  }
}
