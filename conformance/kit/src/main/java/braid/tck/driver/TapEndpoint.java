package braid.tck.driver;

import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TapSocket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The kernel's side of the TAP to which a device forwards its frames.
///
/// It has an address of its own, so the kernel neither answers nor routes the frames to it. The
/// back-end may make the TAP anew for each session, so each session looks it up. One thread.
public final class TapEndpoint implements TrafficEndpoint {
  private static final long MAC = 0x0200_0000_fa01L;

  /// A packet socket sends and receives partial checksums and large frames.
  private static final long FEATURES =
      Bits.CSUM
          | Bits.HOST_TSO4
          | Bits.HOST_TSO6
          | Bits.HOST_ECN
          | Bits.HOST_UFO
          | Bits.HOST_USO
          | Bits.GUEST_CSUM
          | Bits.GUEST_TSO4
          | Bits.GUEST_TSO6
          | Bits.GUEST_ECN
          | Bits.GUEST_USO4
          | Bits.GUEST_USO6;

  private final TapSocket socket;

  private TapEndpoint(TapSocket socket) {
    this.socket = socket;
  }

  /// Checks a subject's TAP, if it has one, in a session that sends no frame. A device that cannot
  /// be started is left to the tests.
  ///
  /// @throws IllegalArgumentException when the TAP cannot be used, with the reason and the remedy
  public static void check(Subject subject) {
    String name = subject.farTap();
    if (name == null) {
      return;
    }
    try (NetDriver driver = NetDriver.attach(subject, Setup.SPLIT)) {
      open(name, driver).close();
    } catch (RuleViolation | NotApplicable | IllegalStateException | LinuxException _) {
      try (Netlink netlink = new Netlink()) {
        netlink.link(name).ifPresent(link -> requireIsolatedTap(netlink, link));
      }
    }
  }

  /// Waits for the interface, and sets it up if it is down.
  ///
  /// @throws IllegalArgumentException as [#check]
  static TapEndpoint open(String name, Session session) {
    try (Netlink netlink = new Netlink()) {
      if (!session.happens(() -> netlink.link(name).isPresent())) {
        throw new IllegalArgumentException(
            "there is no interface "
                + name
                + ". Run the kit in the back-end's network namespace, and name its TAP");
      }
      Link link = netlink.requireLink(name);
      requireIsolatedTap(netlink, link);
      if (!link.up()) {
        netlink.setUp(link.index(), true);
      }
      return new TapEndpoint(TapSocket.open(link.index()));
    } catch (LinuxException e) {
      throw new IllegalArgumentException(
          e.errorName().equals("EPERM")
              ? "using "
                  + name
                  + " needs CAP_NET_RAW and CAP_NET_ADMIN. Run the kit and the back-end inside 'unshare -Urn'"
              : e.getMessage(),
          e);
    }
  }

  private static void requireIsolatedTap(Netlink netlink, Link link) {
    if (!link.kind().equals("tun") || !link.ethernet()) {
      throw new IllegalArgumentException(
          link.name() + " is not a TAP. Name the TAP that the back-end has opened");
    }
    for (Link other : netlink.links()) {
      // The lower interface of a veth is its peer, whose index may be of another namespace.
      boolean above = other.lower() == link.index() && !other.kind().equals("veth");
      if (above || other.index() == link.master()) {
        throw new IllegalArgumentException(
            "%s is attached to %s, so the kit's malformed frames could reach a LAN. Give the back-end a TAP that nothing else uses"
                .formatted(link.name(), other.name()));
      }
    }
  }

  @Override
  public long mac() {
    return MAC;
  }

  @Override
  public boolean has(long features) {
    return (features & ~FEATURES) == 0;
  }

  @Override
  public void send(Packet packet) {
    try {
      socket.send(packet);
    } catch (LinuxException e) {
      switch (e.errorName()) {
        case "EMSGSIZE" ->
            throw new NotApplicable(
                "the TAP's MTU is too small for a frame of " + packet.frame().length + " bytes");
        case "EINVAL" ->
            throw new NotApplicable("this kernel does not send gso_type " + packet.gsoType());
        case "ENOBUFS", "EAGAIN" -> {
          // The back-end does not read. The frame is lost, which the test notices if it matters.
        }
        default -> throw e;
      }
    }
  }

  @Override
  public void sent() {
    // The kernel has taken each frame when send returns.
  }

  @Override
  public @Nullable Arrival receive() {
    Packet packet = socket.receive();
    return packet == null ? null : new Arrival(packet, 0, List.of(), 0);
  }

  @Override
  public void close() {
    socket.close();
  }
}
