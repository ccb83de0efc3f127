package braid.release;

import java.nio.file.Files;
import java.nio.file.Path;

/// Writes the baselines that the `Released*Test` classes compare this checkout with.
///
/// To record a release, build its commit in a checkout `RELEASE` (`./dev build`). Run `./dev setup`
/// and `./dev build` in this checkout, and then as root in its directory `node/cli`:
/// ```
/// mvn -q dependency:copy-dependencies -DexcludeGroupIds=braid -DoutputDirectory=target/libraries
/// r=$(realpath RELEASE)
/// jars=$(find $r -name '*-tests.jar' -not -path '*/dependency/*' -printf '%p:')
/// java -cp "$r/target/app/lib/*:${jars}target/test-classes:../../port/target/test-classes:\
/// target/libraries/*" braid.release.RecordRelease $r COMMIT
/// ```
/// `COMMIT` is the first eight digits. Then add it to [Release#all], `dev.d/released.sh` and
/// `TransparentGuestTest`, and empty `released/additions.txt`. A baseline is never edited by hand,
/// and is recorded only from a release.
final class RecordRelease {
  private RecordRelease() {}

  public static void main(String[] arguments) throws Exception {
    Path checkout = Path.of(arguments[0]);
    Release release = new Release(arguments[1]);
    String version = OperatorInterface.commandLine().getCommandSpec().version()[0];
    if (!version.contains("commit " + release + " ") || version.contains("modified")) {
      throw new IllegalStateException(
          "the build on the class path is '" + version + "', not the release " + release);
    }
    Path scratch = Files.createTempDirectory("braid-release");
    Files.createDirectories(release.file(""));
    PublicApi.of(checkout).write(release.file("api.txt"));
    OperatorInterface.ofThisBuild(scratch).write(release.file("interface.txt"));
    StoredFiles.record(release, scratch);
  }
}
