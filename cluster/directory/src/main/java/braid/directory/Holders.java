package braid.directory;

import braid.port.Clock;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Which nodes really have a guest with an address. The log of owners cannot tell: it outlives
/// guests and hosts, and does not change without a majority.
///
/// Each node reports the addresses of its attached guests to the others, each with a priority: the
/// last token that the log gave it, otherwise a number below those of all holders that it knew
/// when the guest came. Of several holders, the highest priority stays, then the first name.
///
/// A report counts against a guest only if it arrived after the guest did, so a host that has just
/// died keeps nobody off the network. It counts for `grace` after its node left, so a duplicate
/// does not get the address while that node is being replaced by another process.
///
/// A report is: u8 [#KIND], u8 1 if one is wanted in return, i32 count, and for each address i64
/// MAC and i64 priority.
///
/// Pure, one thread.
final class Holders {
  /// The first byte of a report.
  static final byte KIND = 1;

  private static final int HEAD_BYTES = 6;
  private static final int ENTRY_BYTES = 16;

  /// @param doubtedAt since when it may be out of date; null while it is current
  private record Report(Map<Long, Long> priorities, @Nullable Long doubtedAt) {}

  private final String node;
  private final Clock clock;
  private final long graceNanos;
  private final SharedOwners owners;
  private final BiConsumer<String, byte[]> others;
  private final Map<String, Report> reports = new TreeMap<>();

  /// The other nodes that are present, with the time of their arrival.
  private final Map<String, Long> present = new TreeMap<>();

  /// The attached addresses, with their priorities.
  private final Map<Long, Long> ranks = new HashMap<>();

  /// As the others know it; null until [#attached] is called.
  private @Nullable Map<Long, Long> reported;

  /// @param others sends a message to a node; those to one node arrive in order
  Holders(
      String node,
      Clock clock,
      Duration grace,
      SharedOwners owners,
      BiConsumer<String, byte[]> others) {
    this.node = node;
    this.clock = clock;
    this.graceNanos = grace.toNanos();
    this.owners = owners;
    this.others = others;
  }

  /// Sets the addresses of this node's guests, and asks again for the reports that are missing.
  ///
  /// @return whether this node's report has changed
  boolean attached(Set<Long> macs) {
    reports.values().removeIf(this::expired);
    ranks.keySet().retainAll(macs);
    macs.stream().filter(mac -> !ranks.containsKey(mac)).forEach(this::arrive);
    // An owner keeps its last token as its priority while the log is rebuilt.
    ranks.replaceAll((mac, rank) -> token(mac).orElse(rank));
    Map<Long, Long> now = new TreeMap<>(ranks);
    boolean changed = !now.equals(reported);
    reported = now;
    for (String other : present.keySet()) {
      if (changed || !current(other)) {
        report(other);
      }
    }
    return changed;
  }

  private Optional<Long> token(long mac) {
    return owners.owner(mac).filter(owner -> owner.node().equals(node)).map(Ownership::token);
  }

  /// Ranks a new guest behind the known holders, and has them confirm that they still are.
  private void arrive(long mac) {
    long rank = 0;
    for (Map.Entry<String, Report> other : reports.entrySet()) {
      Long theirs = other.getValue().priorities.remove(mac);
      if (theirs != null) {
        rank = Math.min(rank, Math.min(theirs, 0) - 1);
        other.setValue(doubted(other.getValue()));
      }
    }
    ranks.put(mac, rank);
  }

  /// The membership changed.
  ///
  /// @param arrivals present nodes that are new, restarted, or back after a partition
  void members(Collection<String> seen, Collection<String> arrivals) {
    present.keySet().retainAll(seen);
    arrivals.forEach(other -> present.put(other, clock.nanos()));
    reports.replaceAll((other, report) ->
        present.containsKey(other) && !arrivals.contains(other) ? report : doubted(report));
    arrivals.forEach(this::report);
  }

  private Report doubted(Report report) {
    return report.doubtedAt == null ? new Report(report.priorities, clock.nanos()) : report;
  }

  private boolean expired(Report report) {
    Long since = report.doubtedAt;
    return since != null && clock.nanos() - since >= graceNanos;
  }

  private boolean current(String other) {
    Report report = reports.get(other);
    return report != null && report.doubtedAt == null;
  }

  private void report(String other) {
    Map<Long, Long> own = reported;
    if (own != null) {
      ByteBuffer message = ByteBuffer.allocate(HEAD_BYTES + ENTRY_BYTES * own.size());
      message.put(KIND).put((byte) (current(other) ? 0 : 1)).putInt(own.size());
      own.forEach((mac, priority) -> message.putLong(mac).putLong(priority));
      others.accept(other, message.array());
    }
  }

  /// A report arrived.
  ///
  /// @throws IllegalArgumentException when it is malformed; nothing has changed then
  void heard(String other, byte[] bytes) {
    ByteBuffer message = ByteBuffer.wrap(bytes);
    Map<Long, Long> priorities = new HashMap<>();
    boolean asks;
    try {
      asks = message.position(1).get() != 0;
      int count = message.getInt();
      if (count < 0 || count > OwnershipTable.OWNERS_MAX) {
        throw new IllegalArgumentException("a report of " + count + " addresses");
      }
      for (int i = 0; i < count; i++) {
        priorities.put(message.getLong(), message.getLong());
      }
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a report of addresses is cut short", e);
    }
    // One from a node that is not in the view yet is asked for again when it is.
    if (present.containsKey(other)) {
      reports.put(other, new Report(priorities, null));
      if (asks) {
        report(other);
      }
    }
  }

  /// A node whose guest with this address stays in place of ours.
  Optional<String> rival(long mac) {
    Long told = reported == null ? null : reported.get(mac);
    long own = told == null ? token(mac).orElse(Long.MIN_VALUE) : told;
    for (Map.Entry<String, Report> other : reports.entrySet()) {
      Long theirs = other.getValue().priorities.get(mac);
      if (theirs != null
          && (theirs > own || (theirs == own && other.getKey().compareTo(node) < 0))) {
        return Optional.of(other.getKey());
      }
    }
    return Optional.empty();
  }

  /// The attached addresses that have a [#rival].
  Set<Long> outranked() {
    Set<Long> lost = new HashSet<>(ranks.keySet());
    lost.removeIf(mac -> rival(mac).isEmpty());
    return lost;
  }

  /// The owner has reported that it has no guest with this address.
  boolean disowned(Ownership ownership) {
    if (ownership.node().equals(node)) {
      return reported != null && !reported.containsKey(ownership.mac());
    }
    Report report = reports.get(ownership.node());
    return report != null
        && report.doubtedAt == null
        && !report.priorities.containsKey(ownership.mac());
  }

  /// A node has been present for `grace` without a report: it may hang, and only the log tells
  /// what it has.
  boolean silent(String other) {
    Long since = present.get(other);
    return since != null && !reports.containsKey(other) && clock.nanos() - since >= graceNanos;
  }
}
