package braid.ssi.bond;

import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.clients.Client;
import braid.ssi.clients.ClientTable;
import braid.ssi.clients.Pace;
import braid.ssi.clients.RequestLimit;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.wire.LocalAddresses;

/// Tells clients the MAC address that they are to send to, and watches the hosts of those that hold
/// an alias.
///
/// An IP address is stated only for the host that has stated it last. When a host leaves the bond,
/// its clients are told its own MAC address, which is right wherever it runs next.
///
/// Each port has a [RequestLimit]. Only the corrections of clients that use an alias pass it.
///
/// **Thread**: the bond's. Times are nanoseconds.
final class ClientRequests {
  private static final int PER_SECOND = 250;
  private static final int BURST = 128;
  private static final long RETRY_NANOS = 4_000_000;

  /// How often the host of a client with an alias is looked for. This adds to a migration's pause.
  private static final long WATCH_NANOS = 20_000_000;

  /// A client that has been silent for ten seconds is watched once a second, for five minutes.
  private static final long SILENT_NANOS = 10_000_000_000L;

  private static final long SILENT_WATCH_NANOS = 1_000_000_000;
  private static final long FORGET_NANOS = 300_000_000_000L;

  private final ClientTable clients;
  private final MembersInUse inUse;
  private final LocalAddresses hosts;
  private final BondStations stations;
  private final Aliases aliases;
  private final FramePool control;
  private final BondCounters counters;
  private final Pace pace = new Pace(PER_SECOND, BURST);
  private final Frame[] one = new Frame[1];
  private long dueAt = Long.MAX_VALUE;

  ClientRequests(
      ClientTable clients,
      MembersInUse inUse,
      LocalAddresses hosts,
      BondStations stations,
      Aliases aliases,
      FramePool control,
      BondCounters counters) {
    this.clients = clients;
    this.inUse = inUse;
    this.hosts = hosts;
    this.stations = stations;
    this.aliases = aliases;
    this.control = control;
    this.counters = counters;
  }

  /// Notes that a client may have changed.
  void changed(Client client, long now) {
    dueAt = Math.min(dueAt, Math.min(client.askAt(), watchAt(client, now)));
  }

  /// Notes that a client has shown that aliases work at the port through which it is told. Other
  /// clients may have waited for that.
  void followed(Client client, long now) {
    RequestLimit limit = memberOf(client).requestLimit();
    dueAt = limit.lifted(now) ? dueAt : now;
    limit.followed(now);
  }

  /// Has the clients' ports applied in the next turn.
  void placed(long now) {
    dueAt = now;
  }

  /// A host sends from somewhere else on the LAN, although it has not left this bond yet.
  void hostSeenOnLan(long host, long now) {
    for (int i = 0; dueAt != Long.MAX_VALUE && i < clients.size(); i++) {
      Client client = clients.get(i);
      if (client.host() == host && client.held() != 0) {
        client.abandon(now);
        changed(client, now);
      }
    }
  }

  /// Whether a client's host is the last that has stated the IP address.
  boolean current(Client client) {
    return stations.snooper.holds(
        client.segment(), client.host(), client.hostHigh(), client.hostLow());
  }

  /// Returns the member that a client is told to send to, while any is in use.
  Member memberOf(Client client) {
    Member member = chosen(client);
    return client.wanted() == Aliases.of(client.host(), member) ? member : inUse.active();
  }

  private Member chosen(Client client) {
    return inUse.memberOf(client.port());
  }

  /// Returns when [#turn] has something to do.
  long deadline() {
    return inUse.size() == 0 ? Long.MAX_VALUE : dueAt;
  }

  /// Sends the requests that are due.
  ///
  /// @param paced false if this is the last chance to send them
  void turn(long now, boolean paced) {
    if (now < deadline()) {
      return;
    }
    dueAt = Long.MAX_VALUE;
    for (int i = clients.size() - 1; i >= 0; i--) {
      Client client = clients.get(i);
      follow(client, now);
      boolean due = now >= client.askAt();
      boolean finished = client.orphan() && client.exhausted();
      if (finished || (client.held() != 0 && now - client.seenAt() >= FORGET_NANOS)) {
        clients.remove(i);
        continue;
      }
      if (due && client.exhausted()) {
        client.giveUp(now);
      } else if (due && !client.orphan() && !current(client)) {
        dueAt = Math.min(dueAt, watchAt(client, now));
        continue;
      } else if (due && limited(client, now) && now < memberOf(client).requestLimit().freeAt()) {
        long freeAt = memberOf(client).requestLimit().freeAt();
        dueAt = Math.min(dueAt, Math.min(freeAt, watchAt(client, now)));
        continue;
      } else if (due && !ask(client, paced, now)) {
        dueAt = Math.min(dueAt, now + RETRY_NANOS);
        continue;
      }
      changed(client, now);
    }
  }

  /// Gives a client the address that its port and its host require.
  private void follow(Client client, long now) {
    long host = client.host();
    if (client.held() == 0 && client.port() == null) {
      return;
    }
    if (!hosts.contains(host) && client.held() != 0) {
      client.abandon(now);
      return;
    }
    Member member = chosen(client);
    long alias = Aliases.of(host, member);
    if (!inUse.isActive(member) && (hosts.contains(alias) || !current(client))) {
      // Another host uses the alias as its own address, or has taken the IP address.
      client.pin(now + SILENT_NANOS);
    }
    boolean away =
        !inUse.isActive(chosen(client))
            && (client.wanted() == alias || member.requestLimit().admit(now));
    client.direct(away ? alias : host, now);
  }

  private boolean limited(Client client, long now) {
    return !client.urgent() && !memberOf(client).requestLimit().lifted(now);
  }

  private static long watchAt(Client client, long now) {
    if (client.held() == 0) {
      return Long.MAX_VALUE;
    }
    return now + (now - client.seenAt() < SILENT_NANOS ? WATCH_NANOS : SILENT_WATCH_NANOS);
  }

  /// Returns false if the request must wait.
  private boolean ask(Client client, boolean paced, long now) {
    Member member = memberOf(client);
    if (member.port().room() <= 0 || (paced && !pace.take(now))) {
      return false;
    }
    Frame frame = control.take();
    if (frame == null) {
      counters.noControlFrame.add(1);
      return false;
    }
    boolean trial = limited(client, now);
    if (trial) {
      member.requestLimit().sent(now);
    } else if (client.wanted() != client.host()) {
      client.expectToFollow();
    }
    if (client.wanted() != client.host()) {
      aliases.handOut(client.host(), member, now);
    }
    client.ask(frame, now);
    if (trial) {
      ArpProbe.markTrial(frame, client.wanted() != client.host());
    }
    one[0] = frame;
    member.port().send(one, 1);
    counters.clientsTold.add(1);
    return true;
  }
}
