package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;

/// One voter of three, told things in the orders that a merge of groups can bring about.
class VoterElectionTest {
  private final Address a = voter("a");
  private final Address b = voter("b");
  private final RAFT raft = new RAFT().members(List.of("a", "b", "c")).raftId("b");
  private final VoterElection election = new VoterElection(_ -> false);

  VoterElectionTest() {
    raft.setAddress(b);
    election.raft(raft).setAddress(b);
    election.setUpProtocol(new Nothing());
    view(1, b);
  }

  @Test
  void theLeaderIsKnownWhicheverComesFirstTheNewsOrTheView() {
    elected(1);
    assertThat(raft.leader()).as("not a member yet").isNull();
    view(2, a, b);
    assertThat(raft.leader()).isEqualTo(a);
  }

  @Test
  void theLeaderOfAnEarlierGroupIsForgotten() {
    view(2, a, b);
    elected(1);
    assertThat(raft.leader()).isEqualTo(a);
    view(3, b);
    assertThat(raft.leader()).as("no majority").isNull();
    view(4, a, b);
    assertThat(raft.leader()).as("to be elected again").isNull();
  }

  @Test
  void earlyNewsOfAPastTermIsIgnored() {
    elected(1);
    raft.currentTerm(2);
    view(2, a, b);
    assertThat(raft.leader()).isNull();
  }

  private void elected(long term) {
    LeaderElected news = new LeaderElected(a);
    news.currTerm(term);
    election.up(new EmptyMessage(b).setSrc(a).putHeader(election.getId(), news));
  }

  private void view(long id, Address... members) {
    election.up(new Event(Event.VIEW_CHANGE, View.create(members[0], id, members)));
  }

  private static Address voter(String name) {
    return ExtendedUUID.randomUUID(name).put(RAFT.raft_id_key, Util.stringToBytes(name));
  }

  /// What lies above the election, deaf.
  private static final class Nothing extends Protocol {
    @Override
    public Object up(Event event) {
      return event;
    }
  }
}
