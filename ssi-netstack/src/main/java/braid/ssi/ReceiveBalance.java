package braid.ssi;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.clients.Client;
import braid.ssi.clients.ClientTable;
import braid.ssi.clients.Statement;
import braid.ssi.station.Segments;
import braid.ssi.wire.LocalAddresses;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Spreads what the LAN sends to the hosts over all members in use, as Linux's balance-alb does:
/// each station of the LAN (a *client*) learns the MAC that the host has on one member, its alias
/// there ([Aliases]), and so sends to this member. Switches need not know of it.
///
/// **What a host says** of its own MAC, in ARP or neighbour discovery, is changed when it is for
/// one station: that learns its own member's alias, and the frame leaves there. What is for all
/// stays as it is, because all would learn the same; the clients are corrected right after it.
///
/// **Which member**: the one with the fewest clients of the same IP address for its speed, of
/// equals the one with the fewest of all. Addresses count apart, because a station that knows
/// several of a host sends nearly everything to one of them. When a member comes or goes, as few
/// clients as possible move. Frames for the aliases of a member that is gone arrive at the active
/// one meanwhile.
///
/// **What comes in** for an alias gets the host's own MAC back. It is taken only at the alias's
/// place, so that a frame that a switch sends to all members arrives once.
///
/// **Left alone**: frames of stations that the bond does not know as hosts, as behind a bridge in a
/// guest, and clients for whom the table has no room. These learn the host's own MAC and use the
/// active member.
///
/// **Thread**: the bond's. No allocation per frame, except for a new client.
final class ReceiveBalance {
  /// Most clients.
  static final int CLIENTS = 512;

  /// Questions to clients at a time.
  private static final int BURST = 32;

  private static final long PACE_NANOS = 1_000_000;
  private static final long QUIET_NANOS = 60_000_000_000L;
  private static final long FORGET_NANOS = 300_000_000_000L;
  private static final int NOWHERE = Client.NOWHERE;

  private final List<Member> members;
  private final MembersInUse inUse;
  private final LocalAddresses hosts;
  private final BondStations stations;
  private final FramePool control;
  private final BondCounters counters;
  private final BondListener listener;
  private final Aliases aliases;
  private final ClientTable clients = new ClientTable(CLIENTS);
  private final Statement said = new Statement();
  private final Frame[] one = new Frame[1];

  /// Clients of each member: those of one IP address of a host, and all.
  private final int[] same = new int[BondLimits.MEMBERS];

  private final int[] all = new int[BondLimits.MEMBERS];
  private boolean on;
  private Aliases.@Nullable Alias reached;
  private long dueAt = Long.MAX_VALUE;
  private long quietUntil = Long.MIN_VALUE;
  private long forgetAt = Long.MIN_VALUE;
  private long meetAt = Long.MIN_VALUE;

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
    this.control = control;
    this.counters = counters;
    this.listener = listener;
    this.aliases = new Aliases(hosts, stations);
  }

  /// Changes the settings. Switched off, it tells clients the hosts' own MACs, and still takes
  /// frames for aliases for some minutes.
  void configure(BondConfig config, long now) {
    boolean was = on;
    on = config.balancesReceive();
    aliases.configure(config.announce());
    if (on != was) {
      forgetAt = now + FORGET_NANOS;
      changed(now);
    }
  }

  boolean on() {
    return on;
  }

  /// It is on, or was: stations of the LAN may still use aliases.
  boolean used() {
    return on || aliases.used();
  }

  // Out

  /// Changes what a host states about itself.
  ///
  /// @return the member on which the frame must leave, null when it states nothing
  @Nullable Member state(Frame frame, long now) {
    if (!said.read(frame, true)) {
      return null;
    }
    long host = frame.mac(Ethernet.SOURCE);
    boolean ours = said.stated() == host && hosts.contains(host);
    if (!ours) {
      return inUse.active();
    }
    if (Ethernet.group(frame.mac(Ethernet.DESTINATION))) {
      if (said.forAll()) {
        clients.correct(said, now);
        dueAt = now;
      }
      return inUse.active();
    }
    Client client = clients.find(said);
    if (client == null) {
      client = welcome(host, now);
    } else {
      client.met(said);
    }
    Member member = client == null ? null : memberOf(client);
    if (member == null) {
      return inUse.active();
    }
    restate(frame, host, Aliases.of(host, member));
    return member;
  }

  /// What [#state] would return. Nothing is noted.
  @Nullable Member ask(Frame frame) {
    if (!said.read(frame, true)) {
      return null;
    }
    long host = frame.mac(Ethernet.SOURCE);
    boolean group = Ethernet.group(frame.mac(Ethernet.DESTINATION));
    if (group || said.stated() != host || !hosts.contains(host)) {
      return inUse.active();
    }
    Client client = clients.find(said);
    Member member = client == null ? best(clients.imagine(said, host)) : memberOf(client);
    return member == null ? inUse.active() : member;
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
  /// @return it is for a host of ours
  boolean restore(Frame frame, Member member) {
    long to = frame.mac(Ethernet.DESTINATION);
    reached = Ethernet.group(to) ? null : aliases.find(to, member);
    if (reached == null) {
      return false;
    }
    if (aliases.host() != to) {
      frame.putMac(Ethernet.DESTINATION, aliases.host());
    }
    return true;
  }

  /// The frame that was restored last came in where it should.
  boolean inPlace(Member member) {
    return reached != null && reached.at(member);
  }

  /// The frame is one that we sent from an alias, flooded back.
  boolean own(Frame frame, Member member) {
    Aliases.Alias source = aliases.find(frame.mac(Ethernet.SOURCE), member);
    return source != null && !source.own();
  }

  /// A frame that [#restore] has looked at came in by `member`. If that is the wrong place, the
  /// right one is announced. A station that sends to the host's own MAC was not told another yet:
  /// the bond has just begun, say, and the station had no need to ask. One is met in a millisecond.
  void came(Frame frame, Member member, long now) {
    if (reached != null && reached.own() && now >= meetAt) {
      meetAt = now + PACE_NANOS;
      long host = frame.mac(Ethernet.DESTINATION);
      boolean stranger =
          clients.size() < CLIENTS
              && said.readPacket(frame)
              && stations.snooper.holds(Segments.of(frame), host, said.hostHigh(), said.hostLow())
              && clients.find(said) == null;
      boolean _ = stranger && welcome(host, now) != null;
    }
    if (reached != null && !reached.at(member)) {
      stations.strayed(reached, frame, now);
    }
  }

  /// Reads what a station of the LAN states to a host; the frame was restored last.
  ///
  /// @return it answers a question of ours, and is not for the host
  boolean heard(Frame frame, long now) {
    if (!said.read(frame, false)) {
      return false;
    }
    clients.taken(said);
    if (reached == null || !said.answer()) {
      return false;
    }
    long host = frame.mac(Ethernet.DESTINATION);
    said.readdress(frame, host);
    Client client = clients.find(said);
    if (client == null) {
      // It has learned the host's MAC from a question to all.
      boolean _ = on && welcome(host, now) != null;
      return false;
    }
    client.met(said);
    Member member = memberOf(client);
    boolean right = reached.of(on ? member : null);
    if (right && client.answers(now)) {
      if (!on) {
        clients.remove(client);
      }
      return true;
    }
    if (!right) {
      client.tell(now);
      dueAt = Math.min(dueAt, client.askAt());
    }
    return false;
  }

  // Clients

  private @Nullable Client welcome(long host, long now) {
    Client client = clients.add(said, host, now);
    Member member = client == null ? null : best(client);
    if (client == null) {
      counters.clientsRefused.add(1);
      refused(now);
    } else if (member != null) {
      client.move(member.slot(), now);
    }
    dueAt = now;
    return client;
  }

  private void refused(long now) {
    if (now >= quietUntil) {
      quietUntil = now + QUIET_NANOS;
      listener.clientsRefused(clients.size());
    }
  }

  private @Nullable Member memberOf(Client client) {
    for (int i = 0; i < inUse.size(); i++) {
      if (inUse.get(i).slot() == client.slot()) {
        return inUse.get(i);
      }
    }
    return null;
  }

  /// The member for a client; null when none is in use. It stays where it is if no other is better.
  private @Nullable Member best(Client client) {
    Arrays.fill(same, 0);
    Arrays.fill(all, 0);
    for (int i = 0; i < clients.size(); i++) {
      Client other = clients.get(i);
      if (other != client && other.slot() != NOWHERE) {
        all[other.slot()]++;
        same[other.slot()] += other.sharesHost(client) ? 1 : 0;
      }
    }
    Member best = memberOf(client);
    for (int i = 0; i < inUse.size(); i++) {
      best = best == null || better(inUse.get(i), best) ? inUse.get(i) : best;
    }
    return best;
  }

  private boolean better(Member member, Member than) {
    int order = order(same, member, than);
    return order < 0 || (order == 0 && order(all, member, than) < 0);
  }

  /// Compares how full two members would be with one client more.
  private static int order(int[] clients, Member one, Member other) {
    return Long.compare(
        (clients[one.slot()] + 1L) * other.out().weight(),
        (clients[other.slot()] + 1L) * one.out().weight());
  }

  /// The members in use or the active one have changed.
  void changed(long now) {
    if (!on && now >= forgetAt) {
      aliases.forget();
    }
    if (!used()) {
      return;
    }
    aliases.changed(members, inUse.activeOrNull(), on, now);
    if (on) {
      spread(now);
    } else {
      for (int i = 0; i < clients.size(); i++) {
        clients.get(i).tell(now);
      }
    }
    dueAt = now;
  }

  /// Clients leave members that are not in use, or have too many.
  private void spread(long now) {
    for (int i = 0; i < clients.size(); i++) {
      Client client = clients.get(i);
      Member to = best(client);
      int slot = to == null ? NOWHERE : to.slot();
      if (slot != client.slot()) {
        client.move(slot, now);
      }
    }
    dueAt = now;
  }

  /// Asks clients, as far as that is due.
  void turn(long now) {
    if (now < dueAt) {
      return;
    }
    dueAt = Long.MAX_VALUE;
    int asked = 0;
    int before = clients.size();
    for (int i = clients.size() - 1; i >= 0 && inUse.size() > 0; i--) {
      Client client = clients.get(i);
      if (now < client.askAt()) {
        dueAt = Math.min(dueAt, client.askAt());
      } else if (client.gone() || !hosts.contains(client.host())) {
        clients.remove(i);
      } else if (asked == BURST || !ask(client, now)) {
        dueAt = Math.min(dueAt, now + PACE_NANOS);
        break;
      } else {
        asked++;
        dueAt = Math.min(dueAt, client.askAt());
      }
    }
    if (on && clients.size() < before) {
      spread(now);
    }
  }

  /// Tells a client where to send.
  ///
  /// @return false when there is no frame for it now
  private boolean ask(Client client, long now) {
    Frame frame = control.take();
    if (frame == null) {
      counters.noControlFrame.add(1);
      return false;
    }
    Member member = on ? memberOf(client) : null;
    long host = client.host();
    long told = member == null ? host : Aliases.of(host, member);
    boolean behind = member == null || client.correction();
    client.ask(frame, told, behind ? host : told, now);
    one[0] = frame;
    Member way = member == null || behind ? inUse.active() : member;
    way.port().send(one, 1);
    counters.clientsTold.add(1);
    return true;
  }

  /// When [#turn] has something to do.
  long deadline() {
    return inUse.size() == 0 ? Long.MAX_VALUE : dueAt;
  }
}
