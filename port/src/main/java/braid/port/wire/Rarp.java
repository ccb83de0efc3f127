package braid.port.wire;

import braid.port.Ethernet;
import braid.port.Frame;

/// RARP (RFC 903) as virtual machine monitors use it: a host asks who has its own address. Nobody
/// answers, but every switch on the way learns where the host is now.
public final class Rarp {
  private static final int REQUEST = 3;

  private static final int SENDER = Ethernet.HEADER_BYTES + 8;
  private static final int TARGET = Ethernet.HEADER_BYTES + 18;

  private Rarp() {}

  /// Makes `frame` the request of the host `mac`: [Ethernet#SHORTEST_BYTES] to all stations.
  public static void announce(Frame frame, long mac) {
    Ethernet.write(frame, Ethernet.SHORTEST_BYTES, Ethernet.BROADCAST, mac, Ethernet.TYPE_RARP);
    Ethernet.arp(frame, Ethernet.HEADER_BYTES, REQUEST);
    frame.putMac(SENDER, mac);
    frame.putMac(TARGET, mac);
  }
}
