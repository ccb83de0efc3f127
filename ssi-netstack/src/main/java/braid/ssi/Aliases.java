package braid.ssi;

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
/// **Theory of operation.** On each member a host has an *alias*: its own MAC, with the bits of a
/// key changed that follows from the member's MAC. So an alias is the same after a restart, it
/// tells the host that it stands for, and there is no table that could overflow. An alias is
/// locally administered; the bit that says so of the host's own MAC goes into another one.
///
/// Each alias has a place, the member at which switches are to know it: its own member while that
/// is in use, otherwise the active one. The hosts' own MACs have their place there, too. When a
/// place changes, the aliases are announced at the new one: what is still sent to a dead member's
/// aliases arrives at once, before any station has learned of another. They are also announced when
/// a frame comes in elsewhere: then a switch knows an old place, or none, and sends it everywhere.
///
/// **Thread**: the bond's.
final class Aliases {
  /// Members that were taken out, and whose aliases some stations may still use.
  private static final int REMOVED_MAX = 8;

  /// The aliases on one member.
  static final class Alias implements AnnounceTarget {
    private final long key;

    /// Null for the hosts' own MACs.
    private @Nullable Member member;

    private @Nullable Member place;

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

    /// It is that of this member.
    boolean of(@Nullable Member other) {
      return member == other;
    }

    @Override
    public @Nullable Port member() {
      return place == null ? null : place.port();
    }

    @Override
    public long source(long host) {
      return key == 0 ? host : AliasAddress.of(host, key);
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

  Aliases(LocalAddresses hosts, BondStations stations) {
    this.hosts = hosts;
    this.stations = stations;
  }

  /// Stations of the LAN may know some.
  boolean used() {
    return !all.isEmpty();
  }

  /// No station uses any.
  void forget() {
    while (!all.isEmpty()) {
      remove(all.size() - 1);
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

  /// The members in use or the active one have changed.
  ///
  /// @param spread each alias has its place at its member; otherwise all are at the active one
  void changed(List<Member> members, @Nullable Member active, boolean spread, long now) {
    if (all.isEmpty()) {
      all.add(new Alias(0, null));
    }
    for (Member member : members) {
      if (member.inUse()) {
        seat(member);
      }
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
    if (alias.own() || (before == null && next == alias.member)) {
      return; // every bond announces the hosts' own MACs; no station knows a new alias yet
    }
    // What a healthy member still gets is taken; its clients are told first, and spread.
    boolean late = spread && alias.member != null && before == alias.member && before.healthy();
    stations.announcer.announce(alias, late ? now + config.intervalNanos() : now, now);
  }
}
