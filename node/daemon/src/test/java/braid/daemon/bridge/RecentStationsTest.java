package braid.daemon.bridge;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.BridgeDatabase.FdbEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a watchdog finds in the file of a node that has failed.
class RecentStationsTest {
  @ParameterizedTest
  @CsvSource({"1, 1, 1", "1, 30, 1", "11, 1, 0", "11, 30, 0"})
  void onlyTheAgeAtTheFailureCounts(
      int ageSeconds, int startSeconds, int remembered, @TempDir Path folder) throws IOException {
    Path file = Files.createFile(folder.resolve("stations"));
    new RecentStations(file).update(List.of(new FdbEntry(2, 0, 7)), _ -> false, true, 0);

    RecentStations watchdog = new RecentStations(file);
    watchdog.keepLonger(SECONDS.toNanos(startSeconds));

    long now = SECONDS.toNanos(ageSeconds + startSeconds);
    assertThat(watchdog.update(List.of(), _ -> false, true, now)).hasSize(remembered);
  }
}
