package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The conformance kit accepts a release's files of expected failures. It refuses a file with an
/// unknown name, so a test that is renamed must still answer to its former name.
@Tag("real")
@Tag("extended")
class ReleasedExpectedFailuresTest {
  static List<Release> releases() {
    return Release.since("1f4ec5c8");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyReleasedTestCanBeExpectedToFail(Release release, @TempDir Path stored)
      throws Exception {
    StoredFiles.unpack(release, stored);
    Path kit = stored.resolve("kit");

    // The kit exits with 1 for the absent driver, and would exit with 2 for a refused file.
    ScriptedHost.run(
        kit,
        StoredFiles.BRIDGED_HOST
            + """
            first=$(head -n 1 device-list.txt)
            for file in device.txt device-list.txt; do
              braid conformance device --socket /run/vm1.sock --only "${first% (*}" \\
                --expected-failures $file --write-expected-failures now-$file
            done
            braid conformance driver --socket /run/s --wait 1 --expected-failures driver-list.txt ||
              [ $? = 1 ]
            """);

    long released = entries(kit.resolve("device.txt"));
    assertThat(released).isGreaterThan(600);
    assertThat(entries(kit.resolve("now-device.txt"))).isGreaterThanOrEqualTo(released);
    assertThat(entries(kit.resolve("now-device-list.txt"))).isGreaterThanOrEqualTo(released);
  }

  private static long entries(Path file) throws IOException {
    return Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).count();
  }
}
