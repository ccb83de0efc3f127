package braid.directory;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members of a channel, by the names of their nodes. Any thread.
///
/// @param channel null while there is none
record ChannelMembers(@Nullable JChannel channel) {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelMembers.class);

  private Map<String, Address> all() {
    View view = channel == null ? null : channel.getView();
    Map<String, Address> members = new TreeMap<>();
    if (view != null) {
      CapabilityFilter.members(view)
          .forEach(member -> members.put(Utils.extractRaftId(member), member));
    }
    return members;
  }

  /// All of them, this node included, sorted.
  Set<String> present() {
    return all().keySet();
  }

  /// Where the directory of a present node listens.
  Optional<Endpoint> address(String node) {
    Address member = all().get(node);
    return channel != null
            && member != null
            && channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, member)) instanceof IpAddress at
        ? Optional.of(new Endpoint(at.getIpAddress().getHostAddress(), at.getPort()))
        : Optional.empty();
  }

  /// Asks the leader to add or remove a voter; the request may be lost.
  void request(String voter, boolean add) {
    if (channel != null) {
      REDIRECT leader = channel.getProtocolStack().findProtocol(REDIRECT.class);
      try {
        var _ = add ? leader.addServer(voter) : leader.removeServer(voter);
      } catch (Exception e) {
        LOG.debug("no leader to change the voters", e);
      }
    }
  }

  /// Holds an election at once if this node knows no leader.
  void electIfLeaderless() {
    if (channel != null) {
      VoterElection election = channel.getProtocolStack().findProtocol(VoterElection.class);
      if (election.raft().leader() == null) {
        election.startVotingThread();
      }
    }
  }

  /// See [VoterElection#recover].
  void recoverElection() {
    if (channel != null) {
      channel.getProtocolStack().<VoterElection>findProtocol(VoterElection.class).recover();
    }
  }
}
