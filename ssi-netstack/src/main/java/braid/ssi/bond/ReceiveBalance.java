package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.clients.Client;
import braid.ssi.clients.ClientTable;
import braid.ssi.clients.NeighbourMessage;
import braid.ssi.clients.Pace;
import braid.ssi.clients.Sampler;
import braid.ssi.station.Segments;
import braid.ssi.wire.LocalAddresses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets busy stations of the LAN (*clients*) send to further members of the bond. Such a client is
/// told the host's alias on one member ([Aliases], [ClientRequests]); [Pooler] chooses which.
/// Switches need not know of it.
///
/// **Outwards**, ARP and neighbour discovery for a client that uses an alias state that alias, and
/// leave through its member. All others pass unchanged.
///
/// **Inwards**, a frame for an alias gets the host's own MAC back. It is taken only at the alias's
/// place, so that a frame that a switch floods arrives once. Sampled packets show each client's
/// rate, and the address that it really uses.
///
/// **In every mode** aliases are recognised, and their users are corrected. They may have them from
/// an earlier mode or an earlier process.
///
/// **Thread**: the bond's. No allocation per frame, except while the table of clients grows.
final class ReceiveBalance {
  /// Most clients.
  static final int CLIENTS = 512;

  private static final long QUIET_NANOS = 60_000_000_000L;

  final ClientTable clients = new ClientTable(CLIENTS);
  final ClientRequests requests;

  private final List<Member> members;
  private final MembersInUse inUse;
  private final LocalAddresses hosts;
  private final BondStations stations;
  private final BondCounters counters;
  private final BondListener listener;
  private final Aliases aliases;
  private final NeighbourMessage said = new NeighbourMessage();
  private final Sampler sampler = new Sampler();

  /// Limits the unknown users of aliases that are corrected, because anybody can invent them.
  private final Pace strangers = new Pace(20, 64);

  private boolean on;
  private Aliases.@Nullable Alias reached;

  /// The last destination that was a host's own address. It spares other modes the look-up.
  private long lastOwn;

  private long quietUntil = Long.MIN_VALUE;

  ReceiveBalance(
      List<Member> members,
      MembersInUse inUse,
      LocalAddresses hosts,
      BondStations stations,
      FramePool control,
      BondCounters counters,
      BondListener listener) {
    this.members = members;
    this.inUse = inUse;
    this.hosts = hosts;
    this.stations = stations;
    this.counters = counters;
    this.listener = listener;
    this.aliases = new Aliases(hosts, stations);
    this.requests = new ClientRequests(clients, inUse, hosts, stations, aliases, control, counters);
  }

  /// Changes the settings.
  void configure(BondConfig config, long now) {
    on = config.balancesReceive();
    aliases.configure(config.announce());
    changed(now);
  }

  boolean on() {
    return on;
  }

  /// The members, those in use or the active one have changed.
  void changed(long now) {
    aliases.changed(members, inUse.activeOrNull(), on, now);
  }

  /// Ends a period of the [Pooler], before it measures. A client whose IP address is not known to
  /// be its host's cannot be moved.
  void endPeriod(long nextEnd) {
    sampler.nextPeriod();
    for (int i = 0; i < clients.size(); i++) {
      Client client = clients.get(i);
      if (client.busy() && !requests.current(client)) {
        client.pin(nextEnd);
      }
    }
  }

  // Out

  /// Reads a frame of a host, in any mode: it may have taken an IP address from another.
  void sent(Frame frame, int type) {
    if (clients.size() > 0 && type != Ethernet.TYPE_IPV4 && said.read(frame, false)) {
      clients.claimed(said);
    }
  }

  /// Changes what a host states about itself.
  ///
  /// @return the member on which the frame must leave, null when it states nothing
  @Nullable Member state(Frame frame, long now) {
    if (!said.read(frame, true)) {
      return null;
    }
    if (!forOneClient(frame)) {
      return inUse.active();
    }
    long host = frame.mac(Ethernet.SOURCE);
    Member member = aliasMember(meet(host, now));
    if (!inUse.isActive(member)) {
      restate(frame, host, Aliases.of(host, member));
    }
    return member;
  }

  /// What [#state] would return. Nothing is noted.
  @Nullable Member ask(Frame frame) {
    if (!said.read(frame, true)) {
      return null;
    }
    return forOneClient(frame) ? aliasMember(clients.find(said)) : inUse.active();
  }

  private boolean forOneClient(Frame frame) {
    long host = frame.mac(Ethernet.SOURCE);
    return said.stated() == host
        && !Ethernet.group(frame.mac(Ethernet.DESTINATION))
        && hosts.contains(host);
  }

  private Member aliasMember(@Nullable Client client) {
    return client != null && client.follows() ? requests.memberOf(client) : inUse.active();
  }

  /// Notes the station of the last statement. Only that shows a router's own IP address.
  private @Nullable Client meet(long host, long now) {
    Client client = clients.find(said);
    if (client == null) {
      return on ? clients.add(said, host, now) : null;
    }
    client.met(said);
    return client;
  }

  private void restate(Frame frame, long from, long to) {
    if (said.stated() == from) {
      said.restate(frame, to);
    }
    frame.putMac(Ethernet.SOURCE, to);
  }

  /// Gives a frame that leaves on another member than the active one the host's alias there as its
  /// source, so that switches go on sending everything for the host's own MAC to the active one.
  void sign(Frame frame, Member member) {
    if (!inUse.isActive(member)) {
      frame.putMac(Ethernet.SOURCE, Aliases.of(frame.mac(Ethernet.SOURCE), member));
    }
  }

  /// Takes [#state] and [#sign] back: the frame did not leave on `member`.
  void unsign(Frame frame, Member member) {
    if (!on || Ethernet.type(frame) == 0) {
      return;
    }
    long source = frame.mac(Ethernet.SOURCE);
    Aliases.Alias alias = aliases.find(source, member);
    if (alias != null && aliases.host() != source) {
      long host = aliases.host();
      if (said.read(frame, true)) {
        restate(frame, source, host);
      } else {
        frame.putMac(Ethernet.SOURCE, host);
      }
    }
  }

  // In

  /// Gives a frame for an alias the host's own MAC back.
  ///
  /// @return it is for a host of ours; this is reliable only while receive balancing is on
  boolean restore(Frame frame, Member member) {
    long to = frame.mac(Ethernet.DESTINATION);
    boolean plain = Ethernet.group(to) || (to == lastOwn && !on && clients.size() == 0);
    reached = plain ? null : aliases.find(to, member);
    if (reached == null) {
      return false;
    }
    if (reached.own()) {
      lastOwn = to;
    } else {
      frame.putMac(Ethernet.DESTINATION, aliases.host());
    }
    return true;
  }

  /// The frame that was restored last came in where it should.
  boolean inPlace(Member member) {
    return reached != null && reached.at(member);
  }

  /// The address is an alias, so a frame from it is one of ours that was flooded back.
  boolean own(long source, Member member) {
    Aliases.Alias alias = aliases.find(source, member);
    return alias != null && !alias.own();
  }

  /// The frame that was restored last came in by `member`. If that is the wrong place, the right
  /// one is announced.
  ///
  /// @param taken it goes on to the host
  void came(Frame frame, Member member, boolean taken, long now) {
    Aliases.Alias alias = reached;
    if (alias == null || (alias.own() && !on)) {
      return;
    }
    long host = frame.mac(Ethernet.DESTINATION);
    long bytes = 0;
    if (on && taken) {
      member.inward().count(frame.length());
      bytes = sampler.take(frame.length());
    }
    boolean look = !alias.own() && aliases.reached(alias, host, now);
    if ((bytes > 0 || look) && said.readPacket(frame)) {
      observe(alias, host, Segments.of(frame), bytes, now);
    }
    if (!alias.at(member)) {
      stations.strayed(alias, frame, now);
    }
  }

  /// The data frames behind `frames[first]`, up to `end`, came for the same address and are taken
  /// too. That frame was restored last.
  void cameAlike(Frame[] frames, int first, int end, Member member, long now) {
    Aliases.Alias alias = reached;
    if (alias == null || (alias.own() && !on)) {
      return;
    }
    long host = frames[first].mac(Ethernet.DESTINATION);
    for (int i = first + 1; i < end; i++) {
      if (!alias.own()) {
        frames[i].putMac(Ethernet.DESTINATION, host);
      }
      came(frames[i], member, true, now);
    }
  }

  /// Attributes the packet that was read last to its client.
  private void observe(Aliases.Alias alias, long host, int segment, long bytes, long now) {
    boolean own = stations.snooper.holds(segment, host, said.hostHigh(), said.hostLow());
    Client client = clients.sender(said, host, !own);
    if (client == null && (alias.own() ? own : strangers.take(now))) {
      client = clients.add(said, host, now);
      if (client == null) {
        refused(now);
      }
    }
    if (client != null) {
      client.count(bytes);
      client.sent(alias.address(host), now);
      if (client.follows() && alias.address(host) == client.wanted() && inUse.size() > 0) {
        requests.followed(client, now);
      }
      requests.changed(client, now);
    }
  }

  private void refused(long now) {
    counters.clientsRefused.add(1);
    if (now >= quietUntil) {
      quietUntil = now + QUIET_NANOS;
      listener.clientsRefused(clients.size());
    }
  }

  /// Reads what a station of the LAN states; the frame was restored last.
  ///
  /// @return it answers a request of ours, and is not for the host
  boolean heard(Frame frame, int type, long now) {
    boolean matters = on || clients.size() > 0 || reached != null;
    if (!matters || type == Ethernet.TYPE_IPV4 || !said.read(frame, false)) {
      return false;
    }
    clients.claimed(said);
    Aliases.Alias alias = reached;
    if (alias == null || !said.answer()) {
      return false;
    }
    long host = frame.mac(Ethernet.DESTINATION);
    if (!alias.own()) {
      said.readdress(frame, host);
    }
    Client client = meet(host, now);
    if (client == null || client.host() != host) {
      return false;
    }
    boolean stranger = client.usesUnknownAlias();
    boolean ours = client.answered(alias.address(host), now);
    // A stranger that answers is not invented, so it has followed an earlier process.
    if (ours && (stranger || client.follows()) && inUse.size() > 0) {
      requests.followed(client, now);
    }
    requests.changed(client, now);
    return ours;
  }

  /// Announces the aliases that are in use, as after a failover.
  void announce(long now) {
    aliases.announce(now);
  }

  /// Does what is due.
  void turn(long now) {
    requests.turn(now, true);
    aliases.expire(now);
  }
}
