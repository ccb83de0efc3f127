package braid.ssi.announce;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.wire.NeighbourDiscovery;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The addresses that the host behind the bond has shown in ARP and IPv6 neighbour discovery: they
/// are announced after a change of member.
///
/// Only those protocols are read, because they state ownership. The source address of other packets
/// does not: a host that routes forwards packets of others.
///
/// The table has a fixed size; when it is full, the oldest entry is replaced.
///
/// @deprecated a bond announces from its table of stations and does not use this class
@Deprecated
public final class AddressTable {
  /// One address of the host. Reused.
  static final class Entry {
    long mac;

    /// VLAN identifier, -1 for untagged.
    int vlan;

    boolean ipv6;

    /// IPv6: the first 8 bytes. IPv4: 0.
    long high;

    /// IPv6: the last 8 bytes. IPv4: the address in the low 32 bits.
    long low;

    /// IPv6: it is a router, and an announcement must not revoke that (RFC 4861 7.2.5).
    boolean router;

    /// Makes an empty one.
    Entry() {}

    private boolean is(long mac, int vlan, boolean ipv6, long high, long low) {
      return this.low == low
          && this.high == high
          && this.ipv6 == ipv6
          && this.vlan == vlan
          && this.mac == mac;
    }
  }

  private final Entry[] entries;
  private int size;
  private int oldest;

  AddressTable(int capacity) {
    entries = new Entry[capacity];
    for (int i = 0; i < capacity; i++) {
      entries[i] = new Entry();
    }
  }

  public int size() {
    return size;
  }

  Entry entry(int i) {
    return entries[i];
  }

  /// A host has shown this address.
  ///
  /// @param vlan identifier, -1 for untagged
  /// @param high of IPv6: the first 8 bytes; 0 for IPv4
  /// @param low  of IPv6: the last 8 bytes; the address for IPv4
  public boolean has(long mac, int vlan, boolean ipv6, long high, long low) {
    for (int i = 0; i < size; i++) {
      if (entries[i].is(mac, vlan, ipv6, high, low)) {
        return true;
      }
    }
    return false;
  }

  /// No entry before this one has its MAC and VLAN.
  boolean first(int i) {
    for (int j = 0; j < i; j++) {
      if (entries[j].mac == entries[i].mac && entries[j].vlan == entries[i].vlan) {
        return false;
      }
    }
    return true;
  }

  /// The MAC of the host that has shown this IP address, 0 when none has.
  public long mac(InetAddress ip) {
    for (int i = 0; i < size; i++) {
      if (address(entries[i]).equals(ip)) {
        return entries[i].mac;
      }
    }
    return 0;
  }

  /// The first address that a host has shown, null when it has shown none of that kind.
  public @Nullable InetAddress ip(long mac, boolean ipv6) {
    for (int i = 0; i < size; i++) {
      if (entries[i].mac == mac && entries[i].ipv6 == ipv6) {
        return address(entries[i]);
      }
    }
    return null;
  }

  private static InetAddress address(Entry entry) {
    ByteBuffer bytes = ByteBuffer.allocate(entry.ipv6 ? 16 : 4);
    if (entry.ipv6) {
      bytes.putLong(entry.high).putLong(entry.low);
    } else {
      bytes.putInt((int) entry.low);
    }
    try {
      return InetAddress.getByAddress(bytes.array());
    } catch (UnknownHostException e) {
      throw new AssertionError(e); // only for another length
    }
  }

  /// Notes that a host has shown an address.
  ///
  /// @param vlan identifier, -1 for untagged
  public void add(long mac, int vlan, InetAddress ip) {
    ByteBuffer bytes = ByteBuffer.wrap(ip.getAddress());
    if (bytes.remaining() == Integer.BYTES) {
      put(mac, vlan, false, 0, Integer.toUnsignedLong(bytes.getInt()));
    } else {
      put(mac, vlan, true, bytes.getLong(), bytes.getLong());
    }
  }

  /// Reads a frame that the host sends; `type` is its EtherType.
  public void learn(Frame frame, int type) {
    int at = Ethernet.HEADER_BYTES;
    int vlan = -1;
    if (type == Ethernet.TYPE_VLAN && frame.headLength() >= at + Ethernet.TAG_BYTES) {
      vlan = frame.u16(at) & 0xfff;
      type = frame.u16(at + 2);
      at += Ethernet.TAG_BYTES;
    }
    if (type == Ethernet.TYPE_ARP) {
      learnArp(frame, at, vlan);
    } else if (type == Ethernet.TYPE_IPV6) {
      learnNeighbourDiscovery(frame, at, vlan);
    }
  }

  private void learnArp(Frame frame, int at, int vlan) {
    if (frame.headLength() < at + 28 || frame.i32(at + 14) == 0) {
      return;
    }
    long mac = frame.mac(Ethernet.SOURCE);
    if (frame.mac(at + 8) == mac) {
      put(mac, vlan, false, 0, frame.i32(at + 14) & 0xffff_ffffL);
    }
  }

  private void learnNeighbourDiscovery(Frame frame, int at, int vlan) {
    int type = NeighbourDiscovery.type(frame, at);
    boolean advertised = type == NeighbourDiscovery.ADVERTISEMENT;
    if (!advertised
        && type != NeighbourDiscovery.SOLICITATION
        && type != NeighbourDiscovery.ROUTER_ADVERTISEMENT) {
      return;
    }
    int address = at + (advertised ? NeighbourDiscovery.TARGET : NeighbourDiscovery.SOURCE);
    long high = frame.i64(address);
    long low = frame.i64(address + 8);
    if (high == 0 && low == 0) {
      return; // duplicate address detection: not the host's yet
    }
    Entry entry = put(frame.mac(Ethernet.SOURCE), vlan, true, high, low);
    if (advertised) {
      int flags = frame.u8(at + NeighbourDiscovery.FLAGS);
      entry.router = (flags & NeighbourDiscovery.FLAG_ROUTER) != 0;
    } else if (type == NeighbourDiscovery.ROUTER_ADVERTISEMENT) {
      entry.router = true;
    }
  }

  private Entry put(long mac, int vlan, boolean ipv6, long high, long low) {
    for (int i = 0; i < size; i++) {
      if (entries[i].is(mac, vlan, ipv6, high, low)) {
        return entries[i];
      }
    }
    Entry entry;
    if (size < entries.length) {
      entry = entries[size++];
    } else {
      entry = entries[oldest];
      oldest = oldest + 1 == entries.length ? 0 : oldest + 1;
    }
    entry.mac = mac;
    entry.vlan = vlan;
    entry.ipv6 = ipv6;
    entry.high = high;
    entry.low = low;
    entry.router = false;
    return entry;
  }
}
