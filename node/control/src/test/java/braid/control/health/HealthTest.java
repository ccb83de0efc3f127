package braid.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");

  private Instant now = START;
  private final List<String> told = new ArrayList<>();
  private final Health health =
      new Health(
          () -> now,
          new Health.Listener() {
            @Override
            public void raised(Condition condition) {
              told.add("+" + condition.subject() + " " + condition.level());
            }

            @Override
            public void cleared(Condition before) {
              told.add("-" + before.subject());
            }
          });

  private static Condition one(String subject, Level level) {
    return Condition.of(Kind.NIC_DOWN, subject, level, "no carrier", "See the cable");
  }

  private void after(Duration time) {
    now = now.plus(time);
  }

  /// Holds long enough to be reported.
  private List<Condition> settled(Condition... conditions) {
    health.update(List.of(conditions));
    after(Health.SETTLING);
    return health.update(List.of(conditions));
  }

  @Test
  void aConditionKeepsItsBeginningAndIsToldOnceEachWay() {
    settled(one("a0", Level.WARNING));
    after(Duration.ofMinutes(1));
    List<Condition> still = health.update(List.of(one("a0", Level.WARNING)));
    assertThat(still.getFirst().since()).isEqualTo(START);
    health.update(List.of());
    assertThat(told).containsExactly("+a0 WARNING", "-a0");
  }

  @Test
  void aMissingClusterIsListedAtOnceButToldOnlyWhenTheNodeHasHadTimeToJoin() {
    Condition unseen = Condition.of(Kind.NODE_UNSEEN, "alpha", Level.WARNING, "never seen");
    Condition stale = Condition.of(Kind.DIRECTORY_STALE, "directory", Level.WARNING, "stale");

    assertThat(settled(unseen, stale, one("a0", Level.WARNING))).hasSize(3);
    assertThat(told).containsExactly("+a0 WARNING");

    after(Health.JOINING);
    health.update(List.of(unseen, stale));
    assertThat(told).endsWith("+alpha WARNING", "+directory WARNING");
  }

  @Test
  void gettingWorseIsToldAndDoesNotBeginAnew() {
    settled(one("a0", Level.WARNING));
    List<Condition> worse = health.update(List.of(one("a0", Level.FAULT)));
    assertThat(worse.getFirst().since()).isEqualTo(START);
    assertThat(told).containsExactly("+a0 WARNING", "+a0 FAULT");
  }

  @Test
  void theWorstComesFirstAndOneThingIsThereOnce() {
    List<Condition> all =
        health.update(
            List.of(one("a0", Level.WARNING), one("a1", Level.WARNING), one("a1", Level.FAULT)));
    assertThat(all).extracting(Condition::subject).containsExactly("a1", "a0");
    assertThat(Health.worst(all)).isEqualTo(Level.FAULT);
    assertThat(Health.worst(List.of())).isEqualTo(Level.OK);
  }

  @Test
  void whatFlapsRaisesOneEventInAPause() {
    for (int i = 0; i < 50; i++) {
      after(Duration.ofMillis(100));
      health.update(i % 2 == 0 ? List.of(one("a0", Level.FAULT)) : List.of());
    }
    assertThat(told.stream().filter(line -> line.startsWith("+"))).hasSize(1);
  }

  @Test
  void aWarningThatIsSoonOverIsShownAndNotTold() {
    assertThat(health.update(List.of(one("a0", Level.WARNING)))).hasSize(1);
    after(Duration.ofSeconds(2));
    health.update(List.of());
    assertThat(told).isEmpty();
  }

  @Test
  void whatCameBackSoonAndStaysIsToldLater() {
    health.update(List.of(one("a0", Level.FAULT)));
    after(Duration.ofSeconds(1));
    health.update(List.of());
    after(Duration.ofSeconds(1));
    health.update(List.of(one("a0", Level.FAULT)));
    assertThat(told).containsExactly("+a0 FAULT", "-a0");
    after(Health.PAUSE);
    health.update(List.of(one("a0", Level.FAULT)));
    health.update(List.of(one("a0", Level.FAULT)));
    assertThat(told).containsExactly("+a0 FAULT", "-a0", "+a0 FAULT");
  }

  @Test
  void anotherCauseIsToldAndAnotherFigureIsNot() {
    settled(because("nobody listens at port 7441"));
    after(Health.PAUSE);
    health.update(List.of(because("nobody listens at port 7442")));
    health.update(List.of(because("its certificate is of another CA")));
    after(Health.PAUSE);
    health.update(List.of(because("its certificate is of another CA")));
    assertThat(told).containsExactly("+b WARNING", "+b WARNING");
  }

  private static Condition because(String text) {
    return Condition.of(Kind.NODE_LOST, "b", Level.WARNING, text, "Mend it");
  }
}
