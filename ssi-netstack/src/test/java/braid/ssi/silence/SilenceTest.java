package braid.ssi.silence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SilenceTest {
  @ParameterizedTest
  @CsvSource({
    "9, false, WAITING",
    "10, false, UNREAD",
    "99, false, UNREAD",
    "10, true, IN_TRANSIT",
    "20, true, PEER_LATE",
    "30, true, SILENT"
  })
  void theFirstRowThatAppliesIsTheState(long now, boolean read, Silence state) {
    assertThat(Silence.of(now, 10, read, 20, 30)).isEqualTo(state);
  }

  @ParameterizedTest
  @CsvSource({
    "EMPTY, 8, 8, BACKLOG",
    "BACKLOG, 7, 8, EMPTY",
    "CATCHING_UP, 1, 8, CATCHING_UP",
    "CATCHING_UP, 0, 0, BACKLOG",
    "CATCHING_UP, 0, 8, EMPTY"
  })
  void afterAStallOnlyAnEmptyReadProvesAnEmptyQueue(
      ReceiveState from, int got, int room, ReceiveState to) {
    assertThat(from.read(got, room)).isEqualTo(to);
  }
}
