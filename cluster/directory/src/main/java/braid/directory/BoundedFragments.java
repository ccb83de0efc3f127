package braid.directory;

import java.util.function.BiConsumer;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.FragHeader;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.Nullable;

/// JGroups' fragments of long messages, but no message longer than [#MESSAGE_MAX] is put together:
/// its parts are thrown away as they come.
final class BoundedFragments extends FRAG4 {
  /// Longest message, bytes: a table of all owners of addresses needs less.
  static final int MESSAGE_MAX = 16 << 20;

  private static final int FRAGMENT = 60_000;

  private final BiConsumer<String, String> refused;

  /// @param refused gets the sender's name and what is wrong, once for each message; any thread
  BoundedFragments(BiConsumer<String, String> refused) {
    this.refused = refused;
    setFragSize(FRAGMENT);
    // The number of the protocol that it replaces, so that the messages are the same.
    setId(ClassConfigurator.getProtocolId(FRAG4.class));
  }

  @Override
  protected @Nullable Message unfragment(Message message, FragHeader header) {
    if (header.num_frags > 0 && header.num_frags <= MESSAGE_MAX / FRAGMENT) {
      return super.unfragment(message, header);
    }
    if (header.frag_id == 0) {
      refused.accept(
          String.valueOf(Utils.extractRaftId(message.getSrc())),
          "about " + (long) header.num_frags * FRAGMENT + " bytes, at most " + MESSAGE_MAX);
    }
    return null;
  }
}
