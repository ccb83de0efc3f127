package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NicSpec.Kind;
import braid.daemon.host.UplinkWays.Machine;
import braid.daemon.host.UplinkWays.Uplink;
import braid.daemon.host.UplinkWays.Way;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What `braid doctor` says of each interface.
class UplinkWaysTest {
  private static final Machine ABLE = new Machine("", "", _ -> "");

  private static Link link(int index, String name, String kind, int master) {
    return new Link(index, name, 1, 1, 1500, master, kind, true);
  }

  private static List<Uplink> ways(Machine machine, List<IpAddress> addresses, Link... links) {
    return UplinkWays.of(new HostView(List.of(links), addresses, List.of()), machine);
  }

  private static Way way(Uplink uplink, Kind kind) {
    return uplink.ways().stream().filter(way -> way.kind() == kind).findFirst().orElseThrow();
  }

  @Test
  void aFreeInterfaceCanBeAllAndIsFastestBelowAMacvtap() {
    Uplink eth0 = ways(ABLE, List.of(), link(2, "eth0", "", 0)).getFirst();
    assertThat(eth0.ways())
        .extracting(Way::option)
        .containsExactly(
            "a0=macvtap:eth0",
            "a0=packet:eth0",
            "a0=tap:brd-a0,bridge=br-a0,uplink=eth0",
            "a0=xdp:eth0");
    assertThat(eth0.ways()).allMatch(Way::possible);
    assertThat(eth0.fastest().map(Way::kind)).contains(Kind.MACVTAP);
  }

  @Test
  void anInterfaceWithTheHostsAddressIsSharedOrItsAddressMoves() throws UnknownHostException {
    IpAddress own = new IpAddress(2, InetAddress.getByName("10.0.0.5"), 24);
    Uplink eth0 = ways(ABLE, List.of(own), link(2, "eth0", "", 0)).getFirst();
    assertThat(eth0.fastest().map(Way::kind)).contains(Kind.PACKET);
    assertThat(way(eth0, Kind.TAP).option()).endsWith(",addresses=move");
    assertThat(way(eth0, Kind.TAP).possible()).isTrue();
    for (Kind kind : List.of(Kind.MACVTAP, Kind.XDP)) {
      assertThat(way(eth0, kind).problem())
          .startsWith("an interface which has this host's address 10.0.0.5/24")
          .contains("'packet: eth0'");
    }
  }

  @Test
  void whatTheMachineOrTheDriverLacksIsSaid() {
    Machine container = new Machine("no macvtaps", "no TAPs", link -> link.name() + " has no XDP");
    Uplink eth0 = ways(container, List.of(), link(2, "eth0", "", 0)).getFirst();
    assertThat(way(eth0, Kind.MACVTAP).problem()).isEqualTo("no macvtaps");
    assertThat(way(eth0, Kind.TAP).problem()).isEqualTo("no TAPs");
    assertThat(way(eth0, Kind.XDP).problem()).isEqualTo("eth0 has no XDP");
    assertThat(eth0.fastest().map(Way::kind)).contains(Kind.PACKET);
  }

  @Test
  void onlyInterfacesThatLeadSomewhereAreNamed() {
    Link bridge = link(3, "br0", "bridge", 0);
    List<Uplink> all =
        ways(
            ABLE,
            List.of(),
            link(1, "lo", "", 0),
            link(2, "eth0", "", 3),
            bridge,
            link(4, "tap0", "tun", 3),
            link(5, "veth0", "veth", 0));
    assertThat(all).extracting(Uplink::name).containsExactly("eth0", "veth0");
    assertThat(all.getFirst().fastest()).as("it is in a bridge").isEmpty();
    assertThat(way(all.getFirst(), Kind.TAP).problem()).contains("Write bridge: br0");
  }
}
