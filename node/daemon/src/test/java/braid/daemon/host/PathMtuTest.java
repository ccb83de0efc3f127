package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.PathMtu.Fate;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Ways of other widths than the interface's, and ways that say nothing.
class PathMtuTest {
  private final List<Integer> sent = new ArrayList<>();

  /// A way that takes packets up to `width`, and answers longer ones so.
  private PathMtu search(int own, int width, Fate longer) throws IOException {
    return PathMtu.search(
        "eth0",
        own,
        bytes -> {
          sent.add(bytes);
          return bytes <= width ? Fate.ARRIVED : longer;
        });
  }

  @Test
  void oneAnswerIsEnoughWhenAllIsWell() throws IOException {
    assertThat(search(1500, 1500, Fate.SILENCE)).isEqualTo(new PathMtu("eth0", 1500, 1500, true));
    assertThat(sent).containsExactly(1500);
  }

  @Test
  void aNarrowWayIsMeasuredAndWhetherItTells() throws IOException {
    assertThat(search(1500, 1450, Fate.TOO_LONG)).isEqualTo(new PathMtu("eth0", 1500, 1450, true));
    assertThat(search(9000, 1500, Fate.SILENCE)).isEqualTo(new PathMtu("eth0", 9000, 1500, false));
    assertThat(search(1500, 600, Fate.SILENCE)).isEqualTo(new PathMtu("eth0", 1500, 576, false));
  }

  @Test
  void aHostThatAnswersNothingTellsNothing() throws IOException {
    assertThat(search(1500, 0, Fate.SILENCE).arrives()).isZero();
  }

  /// Hosts answer only a few packets a second.
  @Test
  void answersThatAreMissingByChanceAreNoNarrowWay() throws IOException {
    PathMtu way =
        PathMtu.search(
            "eth0",
            1500,
            bytes -> {
              sent.add(bytes);
              return sent.size() <= 2 ? Fate.SILENCE : Fate.ARRIVED;
            });
    assertThat(way.arrives()).isEqualTo(1500);
  }

  @Test
  void theKernelOfThisHostAnswersItself() throws IOException {
    PathMtu way = PathMtu.to(InetAddress.ofLiteral("127.0.0.1"));
    assertThat(way.link()).isEqualTo("lo");
    assertThat(way.arrives()).isEqualTo(way.own());
  }
}
