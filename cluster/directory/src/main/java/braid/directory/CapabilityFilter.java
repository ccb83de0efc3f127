package braid.directory;

import java.util.List;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/// Keeps nodes without the capability marks out of the group: nothing of theirs is received, and
/// nothing is sent to them.
///
/// The marks are keys in a member's address. A voter without them would take the term of a new
/// generation without replacing its log, and could undo a recovery.
///
/// **Thread**: any.
final class CapabilityFilter extends Protocol {
  /// What an operator does about such a node.
  static final String REMEDY =
      "Upgrade all nodes to release 3429368a first, or stop them all and start this release on each";

  /// The member shares rosters, the holders of addresses, and [Abstentions].
  private static final String STATE = "braid-state";

  /// The member reads [Goodbyes].
  private static final String GOODBYES = "braid-bye";

  /// The member has generations of its log, and reads [Notices].
  private static final String GENERATIONS = "braid-generations";

  private static final byte STATE_LEVEL = 2;

  private final Consumer<String> refused;

  /// @param refused gets the sender's name for each message that is discarded
  CapabilityFilter(Consumer<String> refused) {
    this.refused = refused;
  }

  /// A new address for this node, with the marks.
  static Address markedAddress() {
    return ExtendedUUID.randomUUID()
        .put(STATE, new byte[] {STATE_LEVEL})
        .put(GOODBYES, new byte[] {1})
        .put(GENERATIONS, new byte[] {1});
  }

  /// The members of a view that have the marks. A coordinator without this filter admits others.
  static List<Address> members(View view) {
    return view.getMembers().stream().filter(member -> !lacksMarks(member)).toList();
  }

  /// Discovery also sends to IP addresses, which are no members.
  private static boolean lacksMarks(@Nullable Address address) {
    return address instanceof UUID
        && !(address instanceof ExtendedUUID marked
            && marked.keyExists(STATE)
            && marked.keyExists(GOODBYES)
            && marked.keyExists(GENERATIONS));
  }

  private boolean admits(@Nullable Address sender) {
    if (!lacksMarks(sender)) {
      return true;
    }
    refused.accept(String.valueOf(Utils.extractRaftId(sender)));
    return false;
  }

  @Override
  public @Nullable Object down(Message message) {
    return lacksMarks(message.getDest()) ? null : down_prot.down(message);
  }

  @Override
  public @Nullable Object up(Message message) {
    return admits(message.getSrc()) ? up_prot.up(message) : null;
  }

  @Override
  public void up(MessageBatch batch) {
    if (admits(batch.sender())) {
      up_prot.up(batch);
    }
  }
}
