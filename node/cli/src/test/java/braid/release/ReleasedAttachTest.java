package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A domain that a release has attached works with this build, which can also detach it.
@Tag("real")
@Tag("extended")
class ReleasedAttachTest {
  static Stream<Arguments> domains() {
    return Stream.concat(
        Release.since("1f4ec5c8").stream().map(each -> Arguments.of(each, "attached", 2)),
        Release.since("fa31d5d3").stream().map(each -> Arguments.of(each, "attached-single", 1)));
  }

  @ParameterizedTest
  @MethodSource("domains")
  void itsGuestsAreServedAndDetachRestoresItsDefinition(
      Release release, String folder, int interfaces, @TempDir Path stored) throws Exception {
    StoredFiles.unpack(release, stored);
    Path host = stored.resolve(folder);

    ScriptedHost.run(
        host,
        AttachedDomain.HOST
            + """
            # A libvirt that is newer than the recorded one adds its own defaults, such as a watchdog.
            virsh define before.xml
            definition >before.xml
            cp -r braid-attach /var/lib/
            virsh define attached.xml
            braid status -o json >status-now.json
            braid detach web1
            definition >detached.xml
            braid status -o json >status-detached.json
            ls -A /var/lib/braid-attach >copies.txt
            """);

    assertThat(StoredFiles.devices(host.resolve("status-now.json")))
        .hasSize(interfaces)
        .containsExactlyInAnyOrderElementsOf(StoredFiles.devices(host.resolve("status.json")));
    assertThat(host.resolve("detached.xml")).hasSameTextualContentAs(host.resolve("before.xml"));
    assertThat(StoredFiles.devices(host.resolve("status-detached.json"))).isEmpty();
    assertThat(host.resolve("copies.txt")).isEmptyFile();
  }
}
