package braid.vm;

import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.time.Duration;

/// `TaggedSender INTERFACE VLAN...` keeps sending a broadcast in each of these VLANs. Unlike a VLAN
/// interface, it needs no module of the kernel.
public final class TaggedSender {
  private TaggedSender() {}

  public static void main(String[] args) {
    Frame frame =
        new FramePool(Arena.global().allocate(FramePool.bytesFor(1, 128), 64), 128, 0).take();
    try (Netlink netlink = new Netlink();
        FrameSocket socket = new FrameSocket(0)) {
      Link link = netlink.requireLink(args[0]);
      socket.bind(link);
      while (true) {
        for (int i = 1; i < args.length; i++) {
          Ethernet.write(frame, 64, Ethernet.BROADCAST, link.mac(), Ethernet.TYPE_VLAN);
          frame.put16(Ethernet.HEADER_BYTES, Integer.parseInt(args[i]));
          frame.put16(Ethernet.HEADER_BYTES + 2, 0x88b5);
          socket.send(frame);
        }
        Deadline.pause(Duration.ofMillis(50));
      }
    }
  }
}
