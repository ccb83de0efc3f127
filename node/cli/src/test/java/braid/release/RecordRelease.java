package braid.release;

import java.nio.file.Files;
import java.nio.file.Path;

/// Writes the baselines that the `Released*Test` classes compare this checkout with.
///
/// To record a release, build its commit in a checkout of its own (`./dev setup`, `./dev build`).
/// Then run this as root in that checkout's `node/cli`, and copy the new folder of
/// `src/test/resources/released`:
/// ```
/// tests=$(find ../.. -name '*-tests.jar' -not -path '*/dependency/*' -printf '%p:')
/// tools=$(find ~/.m2 -name 'awaitility-*.jar' -printf '%p:' -o -name 'hamcrest-*.jar' -printf '%p:' \
///   -o -name 'assertj-core-*.jar' -printf '%p:')
/// unshare --net sh -c "ip link set lo up; java -cp '../../target/app/lib/*:$tests${tools}\
/// target/test-classes' braid.release.RecordRelease COMMIT"
/// ```
/// `COMMIT` is the first eight digits. Then name it in [Release], `dev.d/released.sh`,
/// `TransparentGuestTest` and `ReleasedProgramsTest`, and delete the former `interface.txt`. A
/// baseline is never edited by hand.
final class RecordRelease {
  private RecordRelease() {}

  public static void main(String[] arguments) throws Exception {
    Release release = new Release(arguments[0]);
    String version = OperatorInterface.commandLine().getCommandSpec().version()[0];
    if (!version.contains("commit " + release + " ") || version.contains("modified")) {
      throw new IllegalStateException(
          "the build on the class path is '" + version + "', not the release " + release);
    }
    Path scratch = Files.createTempDirectory("braid-release");
    Files.createDirectories(release.file(""));
    OperatorInterface.ofThisBuild(scratch).write(release.file("interface.txt"));
    StoredFiles.record(release, scratch);
  }
}
