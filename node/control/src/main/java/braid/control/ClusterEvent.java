package braid.control;

import java.time.Instant;
import java.util.List;

/// Events between this node and the others: on the fabric and in the directory.
public sealed interface ClusterEvent extends NodeEvent {
  /// Frames can flow to and from another node.
  ///
  /// @param node    its name
  /// @param address where it is
  record FabricConnected(String node, String address) implements ClusterEvent {
    @Override
    public String repeats() {
      return "fabric " + node;
    }

    @Override
    public String text() {
      return "fabric: " + node + " at " + address + " is connected";
    }
  }

  /// Another node has ended a session on purpose: it stops, is upgraded, or no longer has or wants
  /// the NIC.
  ///
  /// @param node    its name
  /// @param address where it is
  /// @param reason  as that node gave it
  record FabricClosed(String node, String address, String reason) implements ClusterEvent {
    @Override
    public String repeats() {
      return "fabric " + node;
    }

    @Override
    public String text() {
      return "fabric: " + node + " at " + address + " is closed: " + reason;
    }
  }

  /// Another node went away: cut, killed, hung, full.
  ///
  /// @param node    its name
  /// @param address where it was
  /// @param reason  which of these, in words
  record FabricLost(String node, String address, String reason) implements ClusterEvent, Warning {
    @Override
    public String repeats() {
      return "fabric " + node;
    }

    @Override
    public String text() {
      return "fabric: " + node + " at " + address + " is lost: " + reason;
    }
  }

  /// The connection to another node is full, or takes frames again.
  ///
  /// @param node    its name
  /// @param address where it is
  /// @param blocked it takes no more
  record FabricBlocked(String node, String address, boolean blocked) implements ClusterEvent {
    @Override
    public String repeats() {
      return "fabric " + node;
    }

    @Override
    public String text() {
      return "fabric: the way to "
          + node
          + " at "
          + address
          + (blocked ? " is full: it takes no more" : " takes frames again");
    }

    @Override
    public boolean warning() {
      return blocked;
    }
  }

  /// We refused another node, or it refused us.
  ///
  /// @param node    the name expected or given, empty when unknown
  /// @param address where it is
  /// @param reason  certificate, name, version, ... in words
  record FabricRefused(String node, String address, String reason)
      implements ClusterEvent, Warning {
    @Override
    public String repeats() {
      return "fabric " + node;
    }

    @Override
    public String text() {
      return "fabric: " + (node.isEmpty() ? "" : node + " at ") + address + " refused: " + reason;
    }
  }

  /// The map of NICs may be out of date from now on. Traffic goes on.
  ///
  /// @param reason why
  record DirectoryStale(String reason) implements ClusterEvent, Warning {
    @Override
    public String repeats() {
      return "directory";
    }

    @Override
    public String text() {
      return "directory: the map of NICs is stale (" + reason + "), traffic runs on";
    }
  }

  /// Nodes that should find each other in the directory do not.
  ///
  /// @param trouble why, and the remedy
  record DirectoryTrouble(String trouble) implements ClusterEvent, Warning {
    @Override
    public String text() {
      return "directory: " + trouble;
    }
  }

  /// The map of NICs is up to date again.
  ///
  /// @param version of the map
  /// @param nodes   seen alive
  record DirectoryFresh(long version, List<String> nodes) implements ClusterEvent {
    /// Copies the list.
    public DirectoryFresh {
      nodes = List.copyOf(nodes);
    }

    @Override
    public String repeats() {
      return "directory";
    }

    @Override
    public String text() {
      return "directory: map %d is fresh, nodes %s".formatted(version, String.join(", ", nodes));
    }
  }

  /// This node has a new certificate and shows it in connections made from now on.
  ///
  /// @param file  where it is
  /// @param until when it expires
  record CertificateRenewed(String file, Instant until) implements ClusterEvent {
    @Override
    public String text() {
      return "certificate: the new " + file + " is in use, until " + until;
    }
  }

  /// The owner of a guest's MAC address changed.
  ///
  /// @param mac   the address
  /// @param owner the node, empty for none
  /// @param token grows with each owner
  record OwnerChanged(String mac, String owner, long token) implements ClusterEvent {
    @Override
    public String repeats() {
      return "owner " + mac;
    }

    @Override
    public String text() {
      return "directory: "
          + mac
          + (owner.isEmpty() ? " has no owner" : " is owned by " + owner)
          + " (token "
          + token
          + ")";
    }
  }
}
