package braid.daemon.diagnosis;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.PerNicSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.wiring.Wiring;
import braid.daemon.wiring.pernic.PerNicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What the status says about per-NIC guests. Any thread.
final class PerNicFindings {
  private static final int NAMED_MAX = 3;

  private PerNicFindings() {}

  /// A warning for each member that running guests use last, because it lacks their VLANs.
  ///
  /// @param node this node's name
  static List<Condition> conditions(Wiring wiring, String node) {
    record Use(String guest, String member, String bond, List<Integer> vlans) {}
    Map<String, List<Use>> bySubject = new TreeMap<>();
    for (PerNicState guest : wiring.perNic().states()) {
      (guest.running() ? guest.usedLast() : Map.<String, List<Integer>>of())
          .forEach((nic, vlans) -> {
            String member = nic.startsWith(node + "/") ? nic.substring(node.length() + 1) : nic;
            bySubject
                .computeIfAbsent(guest.bond() + " " + member, _ -> new ArrayList<>())
                .add(new Use(guest.guest(), member, guest.bond(), vlans));
          });
    }
    List<Condition> found = new ArrayList<>();
    bySubject.forEach((subject, uses) ->
        found.add(
            Condition.of(
                Kind.MEMBER_LIMITED,
                subject,
                Level.WARNING,
                "member %s of %s reaches no other NIC in VLAN %s, so it is used last by %s"
                    .formatted(
                        uses.getFirst().member,
                        uses.getFirst().bond,
                        uses.stream()
                            .flatMap(use -> use.vlans.stream())
                            .distinct()
                            .sorted()
                            .map(String::valueOf)
                            .collect(Collectors.joining(", ")),
                        few(uses.stream().map(Use::guest).toList())),
                "Allow the VLAN on its switch port")));
    return found;
  }

  /// A note for each running guest that lacks devices, and one with the commands that plug the
  /// first of those in. It is no warning, because the node leads another device there if need be.
  static List<String> notes(Wiring wiring) {
    List<PerNicState> lacking =
        wiring.perNic().states().stream().filter(it -> !it.withoutDevice().isEmpty()).toList();
    List<String> notes = new ArrayList<>();
    for (PerNicState guest : lacking.subList(0, Math.min(NAMED_MAX, lacking.size()))) {
      notes.add(
          "guest %s has no device for %s, and cannot pool %s"
              .formatted(
                  guest.guest(),
                  few(guest.withoutDevice()),
                  guest.withoutDevice().size() == 1 ? "it" : "them"));
    }
    if (lacking.size() > NAMED_MAX) {
      List<String> others = lacking.stream().skip(NAMED_MAX).map(PerNicState::guest).toList();
      notes.add("further guests lack a device: " + few(others));
    }
    lacking.stream().findFirst().ifPresent(guest -> notes.add(remedy(wiring, guest)));
    return notes;
  }

  private static String remedy(Wiring wiring, PerNicState guest) {
    return wiring.guests().stream()
        .filter(device -> GuestUnit.guestName(device.spec()).equals(guest.guest()))
        .map(GuestUnit::dedicatedNic)
        .filter(guest.withoutDevice()::contains)
        .sorted()
        .findFirst()
        .map(nic ->
            ("to plug one in, save the output of 'braid guest-config %s --hot-plug %s' as nic.xml,"
                    + " and run 'virsh attach-device DOMAIN nic.xml --live --config'")
                .formatted(guest.guest(), nic))
        .orElse(
            ("a guest has %d devices at most. To drop those of NICs that have gone, shut it down"
                    + " and run 'braid guests set %s devices='")
                .formatted(PerNicSpec.DEVICES_MAX, guest.guest()));
  }

  private static String few(List<String> names) {
    return names.size() <= NAMED_MAX
        ? String.join(", ", names)
        : "%s and %d more"
            .formatted(String.join(", ", names.subList(0, NAMED_MAX)), names.size() - NAMED_MAX);
  }
}
