package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.snapshot.BridgeEntries;
import braid.daemon.host.snapshot.DefaultRoutes;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.BridgeDatabase.FdbEntry;
import braid.kernel.net.BridgeDatabase.MdbEntry;
import braid.kernel.net.BridgePorts.Vlans;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.port.Ethernet;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Hosts that are arranged as Proxmox VE arranges them. An interface's MAC address is its index.
class BridgeStationsTest {
  private static final List<Vlans> TRUNK =
      List.of(new Vlans(1, 1, true, true), new Vlans(2, 100, false, false));

  private final List<Link> links = new ArrayList<>();
  private final Map<Integer, LinkDetails> details = new HashMap<>();
  private final Map<Integer, List<Vlans>> vlans = new HashMap<>();
  private final List<FdbEntry> fdb = new ArrayList<>();
  private final List<MdbEntry> mdb = new ArrayList<>();
  private final List<IpAddress> addresses = new ArrayList<>();
  private final Link vmbr0 = add("bridge", 0, 0);
  private final Link uplink = add("", vmbr0.index(), 0);

  private Link add(String kind, int master, int lower) {
    int index = links.size() + 1;
    links.add(new Link(index, "if" + index, 1, index, 1500, master, kind, true, lower, List.of()));
    return links.getLast();
  }

  private void filterVlans(Link bridge, Link port) {
    details.put(bridge.index(), new LinkDetails(false, Ethernet.TYPE_VLAN, 0, 0, 0));
    vlans.put(bridge.index(), TRUNK);
    vlans.put(port.index(), TRUNK);
  }

  /// A bridge whose port is a VLAN device on `lower`. That port is the last link afterwards.
  private Link vnet(Link lower, int vlan) {
    Link bridge = add("bridge", 0, 0);
    details.put(
        add("vlan", bridge.index(), lower.index()).index(), new LinkDetails(false, 0, vlan, 0, 0));
    return bridge;
  }

  private int guest(Link bridge, long mac, int vlan) {
    int port = add("tun", bridge.index(), 0).index();
    fdb.add(new FdbEntry(mac, vlan, port));
    return port;
  }

  private List<BridgeStations.Notice> notices() {
    HostSnapshot host =
        new HostSnapshot(
            1,
            links,
            details,
            vlans,
            addresses,
            DefaultRoutes.NONE,
            new BridgeEntries(fdb, Set.of(), mdb));
    BridgeStations stations =
        new BridgeStations(
            new BridgeLinks(vmbr0, uplink, null, new VlanBridges(uplink, host).bridges()), host);
    return stations.all(stations.entries());
  }

  /// The guests' announcements, as hexadecimal address and VLAN ID.
  private List<String> guests() {
    return notices().stream()
        .filter(notice -> notice.mac() > links.size())
        .map(notice -> "%x@%d".formatted(notice.mac(), notice.tag() & 0xfff))
        .toList();
  }

  @Test
  void aGuestThatIsolationKeepsFromTheUplinkIsNotAnnounced() {
    LinkDetails isolated = new LinkDetails(false, 0, 0, 0, 0).settings(true);
    guest(vmbr0, 0xa0, 0);
    details.put(guest(vmbr0, 0xa1, 0), isolated);
    assertThat(guests()).containsExactlyInAnyOrder("a0@0", "a1@0");

    details.put(uplink.index(), isolated);
    assertThat(guests()).containsExactly("a0@0");
  }

  @Test
  void aVnetsGuestsGroupsAndOwnAddressAreAnnouncedInItsVlan() {
    filterVlans(vmbr0, uplink);
    guest(vmbr0, 0xa0, 1);
    Link vnet = vnet(vmbr0, 20);
    fdb.add(new FdbEntry(0xee, 0, links.getLast().index()));
    InetAddress group = InetAddress.ofLiteral("239.1.2.3");
    mdb.add(new MdbEntry(group, null, 0, guest(vnet, 0xa1, 0)));
    addresses.add(new IpAddress(vnet.index(), InetAddress.ofLiteral("10.20.0.1"), 24));
    int tag = Ethernet.TYPE_VLAN << 16 | 20;

    assertThat(guests()).containsExactlyInAnyOrder("a0@0", "a1@20");
    assertThat(notices())
        .contains(
            new BridgeStations.Notice(vnet.mac(), tag, null),
            new BridgeStations.Notice(vmbr0.mac(), tag, new MdbEntry(group, null, 0, 0)));
  }

  @Test
  void aBridgeOverAVlanDeviceOfTheUplinkIsAnnouncedInThatVlanWhateverTheProtectedBridgeFilters() {
    guest(vnet(uplink, 200), 0xa1, 0);
    assertThat(guests()).containsExactly("a1@200");

    filterVlans(vmbr0, uplink);

    assertThat(guests()).containsExactly("a1@200");
  }

  @Test
  void aVlanThatTheUplinkLacksIsLeftOut() {
    filterVlans(vmbr0, uplink);
    guest(vmbr0, 0xa0, 200);
    guest(vnet(vmbr0, 200), 0xa1, 0);
    guest(vmbr0, 0xa2, 30);

    assertThat(guests()).containsExactly("a2@30");
  }

  @Test
  void stackedVlansAreAnnouncedInTheOuterOne() {
    Link zone = vnet(vmbr0, 20);
    filterVlans(zone, links.getLast());
    guest(zone, 0xa0, 7);
    guest(zone, 0xa1, 200);
    guest(vnet(zone, 8), 0xa2, 0);

    assertThat(guests()).containsExactlyInAnyOrder("a0@20", "a2@20");
  }

  @Test
  void aBridgeOverAMacvlanKeepsItsOwnTags() {
    Link upper = add("bridge", 0, 0);
    filterVlans(upper, add("macvlan", upper.index(), vmbr0.index()));
    guest(upper, 0xa0, 1);
    guest(upper, 0xa1, 30);

    assertThat(guests()).containsExactlyInAnyOrder("a0@0", "a1@30");
  }

  @Test
  void anotherBridgeAndTheUnusedCopiesOfStaticEntriesAreLeftOut() {
    guest(add("bridge", 0, 0), 0xa0, 0);
    fdb.add(new FdbEntry(0xa1, 1, guest(vmbr0, 0xa1, 0)));

    assertThat(guests()).containsExactly("a1@0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"macvlan", "ipvlan", "vlan", "bridge"})
  void aDeviceWithAnotherMacThanTheBridgesIsAnnouncedOnlyWithAnIpAddress(String kind) {
    Link device = kind.equals("bridge") ? vnet(vmbr0, 20) : add(kind, 0, vmbr0.index());
    mdb.add(new MdbEntry(InetAddress.ofLiteral("239.1.2.3"), null, 0, device.index()));
    assertThat(notices()).extracting(BridgeStations.Notice::mac).containsOnly(vmbr0.mac());

    addresses.add(new IpAddress(device.index(), InetAddress.ofLiteral("fd00::1"), 64));

    assertThat(notices())
        .extracting(BridgeStations.Notice::mac)
        .containsOnly(vmbr0.mac(), device.mac());
  }
}
