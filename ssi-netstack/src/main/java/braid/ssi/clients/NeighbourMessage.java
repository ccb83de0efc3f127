package braid.ssi.clients;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.wire.NeighbourDiscovery;

/// What a frame of ARP or IPv6 neighbour discovery states: the MAC that belongs to an IP address of
/// its sender. One object reads many frames.
///
/// | frame | states | at |
/// |---|---|---|
/// | ARP request and reply (RFC 826) | the sender's MAC | `ar$sha` |
/// | neighbour advertisement (RFC 4861, 4.4) | the target's MAC | option 2, or the frame's source |
/// | neighbour and router solicitation, router advertisement | the source's MAC | option 1 |
///
/// Anything else states nothing: cut short, not of Ethernet, from nobody (a host that looks for a
/// free address), behind two VLAN tags, or with the option behind the frame's head.
public final class NeighbourMessage {
  /// Above the 32 bits of an IPv4 address: it is written as an IPv6 one (RFC 4291, 2.5.5.2).
  static final long IPV4 = 0xffff_0000_0000L;

  private static final int ARP_BYTES = 28;
  private static final int ARP_ETHERNET_IPV4 = 0x0001_0800;
  private static final int ARP_LENGTHS = 0x0604;
  private static final int ARP_OPERATION = 6;
  static final int ARP_SENDER_MAC = 8;
  static final int ARP_SENDER_IP = 14;
  private static final int ARP_TARGET_MAC = 18;
  static final int ARP_TARGET_IP = 24;
  private static final int ARP_REPLY = 2;
  private static final int IPV4_SOURCE = 12;
  private static final int IPV4_BYTES = 20;

  /// VLAN identifier, -1 for untagged.
  int vlan;

  /// The host's IP address: the one that it states, or that a station of the LAN states its own to.
  long hostHigh;

  long hostLow;

  /// The same of the station in the LAN, and its MAC.
  long high;

  long low;
  long mac;

  private long stated;
  private int at;
  private int macAt;
  private boolean arp;
  private boolean answer;

  /// Nothing read yet.
  public NeighbourMessage() {}

  /// Reads a frame.
  ///
  /// @param byHost a host behind the bond sends it to a station of the LAN; otherwise the other way
  /// @return false when it states nothing
  public boolean read(Frame frame, boolean byHost) {
    int type = begin(frame);
    arp = type == Ethernet.TYPE_ARP;
    boolean says = arp ? readArp(frame) : type == Ethernet.TYPE_IPV6 && readDiscovery(frame);
    if (says && byHost) {
      swap(frame.mac(Ethernet.DESTINATION));
    }
    return says;
  }

  /// Reads the VLAN.
  ///
  /// @return the type behind it
  private int begin(Frame frame) {
    at = VlanTag.payload(frame);
    vlan = VlanTag.id(frame);
    return VlanTag.typeInVlan(frame);
  }

  /// Reads an IP packet of a station to a host, which states nothing, but shows who sends to whom.
  ///
  /// @return false when it is none
  public boolean readPacket(Frame frame) {
    int type = begin(frame);
    mac = frame.mac(Ethernet.SOURCE);
    arp = type == Ethernet.TYPE_IPV4 && frame.headLength() >= at + IPV4_BYTES;
    if (arp) {
      high = 0;
      low = ipv4(frame.i32(at + IPV4_SOURCE));
      hostHigh = 0;
      hostLow = ipv4(frame.i32(at + IPV4_SOURCE + 4));
      return true;
    }
    if (type != Ethernet.TYPE_IPV6 || frame.headLength() < at + NeighbourDiscovery.TYPE) {
      return false;
    }
    addresses(frame, at + NeighbourDiscovery.SOURCE);
    return true;
  }

  /// An IPv6 address of the speaker, and the destination.
  private void addresses(Frame frame, int speaker) {
    high = frame.i64(speaker);
    low = frame.i64(speaker + 8);
    hostHigh = frame.i64(at + NeighbourDiscovery.DESTINATION);
    hostLow = frame.i64(at + NeighbourDiscovery.DESTINATION + 8);
  }

  /// From the speaker's view to the host's.
  private void swap(long reader) {
    long wasHigh = high;
    long wasLow = low;
    high = hostHigh;
    low = hostLow;
    hostHigh = wasHigh;
    hostLow = wasLow;
    mac = reader;
  }

  private boolean readArp(Frame frame) {
    if (frame.headLength() < at + ARP_BYTES
        || frame.i32(at) != ARP_ETHERNET_IPV4
        || frame.u16(at + 4) != ARP_LENGTHS) {
      return false;
    }
    int sender = frame.i32(at + ARP_SENDER_IP);
    macAt = at + ARP_SENDER_MAC;
    stated = frame.mac(macAt);
    mac = stated;
    high = 0;
    low = ipv4(sender);
    hostHigh = 0;
    hostLow = ipv4(frame.i32(at + ARP_TARGET_IP));
    answer = frame.u16(at + ARP_OPERATION) == ARP_REPLY;
    return sender != 0;
  }

  private static long ipv4(int address) {
    return IPV4 | (address & 0xffff_ffffL);
  }

  /// Whether an address is not a mapped IPv4 address.
  static boolean ipv6(long high, long low) {
    return high != 0 || low >>> 32 != IPV4 >>> 32;
  }

  private boolean readDiscovery(Frame frame) {
    int first = NeighbourDiscovery.options(frame, at);
    if (first == 0 || first > frame.headLength()) {
      return false; // another packet, or one that ends before its target does
    }
    int type = frame.u8(at + NeighbourDiscovery.TYPE);
    if (type == NeighbourDiscovery.REDIRECT) {
      return false;
    }
    answer = type == NeighbourDiscovery.ADVERTISEMENT;
    int option = optionAt(frame, first);
    if (option < 0 && !answer) {
      return false;
    }
    macAt = option < 0 ? Ethernet.SOURCE : option + 2;
    stated = frame.mac(macAt);
    mac = stated;
    addresses(frame, at + (answer ? NeighbourDiscovery.TARGET : NeighbourDiscovery.SOURCE));
    return high != 0 || low != 0;
  }

  /// Offset of the option with the stated MAC, -1 when there is none in the head.
  private int optionAt(Frame frame, int first) {
    int wanted = answer ? NeighbourDiscovery.OPTION_TARGET : NeighbourDiscovery.OPTION_SOURCE;
    int option = first;
    while (option + NeighbourDiscovery.OPTION_UNIT <= frame.headLength()) {
      int units = frame.u8(option + 1);
      if (frame.u8(option) == wanted && units == 1) {
        return option;
      }
      if (units == 0) {
        return -1; // RFC 4861, 4.6: must be discarded
      }
      option += units * NeighbourDiscovery.OPTION_UNIT;
    }
    return -1;
  }

  /// The first half of the sender's IP address, in a frame that was not read as a host's.
  public long speakerHigh() {
    return high;
  }

  /// Its second half.
  public long speakerLow() {
    return low;
  }

  /// The first half of the IP address that such a frame is sent to.
  public long hostHigh() {
    return hostHigh;
  }

  /// Its second half.
  public long hostLow() {
    return hostLow;
  }

  /// The MAC that it states.
  public long stated() {
    return stated;
  }

  /// It answers a question.
  public boolean answer() {
    return answer;
  }

  /// States another MAC in `frame`, which was read last. A checksum that is still to be finished
  /// covers it then, a finished one is corrected (RFC 1624).
  public void restate(Frame frame, long other) {
    int field = at + NeighbourDiscovery.CHECKSUM;
    if (!arp && macAt != Ethernet.SOURCE && !frame.needsChecksum()) {
      int sum = ~frame.u16(field) & 0xffff;
      for (int i = 0; i < 6; i += 2) {
        sum += ~frame.u16(macAt + i) & 0xffff;
        sum += (int) (other >>> (32 - 8 * i)) & 0xffff;
      }
      sum = (sum & 0xffff) + (sum >>> 16);
      sum = (sum & 0xffff) + (sum >>> 16);
      frame.put16(field, ~sum & 0xffff);
    }
    frame.putMac(macAt, other);
    stated = other;
  }

  /// ARP also repeats the MAC of the station that it answers: makes it `reader` in `frame`, which
  /// was read last.
  public void readdress(Frame frame, long reader) {
    if (arp && answer) {
      frame.putMac(at + ARP_TARGET_MAC, reader);
    }
  }
}
