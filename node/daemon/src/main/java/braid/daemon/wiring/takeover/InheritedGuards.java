package braid.daemon.wiring.takeover;

import braid.daemon.guest.GuardState;
import braid.daemon.guest.GuestUnit;
import braid.ssi.guard.SourceAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The [GuardState] of the guests of the node that this process replaces.
///
/// **Thread**: one control thread.
final class InheritedGuards {
  private static final String KIND = "guard";

  private final Map<String, GuardState> saved = new HashMap<>();
  private final List<GuestUnit> guests = new ArrayList<>();

  /// The old node's line about a guest.
  static List<String> line(GuestUnit guest) {
    GuardState state = guest.saveGuard();
    // The name is not the second word: Predecessor takes any such line for that guest's orders.
    List<String> words = new ArrayList<>(List.of(KIND, "*", guest.spec().name()));
    words.add(Long.toString(state.debtNanos()));
    words.add(Boolean.toString(state.addresses().bonded()));
    state.addresses().learned().forEach(mac -> words.add(Long.toHexString(mac)));
    return words;
  }

  /// Keeps a line of the old node, if it is about a guard.
  void read(HandOverSocket.Line line) {
    if (line.kind().equals(KIND)) {
      List<String> words = line.words();
      List<Long> macs = words.stream().skip(5).map(mac -> Long.parseLong(mac, 16)).toList();
      var addresses = new SourceAddresses.Learned(macs, Boolean.parseBoolean(words.get(4)));
      saved.put(words.get(2), new GuardState(addresses, Long.parseLong(words.get(3))));
    }
  }

  /// The session of this guest goes on here.
  void resume(GuestUnit guest) {
    guests.add(guest);
  }

  /// Gives the guests their state, before their first frames here.
  void restore() {
    for (GuestUnit guest : guests) {
      Optional.ofNullable(saved.get(guest.spec().name())).ifPresent(guest::restoreGuard);
    }
  }
}
