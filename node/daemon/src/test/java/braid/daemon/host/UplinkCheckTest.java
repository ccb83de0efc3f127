package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NicSpec;
import braid.kernel.net.IpAddress;
import braid.kernel.net.IpRoute;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which interfaces may become an uplink, and the messages for the others.
class UplinkCheckTest {
  private static final int UPLINK = 7;
  private static final int BRIDGE = 5;
  private static final int OTHER = 6;

  private final List<Link> links = new ArrayList<>();
  private final List<IpAddress> addresses = new ArrayList<>();
  private final List<IpRoute> routes = new ArrayList<>();

  private Link link(int index, String name, String kind, int master, int lower, String... names) {
    Link link = new Link(index, name, 1, 1, 1500, master, kind, true, lower, List.of(names));
    links.add(link);
    return link;
  }

  private void address(int link, String text) throws UnknownHostException {
    addresses.add(new IpAddress(link, InetAddress.getByName(text), 24));
  }

  private String objection(Link uplink, boolean ours, String more) {
    return objection("tap:t0,bridge=br0,uplink=" + uplink.name() + more, uplink, ours);
  }

  private String objection(String option, Link uplink, boolean ours) {
    NicSpec nic = NicSpec.option("a0=" + option);
    return UplinkCheck.check(new HostView(links, addresses, routes), nic, uplink, ours)
        .map(objection -> objection.problem() + ". " + objection.remedy())
        .orElse("");
  }

  @Test
  void anAddressIsRefusedUnlessItIsToBeMoved() throws UnknownHostException {
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    address(UPLINK, "fe80::1");
    address(UPLINK, "169.254.3.4");
    assertThat(objection(eth0, false, "")).as("link-local ones are no reason").isEmpty();
    address(UPLINK, "2001:db8::5");
    assertThat(objection(eth0, false, ""))
        .contains("this host's address 2001:db8::5/24: in a bridge the host would be cut off")
        .contains("'addresses: move'", "an interface without an address", "'packet: eth0'");
    assertThat(objection(eth0, false, ",addresses=move")).isEmpty();
  }

  @Test
  void aPacketSocketSharesTheInterfaceWithTheHostAndAMacvtapDoesNot() throws UnknownHostException {
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    assertThat(objection("macvtap:eth0", eth0, false)).isEmpty();
    address(UPLINK, "10.0.0.5");
    assertThat(objection("packet:eth0", eth0, false)).isEmpty();
    assertThat(objection("macvtap:eth0", eth0, false))
        .contains("this host's address 10.0.0.5/24: below a macvtap the host would be cut off")
        .contains("Name an interface without an address", "'packet: eth0'")
        .doesNotContain("'addresses: move'");
    link(9, "mv0", "macvlan", 0, UPLINK);
    assertThat(objection("packet:eth0", eth0, false)).isEmpty();
    assertThat(objection("macvtap:eth0", eth0, false)).contains("the macvlan mv0 stands");
    link(8, "bond0", "bond", 0, 0);
    Link eth1 = link(20, "eth1", "", 8, 0);
    for (String kind : List.of("packet", "macvtap")) {
      assertThat(objection(kind + ":eth1", eth1, false)).contains("Name bond0 itself");
    }
  }

  @Test
  void withAfXdpNobodyElseMayNeedTheInterface() throws UnknownHostException {
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    link(8, "veth9", "veth", 0, UPLINK);
    assertThat(objection("xdp:eth0", eth0, false)).as("its peer's index elsewhere").isEmpty();
    address(UPLINK, "10.0.0.5");
    assertThat(objection("xdp:eth0", eth0, false))
        .contains("this host's address 10.0.0.5/24: with AF_XDP the host would be cut off")
        .contains("Name an interface without an address", "'packet: eth0'");
    link(9, "eth0.7", "vlan", 0, UPLINK);
    assertThat(objection("xdp:eth0", eth0, false))
        .contains("on which the VLAN interface eth0.7 stands: with AF_XDP it would be cut off")
        .contains("'ip link del eth0.7'", "'packet: eth0'");
    HostMark mark = new HostMark(HostMark.Did.USED, 0, true, "p", 20, "beta");
    Link eth1 = link(20, "eth1", "", 0, 0, mark.text());
    assertThat(objection("xdp:eth1", eth1, false)).contains("which node beta uses");
    assertThat(objection("xdp:eth1", eth1, true)).as("our own").isEmpty();
    assertThat(objection("packet:eth1", eth1, false)).isEmpty();
  }

  @Test
  void aNicWithAVlanInterfaceOrAnotherNodeKeepsItsDriver() {
    String vfio = "vfio:0000:03:00.0";
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    assertThat(objection(vfio, eth0, false)).isEmpty();
    link(9, "eth0.7", "vlan", 0, UPLINK);
    assertThat(objection(vfio, eth0, false))
        .contains("eth0.7 stands: without its driver it would be cut off");
    HostMark mark = new HostMark(HostMark.Did.USED, 0, true, "p", 20, "beta");
    Link eth1 = link(20, "eth1", "", 0, 0, mark.text());
    assertThat(objection(vfio, eth1, false)).contains("which node beta uses");
  }

  @Test
  void aNodesOwnMacvtapIsNoReason() {
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    HostMark mark = new HostMark(HostMark.Did.MADE, 0, true, "p", 10, "alpha");
    link(10, "brd-eth0", "macvtap", 0, UPLINK, mark.text());
    assertThat(objection(eth0, true, "")).isEmpty();
    assertThat(objection(eth0, false, ""))
        .contains("which node alpha has for itself, by a macvtap. Name another", "'packet: eth0'");
  }

  @Test
  void aRouteAloneIsRefusedToo() {
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    routes.add(new IpRoute(UPLINK, 24, false));
    assertThat(objection(eth0, false, "")).isEmpty();
    routes.add(new IpRoute(UPLINK, 0, true));
    assertThat(objection(eth0, false, "")).contains("this host's default route");
  }

  @Test
  void addressesDoNotMoveToABridgeThatHasItsOwn() throws UnknownHostException {
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    link(BRIDGE, "br0", "bridge", 0, 0);
    address(UPLINK, "10.0.0.5");
    assertThat(objection(eth0, false, ",addresses=move")).isEmpty();
    address(BRIDGE, "10.1.0.5");
    assertThat(objection(eth0, false, ",addresses=move"))
        .contains("to move to br0, which has this host's address 10.1.0.5/24 already");
  }

  @Test
  void whatBelongsToSomethingElseIsRefusedWithItsName() {
    link(BRIDGE, "br0", "bridge", 0, 0);
    link(OTHER, "br-lan", "bridge", 0, 0);
    link(8, "bond0", "bond", 0, 0);
    link(9, "team0", "team", 0, 0);
    HostMark mark = new HostMark(HostMark.Did.MADE, 0, true, "p", 10, "beta");
    link(10, "br9", "bridge", 0, 0, mark.text());
    assertThat(objection(link(20, "eth0", "", BRIDGE, 0), false, "")).as("there already").isEmpty();
    Link eth1 = link(21, "eth1", "", OTHER, 0);
    assertThat(objection(eth1, false, ""))
        .contains("in the bridge br-lan already. Write bridge: br-lan");
    assertThat(objection(link(22, "eth2", "", 8, 0), false, ""))
        .contains("belongs to bond0 (bond). Name bond0 itself");
    assertThat(objection(link(23, "eth3", "", 9, 0), false, "")).contains("team0 (team)");
    assertThat(objection(link(24, "eth4", "", 10, 0), false, ""))
        .contains("which node beta has in its bridge br9");
    assertThat(objection(link(25, "eth5", "", OTHER, 0), true, "")).as("our own").isEmpty();
    assertThat(objection("packet:eth1", eth1, false))
        .contains("in the bridge br-lan already. Write tap: brd-a0, bridge: br-lan to use");
  }

  @Test
  void whatTheKernelLetsIntoNoBridgeIsSaidBefore() {
    link(BRIDGE, "br0", "bridge", 0, 0);
    Link eth0 = link(UPLINK, "eth0", "", 0, 0);
    link(8, "eth0.7", "vlan", 0, UPLINK);
    assertThat(objection(eth0, false, "")).as("a VLAN keeps its frames").isEmpty();
    link(9, "mv0", "macvlan", 0, UPLINK);
    assertThat(objection(eth0, false, "")).contains("on which the macvlan mv0 stands");
    assertThat(objection(links.getFirst(), false, "")).contains("is a bridge");
    assertThat(objection(link(1, "lo", "", 0, 0), false, "")).contains("the loopback interface");
  }
}
