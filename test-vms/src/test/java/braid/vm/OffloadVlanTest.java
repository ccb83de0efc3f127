package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The offload, anti-spoofing and VLANs in Debian's kernels. These can add and remove tags, and
/// accept checksum requests that newer kernels refuse.
@Tag("real")
@Tag("long")
class OffloadVlanTest {
  /// The script has the steps and their checks.
  @ParameterizedTest
  @EnumSource
  void anOffloadedGuestKeepsToItsAddressAndItsVlan(UmlVm.Kernel kernel) throws IOException {
    assertThat(UmlScript.run("offload-vlan", kernel)).contains("the guest stayed in its VLAN");
  }
}
