package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.snapshot.BridgeEntries;
import braid.daemon.host.snapshot.DefaultRoutes;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Which VLAN devices of an uplink fail over, and how the others are named.
class VlanBridgesTest {
  private static final int SPANNING_TREE = 30;
  private static final int VLAN_AWARE = 31;
  private static final int SERVICE_TAG = 32;

  private final List<Link> host = new ArrayList<>();
  private final List<IpAddress> addresses = new ArrayList<>();
  private final Link uplink = add("eno1", "", add("vmbr0", "bridge", null, null), null);

  private Link add(String name, String kind, Link master, Link lower) {
    int index = host.size() + 1;
    host.add(
        new Link(index, name, 1, index, 1500, index(master), kind, true, index(lower), List.of()));
    return host.getLast();
  }

  private static int index(Link link) {
    return link == null ? 0 : link.index();
  }

  /// @return the bridge
  private Link vlanBridge(int vlan) {
    Link bridge = add("vmbr0v" + vlan, "bridge", null, null);
    add("eno1." + vlan, "vlan", bridge, uplink);
    return bridge;
  }

  private VlanBridges sort() {
    Map<Integer, LinkDetails> details = new HashMap<>();
    for (Link link : host) {
      String name = link.name();
      int vlan = name.matches("eno1\\.\\d+") ? Integer.parseInt(name.substring(5)) : 0;
      details.put(
          link.index(),
          new LinkDetails(
              name.equals("vmbr0v" + SPANNING_TREE),
              name.equals("vmbr0v" + VLAN_AWARE) ? 0x8100 : 0,
              vlan,
              0,
              0,
              vlan == SERVICE_TAG ? 0x88a8 : 0x8100,
              false));
    }
    return new VlanBridges(
        uplink,
        new HostSnapshot(
            1, host, details, Map.of(), addresses, DefaultRoutes.NONE, BridgeEntries.NONE));
  }

  @Test
  void aBridgeWithGuestsAndTheNodesOwnPortsFailsOver() {
    Link bridge = vlanBridge(20);
    add("tap100i0", "tun", bridge, null);
    add("tapv123456.20", "vlan", bridge, add("tapb-vmbr0", "tun", null, null));

    assertThat(sort().bridges()).extracting(VlanBridge::bridge).containsExactly(bridge);
    assertThat(sort().bridges().getFirst().vlan()).isEqualTo(20);
    assertThat(sort().unprotected()).isEmpty();
  }

  @Test
  void aBridgeWithAProtectionOfItsOwnIsLeftToThat() {
    add("tapb-vmbr0v40", "tun", vlanBridge(40), null);

    assertThat(sort().bridges()).isEmpty();
    assertThat(sort().unprotected()).isEmpty();
  }

  @Test
  void everyOtherVlanDeviceIsNamedWithItsCause() {
    add("eno1.10", "vlan", null, uplink);
    add("eno1.11", "vlan", add("red", "vrf", null, null), uplink);
    add("eno2", "", vlanBridge(12), null);
    vlanBridge(13);
    add("eno1.13.5", "vlan", null, host.getLast());
    List.of(SPANNING_TREE, VLAN_AWARE, SERVICE_TAG).forEach(this::vlanBridge);

    assertThat(sort().bridges()).isEmpty();
    assertThat(
            String.join(
                "\n", sort().unprotected().stream().map(VlanBridges.Unprotected::message).toList()))
        .hasLineCount(7)
        .containsPattern("eno1.10 .* not a port of a Linux bridge")
        .containsPattern("eno1.11 .* not a port of a Linux bridge")
        .containsPattern("eno1.12 .* several uplinks")
        .containsPattern("eno1.13 .* eno1.13.5 is stacked")
        .containsPattern("eno1.30 .* spanning tree")
        .containsPattern("eno1.31 .* VLAN-aware")
        .containsPattern("eno1.32 .* no 802.1Q tag");
  }

  @Test
  void whateverElseUsesTheUplinkIsNamed() {
    addresses.add(new IpAddress(uplink.index(), InetAddress.ofLiteral("fe80::1"), 64));
    add("peer", "veth", null, uplink);
    assertThat(sort().unprotected()).isEmpty();

    addresses.add(new IpAddress(uplink.index(), InetAddress.ofLiteral("10.1.0.5"), 24));
    add("gre1", "gretap", null, uplink);
    add("enp3s0.50", "vlan", null, add("enp3s0", "", uplink, null));

    assertThat(sort().unprotected())
        .extracting(VlanBridges.Unprotected::message)
        .containsExactly(
            "interface eno1 does not fail over, because it has the address 10.1.0.5/24 itself."
                + " Move that to vmbr0",
            "interface gre1 does not fail over, because it is bound to eno1. Bind it to vmbr0",
            "interface enp3s0.50 does not fail over, because it is bound to enp3s0."
                + " Bind it to vmbr0");
  }

  @Test
  void bridgesBeyondTheLimitAreNamed() {
    IntStream.rangeClosed(100, 100 + VlanBridges.MAX).forEach(this::vlanBridge);

    assertThat(sort().bridges()).hasSize(VlanBridges.MAX);
    assertThat(sort().unprotected()).singleElement().asString().contains("more than 256");
  }
}
