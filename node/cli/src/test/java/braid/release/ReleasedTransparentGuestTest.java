package braid.release;

import static org.assertj.core.api.Assertions.assertThat;

import braid.cli.frontend.EnabledGuests;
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
import org.junit.jupiter.params.provider.MethodSource;

/// What a release stored for a transparent guest, in the guest and on its host, means the same.
@ParameterizedClass
@MethodSource("releases")
class ReleasedTransparentGuestTest {
  private static final String DISABLE =
      """
      mount -t overlay overlay -o "lowerdir=$PWD/etc:/etc" /etc
      mount --bind etc/braid /etc/braid
      mount -t tmpfs tmpfs /var/lib
      mkdir -p stubs /run/systemd/system
      ln -s /bin/echo stubs/systemctl
      PATH=$PWD/stubs:$PATH bash '%s' disable-transparent >calls
      """
          .formatted(Checkout.file("packaging/debian/guest-network"));

  private final Release release;

  @TempDir Path stored;

  ReleasedTransparentGuestTest(Release release) {
    this.release = release;
  }

  static List<Release> releases() {
    return Release.since("e9c9f9e3");
  }

  @BeforeEach
  void unpack() throws IOException {
    StoredFiles.unpack(release, stored);
  }

  @Test
  void theGuestsConfigurationMeansTheSame() {
    NodeConfig config = NodeYaml.read(stored.resolve("guests/transparent/etc/braid/guest.yaml"));

    assertThat(config.control()).hasToString("/run/braid-guest/node.sock");
    assertThat(config.frontEnd().transparent()).isTrue();
    assertThat(config.bond("ssi").orElseThrow().settings().mode().text()).isEqualTo("balance-tlb");
    assertThat(config.guests())
        .singleElement()
        .satisfies(ssi0 -> {
          assertThat(ssi0.tap()).isEqualTo("braid-tap");
          assertThat(ssi0.mac()).isZero();
        });
  }

  @Test
  @Tag("real")
  void disableStopsTheServiceAndRemovesTheUneditedFiles() throws Exception {
    Path root = stored.resolve("guests/transparent");

    assertThat(EnabledGuests.disableTransparent(root))
        .contains("/usr/lib/braid/bin/guest-network disable-transparent");
    ScriptedHost.run(root, DISABLE);

    assertThat(root.resolve("calls"))
        .content()
        .contains("disable braid-guest-transparent", "stop braid-guest-transparent");
    assertThat(root.resolve("etc/braid").toFile().list()).containsExactly("braid.yaml");
  }

  /// The machines' definitions name these sockets and addresses.
  @Test
  @Tag("real")
  void theHostOffersTheSameDevices() throws Exception {
    Path host = stored.resolve("transparent");

    ScriptedHost.run(host, StoredFiles.BRIDGED_HOST + "braid status -o json >status-now.json");

    assertThat(StoredFiles.devices(host.resolve("status-now.json")))
        .hasSize(5)
        .containsExactlyInAnyOrderElementsOf(StoredFiles.devices(host.resolve("status.json")));
  }
}
