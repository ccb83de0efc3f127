package braid.directory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.MergeView;
import org.jgroups.View;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes of the last view, and the way to send them messages.
///
/// **Thread**: the directory's.
final class GroupPeers implements NicExchange.Group {
  private static final Logger LOG = LoggerFactory.getLogger(GroupPeers.class);

  private final String self;
  private final Supplier<@Nullable JChannel> channel;

  /// The last process of each node, also of absent ones until [#forgetAbsent].
  private final Map<String, Address> processes = new HashMap<>();

  private Set<String> members = Set.of();

  GroupPeers(String self, Supplier<@Nullable JChannel> channel) {
    this.self = self;
    this.channel = channel;
  }

  /// The present nodes, this one included; empty before the first view.
  Set<String> members() {
    return members;
  }

  /// Takes a new view.
  ///
  /// @param restarted gets each node that has another process now
  /// @return the other nodes that are new, restarted, or back after a partition
  Set<String> enter(View view, Consumer<String> restarted) {
    Map<String, Address> now = new HashMap<>();
    for (Address member : CapabilityFilter.members(view)) {
      Address other = now.put(Utils.extractRaftId(member), member);
      if (other != null) {
        LOG.error(
            "two nodes call themselves ''{}'' and met after a cut of the network. End one of them",
            Utils.extractRaftId(member));
      }
    }
    Set<String> arrivals = new HashSet<>();
    for (Map.Entry<String, Address> member : now.entrySet()) {
      Address before = processes.put(member.getKey(), member.getValue());
      if (before != null && !before.equals(member.getValue())) {
        restarted.accept(member.getKey());
      }
      if (!members.contains(member.getKey())
          || !member.getValue().equals(before)
          || apart(view, member.getValue())) {
        arrivals.add(member.getKey());
      }
    }
    arrivals.remove(self);
    members = now.keySet();
    return arrivals;
  }

  /// After a cut of the network, or a pause of a process: a group that is merged had one of this
  /// node and `other`, but not both.
  private boolean apart(View view, Address other) {
    JChannel group = channel.get();
    return view instanceof MergeView merged
        && group != null
        && merged.getSubgroups().stream()
            .anyMatch(
                part -> part.containsMember(other) != part.containsMember(group.getAddress()));
  }

  /// This node has left the group.
  void leave() {
    members = Set.of(self);
  }

  void forgetAbsent() {
    processes.keySet().retainAll(members);
  }

  @Override
  public void tellAll(byte[] message) {
    send(null, message);
  }

  @Override
  public void tell(String node, byte[] message) {
    Address to = processes.get(node);
    if (to != null && !node.equals(self)) {
      send(to, message);
    }
  }

  /// Sends to a node only if it is in the view.
  void tellIfPresent(String node, byte[] message) {
    if (members.contains(node)) {
      tell(node, message);
    }
  }

  private void send(@Nullable Address to, byte[] message) {
    JChannel group = channel.get();
    if (group == null) {
      return;
    }
    try {
      group.send(new BytesMessage(to, message));
    } catch (Exception e) {
      // Only while the channel is being connected or closed; the next view causes another
      // attempt.
      LOG.debug("not told to the group", e);
    }
  }
}
