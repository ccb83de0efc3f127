package braid.ssi.bond;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.BondMode;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.Switch;
import braid.ssi.wire.FrameRuns;
import braid.ssi.wire.LocalAddresses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The way into a bond: frames of all members, without those of checks and without copies that the
/// network made.
///
/// | frame | active member | another in use | not in use |
/// |---|---|---|---|
/// | from a local host, or of a probe | dropped: our own, flooded back ([BridgeRepair]) | | |
/// | unicast to a local host | taken | taken, if the mode does | taken for a grace time |
/// | the same, with receive balancing | its own MAC | the alias there | taken for a grace time |
/// | other | taken | dropped: a copy that the network flooded | dropped |
/// | any, if the switch treats the members as one link | taken | taken | dropped |
///
/// A frame from a learned station's address is taken if it cannot be one of our own: the station
/// has moved to the LAN, and the switch above forgets it.
///
/// Data frames for one destination follow the first that was taken, as long as their sources are
/// none of ours.
final class BondReceiver {
  /// How long after it was sent a frame may still come back from the LAN.
  private static final long ECHO_NANOS = 1_000_000_000;

  private final ProbeMacs probeMacs;
  private final PolledMembers polled;
  private final MembersInUse inUse;
  private final Aggregation aggregation;
  private final BondHealth health;
  private final LocalAddresses hosts;
  private final BondStations stations;
  private final ReceiveBalance balance;
  private final BridgeRepair repair;
  private final BondCounters counters;
  private final Frame[] batch = new Frame[BondLimits.BATCH];
  private boolean onAll;
  private boolean aggregated;
  private boolean lacp;
  private boolean tlb;
  private long graceNanos;
  private long changedAt;

  private int first;

  BondReceiver(
      ProbeMacs probeMacs,
      PolledMembers polled,
      MembersInUse inUse,
      Aggregation aggregation,
      BondHealth health,
      LocalAddresses hosts,
      BondStations stations,
      ReceiveBalance balance,
      FramePool control,
      BondCounters counters) {
    this.probeMacs = probeMacs;
    this.polled = polled;
    this.inUse = inUse;
    this.aggregation = aggregation;
    this.health = health;
    this.hosts = hosts;
    this.stations = stations;
    this.balance = balance;
    this.repair = new BridgeRepair(control, counters.repairs);
    this.counters = counters;
  }

  /// Changes the rules.
  void configure(BondConfig config, long now) {
    BondMode mode = config.mode();
    onAll = mode.receivesOnAll();
    lacp = mode == BondMode.LACP;
    tlb = mode == BondMode.BALANCE_TLB;
    aggregated = onAll && config.balance().lag();
    graceNanos = config.announce().graceNanos();
    changedAt = now;
  }

  /// The members in use have changed; the network needs a moment to follow.
  void changed(long now) {
    changedAt = now;
  }

  /// A member was added or removed.
  void membersChanged() {
    probeMacs.membersChanged();
  }

  /// Takes up to `max` frames for the host.
  int receive(Frame[] into, int max, long now) {
    int count = 0;
    List<Member> members = polled.list();
    int size = members.size();
    int share = Math.max(BondLimits.BACKUP_BATCH, max / Math.max(1, inUse.size()));
    first = first + 1 < size ? first + 1 : 0;
    for (int i = 0; i < size; i++) {
      Member member = members.get(first + i < size ? first + i : first + i - size);
      if (!inUse.isActive(member)) {
        int most = onAll && member.inUse() ? share : BondLimits.BACKUP_BATCH;
        count = take(member, into, count, Math.min(most, max - count), now);
      }
    }
    Member active = inUse.activeOrNull();
    if (active != null) {
      count = take(active, into, count, Math.min(BondLimits.BATCH, max - count), now);
    }
    if (count > 0) {
      count(into, count);
    }
    return count;
  }

  private void count(Frame[] into, int count) {
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      bytes += into[i].length();
    }
    counters.port.rxFrames.add(count);
    counters.port.rxBytes.add(bytes);
    polled.carried(count);
  }

  private int take(Member member, Frame[] into, int count, int most, long now) {
    // With no room the port is still called, for its timers and for frames that its device has
    // completed.
    int got = member.port().receive(batch, Math.min(batch.length, Math.max(0, most)));
    member.received(got, most, now);
    if (got == 0) {
      return count;
    }
    int kept = 0;
    for (int from = 0, end; from < got; from = end) {
      end = FrameRuns.endOfDestination(batch, from, got);
      kept = keep(member, kept, from, end, now);
    }
    if (kept > 0) {
      member.checks().data(now);
      System.arraycopy(batch, 0, into, count, kept);
    }
    return count + kept;
  }

  /// Moves those frames of a run that go up behind the `before` that the batch begins with, and
  /// releases the others.
  ///
  /// @return how many the batch begins with then
  private int keep(Member member, int before, int from, int end, long now) {
    int kept = before;
    int i = from;
    while (i < end) {
      Frame frame = batch[i];
      // Asked first, because the frame may take its source away from our hosts.
      int followersEnd = i + 1 < end && mayBeOurs(frame.mac(Ethernet.SOURCE), member) ? i + 1 : end;
      if (!goesUp(member, frame, now)) {
        frame.release();
        i++;
        continue;
      }
      // A switch floods the frames for a failed port, which must not wake every bond of the LAN.
      if (!health.carriedAt(now) && forHost(frame.mac(Ethernet.DESTINATION))) {
        health.carried(now);
      }
      int next = i + 1 < followersEnd ? endOfStrangers(member, i, followersEnd) : i + 1;
      balance.cameAlike(batch, i, next, member, now);
      if (kept < i) {
        System.arraycopy(batch, i, batch, kept, next - i);
      }
      kept += next - i;
      i = next;
    }
    return kept;
  }

  /// The index of the first frame behind `first` whose source [#mayBeOurs], or `end`.
  private int endOfStrangers(Member member, int first, int end) {
    long stranger = batch[first].mac(Ethernet.SOURCE);
    for (int i = first + 1; i < end; i++) {
      long source = batch[i].mac(Ethernet.SOURCE);
      if (source != stranger && mayBeOurs(source, member)) {
        return i;
      }
      stranger = source;
    }
    return end;
  }

  /// Whether any rule concerns frames from this address. All other sources are treated alike.
  private boolean mayBeOurs(long source, Member member) {
    return hosts.presumes(source)
        || probeMacs.contains(source)
        || (balance.on() && balance.own(source, member));
  }

  private boolean forHost(long destination) {
    return !Ethernet.group(destination) && hosts.presumes(destination);
  }

  /// Data for the host; everything else is counted by reason.
  private boolean goesUp(Member member, Frame frame, long now) {
    int type = Ethernet.type(frame);
    if (type == 0) {
      counters.dropShort.add(1);
      return false;
    }
    if (health.takes(member, frame, type, lacp, now)) {
      return false;
    }
    Counter refusal = refusal(member, frame, now);
    if (refusal != counters.dropOwn) {
      balance.came(frame, member, refusal == null, now);
    }
    if (refusal != null) {
      refusal.add(1);
      if (refusal != counters.dropOwn) {
        if (tlb && toUs(frame)) {
          stations.strayed(stations, frame, now);
        }
      } else if (sharesMacs(member) && hosts.contains(frame.mac(Ethernet.SOURCE))) {
        repair.cameBack(frame, member, now);
      }
      if (refusal == counters.dropOwn) {
        stations.refused(frame, ECHO_NANOS, now);
        reportRival(frame, member, now);
      }
      return false;
    }
    stations.received(frame, now);
    if (balance.heard(frame, type, now)) {
      counters.controlReceived.add(1);
      return false;
    }
    return true;
  }

  /// A station of the LAN may be sending from a guest's address. Multicast shows that only where it
  /// cannot be one of our own announcements.
  private void reportRival(Frame frame, Member member, long now) {
    boolean unicast = !Ethernet.group(frame.mac(Ethernet.DESTINATION));
    long source = frame.mac(Ethernet.SOURCE);
    boolean noEcho = echoNanos(member, now) == 0;
    if (noEcho) {
      balance.requests.hostSeenOnLan(source, now);
    }
    if (hosts instanceof Switch hub && hub.contains(source) && (unicast || noEcho)) {
      PortHooks.observed(hub, frame);
    }
  }

  /// The counter of the reason why data that came by `member` is not for the host, null when it is.
  @Nullable Counter refusal(Member member, Frame frame, long now) {
    if (foreign(frame, member, now)) {
      return counters.dropOwn;
    }
    boolean restored = balance.restore(frame, member);
    if (balance.on()) {
      if (!restored && balance.own(frame.mac(Ethernet.SOURCE), member)) {
        return counters.dropOwn;
      }
      boolean due = restored ? balance.inPlace(member) || graced(now) : takesAll(member);
      return due ? null : counters.dropInactive;
    }
    boolean taken = takesAll(member) || (takesUnicast(member, now) && toUs(frame));
    return taken ? null : counters.dropInactive;
  }

  private boolean takesAll(Member member) {
    if (lacp) {
      return aggregation.collects(member);
    }
    return inUse.isActive(member) || (aggregated && member.inUse());
  }

  /// The hosts send with their own MACs through this member and others, which the switch takes for
  /// different links.
  private boolean sharesMacs(Member member) {
    return onAll && member.inUse() && !lacp && !aggregated && !balance.on();
  }

  private boolean takesUnicast(Member member, long now) {
    return (onAll && member.inUse()) || graced(now);
  }

  private boolean graced(long now) {
    return now - changedAt < graceNanos;
  }

  private boolean toUs(Frame frame) {
    return hosts.contains(frame.mac(Ethernet.DESTINATION));
  }

  /// A switch returns no frame on the link that it came from. So nothing comes back by a member if
  /// the stations' addresses have lately left by no other link.
  private long echoNanos(Member member, long now) {
    boolean oneLink = inUse.size() == 1 || tlb || balance.on();
    boolean onlyWay = lacp || (oneLink && inUse.isActive(member));
    return onlyWay && now - changedAt >= ECHO_NANOS ? 0 : ECHO_NANOS;
  }

  /// From an address of ours, or for one that only probes use: flooded back, never for the host.
  private boolean foreign(Frame frame, Member member, long now) {
    long source = frame.mac(Ethernet.SOURCE);
    return (hosts.presumes(source) && stations.echo(frame, echoNanos(member, now), now))
        || probeMacs.contains(source)
        || probeMacs.contains(frame.mac(Ethernet.DESTINATION));
  }
}
