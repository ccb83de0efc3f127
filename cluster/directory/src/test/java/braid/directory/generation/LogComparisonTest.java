package braid.directory.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Leader `a` of term 5 has twelve entries of term 4, of which ten are committed.
class LogComparisonTest implements LogComparison.Environment {
  private final LogComparison comparison = new LogComparison("a", () -> 0, this);
  private String done = "nothing";

  private void hear(LogPosition position) {
    comparison.members(Set.of("a", "b"), Set.of("b"));
    comparison.heard("b", new LogReport(position, Set.of("b"), 1).bytes(false));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "equal,                      5, a,  10, 4, 7, nothing",
    "behind,                     4, b,   3, 4, 1, nothing",
    "empty,                      0, '',  0, 0, 0, nothing",
    "knows of a later commit,    4, b,  12, 4, 1, nothing",
    "follows a later leader,     6, b,  20, 6, 1, nothing",
    "ignores this leader,        6, '', 20, 6, 1, election after 6",
    "has lost entries,           5, a,  13, 4, 1, generation 1 [b]",
    "has another entry,          5, a,   3, 3, 1, generation 1 [b]",
    "has other owners,           5, a,  10, 4, 1, generation 1 [b]",
    "leads the same term,        5, b,   0, 0, 0, generation 1 [b]",
    "later generation,  2147483648, b,   1, 0, 0, generation 2 [b]"
  })
  void onlyWhatRaftCannotProduceReplacesTheLog(
      String name,
      long term,
      String leader,
      long commit,
      long commitTerm,
      int digest,
      String expected) {
    hear(new LogPosition(term, leader, commit, commitTerm, digest));
    assertThat(done).as(name).isEqualTo(expected);
  }

  @Test
  void aMalformedReportIsRefused() {
    byte[] whole = own().orElseThrow().bytes(true);
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> comparison.heard("b", part))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> hear(new LogPosition(-1, "", 0, 0, 0)))
        .hasMessageContaining("out of range");
  }

  @Override
  public Optional<LogReport> own() {
    return Optional.of(new LogReport(new LogPosition(5, "a", 10, 4, 7), Set.of("a"), 0));
  }

  @Override
  public long lastIndex() {
    return 12;
  }

  @Override
  public long termAt(long index) {
    return 4;
  }

  @Override
  public void electAfter(long term) {
    done = "election after " + term;
  }

  @Override
  public void begin(long generation, LogReport voters) {
    done = "generation " + generation + " " + voters.voters();
  }

  @Override
  public void send(String node, byte[] message) {}

  @Override
  public void warn(String text) {}
}
