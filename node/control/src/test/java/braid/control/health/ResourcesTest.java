package braid.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.thread.Threads;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourcesTest {
  private final List<Condition> found = new ArrayList<>();

  @Test
  void filesNearlyExhaustedAreAWarningAndThenAFault() {
    Resources.files(799, 1000, found);
    assertThat(found).isEmpty();
    Resources.files(800, 1000, found);
    Resources.files(950, 1000, found);
    assertThat(found).extracting(Condition::level).containsExactly(Level.WARNING, Level.FAULT);
  }

  @Test
  void onlyWhatSurvivesInTheOldGenerationCounts() {
    Resources.heap("Eden Space", 100, 100, found);
    Resources.heap("Survivor Space", 100, 100, found);
    Resources.heap("Tenured Gen", 89, 100, found);
    assertThat(found).isEmpty();
    Resources.heap("Tenured Gen", 90, 100, found);
    assertThat(found).extracting(Condition::kind).containsExactly("memory");
  }

  @Test
  void aThreadThatEndedIsAFaultAndOneThatWorksAgainAWarning() {
    Resources.threads(
        List.of(
            new Threads.Failure("x", "OutOfMemoryError", 1, Threads.State.ENDED),
            new Threads.Failure("braid-drops", "OutOfMemoryError", 2, Threads.State.RESTARTED)),
        found);
    assertThat(found).extracting(Condition::level).containsExactly(Level.FAULT, Level.WARNING);
    assertThat(found.get(1).text())
        .isEqualTo("thread braid-drops failed 2 times and was restarted (OutOfMemoryError)");
  }
}
