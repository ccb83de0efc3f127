package braid.control.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private static Map<String, OutIn> one(String key, long rate) {
    return Map.of(key, new OutIn(rate, 2 * rate));
  }

  @Test
  void theLastHourOldestFirst() {
    History history = new History(4);
    for (int i = 1; i <= 1_000; i++) {
      history.add(one("guest vm1", i * 1_000L));
    }
    History.Past past = history.of("guest vm1");
    assertThat(past).isNotNull();
    assertThat(past.out()).hasSize(History.SAMPLES);
    assertThat(past.out()[0]).isCloseTo(281, within(1));
    assertThat(past.out()[History.SAMPLES - 1]).isCloseTo(1_000, within(1));
    assertThat(past.in()[History.SAMPLES - 1]).isCloseTo(2_000, within(2));
  }

  @Test
  void aYoungHistoryIsShort() {
    History history = new History(4);
    history.add(one("guest vm1", 1_000_000));
    history.add(one("guest vm1", 400_000_000_000L));
    assertThat(history.of("guest vm1").out()).hasSize(2);
    assertThat(history.of("guest vm1").out()[1]).isCloseTo(400_000_000, within(400_000));
    assertThat(history.of("guest vm2")).isNull();
  }

  @Test
  void whatCameLaterHasNoRoomAndIsCounted() {
    History history = new History(2);
    Map<String, OutIn> rates = new LinkedHashMap<>(one("a", 5_000));
    rates.putAll(one("b", 5_000));
    history.add(rates);
    rates.putAll(one("c", 5_000));
    history.add(rates);
    assertThat(history.without()).isEqualTo(1);
    assertThat(history.of("c")).isNull();
    // What is gone makes room.
    rates.remove("a");
    history.add(rates);
    assertThat(history.without()).isZero();
    assertThat(history.of("a")).isNull();
    assertThat(history.of("c").out()).containsExactly(0, 0, 5);
  }

  @Test
  void aSeriesOfSomethingGoneIsZeroAndEndsAfterAnHour() {
    History history = new History(2);
    history.add(one("a", 5_000));
    history.add(Map.of());
    assertThat(history.of("a").out()).containsExactly(5, 0);
    for (int i = 0; i < History.SAMPLES; i++) {
      history.add(Map.of());
    }
    assertThat(history.of("a")).isNull();
  }
}
