package braid.directory;

import static braid.directory.Nics.nic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.DROP;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.NakAckHeader2;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What nodes know of each other's NICs after the parts of a divided group have merged.
@Tag("real")
@Tag("extended")
class MergeTest {
  @Test
  void aChangeThatWasLostJustBeforeAMergeArrives() throws Exception {
    try (Cluster cluster = new Cluster(null, null, "a", "b", "c")) {
      cluster.openAll();
      // The coordinator's views would wait behind a message of its own that is lost.
      List<String> order =
          cluster.get("a").channel().getView().getMembers().stream()
              .map(Utils::extractRaftId)
              .toList();
      JGroupsDirectory receiver = cluster.get(order.get(0));
      String name = order.get(1);
      JGroupsDirectory sender = cluster.get(name);
      JGroupsDirectory third = cluster.get(order.get(2));
      sender.publish(List.of(nic(name, "old")));
      soon().until(() -> receiver.map().find(name, "old").isPresent());
      DISCARD cut = insert(third, new DISCARD().discardAll(true));
      soon().until(() -> sees(receiver, 2) && sees(sender, 2) && sees(third, 1));

      // As when a connection is replaced: the message is lost, and has not been repeated yet.
      short nakack = ClassConfigurator.getProtocolId(NAKACK2.class);
      Address from = sender.channel().getAddress();
      DROP loss = insert(receiver, new DROP());
      loss.addUpFilter(message -> from.equals(message.getSrc()) && isNics(message, nakack));
      sender.publish(List.of(nic(name, "new")));
      soon().until(() -> sender.map().find(name, "new").isPresent());
      cut.discardAll(false);
      soon().until(() -> sees(receiver, 3) && sees(sender, 3));
      assertThat(receiver.map().find(name, "new")).isEmpty();
      loss.clearUpFilters();

      soon().until(() -> receiver.map().find(name, "new").isPresent());
    }
  }

  private static <P extends Protocol> P insert(JGroupsDirectory node, P protocol) throws Exception {
    node.channel()
        .getProtocolStack()
        .insertProtocol(protocol, ProtocolStack.Position.ABOVE, TP.class);
    return protocol;
  }

  /// Whether it is a message to all, or a repetition of one, with JSON in it.
  private static boolean isNics(Message message, short nakack) {
    return message.<NakAckHeader2>getHeader(nakack) != null
        && message.hasArray()
        && message.getLength() > 0
        && message.getArray()[message.getOffset()] == '{';
  }

  private static boolean sees(JGroupsDirectory node, int members) {
    return node.map().members().size() == members;
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(45));
  }
}
