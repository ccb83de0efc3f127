package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.link.NicBacklog;
import braid.kernel.net.Link;
import braid.kernel.net.QdiscCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

/// When a NIC is reset, in virtual time with one sample a second, and which NIC.
class NicHangDetectorTest {
  private static NicBacklog queue(long dequeued, long backlog, long inFlight) {
    return new NicBacklog(new QdiscCounts(dequeued, backlog), inFlight);
  }

  /// The seconds of the resets in half an hour.
  private static List<Integer> resets(IntToLongFunction packets, IntFunction<NicBacklog> queue) {
    NicHangDetector detector = new NicHangDetector();
    List<Integer> seconds = new ArrayList<>();
    for (int i = 0; i < 1800; i++) {
      int second = i;
      long now = second * 1_000_000_000L;
      if (detector.hangs(packets.applyAsLong(second), () -> queue.apply(second), now)) {
        seconds.add(second);
        detector.pause(now);
      }
    }
    return seconds;
  }

  @Test
  void aNicThatStaysHungIsResetWithGrowingPauses() {
    assertThat(resets(_ -> 7, second -> queue(0, 100 + second, 0)))
        .containsExactly(2, 12, 32, 72, 152, 312, 632, 1232);
  }

  @Test
  void aDriverThatTakesFramesAndCompletesNoneIsHung() {
    assertThat(resets(_ -> 7, second -> queue(second, 0, 100 + second))).startsWith(2);
  }

  @Test
  void aNicThatSendsOrHoldsNothingIsLeftAlone() {
    assertThat(resets(second -> second, _ -> queue(0, 100, 100))).isEmpty();
    assertThat(resets(_ -> 7, _ -> queue(0, 0, 0))).isEmpty();
    assertThat(resets(_ -> 7, second -> queue(0, second % 3, 0))).isEmpty();
  }

  @Test
  void aBusyNicWhoseCounterLagsIsLeftAlone() {
    assertThat(resets(second -> second / 5, second -> queue(second, 100, 0))).isEmpty();
    assertThat(resets(second -> second / 5, second -> queue(second, 9, 1 + second % 2))).isEmpty();
  }

  private static Link link(int index, String name, int master, String kind, int lower) {
    return new Link(index, name, 1, index, 1500, master, kind, true, lower, List.of());
  }

  @Test
  void onlyTheNicsBelowABondOrAVlanDeviceAreReset() {
    List<Link> host =
        List.of(
            link(1, "vmbr0", 0, "bridge", 0),
            link(2, "bond0.7", 1, "vlan", 3),
            link(3, "bond0", 0, "bond", 0),
            link(4, "eno1", 3, "", 0),
            link(5, "eno2", 3, "", 0),
            link(6, "eno3", 0, "", 0),
            link(7, "veth100i0", 1, "veth", 0));

    assertThat(HungNicReset.nicsOf(1, host)).containsExactly("eno1", "eno2");
  }
}
