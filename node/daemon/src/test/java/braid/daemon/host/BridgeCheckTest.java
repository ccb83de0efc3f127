package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.ConfigException;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The refusals that a network namespace cannot provoke.
class BridgeCheckTest {
  private static BridgeCheck check(String kind) {
    return new BridgeCheck(
        "vmbr0", List.of(new Link(2, "vmbr0", 1, 2, 1500, 0, kind, true)), "here");
  }

  @Test
  void anOpenVswitchBridgeIsRefusedWithTheAlternative() {
    assertThatThrownBy(check("openvswitch")::bridge)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("Open vSwitch", "'tap' guest");
  }

  @Test
  void aKernelWithoutNftablesIsRefusedWithWhatItNeeds() {
    Runnable unsupported =
        () -> {
          throw new LinuxException("socket", 93, "use nftables");
        };

    assertThatThrownBy(() -> check("bridge").nftables(unsupported))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("EPROTONOSUPPORT", "nf_tables");
  }
}
