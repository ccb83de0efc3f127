package braid.daemon.host.path;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is read from corosync.conf, and when that gives a warning.
class CorosyncConfigTest {
  private static final String GOOD =
      """
      # ring0_addr: 10.9.9.9
      nodelist {
        node {
          name: alpha
          ring0_addr: 10.1.0.1
          ring1_addr:fd01::1
        }
        node{
          ring0_addr: beta.example
        }
      }
      totem {
        ring0_addr: 10.9.9.9
      }
      """;

  @TempDir Path folder;

  private CorosyncConfig read(String text) throws IOException {
    return CorosyncConfig.read(Files.writeString(folder.resolve("corosync.conf"), text));
  }

  @Test
  void theAddressesOfTheNodeListAreRead() throws IOException {
    assertThat(read(GOOD))
        .isEqualTo(
            new CorosyncConfig(
                Set.of(InetAddress.ofLiteral("10.1.0.1"), InetAddress.ofLiteral("fd01::1")), ""));
  }

  @Test
  void aHostWithoutCorosyncGetsNoNote() {
    assertThat(CorosyncConfig.read(folder.resolve("absent"))).isEqualTo(CorosyncConfig.NONE);
  }

  @Test
  void aBadFileIsIgnoredWithANote() throws IOException {
    assertIgnored(read(GOOD + "}"), "line 15 is malformed");
    assertIgnored(read(GOOD + "\0\1\2"), "line 15 is malformed");
    assertIgnored(read(GOOD + "a {\n".repeat(50_000)), "a section is not closed");
    assertIgnored(read(GOOD + "#".repeat(1 << 20)), "larger than 256 KiB");
    assertIgnored(CorosyncConfig.read(Path.of("/dev/zero")), "not a regular file");
  }

  private static void assertIgnored(CorosyncConfig config, String why) {
    assertThat(config.addresses()).isEmpty();
    assertThat(config.note()).contains("is ignored").containsIgnoringCase(why);
  }

  @Test
  void onlyANodeWithoutAnotherPathGivesAWarning() {
    Set<String> corosync = Set.of("eth0", "eth1");
    List<String> free = List.of("eth1", "eth2", "eth0");
    assertThat(CorosyncWarning.of("vmbr0", "eth0", List.of(free, List.of("eth0")), corosync))
        .isEmpty();
    assertThat(
            CorosyncWarning.of("vmbr0", "eth0", List.of(free, List.of("eth1", "eth0")), corosync))
        .get()
        .asString()
        .contains("corosync-path", "over eth1,");
  }
}
