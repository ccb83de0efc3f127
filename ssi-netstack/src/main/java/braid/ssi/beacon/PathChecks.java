package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.beacon.PeerTable.Peer;
import java.util.ArrayList;
import java.util.List;

/// Finds the MTU and the VLANs that a NIC's switch port carries, by padded and tagged probes to its
/// witnesses. A check passes when any of them replies. It fails when none does four times, though
/// plain probes sent at the same moment are answered. Each is repeated every 10 s, and at most ten
/// are sent in a second.
final class PathChecks {
  /// The largest payload that is tested, bytes.
  static final int SIZE_MAX = 9216;

  /// The first is as large as the interfaces allow; each other one is tested if the one before it
  /// fails, and the last is assumed.
  private static final List<Integer> SIZES = List.of(SIZE_MAX, 9000, 1500, 1400, 1280, 576);

  private static final int TRIES = 4;
  private static final long PAUSE_NANOS = 100 * MS;
  private static final long REPEAT_NANOS = 10 * SECOND;

  private static final class Check {
    final int size;
    final int vlan;
    long sentAt = NEVER;
    int sentSize;
    boolean open;
    int misses;

    Check(int size, int vlan) {
      this.size = size;
      this.vlan = vlan;
    }

    boolean failed() {
      return misses == TRIES;
    }
  }

  private final PeerTable.Prober prober;
  private final List<Check> sizes = SIZES.stream().map(size -> new Check(size, 0)).toList();
  private List<Check> checks = sizes;
  private long sentAt = NEVER;
  private int changes;

  PathChecks(PeerTable.Prober prober) {
    this.prober = prober;
  }

  /// Replaces the VLANs to test.
  void vlans(List<Integer> ids) {
    List<Check> next = new ArrayList<>(sizes);
    for (int id : ids) {
      next.add(checks.stream().filter(old -> old.vlan == id).findAny().orElse(new Check(0, id)));
    }
    checks = next;
  }

  /// All are due again.
  void repeat() {
    for (int i = 0; i < checks.size(); i++) {
      checks.get(i).sentAt = NEVER;
      checks.get(i).open = false;
    }
  }

  /// Judges and sends the next check that is due.
  ///
  /// @param mtu of our interface
  void probe(Schedule turn, List<Peer> witnesses, int mtu) {
    int largest = 0;
    for (int i = 0; i < witnesses.size(); i++) {
      largest = Math.max(largest, Math.min(mtu, witnesses.get(i).mtu));
    }
    Check next = null;
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      boolean wanted = i == 0 || check.vlan != 0 || checks.get(i - 1).failed();
      if (wanted && (next == null || dueAt(check) < dueAt(next))) {
        next = check;
      }
    }
    if (largest > 0 && next != null && turn.due(Math.max(dueAt(next), sentAt + PAUSE_NANOS))) {
      sentAt = turn.now();
      send(next, witnesses, Math.min(next.size, largest));
    }
  }

  private static long dueAt(Check check) {
    return check.sentAt + (check.open && !check.failed() ? 2 * PAUSE_NANOS : REPEAT_NANOS);
  }

  private void send(Check check, List<Peer> witnesses, int size) {
    boolean plainPassed = false;
    for (int i = 0; i < witnesses.size(); i++) {
      Peer peer = witnesses.get(i);
      if (peer.mtu >= size) {
        // A full queue drops a large frame sooner than a small one, so its replies show nothing.
        plainPassed |=
            peer.witness.confirmedAt() >= check.sentAt
                && !peer.full
                && peer.witness.delay() <= Congestion.QUEUED_NANOS;
        prober.probe(peer, size, check.vlan);
        prober.probe(peer, 0, 0);
      }
    }
    if (check.open && plainPassed && !check.failed()) {
      check.misses++;
      changes += check.failed() ? 1 : 0;
    }
    check.open = true;
    check.sentAt = sentAt;
    check.sentSize = size;
  }

  /// A padded or tagged probe was answered.
  void answered(Beacon reply) {
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      if (check.open && check.vlan == reply.vlan && check.sentSize <= reply.size) {
        changes += check.failed() ? 1 : 0;
        check.open = false;
        check.misses = 0;
      }
    }
  }

  /// Rises whenever a result changes.
  int changes() {
    return changes;
  }

  /// The largest payload that passes.
  ///
  /// @param mtu of our interface, which is believed unless a check fails
  int mtu(int mtu) {
    int first = 0;
    while (first < sizes.size() - 1 && sizes.get(first).failed()) {
      first++;
    }
    int size = sizes.get(first).size;
    return size == SIZE_MAX ? mtu : Math.min(mtu, size);
  }

  List<Integer> missingVlans() {
    if (checks.size() == sizes.size()) {
      return List.of();
    }
    return checks.stream().filter(c -> c.vlan != 0 && c.failed()).map(c -> c.vlan).toList();
  }
}
