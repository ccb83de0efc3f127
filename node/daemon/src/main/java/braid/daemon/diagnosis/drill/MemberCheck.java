package braid.daemon.diagnosis.drill;

import braid.ssi.plan.StandbyCheck;
import braid.ssi.plan.StandbyCheck.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Judges one standby member by rounds of test packets.
///
/// A packet is missed in a round only if it is lost [#TRIES] times while the control frame that
/// follows it returns each time. So loss, a silent uplink and isolated ports give no evidence. The
/// member fails when the same packet is missed in [#ROUNDS] rounds without returning in between.
///
/// **Thread**: one at a time.
final class MemberCheck {
  static final int TRIES = 5;
  static final int ROUNDS = 3;

  /// A result is dropped after so many rounds without evidence, unless the uplink is to blame.
  static final int STALE_ROUNDS = 30;

  private static final int BURST = 16;
  private static final int INTERFACES_NAMED = 8;

  private final Map<TestPacket, Integer> misses = new HashMap<>();
  private StandbyCheck result = StandbyCheck.UNKNOWN;
  private int withoutEvidence;

  /// What the rounds so far have shown.
  StandbyCheck result() {
    return result;
  }

  /// Whether a packet was missed, but not often enough yet.
  boolean undecided() {
    return withoutEvidence == 0 && misses.values().stream().anyMatch(count -> count < ROUNDS);
  }

  /// Runs one round.
  ///
  /// @param mtu         bytes of the largest packet that the uplink carries
  /// @param tags        EtherType and VLAN of each VLAN that has stations
  /// @param carried     the VLANs that the uplink's switch port is known to carry; only these can
  ///                    fail. Those that pass are added
  /// @param uplinkInUse false while the uplink may be the reason for a lack of evidence
  void round(
      RoundTrip path,
      int mtu,
      Collection<Integer> tags,
      Set<Integer> carried,
      boolean uplinkInUse) {
    List<TestPacket> packets = new ArrayList<>(List.of(TestPacket.SMALL));
    packets.add(TestPacket.fullSized(mtu));
    tags.forEach(tag -> packets.add(TestPacket.tagged(tag)));
    misses.keySet().retainAll(packets);
    List<TestPacket> missed = new ArrayList<>();
    for (int from = 0; from < packets.size(); from += BURST) {
      Optional<List<TestPacket>> lost =
          lost(path, packets.subList(from, Math.min(from + BURST, packets.size())), carried);
      if (lost.isEmpty()) {
        withoutEvidence = uplinkInUse ? withoutEvidence + 1 : 1;
        if (withoutEvidence >= STALE_ROUNDS) {
          misses.clear();
          result = StandbyCheck.UNKNOWN;
        }
        return;
      }
      missed.addAll(lost.get());
    }
    withoutEvidence = 0;
    missed.forEach(packet -> misses.merge(packet, 1, (count, _) -> Math.min(count + 1, ROUNDS)));
    judge();
  }

  /// The packets that never return; empty when a control frame does not either.
  private Optional<List<TestPacket>> lost(
      RoundTrip path, List<TestPacket> packets, Set<Integer> carried) {
    List<TestPacket> left = new ArrayList<>(packets);
    for (int i = 0; i < TRIES && !left.isEmpty(); i++) {
      List<TestPacket> burst = new ArrayList<>(left);
      burst.add(TestPacket.CONTROL);
      Set<TestPacket> back = path.exchange(burst);
      misses.keySet().removeAll(back);
      back.forEach(packet -> carried.add(packet.vlan()));
      left.removeIf(back::contains);
      if (!left.isEmpty() && !back.contains(TestPacket.CONTROL)) {
        return Optional.empty();
      }
      left.removeIf(packet -> packet.tag() != 0 && !carried.contains(packet.vlan()));
    }
    return Optional.of(left);
  }

  private void judge() {
    List<TestPacket> failed =
        misses.keySet().stream()
            .filter(packet -> misses.getOrDefault(packet, 0) == ROUNDS)
            .toList();
    if (failed.contains(TestPacket.SMALL)) {
      result = new StandbyCheck(Outcome.BLOCKED, "passes no IP packets");
    } else if (!failed.isEmpty()) {
      result = new StandbyCheck(Outcome.LIMITED, "passes no " + describe(failed));
    } else if (misses.isEmpty()) {
      result = StandbyCheck.PASSED;
    }
  }

  private static String describe(List<TestPacket> failed) {
    List<String> parts = new ArrayList<>();
    failed.stream()
        .filter(packet -> packet.tag() == 0)
        .forEach(packet -> parts.add("packets of " + packet.bytes() + " bytes"));
    List<Integer> vlans =
        failed.stream().map(TestPacket::vlan).filter(vlan -> vlan != 0).sorted().toList();
    if (!vlans.isEmpty()) {
      parts.add(
          (vlans.size() == 1 ? "packets in VLAN " : "packets in the VLANs ")
              + vlans.stream()
                  .limit(INTERFACES_NAMED)
                  .map(String::valueOf)
                  .collect(Collectors.joining(", "))
              + (vlans.size() > INTERFACES_NAMED
                  ? " and " + (vlans.size() - INTERFACES_NAMED) + " more"
                  : ""));
    }
    return String.join(" and no ", parts);
  }
}
