package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import braid.kernel.net.BridgePorts.Vlans;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Copying VLANs between ports. Netlink is a mock: a real uplink would have to leave its bridge
/// between two dumps.
class BridgePortsTest {
  private static final int UPLINK = 2;
  private static final int STANDBY = 5;
  private static final List<Vlans> TRUNK = List.of(new Vlans(10, 20, false, false));

  private final Netlink netlink = mock(Netlink.class);

  private boolean copy(Map<Integer, List<Vlans>> present) {
    doReturn(present).when(netlink).list(any(), any(), any(), any());
    return new BridgePorts(netlink).copyVlans(UPLINK, List.of(STANDBY));
  }

  @Test
  void aMissingRangeIsAddedByOneRequest() {
    assertThat(copy(Map.of(UPLINK, TRUNK))).isTrue();

    verify(netlink).request(any(), eq("set VLANs of bridge port " + STANDBY));
  }

  @Test
  void aPortKeepsItsVlansWhenTheUplinkHasLeft() {
    assertThat(copy(Map.of(STANDBY, TRUNK))).isFalse();

    verify(netlink, never()).request(any(), any());
  }
}
