package braid.nic;

import braid.kernel.LinuxException;
import braid.kernel.net.IngressRedirect;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.sys.Linux;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.Worker;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// Gives frames to the host's network stack as if they had arrived at one of its interfaces,
/// through a TAP whose ingress is redirected there. That interface is not changed, and the TAP goes
/// with this process.
///
/// [#inject] addresses frames to the TAP, multicast too. The kernel then takes it for the host's
/// unicast, which a packet socket on the interface leaves out, so it does not come back. Giving
/// the TAP the interface's address instead would confuse network managers that match by address.
///
/// **Thread**: [#inject] the worker's; [#close] any, once the worker no longer uses this.
public final class HostInjector implements AutoCloseable {
  private static final String NAME = "brd-host%d";

  /// Too small for IPv6, so the TAP gets no address. It does not limit what is written.
  private static final int MTU = 576;

  private final Tap tap;
  private final long mac;
  private final MemorySegment buffer =
      Arena.ofAuto().allocate(Frame.HEADER_BYTES + Frame.BYTES_MAX, Long.BYTES);
  private final UsoWriter uso = new UsoWriter();

  private HostInjector(Tap tap, long mac) {
    this.tap = tap;
    this.mac = mac;
  }

  /// Makes the TAP.
  ///
  /// @param link where the frames are to arrive
  /// @param mac  for the TAP; one that the kernel chose would be replaced by udev
  /// @throws LinuxException when the kernel refuses; nothing is left then
  public static HostInjector open(Link link, long mac) {
    Tap tap = Tap.open(NAME);
    try (Netlink netlink = new Netlink()) {
      Link made = netlink.requireLink(tap.name());
      netlink.setMac(made.index(), mac);
      netlink.setMtu(made.index(), MTU);
      IngressRedirect.add(netlink, made, link);
      netlink.setUp(made.index(), true);
      return new HostInjector(tap, mac);
    } catch (RuntimeException e) {
      tap.close();
      throw e;
    }
  }

  /// The TAP as it was made is among `links`.
  public boolean intact(List<Link> links) {
    return links.stream()
        .anyMatch(link -> link.name().equals(tap.name()) && link.up() && link.mac() == mac);
  }

  /// Writes a copy of a frame, which stays the caller's.
  ///
  /// @param frame has an Ethernet header in its head
  /// @return false when it was lost
  public boolean inject(Frame frame) {
    long destination = frame.mac(Ethernet.DESTINATION);
    frame.putMac(Ethernet.DESTINATION, mac);
    try {
      return injectUnchanged(frame);
    } finally {
      frame.putMac(Ethernet.DESTINATION, destination);
    }
  }

  /// The same with the frame's own destination, for an interface that is a bridge port. A packet
  /// socket on that interface receives the frame too.
  public boolean injectUnchanged(Frame frame) {
    try {
      if (!tap.cutsUdp() && UsoWriter.wanted(frame)) {
        return uso.write(frame, tap) > 0;
      }
      if (frame.length() > Frame.BYTES_MAX) {
        return false;
      }
      frame.copyTo(buffer.address());
      Memory.settle();
      return Linux.write(tap.fd(), buffer.address(), Frame.HEADER_BYTES + frame.length()) > 0;
    } catch (InternalError fault) {
      // A guest's page is gone while we copied from it.
      Worker.lost(fault, null);
      return false;
    }
  }

  @Override
  public void close() {
    tap.close();
  }
}
