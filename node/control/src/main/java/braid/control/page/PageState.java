package braid.control.page;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Level;
import java.time.Instant;
import java.util.List;

/// All that the page shows at one moment. page.js reads it as JSON, with keys as in the control
/// protocol.
///
/// @param node       the node's name
/// @param version    of the program
/// @param time       of this state
/// @param level      the worst that is wrong
/// @param headline   whether guests have their network
/// @param sample     number of the newest sample in the history
/// @param guests     the node's guests
/// @param nics       its NICs, and those of other nodes in its bonds
/// @param bonds      its bonds
/// @param conditions what is wrong, worst first
/// @param events     newest first
/// @param failovers  of the last hour, newest first
/// @param notes      what is left out because there is too much of it
record PageState(
    String node,
    String version,
    Instant time,
    Level level,
    String headline,
    long sample,
    List<Guest> guests,
    List<Nic> nics,
    List<Bond> bonds,
    List<Condition> conditions,
    List<Recent.Line> events,
    List<Recent.Failover> failovers,
    List<String> notes) {

  /// A guest.
  ///
  /// @param name     its name
  /// @param key      of its history
  /// @param uplink   the bond or NIC behind it
  /// @param nics     the members of that bond through which it sends
  /// @param attached its driver is ready
  /// @param level    `fault`: it has no network
  /// @param says     the same in words
  /// @param now      rate, bit/s
  /// @param last     the newest sample, kbit/s
  record Guest(
      String name,
      String key,
      String uplink,
      List<String> nics,
      boolean attached,
      Level level,
      String says,
      OutIn now,
      OutIn last) {}

  /// A NIC.
  ///
  /// @param name      `a0`, or `beta/b0` for another node's
  /// @param key       of its history
  /// @param node      whose it is
  /// @param up        carrier
  /// @param says      its state in words
  /// @param level     `warning` without carrier, or when a condition is about it
  /// @param speedMbps of its line, 0 for unknown
  /// @param now       rate of this node's traffic, bit/s
  /// @param last      the newest sample, kbit/s
  record Nic(
      String name,
      String key,
      String node,
      boolean up,
      String says,
      Level level,
      long speedMbps,
      OutIn now,
      OutIn last) {}

  /// A bond.
  ///
  /// @param name    its name
  /// @param mode    `active-backup`, ...
  /// @param up      some member is usable
  /// @param members in the order of their rank
  record Bond(String name, String mode, boolean up, List<Member> members) {}

  /// A member of a bond.
  ///
  /// @param name      the NIC's name, as in [Nic]
  /// @param node      whose it is
  /// @param state     `up`, `down`, `probing`, `holding`, `draining`, `impaired`
  /// @param active    frames are sent through it
  /// @param level     `warning` when it cannot be used
  /// @param speedMbps of its line, 0 for unknown
  /// @param failures  how often it stopped being usable
  /// @param now       rate, bit/s
  record Member(
      String name,
      String node,
      String state,
      boolean active,
      Level level,
      long speedMbps,
      long failures,
      OutIn now) {}

  /// In place of a state that the node did not give in time.
  static PageState unanswered(Instant time, String problem, Recent recent) {
    return new PageState(
        "",
        "",
        time,
        Level.FAULT,
        "No answer: " + problem,
        0,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        recent.lines(),
        recent.failovers(),
        List.of());
  }

  /// Whether guests have their network, in a sentence.
  static String headline(List<Guest> guests) {
    List<Guest> attached = guests.stream().filter(Guest::attached).toList();
    List<Guest> cut = attached.stream().filter(each -> each.level == Level.FAULT).toList();
    if (guests.isEmpty()) {
      return "This node has no guests";
    }
    if (attached.isEmpty()) {
      return "No guest is connected";
    }
    if (cut.isEmpty()) {
      return attached.size() == 1
          ? attached.getFirst().name + " has its network"
          : "All " + attached.size() + " guests have their network";
    }
    return cut.size() == 1
        ? cut.getFirst().name + " has no network"
        : cut.size() + " of " + attached.size() + " guests have no network";
  }

  /// The worst of the conditions and of what the guests have.
  static Level worst(NodeView.Status status, List<Guest> guests) {
    return guests.stream().anyMatch(each -> each.attached && each.level == Level.FAULT)
        ? Level.FAULT
        : Health.worst(status.conditions());
  }
}
