package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The files that a release's `braid guest enable` wrote mean the same to this build's node and to
/// its script `guest-network`.
@ParameterizedClass
@MethodSource("releases")
class ReleasedGuestFilesTest {
  /// Runs the script as a boot and as `disable` do, without systemd and udev. What the boot wrote
  /// below /run is kept in `derived`.
  private static final String BOOT_AND_DISABLE =
      """
      mount -t overlay overlay -o "lowerdir=$PWD/etc:/etc" /etc
      mount --bind etc/braid /etc/braid
      mount -t tmpfs tmpfs /var/lib
      mkdir stubs
      for name in systemctl udevadm networkctl; do ln -s /bin/true stubs/$name; done
      PATH=$PWD/stubs:$PATH
      for n in 1 2 3; do ip link add enp${n}s0 address 02:00:00:00:00:0$n type veth; done
      bash '%1$s' before-start
      cp -rL /run derived
      bash '%1$s' disable
      """
          .formatted(Checkout.file("packaging/debian/guest-network"));

  private final Release release;

  @TempDir Path stored;

  ReleasedGuestFilesTest(Release release) {
    this.release = release;
  }

  /// The two oldest releases had no such command.
  static List<Release> releases() {
    return Release.all().stream().skip(2).toList();
  }

  @BeforeEach
  void unpack() throws IOException {
    StoredFiles.unpack(release, stored);
  }

  @ParameterizedTest
  @CsvSource({"networkd, auto, active-backup", "ifupdown, kernel, balance-tlb"})
  void theConfigurationMeansTheSame(String machine, String driver, String mode) {
    NodeConfig config = NodeYaml.read(root(machine).resolve("etc/braid/guest.yaml"));

    assertThat(config.control()).hasToString("/run/braid-guest/node.sock");
    assertThat(config.frontEnd().driver().name()).isEqualToIgnoringCase(driver);
    assertThat(config.frontEnd().devices())
        .map(Object::toString)
        .containsExactly("02:00:00:00:00:01", "02:00:00:00:00:02");
    assertThat(config.frontEnd().ignore())
        .map(Object::toString)
        .containsExactly("02:00:00:00:00:03");
    assertThat(config.bond("ssi").orElseThrow().settings().mode().text()).isEqualTo(mode);
    assertThat(config.guests())
        .singleElement()
        .satisfies(ssi0 -> {
          assertThat(ssi0.tap()).isEqualTo("ssi0");
          assertThat(ssi0.mac()).isEqualTo(StoredFiles.MAC + 1);
          assertThat(ssi0.mtu()).isEqualTo(9000);
          assertThat(ssi0.antiSpoof()).as("which would cut off a macvlan on ssi0").isFalse();
        });
  }

  @Test
  @Tag("real")
  void ssi0GetsTheSettingsOfNetworkd() throws Exception {
    Path run = bootAndDisable("networkd");

    assertThat(run.resolve("systemd/network/0-braid-ssi0.network")).content().contains("DHCP=yes");
    assertThat(run.resolve("systemd/network/0-braid-members.network"))
        .content()
        .contains("=02:00:00:00:00:01 02:00:00:00:00:02\n");
    assertThat(run.resolve("systemd/network/vlan.network.d")).isNotEmptyDirectory();
    assertThat(run.resolve("udev/rules.d/99-braid-ssi0.rules")).content().contains("\"ens3\"");
  }

  @Test
  @Tag("real")
  void ssi0GetsTheSettingsOfIfupdown() throws Exception {
    assertThat(bootAndDisable("ifupdown").resolve("braid-guest-network/interfaces"))
        .content()
        .contains("iface ssi0 inet dhcp", "iface ssi0.20 inet static");
  }

  private Path bootAndDisable(String machine) throws Exception {
    ScriptedHost.run(root(machine), BOOT_AND_DISABLE);
    assertThat(root(machine).resolve("etc/braid")).isDirectoryNotContaining("glob:**/guest*");
    return root(machine).resolve("derived");
  }

  private Path root(String machine) {
    return stored.resolve("guests").resolve(machine);
  }
}
