package braid.ssi.clients;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.placement.Flow;
import braid.ssi.wire.NeighbourDiscovery;

/// A station of the LAN that sends to one IP address of a host behind the bond, with the MAC
/// address that it is to send to. Objects are reused, and times are nanoseconds.
///
/// **Telling it** another address takes a request to it alone, for its own MAC address. A station
/// believes at once what such a request says about its sender (RFC 826; RFC 4861, 7.2.3), even one
/// that ignores gratuitous ARP. Its answer, or a packet to the new address, confirms that.
/// Otherwise the request is repeated after 100 ms, and then after twice as long each time.
///
/// An **orphan** is a client whose host has left this bond. Its answers go to the host's new place,
/// so it gets all its requests, and is then forgotten.
public final class Client extends Flow {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long AGAIN_NANOS = 100_000_000;
  private static final int REQUESTS_MAX = 4;

  /// Frames that were queued on the former path can arrive for this long after a request.
  private static final long LATE_NANOS = 300_000_000;

  private static final long ANSWER_NANOS = 1_000_000_000;

  /// A client that has ignored all requests is left alone for this long.
  private static final long DEAF_NANOS = 60_000_000_000L;

  private static final int ARP_REQUEST = 1;

  /// VLAN identifier, -1 for untagged.
  int vlan;

  /// The host's IP address that it sends to.
  long hostHigh;

  long hostLow;

  /// Its own, as the host knows it.
  long high;

  long low;

  /// Its MAC.
  long mac;

  private long host;
  private long wanted;
  private long held;
  private boolean moved;
  private boolean orphan;
  private boolean follows;
  private boolean urgent;
  private int requests;
  private boolean answerDue;
  private long askedAt;
  private long askAt;
  private long seenAt;
  private long deafUntil;

  /// Makes an empty one.
  Client() {}

  /// Begins again as the station of a statement, which sends to the host's own address.
  void begin(NeighbourMessage said, long ofHost, long now) {
    clear();
    vlan = said.vlan;
    hostHigh = said.hostHigh;
    hostLow = said.hostLow;
    met(said);
    host = ofHost;
    wanted = ofHost;
    orphan = false;
    answerDue = false;
    askedAt = now - LATE_NANOS;
    seenAt = now;
    deafUntil = now;
    confirmed();
  }

  /// It is the station of a statement: by its MAC or its IP address, some have several of one.
  boolean is(NeighbourMessage said) {
    return sendsTo(said.vlan, said.hostHigh, said.hostLow)
        && (mac == said.mac || (low == said.low && high == said.high));
  }

  boolean sendsTo(int inVlan, long ipHigh, long ipLow) {
    return hostLow == ipLow && hostHigh == ipHigh && vlan == inVlan;
  }

  /// Takes its addresses as they are in its latest statement.
  public void met(NeighbourMessage said) {
    high = said.high;
    low = said.low;
    mac = said.mac;
  }

  /// Returns the host's own MAC address.
  public long host() {
    return host;
  }

  /// Returns the VLAN as a segment of the table of stations.
  public int segment() {
    return Math.max(0, vlan);
  }

  /// Returns the first half of the host's IP address.
  public long hostHigh() {
    return hostHigh;
  }

  /// Returns the second half.
  public long hostLow() {
    return hostLow;
  }

  /// It sends to an IPv6 address.
  boolean ipv6() {
    return NeighbourMessage.ipv6(hostHigh, hostLow);
  }

  /// Returns the MAC address that it is to send to.
  public long wanted() {
    return wanted;
  }

  /// Returns the alias that it may have in its cache; 0 for none.
  public long held() {
    return held;
  }

  /// Returns when it was last seen sending.
  public long seenAt() {
    return seenAt;
  }

  /// Its entry may make way: it is not busy, and holds no alias that this bond has given it.
  boolean replaceable() {
    return idle() && !moved;
  }

  /// Whether it uses an alias that this bond has not told it.
  public boolean usesUnknownAlias() {
    return held != 0 && !moved;
  }

  /// Whether it has answered or sent to the alias that it is to use.
  public boolean follows() {
    return follows;
  }

  /// Whether it is to be told the host's own address, and probably sends to an alias until then.
  /// Such a request does not wait for a [RequestLimit].
  public boolean urgent() {
    return urgent && wanted == host;
  }

  /// Notes that it is told an alias on a port where other clients have followed one.
  public void expectToFollow() {
    urgent = true;
  }

  /// Has it told to send to another address, unless that is the wanted one already.
  public void direct(long address, long now) {
    if (address != wanted) {
      if (address == host && !follows && requests > 1) {
        pin(now + DEAF_NANOS); // The next trial is to use another client.
      }
      follows = false;
      wanted = address;
      held = address == host ? held : address;
      moved = true;
      tell(now);
    }
  }

  private void tell(long now) {
    requests = 0;
    askAt = now;
  }

  /// Notes that it has sent a packet to this address, and has it corrected if that is wrong.
  public void sent(long address, long now) {
    seenAt = now;
    if (orphan) {
      return;
    }
    if (address == wanted) {
      if (requests > 0) {
        confirmed();
      }
    } else if (askAt == NEVER && now - askedAt >= LATE_NANOS) {
      held = address == host ? held : address;
      if (now >= deafUntil) {
        tell(now);
      }
    }
  }

  /// Notes an ARP reply or a neighbour advertisement that it has sent to this address.
  ///
  /// @return whether that answers a request of the bond, and so is not for the host
  public boolean answered(long address, long now) {
    boolean ours = address == wanted && answerDue && now - askedAt < ANSWER_NANOS;
    answerDue &= !ours;
    sent(address, now);
    return ours;
  }

  private void confirmed() {
    requests = 0;
    askAt = NEVER;
    follows = wanted != host;
    urgent = follows;
    if (wanted == host) {
      held = 0;
      moved = false;
    }
  }

  /// Whether its host has left.
  public boolean orphan() {
    return orphan;
  }

  /// Has it told the own address of its host, which has left this bond.
  public void abandon(long now) {
    if (!orphan) {
      orphan = true;
      follows = false;
      urgent |= usesUnknownAlias();
      pin(NEVER);
      wanted = host;
      tell(now);
    }
  }

  /// Returns when the next request is due; [Long#MAX_VALUE] for never.
  public long askAt() {
    return askAt;
  }

  /// Whether it has had all its requests.
  public boolean exhausted() {
    return requests == REQUESTS_MAX;
  }

  /// Stops asking a client that has ignored all requests. It may have believed them all the same,
  /// so one that was told an alias is first told the host's own address.
  public void giveUp(long now) {
    pin(now + DEAF_NANOS);
    urgent = follows;
    if (wanted == host) {
      deafUntil = now + DEAF_NANOS;
      moved = false;
      requests = 0;
      askAt = NEVER;
    } else {
      direct(host, now);
    }
  }

  /// Makes `frame` the request that states the wanted address. An orphan's request comes from its
  /// alias, because the host's own address would draw the host's traffic back to this bond.
  public void ask(Frame frame, long now) {
    askedAt = now;
    askAt = now + (AGAIN_NANOS << requests);
    requests++;
    answerDue = true;
    long source = orphan ? held : wanted;
    int at = Ethernet.HEADER_BYTES;
    if (ipv6()) {
      int bytes = at + NeighbourDiscovery.BYTES;
      Ethernet.write(frame, bytes, mac, source, Ethernet.TYPE_IPV6);
      NeighbourDiscovery.address(frame, at + NeighbourDiscovery.SOURCE, hostHigh, hostLow);
      NeighbourDiscovery.address(frame, at + NeighbourDiscovery.DESTINATION, high, low);
      NeighbourDiscovery.address(frame, at + NeighbourDiscovery.TARGET, high, low);
      NeighbourDiscovery.finish(frame, at, NeighbourDiscovery.SOLICITATION, 0, wanted);
    } else {
      Ethernet.write(frame, Ethernet.SHORTEST_BYTES, mac, source, Ethernet.TYPE_ARP);
      Ethernet.arp(frame, at, ARP_REQUEST);
      frame.putMac(at + NeighbourMessage.ARP_SENDER_MAC, wanted);
      frame.put32(at + NeighbourMessage.ARP_SENDER_IP, (int) hostLow);
      frame.put32(at + NeighbourMessage.ARP_TARGET_IP, (int) low);
    }
    VlanTag.tag(frame, vlan);
  }
}
