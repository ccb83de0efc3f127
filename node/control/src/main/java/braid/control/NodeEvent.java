package braid.control;

import braid.control.health.Level;
import java.util.List;
import java.util.Locale;

/// An event in a node that matters to an operator. Rare: never one per frame.
///
/// The record's name in kebab case is the event's `type` in JSON (`ActiveChanged` is
/// `active-changed`), its components are the keys. [#text] is the line of the log and of `braid
/// events`.
public sealed interface NodeEvent
    permits ClusterEvent,
        NodeEvent.ConditionRaised,
        NodeEvent.ConditionCleared,
        NodeEvent.MemberChanged,
        NodeEvent.ActiveChanged,
        NodeEvent.MemberLeft,
        NodeEvent.UplinkChanged,
        NodeEvent.LinkChanged,
        NodeEvent.GuestAttached,
        NodeEvent.GuestDetached,
        NodeEvent.GuestRefused,
        NodeEvent.NicChanged,
        NodeEvent.ConfigApplied,
        NodeEvent.ConfigRefused,
        NodeEvent.FramesDropped,
        NodeEvent.Operated,
        NodeEvent.NodeChanged,
        NodeEvent.EventsLost {
  /// One line for people, without time.
  String text();

  /// Marks an event that an operator should always look at.
  interface Warning {}

  /// An operator should look: the log says WARNING.
  default boolean warning() {
    return this instanceof Warning;
  }

  /// An operator must act, because something does not work: the log says SEVERE.
  default boolean error() {
    return false;
  }

  /// Its subject, if it can repeat: then the log sums up repetitions (`LogLimiter`). Empty for events
  /// that are always logged.
  default String repeats() {
    return "";
  }

  /// Something is wrong from now on, or worse or better than before.
  ///
  /// @param kind    what, as in docs/metrics.md
  /// @param subject what it is about
  /// @param level   `warning` or `fault`
  /// @param reason  what is wrong
  /// @param remedy  what to do
  record ConditionRaised(String kind, String subject, Level level, String reason, String remedy)
      implements NodeEvent, Warning {
    @Override
    public String text() {
      return reason + (remedy.isEmpty() ? "" : ". " + remedy);
    }

    @Override
    public boolean error() {
      return level == Level.FAULT;
    }
  }

  /// That is over.
  ///
  /// @param kind    what, as in docs/metrics.md
  /// @param subject what it is about
  /// @param level   what it was
  /// @param reason  what was wrong
  record ConditionCleared(String kind, String subject, Level level, String reason)
      implements NodeEvent {
    @Override
    public String text() {
      return "over: " + reason;
    }
  }

  /// A member of a bond changed its state.
  ///
  /// @param bond   its bond
  /// @param member its name
  /// @param from   `down`, `probing`, `holding`, `up`
  /// @param to     the same
  record MemberChanged(String bond, String member, String from, String to) implements NodeEvent {
    @Override
    public String repeats() {
      return bond + " " + member;
    }

    @Override
    public String text() {
      return bond + ": member " + member + " " + from + " -> " + to;
    }
  }

  /// Another member of a bond is in use.
  ///
  /// @param bond            the bond
  /// @param from            member left, `none` when there was none
  /// @param to              member in use, `none` when there is none
  /// @param reason          why
  /// @param detectionMicros silence on the old path when it was declared dead, µs; 0 when told
  /// @param resent          frames taken back from the old member and sent again
  /// @param dropped         frames taken back that found no room
  record ActiveChanged(
      String bond,
      String from,
      String to,
      String reason,
      long detectionMicros,
      int resent,
      int dropped)
      implements NodeEvent {
    @Override
    public String repeats() {
      return bond;
    }

    @Override
    public String text() {
      String silence =
          detectionMicros == 0
              ? ""
              : String.format(Locale.ROOT, ", silence %.1f ms", detectionMicros / 1e3);
      return "%s: %s -> %s (%s%s), resent %d, dropped %d"
          .formatted(bond, from, to, reason, silence, resent, dropped);
    }

    @Override
    public boolean warning() {
      return (to.equals("none") || dropped > 0) && !WholeGuest.servesDevices(bond);
    }
  }

  /// In a mode that uses several members, one of them no longer carries frames.
  ///
  /// @param bond            the bond
  /// @param member          its name
  /// @param reason          why
  /// @param detectionMicros silence on its path when it was declared dead, µs; 0 when told
  /// @param resent          frames taken back from it and sent by others
  /// @param dropped         frames taken back that found no room
  record MemberLeft(
      String bond, String member, String reason, long detectionMicros, int resent, int dropped)
      implements NodeEvent {
    @Override
    public String repeats() {
      return bond + " left " + member;
    }

    @Override
    public String text() {
      String silence =
          detectionMicros == 0
              ? ""
              : String.format(Locale.ROOT, ", silence %.1f ms", detectionMicros / 1e3);
      return "%s: %s carries nothing any more (%s%s), resent %d, dropped %d"
          .formatted(bond, member, reason, silence, resent, dropped);
    }

    @Override
    public boolean warning() {
      return dropped > 0;
    }
  }

  /// In a guest: other NICs of the cluster carry the traffic of the front-end.
  ///
  /// @param interfaceName the front-end's interface
  /// @param from          the NICs before, joined by `+`; `none` when there was none
  /// @param to            the NICs now, in the same form
  /// @param reason        why a NIC was left; `first list` or `preferred` if none has a fault
  /// @param cause         why, also in those two cases, such as `start` or `pooling`
  record UplinkChanged(String interfaceName, String from, String to, String reason, String cause)
      implements NodeEvent {
    @Override
    public String repeats() {
      return "uplink " + interfaceName;
    }

    @Override
    public String text() {
      return "%s: %s -> %s (%s)".formatted(interfaceName, from, to, cause);
    }

    @Override
    public boolean warning() {
      return to.equals("none");
    }
  }

  /// A NIC of this node got or lost its carrier, or vanished.
  ///
  /// @param nic           the node's name for it
  /// @param networkDevice the kernel's interface that was watched
  /// @param up            carrier
  /// @param present       the interface exists
  record LinkChanged(String nic, String networkDevice, boolean up, boolean present)
      implements NodeEvent {
    @Override
    public String repeats() {
      return "nic " + nic;
    }

    @Override
    public String text() {
      String what = !present ? "is gone" : up ? "has carrier" : "lost its carrier";
      return "nic " + nic + ": " + networkDevice + " " + what;
    }

    @Override
    public boolean warning() {
      return !up;
    }
  }

  /// A front-end connected and its guest's driver is ready.
  ///
  /// @param guest the node's name for it
  record GuestAttached(String guest) implements NodeEvent {
    @Override
    public String repeats() {
      return "guest " + guest;
    }

    @Override
    public String text() {
      return "guest " + guest + ": attached";
    }
  }

  /// A guest's device is no longer driven.
  ///
  /// @param guest  the node's name for it
  /// @param reason why
  record GuestDetached(String guest, String reason) implements NodeEvent {
    @Override
    public String repeats() {
      return "guest " + guest;
    }

    @Override
    public String text() {
      return "guest " + guest + ": detached (" + reason + ")";
    }
  }

  /// A guest is kept off the network.
  ///
  /// @param guest  the node's name for it
  /// @param reason why, for instance because another guest has its MAC
  record GuestRefused(String guest, String reason) implements NodeEvent, Warning {
    @Override
    public String repeats() {
      return "guest " + guest;
    }

    @Override
    public String text() {
      return "guest " + guest + ": refused, it has no network: " + reason;
    }

    @Override
    public boolean error() {
      return true;
    }
  }

  /// What happened to a NIC of this node.
  enum NicChange {
    /// Plugged in.
    ADDED,
    /// Taken out.
    REMOVED,
    /// Traffic is being moved off.
    DRAINING,
    /// It holds no frame any more.
    DRAINED,
    /// In use again.
    RESUMED
  }

  /// A NIC was plugged in, drained or taken out.
  ///
  /// @param nic    its name
  /// @param change what happened
  record NicChanged(String nic, NicChange change) implements NodeEvent {
    @Override
    public String text() {
      return "nic " + nic + ": " + change.name().toLowerCase(Locale.ROOT);
    }
  }

  /// A configuration is in force.
  ///
  /// @param source  file or `command line`
  /// @param changes the differences, a line each
  record ConfigApplied(String source, List<String> changes) implements NodeEvent {
    /// Copies the list.
    public ConfigApplied {
      changes = List.copyOf(changes);
    }

    @Override
    public String text() {
      String what = changes.isEmpty() ? "no change" : String.join("; ", changes);
      return "config " + source + " applied: " + what;
    }
  }

  /// A configuration was wrong; the one before stays in force.
  ///
  /// @param source file
  /// @param reason with line and remedy
  record ConfigRefused(String source, String reason) implements NodeEvent, Warning {
    @Override
    public String text() {
      return "config " + source + " refused, the one before stays: " + reason;
    }
  }

  /// A port dropped frames; at most once a second for each counter ([DropWatch]).
  ///
  /// @param port    its name
  /// @param counter the drop's counter, such as `tx_drop_full`
  /// @param frames  since the last such event
  /// @param cause   what the counter means, in words
  /// @param normal  such drops are part of a full link or of a failover
  record FramesDropped(String port, String counter, long frames, String cause, boolean normal)
      implements NodeEvent {
    @Override
    public boolean warning() {
      return !normal;
    }

    @Override
    public String repeats() {
      return "port " + port;
    }

    @Override
    public String text() {
      return "port %s: %s %d (%s)".formatted(port, counter, frames, cause);
    }
  }

  /// An operator changed something by the control socket.
  ///
  /// @param user the user, as the kernel reports it
  /// @param what the operation and its arguments
  record Operated(String user, String what) implements NodeEvent {
    @Override
    public String text() {
      return "operator " + user + ": " + what;
    }
  }

  /// The node came up or goes down.
  ///
  /// @param node  its name
  /// @param state `ready`, `stopping`, `failed`
  /// @param reason why it stops, empty otherwise
  record NodeChanged(String node, String state, String reason) implements NodeEvent {
    @Override
    public String text() {
      return "node " + node + ": " + state + (reason.isEmpty() ? "" : " (" + reason + ")");
    }

    @Override
    public boolean warning() {
      return state.equals("failed");
    }
  }

  /// A reader was too slow; events were left out for it.
  ///
  /// @param count how many
  record EventsLost(long count) implements NodeEvent, Warning {
    @Override
    public String repeats() {
      return "events lost";
    }

    @Override
    public String text() {
      return "events lost for this reader: " + count;
    }
  }
}
