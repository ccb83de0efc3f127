package braid.daemon.state;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NicSpec;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.BridgePorts.Vlans;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NicNetworkTest {
  private static final HostSnapshot HOST =
      new HostSnapshot(
          1,
          List.of(
              link(1, "eth0", "", 2, 0),
              link(2, "br0", "bridge", 0, 0),
              link(3, "brd-a", "tun", 2, 0),
              link(4, "eth0.20", "vlan", 5, 1),
              link(5, "br20", "bridge", 0, 0),
              link(6, "br0.30", "vlan", 0, 2),
              link(7, "virbr0", "bridge", 0, 0)),
          Map.of(
              2,
              new LinkDetails(false, 0x8100, 0, 0, 0),
              4,
              new LinkDetails(false, 0, 20, 0, 0),
              6,
              new LinkDetails(false, 0, 30, 0, 0)),
          Map.of(
              1,
              List.of(new Vlans(1, 1, true, true), new Vlans(21, 30, false, false)),
              3,
              List.of(new Vlans(1, 1, true, true), new Vlans(20, 30, false, false))),
          List.of(),
          HostSnapshot.EMPTY.routes(),
          HostSnapshot.EMPTY.stations());

  private static Link link(int index, String name, String kind, int master, int lower) {
    return new Link(index, name, 0, index, 1500, master, kind, true, lower, List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          packet:eth0          | eth0   | 0  | 0
          packet:eth0          | br20   | 0  | 20
          packet:eth0          | br20   | 5  |
          packet:eth0          | virbr0 | 0  |
          packet:eth0          | br0    | 1  | 0
          packet:eth0          | br0    | 30 | 30
          packet:eth0          | br0    | 40 |
          tap:brd-a,bridge=br0 | br0    | 20 |
          tap:brd-a,bridge=br0 | br0    | 1  | 0
          tap:brd-a,bridge=br0 | br0    | 30 | 30
          tap:brd-a,bridge=br0 | br0    | 40 |
          tap:brd-a,bridge=br0 | br0.30 | 0  | 30
          tap:brd-a,bridge=br0 | br20   | 0  |
          """)
  void aPortGetsTheVlanThatLeadsToItsNetwork(String nic, String link, int tag, Integer vlan) {
    NicNetwork network = new NicNetwork(NicSpec.option("a=" + nic), HOST);
    assertThat(network.vlanFor(HOST.link(link).orElseThrow(), tag))
        .isEqualTo(Optional.ofNullable(vlan));
  }
}
