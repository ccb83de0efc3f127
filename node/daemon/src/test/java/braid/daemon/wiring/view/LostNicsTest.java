package braid.daemon.wiring.view;

import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.Nic;
import braid.ssi.view.NicList.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostNicsTest {
  private static Nic active(String name) {
    return new Nic(name, State.ACTIVE, Cause.NONE, 1000, 1500);
  }

  @Test
  void aDeadHostStaysListedUntilItIsBackOrRemoved() {
    List<Nic> all = List.of(active("a/lan"), active("b/lan"), active("c/lan"));
    List<Nic> left = all.subList(0, 1);
    List<Nic> listed = MemberEntries.withLost(left, all, "b"::equals);
    assertThat(listed)
        .containsExactly(
            active("a/lan"), new Nic("b/lan", State.DOWN, Cause.HOST_UNREACHABLE, 0, 0));
    assertThat(MemberEntries.withLost(left, listed, "b"::equals)).isEqualTo(listed);
    assertThat(MemberEntries.withLost(all, listed, "b"::equals)).isEqualTo(all);
    assertThat(MemberEntries.withLost(left, listed, _ -> false)).isEqualTo(left);
  }
}
