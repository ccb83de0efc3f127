package braid.control;

import static braid.control.RefusedException.Kind.INVALID;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/// Which events a reader wants. All that is given must fit, and what is empty fits everything.
///
/// A name fits when the event has it as a whole or as a part: `vm1` fits the port `vm1@bond0`, and
/// `beta/b0` the subject `bond0 beta/b0`.
///
/// @param guest  the event is about this guest, its devices or their ports
/// @param bond   about this bond, its members or its ports
/// @param member about this member of a bond, or the NIC behind it
/// @param types  of the event, such as `active-changed`
/// @param since  it happened then or later
record EventFilter(String guest, String bond, String member, List<String> types, Instant since) {
  /// Arguments of op `events`: its own, and those of a filter.
  static final List<String> KEYS =
      List.of("past", "follow", "guest", "bond", "member", "types", "since");

  private static final List<String> GUEST = List.of("guest", "port", "subject");
  private static final List<String> BOND = List.of("bond", "port", "subject", "node");
  private static final List<String> MEMBER =
      List.of("member", "from", "to", "nic", "port", "subject", "node");

  private static final String LOST = Protocol.type(NodeEvent.EventsLost.class);

  /// Reads the arguments of op `events`.
  ///
  /// @throws RefusedException when a type is unknown, or the time is none
  static EventFilter of(Arguments args) {
    List<String> known = types(NodeEvent.class).toList();
    List<String> types = args.args().has("types") ? args.texts("types", known.size()) : List.of();
    for (String type : types) {
      if (!known.contains(type)) {
        throw new RefusedException(
            INVALID,
            "there is no event '" + (type.length() > 64 ? type.substring(0, 64) : type) + "'",
            "Known: " + String.join(", ", known));
      }
    }
    return new EventFilter(
        args.text("guest", ""),
        args.text("bond", ""),
        args.text("member", ""),
        types,
        since(args.text("since", "")));
  }

  private static Stream<String> types(Class<?> event) {
    return event.isSealed()
        ? Arrays.stream(event.getPermittedSubclasses()).flatMap(EventFilter::types)
        : Stream.of(Protocol.type(event));
  }

  private static Instant since(String text) {
    try {
      return text.isEmpty() ? Instant.MIN : Instant.parse(text);
    } catch (DateTimeException e) {
      throw new RefusedException(
          INVALID, "'" + text + "' (since) is no time", "Write 2026-01-02T03:04:05Z.");
    }
  }

  /// It is wanted.
  boolean fits(EventHub.Entry entry) {
    if (entry.event() instanceof NodeEvent.EventsLost) {
      return types.isEmpty() || types.contains(LOST);
    }
    if (entry.time().isBefore(since)
        || !(types.isEmpty() || types.contains(Protocol.type(entry.event().getClass())))) {
      return false;
    }
    if (guest.isEmpty() && bond.isEmpty() && member.isEmpty()) {
      return true;
    }
    ObjectNode event = Json.of(entry.event()).asObject();
    return names(event, GUEST, guest) && names(event, BOND, bond) && names(event, MEMBER, member);
  }

  private static boolean names(ObjectNode event, List<String> keys, String name) {
    return name.isEmpty()
        || keys.stream()
            .flatMap(key -> Stream.of(event.path(key).stringValue("").split("[ @()]+")))
            .anyMatch(part -> DeviceNames.covers(name, part));
  }
}
