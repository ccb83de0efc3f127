package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.BridgeDatabase.FdbEntry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QuietStationsTest {
  private static final FdbEntry GUEST = new FdbEntry(0x0200_0000_0001L, 0, 3);
  private static final FdbEntry ROUTER = new FdbEntry(0x0000_5e00_0133L, 0, 3);

  private final QuietStations quiet = new QuietStations();

  private List<FdbEntry> survey(FdbEntry... present) {
    quiet.survey(List.of(present), _ -> true);
    return quiet.all();
  }

  @Test
  void aStationIsQuietFromItsAgeingUntilItSendsButAVirtualRouterNever() {
    assertThat(survey(GUEST, ROUTER)).isEmpty();
    assertThat(survey()).containsExactly(GUEST);
    quiet.flushed();
    assertThat(survey()).containsExactly(GUEST);
    assertThat(survey(GUEST)).isEmpty();
  }

  @Test
  void oneThatWasSeenElsewhereStaysForgottenWhenItAgesThere() {
    survey(GUEST);
    survey();

    quiet.survey(List.of(), _ -> false);

    assertThat(survey()).isEmpty();
  }

  @Test
  void oneThatGoesAroundAChangeOfPathMayHaveMoved() {
    survey(GUEST);
    quiet.flushed();

    assertThat(survey()).isEmpty();
  }

  @Test
  void theLongestQuietMakesRoom() {
    survey(GUEST);
    survey(
        LongStream.range(0, QuietStations.STATIONS_MAX)
            .mapToObj(mac -> new FdbEntry(mac, 0, 4))
            .toArray(FdbEntry[]::new));

    assertThat(survey()).hasSize(QuietStations.STATIONS_MAX).doesNotContain(GUEST);
  }
}
