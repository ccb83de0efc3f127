package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A protected bridge whose uplink has VLAN devices, in a kernel that has them.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BridgeVlanDevicesTest {
  /// The script has the steps and their checks.
  @Test
  void taggedGuestsFailOverWithTheBridgeAndOtherVlanDevicesAreNamed() throws IOException {
    assertThat(UmlScript.run("vlan-bridges")).contains("all tagged guests followed");
  }
}
