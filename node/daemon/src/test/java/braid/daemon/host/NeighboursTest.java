package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NicSpec;
import braid.kernel.net.Link;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NeighboursTest {
  private static final NicSpec NIC = NicSpec.option("a0=tap:t0,bridge=br0");

  private final Set<String> inhabited = new HashSet<>();
  private final Map<Integer, Link> links = new HashMap<>();
  private final Neighbours neighbours = new Neighbours(links::values, inhabited::contains);

  private void link(int index, String name, int master, String kind) {
    links.put(index, new Link(index, name, 1, 0, 1500, master, kind, true));
  }

  @Test
  void aTapInNoBridgeLeadsNowhereUnlessThisHostIsThere() {
    link(1, "t0", 0, "tun");
    assertThat(neighbours.missing(NIC)).isEqualTo("it is in no bridge and has no address");
    inhabited.add("t0");
    assertThat(neighbours.missing(NIC)).isEmpty();
  }

  @Test
  void aBridgeWithNoOtherPortLeadsNowhereUnlessThisHostIsThere() {
    link(1, "t0", 2, "tun");
    link(2, "br0", 0, "bridge");
    assertThat(neighbours.missing(NIC))
        .isEqualTo("its bridge br0 has no other port and no address");
    link(3, "eth0", 2, "");
    assertThat(neighbours.missing(NIC)).isEmpty();
    links.remove(3);
    assertThat(neighbours.missing(NIC)).isNotEmpty();
    inhabited.add("br0");
    assertThat(neighbours.missing(NIC)).isEmpty();
  }

  @Test
  void aPhysicalInterfaceHasANetworkWhenItHasCarrier() {
    link(1, "eth0", 0, "");
    assertThat(neighbours.missing(NicSpec.option("a0=packet:eth0"))).isEmpty();
  }

  @Test
  void whatIsNotOursToJudgeIsTakenForConnected() {
    assertThat(neighbours.missing(NIC)).isEmpty();
    link(1, "t0", 2, "tun");
    link(2, "ovs-system", 0, "openvswitch");
    assertThat(neighbours.missing(NIC)).isEmpty();
  }
}
