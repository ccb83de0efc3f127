package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.debian.DebianPackage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A rebuilt package gets the newest Java runtime, and names it in its version and its SBOM.
@Tag("real")
@Tag("long")
@Tag("package")
class PackageRuntimeTest {
  /// The functions of `./dev`, with a made-up private JDK. The real apt reads a mirror in a local
  /// folder, and a message takes the place of the JDK's download.
  private static final String DEV =
      """
      exec 2>&1
      ROOT=$(realpath ..) CACHE=$1 SOURCE_DATE_EPOCH=0
      for file in base jdk package; do source "$ROOT/dev.d/$file.sh"; done
      JAVA_HOME=$PRIVATE_JDK/jvm PACKAGE_ROOT=$CACHE/package
      cd "$CACHE"
      mkdir -p "$PACKAGE_ROOT/usr/lib/braid/runtime/glibc"
      trixie_apt true
      echo "deb [trusted=yes] copy:$CACHE/mirror ./" >trixie/sources.list
      private_jdk() { echo downloaded; }
      """;

  @TempDir Path cache;

  @BeforeEach
  void writeOldJdk() throws IOException {
    writeJdk("25.0.3+9-2", "2.41-12");
  }

  private void writeJdk(String java, String libc) throws IOException {
    Path home = Files.createDirectories(cache.resolve("jdk-25/jvm"));
    Files.writeString(home.resolve("release"), "JAVA_RUNTIME_VERSION=\"" + java + "\"\n");
    Files.write(
        home.resolveSibling("versions"),
        List.of("libc6 " + libc, "openjdk-25-jre-headless " + java));
  }

  private String dev(String script) {
    return Testbed.run(
            List.of("bash", "-euo", "pipefail", "-c", DEV + script, "dev", cache.toString()))
        .strip();
  }

  @ParameterizedTest
  @CsvSource({
    "25.0.3+9-2, 2.41-12, false",
    "25.0.2+9-2, 2.41-12, false",
    "25.0.5.1+1-1~deb13u1, 2.41-12, true",
    "25.0.3+9-2, 2.41-12+deb13u1, true"
  })
  void thePrivateJdkIsReplacedOnlyByANewerOne(String java, String libc, boolean replaced)
      throws IOException {
    String entry = "Package: %s\nVersion: %s\nArchitecture: amd64\n\n";
    Files.writeString(
        Files.createDirectory(cache.resolve("mirror")).resolve("Packages"),
        entry.formatted("openjdk-25-jre-headless", java) + entry.formatted("libc6", libc));
    String printed = dev("refresh_jdk");
    assertThat(printed).doesNotContain("warning");
    assertThat(printed.contains("downloaded")).as(printed).isEqualTo(replaced);
  }

  @Test
  void aPrivateJdkWithoutRecordedVersionsIsReplaced() throws IOException {
    Files.delete(cache.resolve("jdk-25/versions"));
    assertThat(dev("refresh_jdk")).isEqualTo("downloaded");
  }

  @Test
  void withoutAMirrorTheBuildWarnsAndContinues() {
    assertThat(dev("refresh_jdk")).contains("may lack security fixes").doesNotContain("downloaded");
  }

  @ParameterizedTest
  @CsvSource({
    "25+36-LTS, 25.0.1+8-LTS, 2.41-12",
    "25.0.5+9-LTS, 25.0.5.1+1-LTS, 2.41-12",
    "25.0.9+9-LTS, 25.0.10+7-LTS, 2.41-12",
    "25.0.3+9-2-deb13u1-Debian, 25.0.3+9-2-deb13u2-Debian, 2.41-12",
    "25.0.3+9-LTS, 25.0.3+9-LTS, 2.41-12+deb13u1"
  })
  void aNewerRuntimeIsAnUpgradeForDpkg(String oldJava, String java, String libc)
      throws IOException {
    writeJdk(oldJava, "2.41-12");
    String before = dev("package_version");
    writeJdk(java, libc);
    String after = dev("package_version");
    assertThat(dev("dpkg --compare-versions %s gt %s && echo newer".formatted(after, before)))
        .isEqualTo("newer");
  }

  @Test
  void aRuntimeWithItsOwnCLibraryStartsAlthoughThePathNamesAnotherJvm() {
    String script =
        """
        other='%s'
        "$other/bin/jlink" --add-modules java.base --output runtime
        guest_libc() { echo /usr/lib/x86_64-linux-gnu; }
        bundle_glibc runtime
        start() { LD_LIBRARY_PATH=$other/lib/server runtime/bin/java -XshowSettings:properties -version; }
        if start >/dev/null 2>&1; then echo "it starts without the remedy"; fi
        prefer_own_jvm runtime
        start
        """;

    assertThat(dev(script.formatted(System.getProperty("java.home"))))
        .doesNotContain("without the remedy")
        .contains("java.home = " + cache.resolve("runtime"));
  }

  @Test
  void theSbomListsABundledCLibrary() {
    assertThat(
            dev("echo '{\"dependencies\": []}' | sbom_with_runtime | jq -r '.components[].purl'")
                .lines())
        .containsExactly(
            "pkg:generic/openjdk@25.0.3%2B9-2", "pkg:deb/debian/libc6@2.41-12?arch=amd64");
  }

  @Test
  void theBuiltPackageNamesItsRuntimeAndEachLicence() throws IOException {
    dev(
        "dpkg-deb --raw-extract '"
            + DebianPackage.file()
            + "' built; mv built/usr/share/doc/braid doc");
    String java = dev("JAVA_HOME=built/usr/lib/braid/runtime jdk_property JAVA_VERSION");
    String version = dev("sed -n 's/^Version: //p' built/DEBIAN/control");

    assertThat(version).contains("+java" + java + "+");
    assertThat(dev("zcat doc/changelog.gz")).startsWith("braid (" + version + ")");
    assertThat(
            dev("jq -r '.components[] | select(.name == \"openjdk\").version' doc/sbom.cdx.json"))
        .startsWith(java + "+");
    assertThat(dev("jq '.components[] | select(.licenses | length == 0).name' doc/sbom.cdx.json"))
        .as("components without a licence")
        .isEmpty();
  }
}
