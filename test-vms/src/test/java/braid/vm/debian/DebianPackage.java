package braid.vm.debian;

import braid.vm.Child;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The package that `./dev package` has made, and a quick way to install it in a [DebianVm].
public final class DebianPackage {
  /// Installs the package in a machine that has [#file] and [#classArchive]. The package keeps a
  /// valid archive that is there already.
  static final String INSTALL_WITH_ARCHIVE =
      """
      install -D -m 444 braid.jsa /usr/lib/braid/braid.jsa
      dpkg -i braid_*.deb
      cmp braid.jsa /usr/lib/braid/braid.jsa
      """;

  /// The archive records the paths of the jars, so they are mounted where the package puts them.
  private static final String TRAIN =
      """
      dpkg-deb -x "$1" "$2"
      mount -t overlay overlay -o "lowerdir=$2/usr/lib:/usr/lib" /usr/lib
      /usr/lib/braid/bin/braid --train "$3"
      """;

  private DebianPackage() {}

  /// The `.deb` file.
  ///
  /// @throws TestbedException if it was not built
  public static Path file() throws IOException {
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(Path.of("..", "target"), "braid_*.deb")) {
      for (Path each : all) {
        return each.toRealPath();
      }
    }
    throw new TestbedException("there is no target/braid_*.deb: run ./dev package");
  }

  /// Trains the package's class archive on this machine, which takes seconds. An emulated guest
  /// needs minutes for that.
  ///
  /// @return a file that is deleted with the testbed
  static Path classArchive(Testbed testbed) throws IOException {
    Path unpacked = testbed.directory().resolve("package");
    Path archive = testbed.directory().resolve("braid.jsa");
    Child training =
        testbed.start(
            "training",
            testbed.namespace("training"),
            List.of(
                "unshare",
                "-m",
                "sh",
                "-ec",
                TRAIN,
                "-",
                "" + file(),
                "" + unpacked,
                "" + archive));
    if (training.awaitExit(DebianVm.PATIENCE) != 0) {
      throw new TestbedException("the training failed: " + training.console().lines());
    }
    return archive;
  }
}
