package braid.ssi.guard;

import braid.ssi.vswitch.SwitchPortConfig;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The source addresses of one guest: configured, or learned from its frames.
///
/// A guest learns one address, and keeps it until its driver leaves. A guest with a bond of its own
/// (`braid guest`) uses several on each device, and learns up to [#BONDED_MAX]. Any guest can
/// pretend to have a bond, so each address passes the same checks: [NodeAddresses], then
/// [LanStations].
///
/// **Limit.** Learning an address reconfigures switch ports, which allocates, and a probe goes to
/// the LAN outside the guest's rate. So a guest gets 64 attempts at once and then 100 a second; its
/// frames wait for the next.
///
/// **Thread**: the worker's, except [#settings].
public final class SourceAddresses {
  /// Most learned addresses of a guest with a bond of its own.
  public static final int BONDED_MAX = 8;

  private static final long MS = 1_000_000;

  /// How long a guest's frames wait for the answer to a probe. A later answer still takes the
  /// address back. The wait is part of a migration's pause, and with a bond of its failover.
  private static final long WAIT_NANOS = 20 * MS;

  private static final long BONDED_WAIT_NANOS = 2 * MS;
  private static final long CONTESTED_WAIT_NANOS = 200 * MS;

  /// How long a guest's first frames wait at most while another node owns their address. That node
  /// may hang, so the guest cannot wait for an answer.
  private static final long OWNER_WAIT_NANOS = 2_000 * MS;

  private static final long OWNER_POLL_NANOS = MS;

  /// How long after it was sent a flooded frame may come back.
  private static final long ECHO_NANOS = 100 * MS;

  private static final long ATTEMPT_NANOS = 10 * MS;
  private static final long ATTEMPT_BURST_NANOS = 63 * ATTEMPT_NANOS;

  /// What only the guest's owner knows and does; called on the worker.
  public interface Guest {
    /// Its driver is ready.
    boolean ready();

    /// It runs the continuity check of a bond now.
    boolean bonds();

    /// Identifies its virtual machine, which may have several devices; 0 when unknown.
    int machine();

    /// [#address] or [#conflict] may have changed. Must not block; a guest decides how often.
    void changed();
  }

  /// What another process needs to go on with a guest.
  ///
  /// @param learned its addresses, the first one first
  /// @param bonded  it has shown a bond since its driver came
  public record Learned(List<Long> learned, boolean bonded) {}

  /// What becomes of a frame.
  enum Verdict {
    PASS,
    DROP,
    /// Ask again at [#waitsUntil].
    WAIT
  }

  private final NodeAddresses registry;
  private final Guest guest;
  private final long offered;
  private final long probeMac;
  private final long[] learned = new long[BONDED_MAX];
  private final long[] floodedAt = new long[BONDED_MAX];
  private final DropEvidence evidence = new DropEvidence();
  private int count;
  private boolean bonded;
  private boolean learns;
  private SwitchPortConfig configured = SwitchPortConfig.OPEN;
  private long[] given = {};
  private long[] reserved = {};
  private volatile SwitchPortConfig settings = SwitchPortConfig.OPEN;
  private @Nullable LanStations lan;
  private String port = "";

  /// Its first address before its driver left, and the machine that used it.
  private long previous;

  private int previousMachine;
  private boolean previousBonded;

  /// The address whose probe is under way, 0 for none.
  private long probed;

  private long waitsUntil;

  /// The source of its first frame since its driver came, 0 before that frame.
  private long firstSource;

  private long firstFrameAt;

  /// No other node's guest is known to have [#firstSource], or it has waited long enough.
  private boolean admitted;

  /// See [#lost()].
  private long lost;

  /// The time up to which its attempts to learn an address have used their rate.
  private long attemptsUntil = Long.MIN_VALUE / 2;

  private @Nullable AddressConflict conflict;
  private long refused;

  /// A guest without addresses, not yet in `registry`.
  ///
  /// @param offered  the address in its device's configuration
  /// @param probeMac the source of probes on its behalf; no station's
  public SourceAddresses(NodeAddresses registry, Guest guest, long offered, long probeMac) {
    this.registry = registry;
    this.guest = guest;
    this.offered = offered;
    this.probeMac = probeMac;
  }

  /// Sets the settings of its switch port; learned addresses stay as long as it learns.
  ///
  /// @param learning its addresses are learned; `next` then has none
  /// @throws IllegalArgumentException when an address is another port's; nothing has changed then
  public void configure(SwitchPortConfig next, boolean learning) {
    SwitchPortConfig all = learning ? withLearned(next) : next;
    LanStations at = lan;
    if (at != null) {
      at.hub().configure(port, all);
      at.register(this, learning, !next.macs().isEmpty());
    }
    configured = next;
    given = next.macs().stream().mapToLong(Long::longValue).toArray();
    settings = all;
    learns = learning;
    for (long mac : given) {
      evidence.foreign().remove(mac);
    }
    if (!learning) {
      count = 0;
      lost = 0;
      conflict = null;
    }
  }

  /// Keeps other guests from learning these addresses, though its switch port may not have them.
  public void reserve(List<Long> macs) {
    reserved = macs.stream().mapToLong(Long::longValue).toArray();
  }

  private SwitchPortConfig withLearned(SwitchPortConfig base) {
    return new SwitchPortConfig(
        Arrays.stream(learned, 0, count).boxed().toList(),
        base.neighbours(),
        base.vlan(),
        base.trunk(),
        base.reserved(),
        base.sending(),
        base.receiving());
  }

  /// The settings of its switch port, with the learned addresses; any thread.
  public SwitchPortConfig settings() {
    return settings;
  }

  /// It has a port, made with [#settings], on the switch of `hosts`.
  void connect(LanStations hosts, String portName) {
    lan = hosts;
    port = portName;
    hosts.register(this, learns, given.length > 0);
  }

  /// It has no port any more, and keeps its addresses.
  void disconnect() {
    if (lan != null) {
      lan.register(this, false, false);
    }
    lan = null;
    probed = 0;
  }

  /// Its driver has left, and another guest may follow.
  public void forget() {
    evidence.clear();
    firstSource = 0;
    admitted = false;
    lost = 0;
    boolean hadBond = bonded;
    bonded = false;
    conflict = null;
    if (count > 0) {
      previousBonded = hadBond;
      previous = learned[0];
      count = 0;
      apply();
    }
  }

  /// Its one learned address; 0 while there is none, and with a bond, whose addresses move.
  public long address() {
    return count == 0 || bonded ? 0 : learned[0];
  }

  /// The [#address] that a station of the LAN has taken back, until it learns one again; otherwise
  /// 0. That station may be a clone of this guest.
  public long lost() {
    return bonded ? 0 : lost;
  }

  /// The [#address] that it had until its driver left; 0 when there is none, or somebody else on
  /// this node has it now.
  public long formerAddress() {
    return learns && !previousBonded && registry.conflict(this, previous) == null ? previous : 0;
  }

  /// Why it has no address although it has sent frames; otherwise null.
  public @Nullable AddressConflict conflict() {
    return conflict;
  }

  /// The address that [#conflict] is about.
  public long refused() {
    return refused;
  }

  /// Who has sent its dropped frames.
  public DropEvidence evidence() {
    return evidence;
  }

  /// The addresses that were refused since `time` on the worker's clock, and still would be. This
  /// may probe the LAN for them, so a later call can know more.
  public List<RefusedAddress> refusedSince(long time) {
    LanStations at = lan;
    if (at == null) {
      return List.of();
    }
    boolean guarded = learns || given.length > 0;
    return evidence.foreign().since(time).stream()
        .map(SenderLog.Sender::mac)
        .filter(mac -> guarded ? !uses(mac) : at.hub().stations().guardedBy(mac) != null)
        .map(mac -> registry.describe(this, at, mac))
        .toList();
  }

  /// What it has learned.
  public Learned learned() {
    return new Learned(Arrays.stream(learned, 0, count).boxed().toList(), bonded);
  }

  /// Goes on with what another process has learned, as far as this configuration allows it.
  public void restore(Learned state) {
    bonded = state.bonded;
    for (long mac : state.learned) {
      if (learns && count < (bonded ? BONDED_MAX : 1) && !uses(mac) && !configuredElsewhere(mac)) {
        learn(mac, 0);
      }
    }
  }

  private boolean configuredElsewhere(long mac) {
    return registry.conflict(this, mac) == AddressConflict.GUEST;
  }

  // For the port

  void noteRefused(long mac, long now) {
    evidence.foreign().add(mac, 0, now);
    if (lan != null) {
      lan.watchUnicast();
    }
  }

  boolean learns() {
    return learns;
  }

  long probeMac() {
    return probeMac;
  }

  long waitsUntil() {
    return waitsUntil;
  }

  /// Notices a bond; once a batch.
  void checkBond() {
    if (!bonded && guest.bonds()) {
      bonded = true;
      guest.changed();
    }
  }

  /// Whether a frame's source is a learned address.
  ///
  /// @param group the frame is for many
  boolean sends(long mac, boolean group, long now) {
    int index = indexOf(mac);
    if (index >= 0 && group) {
      floodedAt[index] = now;
    }
    return index >= 0;
  }

  /// Whether its frames must wait until [#waitsUntil], because a guest of another node has the
  /// source address of the first. One frame of a clone would make the LAN's switches send that
  /// guest's traffic here. A guest with a bond of its own may be on both nodes.
  boolean awaitsOwner(long source, long now) {
    if (admitted) {
      return false;
    }
    if (firstSource == 0) {
      firstSource = source;
      firstFrameAt = now;
    }
    admitted =
        (bonded && learns)
            || !registry.isOwnedElsewhere(firstSource)
            || now - firstFrameAt >= OWNER_WAIT_NANOS;
    waitsUntil = now + OWNER_POLL_NANOS;
    return !admitted;
  }

  /// Decides on a station's address that it has not learned, and learns it if it may.
  Verdict claim(long mac, long now) {
    LanStations hosts = lan;
    if (hosts == null || count >= (bonded ? BONDED_MAX : 1)) {
      return Verdict.DROP;
    }
    AddressConflict why = registry.conflict(this, mac);
    LanStation host = hosts.find(mac);
    if (why != null || (host != null && host.active(now))) {
      refuse(mac, why == null ? AddressConflict.LAN : why);
      return Verdict.DROP;
    }
    if (probed != mac && !attempt(now)) {
      return Verdict.WAIT;
    }
    if (host != null && host.ip != LanStation.Ip.NONE) {
      if (probed != mac) {
        probed = mac;
        long wait = bonded ? BONDED_WAIT_NANOS : WAIT_NANOS;
        waitsUntil = now + (host.answeredLately(now) ? CONTESTED_WAIT_NANOS : wait);
        hosts.probe(host, probeMac, now);
      }
      if (now - waitsUntil < 0) {
        return Verdict.WAIT;
      }
    }
    learn(mac, now - ECHO_NANOS);
    return Verdict.PASS;
  }

  /// Counts an attempt to learn an address, or sets the time of the next.
  private boolean attempt(long now) {
    waitsUntil = attemptsUntil - ATTEMPT_BURST_NANOS;
    if (now < waitsUntil) {
      return false;
    }
    attemptsUntil = Math.max(attemptsUntil, now) + ATTEMPT_NANOS;
    return true;
  }

  private void refuse(long mac, AddressConflict why) {
    probed = 0;
    if (count == 0 && conflict == null) {
      conflict = why;
      refused = mac;
      guest.changed();
    }
  }

  private void learn(long mac, long flooded) {
    registry.assign(this, mac);
    evidence.foreign().remove(mac);
    probed = 0;
    conflict = null;
    previous = 0;
    lost = 0;
    previousMachine = guest.machine();
    floodedAt[count] = flooded;
    learned[count++] = mac;
    apply();
  }

  private void apply() {
    configure(configured, learns);
    guest.changed();
  }

  private int indexOf(long mac) {
    for (int i = 0; i < count; i++) {
      if (learned[i] == mac) {
        return i;
      }
    }
    return -1;
  }

  // For the registry and the LAN's hosts

  @Nullable LanStations lan() {
    return lan;
  }

  /// The address is configured or reserved for it, or learned.
  boolean uses(long mac) {
    return among(given, mac) || among(reserved, mac) || indexOf(mac) >= 0;
  }

  private static boolean among(long[] macs, long mac) {
    for (long each : macs) {
      if (each == mac) {
        return true;
      }
    }
    return false;
  }

  boolean offered(long mac) {
    return mac == offered;
  }

  /// It used the address until its driver left.
  boolean had(long mac) {
    return mac == previous;
  }

  boolean floodedLately(long mac, long now) {
    return now - floodedAt[indexOf(mac)] < ECHO_NANOS;
  }

  /// One machine may use an address on several switches, as Linux's bonding does.
  boolean mayShareWith(SourceAddresses other) {
    return lan != other.lan && sameMachine(other);
  }

  /// A learned address goes to the guest that it is offered to, back to the machine that only reset
  /// its driver, and from one member of a guest's bond to another.
  boolean mayTakeFrom(SourceAddresses other, long mac) {
    boolean returns = had(mac) && previousMachine == guest.machine() && !other.offered(mac);
    return other.learns
        && (offered(mac) || returns || (bonded && other.bonded && sameMachine(other)));
  }

  private boolean sameMachine(SourceAddresses other) {
    return guest.machine() != 0 && guest.machine() == other.guest.machine();
  }

  /// A station of the LAN uses a learned address.
  void yieldToLan(long mac) {
    lost = mac;
    firstSource = 0; // a wait for the owner begins anew with the next attempt
    revoke(mac);
  }

  /// A learned address belongs to somebody else.
  void revoke(long mac) {
    int index = indexOf(mac);
    count--;
    System.arraycopy(learned, index + 1, learned, index, count - index);
    System.arraycopy(floodedAt, index + 1, floodedAt, index, count - index);
    apply();
    if (lan != null) {
      // A port that has lost its last address is open, and would keep its stations as learned ones.
      lan.hub().stations().forgetLearned(mac);
    }
  }

  boolean guestReady() {
    return guest.ready();
  }
}
