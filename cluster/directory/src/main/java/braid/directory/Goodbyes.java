package braid.directory;

import braid.directory.table.BoundedMaps;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.raft.util.Utils;

/// Tells a node that has left on purpose from one that was killed or cut off, which a view does
/// not. The message is the single byte [#KIND].
///
/// **Thread**: any.
final class Goodbyes {
  static final byte KIND = 16;

  /// The process of each node that has said goodbye.
  private final Map<String, Address> said = BoundedMaps.of(NicTable.NODES_MAX);

  /// Tells the other members that this one is about to close its channel.
  static void say(JChannel channel) {
    View view = channel.getView();
    if (view == null) {
      return;
    }
    for (Address member : view) {
      if (!member.equals(channel.getAddress())) {
        try {
          channel.send(new BytesMessage(member, new byte[] {KIND}).setFlag(Message.Flag.OOB));
        } catch (Exception _) {
          // That member is out of reach, and rightly reports this one as lost.
        }
      }
    }
  }

  /// Takes a message if it is a goodbye.
  boolean heard(Address sender, byte[] message) {
    boolean goodbye = message.length == 1 && message[0] == KIND;
    if (goodbye) {
      said.put(Utils.extractRaftId(sender), sender);
    }
    return goodbye;
  }

  /// Forgets the goodbyes of nodes that have another process in this view.
  void viewChanged(View view) {
    for (Address member : view) {
      said.computeIfPresent(
          Utils.extractRaftId(member), (_, last) -> last.equals(member) ? last : null);
    }
  }

  /// Whether the last process of that node has said goodbye.
  boolean departed(String node) {
    return said.containsKey(node);
  }
}
