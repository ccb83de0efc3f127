package braid.daemon.frontend;

import braid.daemon.host.Speeds;
import braid.daemon.nic.queues.InterfaceQueues;
import braid.daemon.runtime.NodeThreads;
import braid.guest.Offloads;
import braid.guest.member.DeviceDriver;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.PacketSocket;
import braid.nic.UplinkPort;
import braid.port.LinkState;
import braid.port.Port;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A device that the kernel's driver keeps: its frames pass through a packet socket.
final class KernelDriver implements DeviceDriver {
  private final NodeThreads threads;
  private final Netlink netlink;
  private final InterfaceQueues queues;
  private final UplinkPort port;
  private final long mac;
  private final PacketSocket socket;
  private Link link;
  private @Nullable Boolean carrier;

  /// Takes the interface. After a failure it is released again.
  ///
  /// @param netlink stays the caller's, and outlives this
  KernelDriver(NodeThreads threads, Netlink netlink, String name, Link link) {
    this.threads = threads;
    this.netlink = netlink;
    this.link = link;
    this.mac = link.mac();
    this.socket = PacketSocket.open(link, InterfaceQueues.wanted(threads));
    try {
      MemberInterface.take(netlink, link);
    } catch (LinuxException e) {
      socket.queues().forEach(PacketSocket::close);
      release();
      throw e;
    }
    this.queues = new InterfaceQueues(threads, name, socket, true);
    this.port = queues.port();
    threads.run(() -> {
      port.setLink(LinkState.DOWN);
      port.begin();
    });
  }

  /// The kernel's interface, as last seen.
  Link link() {
    return link;
  }

  /// The socket through which its frames pass; it stays this driver's.
  PacketSocket socket() {
    return socket;
  }

  @Override
  public Port port() {
    return port;
  }

  @Override
  public long mac() {
    return mac;
  }

  @Override
  public Offloads offloads() {
    return Offloads.ALL;
  }

  @Override
  public boolean present(List<Link> links) {
    Optional<Link> now = find(links);
    link = now.orElse(link);
    return now.isPresent();
  }

  private Optional<Link> find(List<Link> links) {
    return links.stream().filter(each -> each.index() == link.index()).findFirst();
  }

  @Override
  public void follow(int mtu, List<MemorySegment> frames) {
    if (carrier == null || carrier != link.carrier()) {
      carrier = link.carrier();
      LinkState state = carrier ? new LinkState(true, Speeds.of(link.name())) : LinkState.DOWN;
      threads.run(() -> port.setLink(state));
    }
    MemberInterface.keep(netlink, link);
    if (link.mtu() < mtu) {
      netlink.setMtu(link.index(), mtu);
    }
  }

  @Override
  public void close() {
    threads.run(port::close);
    queues.retire();
    release();
  }

  private void release() {
    find(netlink.links()).ifPresent(now -> MemberInterface.release(netlink, now));
  }
}
