package braid.daemon.diagnosis;

import braid.control.TraceResult;
import braid.daemon.bond.RemoteMember;
import braid.daemon.config.BondSpec;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.uplink.NicUnit;
import braid.directory.NicMap;
import braid.ssi.BondMode;
import braid.ssi.bond.BondTrace;
import braid.ssi.bond.MemberStatus;
import braid.ssi.vswitch.SwitchTrace;
import java.util.List;
import java.util.Locale;

/// The sentences of `braid trace`: what decides about a frame, for people.
final class TraceWords {
  private TraceWords() {}

  /// The last line.
  static String result(TraceResult.Outcome outcome, List<String> ends, String drop) {
    String where = String.join(", ", ends);
    return switch (outcome) {
      case DROPPED -> "dropped: " + drop;
      case SENT -> "sent: it goes to " + where;
      case DELIVERED -> "delivered: guest " + where + " of this node gets it";
    };
  }

  // A guest's port

  /// Why the port of a guest refuses its frame.
  ///
  /// @param counter of the drop
  static String refusal(String counter, GuestSpec guest) {
    String why =
        switch (counter) {
          case "tx_drop_spoofed" -> "its source address is not the guest's (anti-spoof)";
          case "tx_drop_neighbour_spoofed" -> "it states another's address (anti-spoof)";
          case "tx_drop_tagged" ->
              "the guest "
                  + (guest.vlan() == 0 ? "has 'trunk: off'" : "is in VLAN " + guest.vlan())
                  + " and may not send tagged frames";
          default -> "its port refuses it";
        };
    return why + ", counted as " + counter;
  }

  /// What the port of a guest has checked.
  static String accepted(GuestUnit guest, long source, SwitchTrace.Wait wait) {
    GuestSpec spec = guest.spec();
    String spoof =
        spec.antiSpoof()
            ? MacAddresses.text(source) + " is its own (anti-spoof)"
            : "any source address (anti-spoof is off)";
    String vlan = spec.vlan() == 0 ? "no VLAN" : "VLAN " + spec.vlan();
    String rate = spec.rateMbps() == 0 ? "no rate limit" : "rate " + spec.rateMbps() + " Mbit/s";
    return String.join(", ", spoof, vlan, rate)
        + (wait == SwitchTrace.Wait.RATE ? ": used up, so the frame waits" : "")
        + (spec.drop() == 0 ? "" : "; " + spec.drop() + " % of its frames are dropped on purpose")
        + (guest.ready() ? "" : "; it is absent now");
  }

  // A switch

  /// Where a switch forwards a frame.
  ///
  /// @param mac    it is for
  /// @param uplink name of the port
  static String forwarding(String mac, SwitchTrace passage, String uplink) {
    List<String> others = passage.to().stream().filter(port -> !port.equals(uplink)).toList();
    String copies = others.isEmpty() ? "" : String.join(", ", others);
    String text =
        switch (passage.rule()) {
          case REFUSED -> "refused";
          case KNOWN -> mac + " is behind " + copies;
          case SAME_PORT -> mac + " is behind the port that the frame comes from";
          case UPLINK -> "no port has " + mac + ", so to the uplink";
          case UNKNOWN ->
              "no port is known to have " + mac + (copies.isEmpty() ? "" : ", so to " + copies);
          case NOWHERE -> "no port has " + mac;
          case GROUP ->
              "for many, so to the uplink" + (copies.isEmpty() ? "" : " and to " + copies);
          case RESERVED -> "for the link itself, so to " + copies;
          case RESERVED_REFUSED -> "for the link itself, and the port takes no part in that";
        };
    return text
        + (passage.drop().isEmpty() ? "" : ", counted as " + passage.drop())
        + (passage.waits() == SwitchTrace.Wait.ROOM ? "; it is full, so the frame waits" : "");
  }

  // A bond

  /// Which member a bond picks.
  ///
  /// @param guessed parts of the frame that the choice may depend on are assumed
  static String sending(BondSpec bond, BondTrace passage, boolean guessed) {
    String to = String.join(", ", passage.members());
    String text =
        switch (passage.rule()) {
          case NO_MEMBER -> "no member is usable";
          case CONTROL -> "the bond itself speaks this protocol, a guest must not";
          case ACTIVE -> to + " is the active member";
          case BROADCAST -> "a copy each to " + to;
          case ROUND_ROBIN -> to + " is next in turn";
          case RANDOM -> to + ", at random";
          case CLIENT -> to + ", which that host is to send to";
          case HASH ->
              to + ", by the hash " + bond.settings().balance().hashPolicy() + " of its headers";
          case FLOW_STAYS -> to + " has this flow, which had no gap yet";
          case FLOW_MOVES -> to + ", the best for this flow, which may move now";
          case FLOW_POOLED -> to + " is borrowed for this flow";
          case FLOW_BEGINS -> to + ", the best for a new flow";
        };
    return bond.settings().mode()
        + ": "
        + text
        + (passage.waits() ? "; it has no room now, so the frame waits" : "")
        + (guessed ? "; with other addresses or ports it may be another" : "");
  }

  /// Why a member is used or not.
  static String state(BondMode mode, MemberStatus member) {
    if (member.draining()) {
      return "an operator drains it";
    }
    if (!member.link().up()) {
      return "no carrier";
    }
    return switch (member.state()) {
      case DOWN -> "no carrier until now";
      case PROBING -> probing(member);
      case HOLDING -> member.inUse() ? "in use while no other is up" : "healthy again, held back";
      case UP ->
          member.inUse()
              ? (member.active() ? "active" : "in use")
              : mode == BondMode.LACP ? "LACP does not let it send" : "stands by";
    };
  }

  private static String probing(MemberStatus member) {
    String why =
        switch (member.reason()) {
          case CONTINUITY -> "its node is silent";
          case REMOTE_DEFECT -> "its node does not hear us";
          case UPLINK_DOWN -> "its node reports the NIC as down";
          case TARGET -> "the target does not answer through it";
          case BEACONS -> "its beacons get no reply";
          case LOSS -> "it loses frames";
          case FIRST, CARRIER, DRAINED, REMOVED, FAIL_BACK, MANUAL, RECONFIGURED ->
              "no answer came through it yet";
        };
    return why + (member.inUse() ? ", but no other is better" : "");
  }

  /// Why a bond does not take a frame that comes in.
  static String inward(String counter, String member) {
    String why =
        counter.equals("rx_drop_inactive")
            ? "it takes such frames from another member than " + member
            : "the frame is its own, or a probe's";
    return why + ", counted as " + counter;
  }

  // NICs

  /// The state of a NIC of this node.
  static String nic(NicUnit nic) {
    String way = Field.word(nic.spec().kind()) + " " + nic.spec().interfaceName();
    if (!nic.link().up()) {
      return way + " has no carrier; frames are kept for 1 s, in case it returns";
    }
    return way
        + " has carrier"
        + speed(nic.link().speedMbps())
        + (nic.usage().unconnected().isEmpty()
            ? ""
            : "; reaches no other host: " + nic.usage().unconnected());
  }

  private static String speed(int mbps) {
    return mbps == 0 ? "" : ", " + mbps + " Mbit/s";
  }

  /// The state of another node's NIC, as far as it is known here.
  static String remote(RemoteMember member, NicMap map) {
    long nanos = member.roundTripNanos();
    String time =
        nanos == 0 ? "" : String.format(Locale.ROOT, ", %.1f ms there and back", nanos / 1e6);
    return "session connected"
        + time
        + map.find(member.nic().node(), member.nic().nic())
            .map(nic ->
                "; its NIC has "
                    + (nic.carrier() ? "carrier" : "no carrier")
                    + speed(nic.speedMbps()))
            .orElse("");
  }
}
