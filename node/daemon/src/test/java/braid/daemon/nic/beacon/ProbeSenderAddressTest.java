package braid.daemon.nic.beacon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The IP address from which a node sends ARP requests for its host.
class ProbeSenderAddressTest {
  private static final Link BRIDGE = new Link(2, "vmbr0", 1, 2, 1500, 0, "bridge", true);

  private static IpAddress address(String text) {
    return new IpAddress(BRIDGE.index(), InetAddress.ofLiteral(text), 24);
  }

  @Test
  void itIsThePrimaryAddressInTheGatewaysSubnetAndNotAVirtualOne() {
    List<IpAddress> all = List.of(address("10.9.0.1"), address("10.0.0.200"), address("10.0.0.2"));

    assertThat(HostRoute.of(BRIDGE, true, all, Map.of("vmbr0", 0x0a00_0001)).address())
        .isEqualTo(0x0a00_00c8);
  }
}
