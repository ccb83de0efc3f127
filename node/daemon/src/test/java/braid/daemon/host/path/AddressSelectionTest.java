package braid.daemon.host.path;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Where a node listens, by the value of `also-listen`.
class AddressSelectionTest {
  private static final HostNetwork HOST =
      new FakeHost()
          .nic("lo", "127.0.0.1")
          .nic("eth0", "192.168.1.5", "2001:db8::5", "fd00::5", "fe80::5")
          .nic("eth1", "203.0.113.7")
          .nic("eth2", "169.254.3.3", "100.64.0.1")
          .bridge("br0", "10.0.0.1")
          .port("eth3", "", "br0")
          .bridge("docker0", "172.17.0.1")
          .bridge("nat0", "10.9.0.1")
          .port("vnet0", "tun", "nat0")
          .port("veth12ab", "veth", "nat0")
          .defaultRoute("eth0")
          .build();

  private static List<String> selected(String... entries) {
    return new AddressSelection(HOST, List.of(entries))
        .selected().stream().map(each -> HostNetwork.text(each.address())).toList();
  }

  @Test
  void autoLeavesOutPublicAddressesAndBridgesThatEndInTheHost() {
    assertThat(selected("auto"))
        .containsExactly("192.168.1.5", "fd00::5", "100.64.0.1", "10.0.0.1");
  }

  @Test
  void whatIsNamedIsTaken() {
    assertThat(selected()).isEmpty();
    assertThat(selected("eth1", "172.17.0.1", "2001:db8:0::5", "eth9", "10.1.1.1"))
        .containsExactly("2001:db8::5", "203.0.113.7", "172.17.0.1");
  }
}
