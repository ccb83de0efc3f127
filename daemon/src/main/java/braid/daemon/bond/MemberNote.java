package braid.daemon.bond;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.ssi.Standing;
import braid.ssi.beacon.HomeLan.Relation;
import braid.ssi.beacon.MemberRanking.Use;
import braid.ssi.beacon.MemberRanking.Verdict;
import braid.ssi.beacon.NicFacts;
import braid.ssi.beacon.Reach;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The most important thing that beacons have found, or cannot find, about a member.
///
/// @param text   follows the member's name; empty for nothing
/// @param kind   of the condition that it is, null when it is only a note
/// @param remedy of that condition
public record MemberNote(String text, @Nullable Kind kind, String remedy) {
  static final MemberNote NONE = note("");

  private static MemberNote note(String text) {
    return new MemberNote(text, null, "");
  }

  /// @param alone     it is the bond's only member
  /// @param reference the member whose LAN is the bond's
  /// @param mtu       of the bond's guests
  static MemberNote of(Verdict verdict, Use use, boolean alone, String reference, int mtu) {
    NicFacts nic = verdict.nic();
    boolean last = verdict.standing() == Standing.LAST;
    String effect = last ? ", so it is used last" : "";
    if (nic.up() && use == Use.ALL && nic.report().reach() == Reach.SILENT) {
      return note("gets no reply to its beacons: its port is silent, or does not forward yet");
    }
    if (verdict.small()) {
      return new MemberNote(
          "carries an MTU of " + nic.report().mtu() + ", but its guests have " + mtu + effect,
          Kind.MEMBER_LIMITED,
          "Raise the MTU of its interface and its switch port, or lower the guests' 'mtu'");
    }
    if (!nic.up()) {
      return NONE;
    }
    if (verdict.relation() == Relation.UNCONFIRMED || verdict.relation() == Relation.OTHER) {
      return new MemberNote(
          (verdict.relation() == Relation.OTHER
                  ? "is on another LAN than "
                  : "exchanges no beacons with the LAN of ")
              + reference
              + effect,
          Kind.MEMBER_UNCONFIRMED,
          "Check its cable and switch port; if it is the same LAN, give both NICs one 'network'");
    }
    if (!verdict.missingVlans().isEmpty()) {
      String ids =
          verdict.missingVlans().stream().map(String::valueOf).collect(Collectors.joining(", "));
      return new MemberNote(
          "reaches no other NIC in VLAN " + ids + effect,
          last ? Kind.MEMBER_LIMITED : null,
          "Allow the VLAN on its switch port");
    }
    return alone ? NONE : unchecked(nic, use);
  }

  private static MemberNote unchecked(NicFacts nic, Use use) {
    if (use == Use.NONE) {
      return note("is not checked by beacons: it is part of an aggregated link");
    }
    if (!nic.beacons()) {
      return note("is not checked by beacons: they are off, or its node or NIC type has none");
    }
    return nic.report().segment() == 0
        ? note("hears no other NIC: its port is isolated, or on another LAN")
        : NONE;
  }

  /// The warning that it is, if any.
  public Optional<Condition> condition(String bond, String member) {
    String line = "member " + member + " of " + bond + " " + text;
    return Optional.ofNullable(kind)
        .map(it -> Condition.of(it, bond + " " + member, Level.WARNING, line, remedy));
  }
}
