package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultRouteTest {
  private static final String HEAD =
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT";

  @Test
  void theOneWithTheLowestMetricIsTaken() {
    assertThat(
            DefaultRoute.ipv4(
                List.of(
                    HEAD,
                    "wlan0\t00000000\t0100A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0",
                    "eth0\t00000000\t0100000A\t0003\t0\t0\t100\t00000000\t0\t0\t0",
                    "eth1\t0000000A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0"),
                _ -> true))
        .contains("eth0");
    assertThat(DefaultRoute.ipv4(List.of(HEAD), _ -> true)).isEmpty();
  }

  @Test
  void aGatewayIsReadInNetworkOrder() {
    assertThat(
            DefaultRoute.gateways(
                List.of(
                    "eth0\t00000000\tFE00A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0",
                    "eth1\t0000000A\t0100000A\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0")))
        .hasSize(1)
        .containsEntry("eth0", 0xc0a8_00fe);
  }

  /// 0.0.0.0/1 is half of the world, not all of it.
  @Test
  void theDestinationZeroAloneIsNoDefaultRoute() {
    assertThat(
            DefaultRoute.ipv4(
                List.of(HEAD, "tun0\t00000000\t0100000A\t0003\t0\t0\t0\t00000080\t0\t0\t0"),
                _ -> true))
        .isEmpty();
  }
}
