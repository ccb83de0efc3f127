package braid.ssi.bond;

import braid.port.Port;
import braid.ssi.announce.AnnounceConfig;
import braid.ssi.pool.AliasAddress;
import braid.ssi.station.AnnounceTarget;
import braid.ssi.wire.LocalAddresses;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The MACs by which the LAN reaches the hosts behind a bond through one member or another.
///
/// On each member a host has an *alias* ([AliasAddress]). Each alias has a *place*, the member at
/// which switches are to know it: its own member while that is in use for receive balancing, and
/// otherwise the active one. The hosts' own MACs have their place there, too.
///
/// When a place changes, the aliases are announced at the new one, so what is still sent to a dead
/// member's aliases arrives at once. They are also announced when a frame comes in elsewhere. Only
/// aliases that clients have lately used are announced, so the LAN never sees those of a quiet
/// host.
///
/// **Thread**: the bond's.
final class Aliases {
  /// Members that were taken out, and whose aliases some stations may still use.
  private static final int REMOVED_MAX = 8;

  /// The most hosts whose aliases are announced for one member; the longest unused makes way.
  private static final int HOSTS_MAX = 128;

  /// How long an alias counts as used after a frame for it.
  private static final long USED_NANOS = BondStations.REFRESH_NANOS;

  /// The frames for one member's aliases are examined at most once in this time.
  private static final long LOOK_NANOS = 1_000_000;

  /// The aliases on one member.
  static final class Alias implements AnnounceTarget {
    private final long key;

    /// Null for the hosts' own MACs.
    private @Nullable Member member;

    private @Nullable Member place;

    /// The hosts whose alias is in use, and when each was last used.
    private final long[] users = new long[HOSTS_MAX];

    private final long[] usedAt = new long[HOSTS_MAX];
    private int userCount;
    private long lookAt = Long.MIN_VALUE;

    private Alias(long key, @Nullable Member member) {
      this.key = key;
      this.member = member;
    }

    /// Frames for it are to come in here.
    boolean at(Member here) {
      return place == here;
    }

    /// It is the hosts' own.
    boolean own() {
      return key == 0;
    }

    /// Returns the address that it stands for with this host.
    long address(long host) {
      return key == 0 ? host : AliasAddress.of(host, key);
    }

    private int indexOf(long host) {
      for (int i = 0; i < userCount; i++) {
        if (users[i] == host) {
          return i;
        }
      }
      return -1;
    }

    private void use(long host, long now) {
      int index = indexOf(host);
      if (index < 0 && userCount < HOSTS_MAX) {
        index = userCount++;
      } else if (index < 0) {
        index = 0;
        for (int i = 1; i < userCount; i++) {
          index = usedAt[i] < usedAt[index] ? i : index;
        }
      }
      users[index] = host;
      usedAt[index] = now;
    }

    private void expire(long now) {
      for (int i = userCount - 1; i >= 0; i--) {
        if (now - usedAt[i] > USED_NANOS) {
          users[i] = users[--userCount];
          usedAt[i] = usedAt[userCount];
        }
      }
    }

    @Override
    public @Nullable Port member() {
      return place == null ? null : place.port();
    }

    @Override
    public long source(long host) {
      return key == 0 || indexOf(host) >= 0 ? address(host) : 0;
    }

    @Override
    public long querier() {
      return 0;
    }
  }

  private final LocalAddresses hosts;
  private final BondStations stations;
  private final List<Alias> all = new ArrayList<>();
  private AnnounceConfig config = AnnounceConfig.DEFAULT;
  private long host;
  private long expireAt = Long.MAX_VALUE;

  Aliases(LocalAddresses hosts, BondStations stations) {
    this.hosts = hosts;
    this.stations = stations;
  }

  /// Notes that a client is told the alias of `ofHost` on `member`.
  void handOut(long ofHost, Member member, long now) {
    for (int i = 1; i < all.size(); i++) {
      if (all.get(i).member == member) {
        use(all.get(i), ofHost, now);
      }
    }
  }

  /// Notes a frame for an alias, and returns whether its sender should be looked up.
  boolean reached(Alias alias, long ofHost, long now) {
    if (now < alias.lookAt) {
      return false;
    }
    alias.lookAt = now + LOOK_NANOS;
    use(alias, ofHost, now);
    return true;
  }

  private void use(Alias alias, long ofHost, long now) {
    alias.use(ofHost, now);
    expireAt = Math.min(expireAt, now + USED_NANOS);
    stations.refreshLater(now);
  }

  /// Forgets the aliases that are no longer used. It is cheap while none is due.
  void expire(long now) {
    if (now < expireAt) {
      return;
    }
    expireAt = Long.MAX_VALUE;
    for (int i = 1; i < all.size(); i++) {
      all.get(i).expire(now);
      expireAt = all.get(i).userCount > 0 ? now + USED_NANOS / 4 : expireAt;
    }
  }

  /// Announces the aliases that are in use at their places.
  void announce(long now) {
    for (Alias alias : all) {
      if (alias.userCount > 0) {
        stations.announcer.announce(alias, now, now);
      }
    }
  }

  private void remove(int index) {
    Alias alias = all.remove(index);
    alias.place = null;
    stations.aliases.remove(alias);
  }

  void configure(AnnounceConfig next) {
    config = next;
  }

  private static long key(Member member) {
    return AliasAddress.key(member.config().mac());
  }

  /// The alias of a host on `member`.
  static long of(long host, Member member) {
    return AliasAddress.of(host, key(member));
  }

  /// Whose alias `mac` is, or whose own MAC; then [#host] has the host.
  ///
  /// @param near the member on which it is most likely
  /// @return null when it belongs to no host of ours
  @Nullable Alias find(long mac, Member near) {
    if (all.isEmpty()) {
      return null;
    }
    if (hosts.contains(mac)) {
      host = mac;
      return all.getFirst();
    }
    if (!AliasAddress.local(mac)) {
      return null;
    }
    long key = key(near);
    boolean found = stands(mac, key);
    for (int i = 1; i < all.size(); i++) {
      Alias alias = all.get(i);
      if (found ? alias.key == key : stands(mac, alias.key)) {
        return alias;
      }
    }
    return null;
  }

  private boolean stands(long mac, long key) {
    long local = AliasAddress.localHost(mac, key);
    if (hosts.contains(local)) {
      host = local;
      return true;
    }
    long global = AliasAddress.universalHost(mac, key);
    if (hosts.contains(global)) {
      host = global;
      return true;
    }
    return false;
  }

  /// The host that the last [#find] found.
  long host() {
    return host;
  }

  /// The members, those in use or the active one have changed.
  ///
  /// @param spread each alias has its place at its member; otherwise all are at the active one
  void changed(List<Member> members, @Nullable Member active, boolean spread, long now) {
    if (all.isEmpty()) {
      all.add(new Alias(0, null));
    }
    for (Member member : members) {
      seat(member);
    }
    int removed = 0;
    for (int i = all.size() - 1; i >= 0; i--) {
      Alias alias = all.get(i);
      Member member = alias.member;
      removed += member == null || members.contains(member) ? 0 : 1;
      if (removed > REMOVED_MAX) {
        remove(i);
        removed--;
      } else {
        boolean own = spread && member != null && member.inUse();
        place(alias, own ? member : active, spread, now);
      }
    }
  }

  private void seat(Member member) {
    long key = key(member);
    for (int i = 1; i < all.size(); i++) {
      if (all.get(i).key == key) {
        all.get(i).member = member;
        return;
      }
    }
    all.add(new Alias(key, member));
    stations.aliases.add(all.getLast());
  }

  private void place(Alias alias, @Nullable Member next, boolean spread, long now) {
    Member before = alias.place;
    if (next == null || next == before) {
      return;
    }
    alias.place = next;
    if (alias.userCount == 0) {
      return; // Every bond announces the hosts' own MACs.
    }
    // What a healthy member still gets is taken, and its clients are told first.
    boolean late = spread && alias.member != null && before == alias.member && before.healthy();
    stations.announcer.announce(alias, late ? now + config.intervalNanos() : now, now);
  }
}
