package braid.release;

import java.io.IOException;
import java.nio.file.Path;

/// Writes the baselines that the `Released*Test` classes compare this checkout with.
///
/// To record a release, build its commit in a checkout `RELEASE` (`./dev build`), compile the tests
/// of this checkout, and run in the directory `cli`:
/// ```
/// java -cp "target/test-classes:RELEASE/target/app/lib/*" braid.release.RecordRelease RELEASE
/// ```
/// A baseline is never edited by hand, and is recorded only from a release.
final class RecordRelease {
  private RecordRelease() {}

  public static void main(String[] arguments) throws IOException {
    Path release = Path.of(arguments[0]);
    PublicApi.of(release).write(Baseline.RELEASED.resolve("api.txt"));
  }
}
