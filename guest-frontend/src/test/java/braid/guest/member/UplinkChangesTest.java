package braid.guest.member;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.member.UplinkChanges.Change;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.State;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A guest with a device for each of the NICs a/lan and b/lan.
class UplinkChangesTest {
  private static final long SECOND = 1_000_000_000;

  private final UplinkChanges changes = new UplinkChanges();
  private Cause causeOfA = Cause.NONE;
  private long now;

  private static ClusterNics.Source device(String nic, State use, Cause cause) {
    State listed = cause == Cause.NONE ? State.ACTIVE : State.DOWN;
    var list = new NicList("a", true, 0, List.of(new NicList.Nic(nic, listed, cause, 0, 0)));
    return new ClusterNics.Source(list, use);
  }

  private List<Change> follow(State a, State b) {
    return changes.follow(
        ClusterNics.of(List.of(device("a/lan", a, causeOfA), device("b/lan", b, Cause.NONE))), now);
  }

  @Test
  void aFailoverWaitsForTheNodesReason() {
    follow(State.ACTIVE, State.STANDBY);
    assertThat(follow(State.DOWN, State.ACTIVE)).isEmpty();
    causeOfA = Cause.SILENT;
    String reason = "the LAN does not answer";
    assertThat(follow(State.DOWN, State.ACTIVE))
        .containsExactly(new Change("a/lan", "b/lan", reason, reason));
    assertThat(follow(State.DOWN, State.ACTIVE)).isEmpty();
  }

  @Test
  void aFailoverIsReportedEvenIfNoReasonComes() {
    follow(State.ACTIVE, State.STANDBY);
    follow(State.DOWN, State.ACTIVE);
    now += SECOND;
    assertThat(follow(State.DOWN, State.ACTIVE))
        .extracting(Change::cause)
        .containsExactly("its device is down");
  }

  @Test
  void aChangeThatIsHeldBackIsNotLostToTheNext() {
    follow(State.ACTIVE, State.STANDBY);
    follow(State.DOWN, State.DOWN);
    assertThat(follow(State.ACTIVE, State.STANDBY))
        .containsExactly(
            new Change("a/lan", "none", "its device is down", "its device is down"),
            new Change("none", "a/lan", "preferred", "a NIC works again"));
  }

  @Test
  void aChangeWithoutAFaultHasItsCauseBesideTheReleasedReason() {
    assertThat(follow(State.ACTIVE, State.STANDBY))
        .containsExactly(new Change("none", "a/lan", "first list", "start"));
    assertThat(follow(State.ACTIVE, State.ACTIVE))
        .containsExactly(new Change("a/lan", "a/lan+b/lan", "preferred", "pooling"));
    assertThat(follow(State.STANDBY, State.ACTIVE))
        .containsExactly(new Change("a/lan+b/lan", "b/lan", "preferred", "pooling has ended"));
    assertThat(follow(State.ACTIVE, State.STANDBY))
        .containsExactly(new Change("b/lan", "a/lan", "preferred", "preferred"));
    assertThat(changes.follow(ClusterNics.NONE, now)).as("all lists are lost").isEmpty();
  }
}
