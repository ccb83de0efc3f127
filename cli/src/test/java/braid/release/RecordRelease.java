package braid.release;

import java.nio.file.Files;
import java.nio.file.Path;

/// Writes the baselines that the `Released*Test` classes compare this checkout with.
///
/// To record a release, build its commit in a checkout `RELEASE` (`./dev build`), and run as root
/// in the directory `cli` of this checkout, whose tests are compiled:
/// ```
/// mvn -q dependency:copy-dependencies -DexcludeGroupIds=braid -DoutputDirectory=target/libraries
/// r=RELEASE
/// java -cp "$r/target/app/lib/*:$r/control/target/*:$r/daemon/target/*:target/test-classes:\
/// target/libraries/*" braid.release.RecordRelease $r
/// ```
/// Then name the commit in `dev.d/released.sh`. A baseline is never edited by hand, and is recorded
/// only from a release. Keep the earlier `stored.zip` under another name, with its tests: users
/// skip releases.
final class RecordRelease {
  private RecordRelease() {}

  public static void main(String[] arguments) throws Exception {
    Path release = Path.of(arguments[0]);
    Path scratch = Files.createTempDirectory("braid-release");
    PublicApi.of(release).write(Baseline.RELEASED.resolve("api.txt"));
    OperatorInterface.ofThisBuild(scratch).write(Baseline.RELEASED.resolve("interface.txt"));
    StoredFiles.record(release.resolve("target/app/bin/braid"), scratch);
  }
}
