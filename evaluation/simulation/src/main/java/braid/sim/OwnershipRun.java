package braid.sim;

import braid.directory.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The ownership of guests' addresses in one run. Guests start, move and end, some with the same
/// address; hosts crash and return empty; processes are replaced under their guests; the network
/// splits and heals; leaders change.
///
/// **Rules**. At all times: a guest that is the only one with its address is not refused. After
/// each round of faults, repaired or not, and [#SETTLE]: among nodes that reach each other, exactly
/// one guest of each address is not refused; and if they have a majority, the log names that
/// guest's node, and none of them for an address without a guest.
final class OwnershipRun {
  private static final long SECOND = 1_000_000_000;

  /// A merge, a grace, and claims that time out and are repeated.
  private static final long SETTLE = 30 * SECOND;

  private static final int ROUNDS = 3;
  private static final int ADDRESSES = 3;

  private final RandomGenerator random;
  private final int size;
  private final OwnerGroup group;
  private final List<String> story = new ArrayList<>();

  /// When the last guest with an address was detached from a running node.
  private final Map<Long, Long> detachedAt = new HashMap<>();

  private OwnershipRun(RandomGenerator random) {
    this.random = random;
    this.size = random.nextInt(2, 6);
    int voters = size >= 3 && random.nextBoolean() ? 3 : 1;
    this.group = new OwnerGroup(size, voters, random);
    story.add(size + " nodes, the first " + voters + " vote");
  }

  /// Runs one.
  ///
  /// @throws Violation naming the broken rule and the events before it
  static void run(RandomGenerator random) {
    OwnershipRun run = new OwnershipRun(random);
    try {
      run.rounds();
    } catch (Violation e) {
      throw new Violation("ownership: " + e.getMessage() + "\n" + String.join("\n", run.story));
    }
  }

  private void rounds() {
    for (int index = 0; index < size; index++) {
      group.start(index);
    }
    for (int round = 0; round < ROUNDS; round++) {
      for (int left = random.nextInt(2, 10); left > 0; left--) {
        pass(1 + random.nextLong(random.nextBoolean() ? SECOND / 10 : 8 * SECOND));
        String what = event(random.nextInt(size), random.nextInt(ADDRESSES));
        story.add("%8.3f s %s".formatted(group.time.now() / 1e9, what));
      }
      pass(SETTLE);
      for (OwnerNode node : group.living()) {
        for (long mac = 0; mac < ADDRESSES; mac++) {
          check(node, mac);
        }
      }
    }
  }

  private void pass(long nanos) {
    group.time.runUntil(group.time.now() + nanos);
  }

  private String event(int index, long mac) {
    OwnerNode node = group.node(index);
    if (node == null) {
      return group.start(index).name() + " starts without guests";
    }
    return switch (random.nextInt(10)) {
      case 0, 1 -> {
        group.kill(index);
        noteDetached(node.guests.keySet());
        yield node.name() + " crashes with its guests";
      }
      case 2 -> {
        group.kill(index);
        OwnerNode next = group.start(index);
        node.guests.forEach((each, guest) -> next.attach(each, guest.alone));
        yield node.name() + " is replaced by another process";
      }
      case 3, 4 -> {
        boolean split = random.nextBoolean();
        group.partition(split);
        yield split ? "the network splits" : "the network is whole";
      }
      case 5 -> {
        group.elect();
        yield "an election";
      }
      case 6 -> {
        group.living().forEach(each -> detach(each, mac));
        pass(OwnerGroup.LATENCY + 1);
        attach(node, mac);
        yield "address " + mac + " moves to " + node.name();
      }
      default -> {
        if (node.guests.containsKey(mac)) {
          detach(node, mac);
          yield node.name() + " loses its guest " + mac;
        }
        attach(node, mac);
        yield node.name() + " gets a guest " + mac;
      }
    };
  }

  private void noteDetached(Set<Long> macs) {
    macs.forEach(mac -> detachedAt.put(mac, group.time.now()));
  }

  private void detach(OwnerNode node, long mac) {
    if (node.guests.containsKey(mac)) {
      node.detach(mac);
      noteDetached(Set.of(mac));
    }
  }

  private void attach(OwnerNode node, long mac) {
    List<OwnerNode.Guest> others = guests(group.living(), mac);
    others.forEach(other -> other.alone = false);
    // A report that is under way may still list the guest before.
    long since = group.time.now() - detachedAt.getOrDefault(mac, 0L);
    node.attach(mac, others.isEmpty() && since > OwnerGroup.LATENCY);
  }

  private static List<OwnerNode.Guest> guests(List<OwnerNode> nodes, long mac) {
    return nodes.stream()
        .flatMap(node -> Optional.ofNullable(node.guests.get(mac)).stream())
        .toList();
  }

  private void check(OwnerNode node, long mac) {
    List<OwnerNode.Guest> rivals = guests(group.reachable(node), mac);
    long online = rivals.stream().filter(guest -> !guest.refused).count();
    if (!rivals.isEmpty() && online != 1) {
      throw new Violation(
          "%d of the %d guests with address %d around %s are on the network"
              .formatted(online, rivals.size(), mac, node.name()));
    }
    OwnerNode.Guest own = node.guests.get(mac);
    Optional<String> owner = group.leader().owner(mac).map(Ownership::node);
    if (group.majority(node)
        && owner.equals(Optional.of(node.name())) != (own != null && !own.refused)) {
      throw new Violation(
          "the log has %s for address %d, which is wrong for %s"
              .formatted(owner.orElse("nobody"), mac, node.name()));
    }
  }
}
