package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Every key of the configuration is named in docs/configuration.md.
class DocumentedKeysTest {
  @Test
  void everyKeyIsNamed() throws IOException {
    String page = Files.readString(Checkout.file("docs", "configuration.md"));
    List<String> keys =
        Stream.of(
                NodeYaml.TOP,
                NicSpec.KEYS,
                BondKeys.ALL,
                GuestSpec.KEYS,
                BridgeSpec.KEYS,
                AutoGuestSpec.KEYS,
                FabricSpec.KEYS,
                DirectorySpec.KEYS)
            .flatMap(List::stream)
            .toList();
    assertThat(keys).hasSizeGreaterThan(50).allMatch(key -> page.contains("`" + key));
  }
}
