package braid.ssi.announce;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Rarp;
import braid.port.VlanTag;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.NeighbourDiscovery;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Announces the hosts' addresses several times after a change of member: switches relearn the
/// port, neighbours refresh their tables.
///
/// | known of a host | what is sent |
/// |---|---|
/// | an IPv4 address | gratuitous ARP in request form: sender and target address the same |
/// | an IPv6 address | unsolicited neighbour advertisement to ff02::1, override flag set |
/// | only its MAC | RARP request, which at least moves the MAC in the switches |
/// | a multicast group that it joined | an IGMP or MLD report, once |
///
/// A host that is no longer behind the bond is not announced: it may be behind another. A bond that
/// balances what it receives announces only MACs, at the member of each ([#stations]): an IP
/// address that is announced to all would bring all their traffic to one member.
///
/// @deprecated a bond announces from its table of stations and does not use this class
@Deprecated
public final class Announcer {
  private static final long ALL_NODES_MAC = 0x3333_0000_0001L;
  private static final LongUnaryOperator IDENTITY = LongUnaryOperator.identity();

  private final LocalAddresses hosts;
  private final KnownHosts known;
  private final FramePool pool;
  private final Counter sent;
  private final Counter noFrame;
  private final Frame[] one = new Frame[1];
  private AnnounceConfig config;
  private int remaining;
  private long nextAt;
  private boolean joinDue;
  private boolean groupsOnly;

  /// @param sent    counts announcements
  /// @param noFrame counts those for which `pool` had no frame
  public Announcer(
      LocalAddresses hosts,
      AnnounceConfig config,
      KnownHosts known,
      FramePool pool,
      Counter sent,
      Counter noFrame) {
    this.hosts = hosts;
    this.config = config;
    this.known = known;
    this.pool = pool;
    this.sent = sent;
    this.noFrame = noFrame;
  }

  /// Another member is in use: announces at once.
  public void restart(long now) {
    remaining = config.count();
    joinDue = true;
    nextAt = now;
  }

  /// Changes the settings.
  public void reconfigure(AnnounceConfig next) {
    config = next;
    remaining = Math.min(remaining, next.count());
  }

  /// Whether the caller announces the hosts itself; groups are joined again in either case.
  public void groupsOnly(boolean on) {
    groupsOnly = on;
  }

  public long dueAt() {
    return remaining > 0 ? nextAt : Long.MAX_VALUE;
  }

  /// Sends one round into `port`.
  public void send(Port port, long now) {
    remaining--;
    nextAt = now + config.intervalNanos();
    boolean enough = groupsOnly || (addresses(port) && macs(port, IDENTITY));
    if (enough && joinDue) {
      joinDue = false;
      groups(port);
    }
  }

  private boolean addresses(Port port) {
    for (int i = 0; i < known.addresses.size(); i++) {
      AddressTable.Entry entry = known.addresses.entry(i);
      if (!hosts.contains(entry.mac)) {
        continue;
      }
      Frame frame = take();
      if (frame == null) {
        return false;
      }
      int at = entry.ipv6 ? advertisement(frame, entry) : gratuitousArp(frame, entry);
      assert at <= frame.headCapacity();
      give(port, frame);
    }
    return true;
  }

  /// Announces where the MACs of all hosts are, in each VLAN in which they have shown themselves,
  /// and no IP address.
  ///
  /// @param as the MAC under which a host is known at `port`
  /// @return false when there were not enough frames for all
  public boolean stations(Port port, LongUnaryOperator as) {
    for (int i = 0; i < known.addresses.size(); i++) {
      AddressTable.Entry entry = known.addresses.entry(i);
      boolean due = hosts.contains(entry.mac) && known.addresses.first(i);
      if (due && !rarp(port, as.applyAsLong(entry.mac), entry.vlan)) {
        return false;
      }
    }
    return macs(port, as);
  }

  /// Announces the hosts that have shown no IP address.
  private boolean macs(Port port, LongUnaryOperator as) {
    long first = hosts.first();
    if (first != 0 && !known.hosts.contains(first) && !mac(port, first, as)) {
      return false;
    }
    for (int i = 0; i < known.hosts.size(); i++) {
      long mac = known.hosts.mac(i);
      if (hosts.contains(mac) && !mac(port, mac, as)) {
        return false;
      }
    }
    return true;
  }

  private boolean mac(Port port, long mac, LongUnaryOperator as) {
    for (int i = 0; i < known.addresses.size(); i++) {
      if (known.addresses.entry(i).mac == mac) {
        return true;
      }
    }
    return rarp(port, as.applyAsLong(mac), -1);
  }

  private boolean rarp(Port port, long mac, int vlan) {
    Frame frame = take();
    if (frame == null) {
      return false;
    }
    Rarp.announce(frame, mac);
    VlanTag.tag(frame, vlan);
    give(port, frame);
    return true;
  }

  private void groups(Port port) {
    for (int i = 0; i < known.groups.size(); i++) {
      GroupTable.Entry entry = known.groups.entry(i);
      Frame frame = hosts.contains(entry.mac) ? take() : null;
      if (frame != null) {
        GroupReport.write(frame, entry);
        give(port, frame);
      }
    }
  }

  private @Nullable Frame take() {
    Frame frame = pool.take();
    if (frame == null) {
      noFrame.add(1);
    }
    return frame;
  }

  private void give(Port port, Frame frame) {
    one[0] = frame;
    port.send(one, 1);
    sent.add(1);
  }

  /// Starts a frame, with a VLAN tag if the address is in a VLAN.
  ///
  /// @return offset after the Ethernet header
  private static int begin(
      Frame frame, AddressTable.Entry entry, int bytes, long destination, int type) {
    if (entry.vlan < 0) {
      Ethernet.write(frame, bytes, destination, entry.mac, type);
      return Ethernet.HEADER_BYTES;
    }
    Ethernet.write(frame, bytes + Ethernet.TAG_BYTES, destination, entry.mac, Ethernet.TYPE_VLAN);
    frame.put16(Ethernet.HEADER_BYTES, entry.vlan);
    frame.put16(Ethernet.HEADER_BYTES + 2, type);
    return Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES;
  }

  private static int gratuitousArp(Frame frame, AddressTable.Entry entry) {
    int at = begin(frame, entry, Ethernet.SHORTEST_BYTES, Ethernet.BROADCAST, Ethernet.TYPE_ARP);
    Ethernet.arp(frame, at, ArpProbe.REQUEST);
    frame.putMac(at + 8, entry.mac);
    frame.put32(at + 14, (int) entry.low);
    frame.put32(at + 24, (int) entry.low);
    return at + 28;
  }

  /// RFC 4861 4.4: unsolicited, to all nodes, from the address itself.
  private static int advertisement(Frame frame, AddressTable.Entry entry) {
    int bytes = Ethernet.HEADER_BYTES + NeighbourDiscovery.BYTES;
    int at = begin(frame, entry, bytes, ALL_NODES_MAC, Ethernet.TYPE_IPV6);
    NeighbourDiscovery.address(frame, at + NeighbourDiscovery.SOURCE, entry.high, entry.low);
    NeighbourDiscovery.address(
        frame, at + NeighbourDiscovery.DESTINATION, NeighbourDiscovery.MULTICAST_HIGH, 1);
    NeighbourDiscovery.address(frame, at + NeighbourDiscovery.TARGET, entry.high, entry.low);
    int flags =
        NeighbourDiscovery.FLAG_OVERRIDE | (entry.router ? NeighbourDiscovery.FLAG_ROUTER : 0);
    NeighbourDiscovery.finish(frame, at, NeighbourDiscovery.ADVERTISEMENT, flags, entry.mac);
    return at + NeighbourDiscovery.BYTES;
  }
}
