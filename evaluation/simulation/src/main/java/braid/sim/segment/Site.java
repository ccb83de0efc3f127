package braid.sim.segment;

import braid.ssi.bond.Reselect;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A small cluster on one LAN, and the faults that happen to it. Hosts are named a, b, c and so on.
///
/// @param pcs             the other hosts of the LAN, which are outside the cluster
/// @param isolated        the hosts' ports do not reach each other
/// @param busy            there is traffic when a fault begins or ends
/// @param directoryMillis how long the directory takes to tell the other nodes of a change
/// @param seed            of the keys, of the lost frames, and of the times of the PCs' ARP
record Site(
    List<Host> hosts,
    Gateway gateway,
    List<Pc> pcs,
    boolean isolated,
    boolean busy,
    Reselect reselect,
    int directoryMillis,
    List<SiteFault> faults,
    long seed) {
  /// How a host gets its address and default route.
  enum Address {
    STATIC,
    /// It has them once it has reached the gateway.
    DHCP,
    NONE
  }

  /// One host of the cluster.
  ///
  /// @param bridge    it has a protected bridge; otherwise its guests use a bond
  /// @param ownMac    that bridge has another MAC address than its NIC
  /// @param secondNic it has another NIC on the LAN, on the other switch
  /// @param firewall  it drops the IP packets that other hosts send through it
  record Host(
      boolean bridge,
      boolean ownMac,
      Address address,
      boolean secondSwitch,
      boolean secondNic,
      boolean firewall) {
    static final Host PLAIN = new Host(true, false, Address.STATIC, false, false, false);

    @Override
    public String toString() {
      return (bridge ? "a protected bridge" : "a bond")
          + (ownMac ? " with its own MAC" : "")
          + (address == Address.STATIC ? "" : address == Address.DHCP ? ", DHCP" : ", no address")
          + (secondSwitch ? ", on the second switch" : "")
          + (secondNic ? ", two NICs" : "")
          + (firewall ? ", a firewall that drops borrowed traffic" : "");
    }
  }

  /// Where the default gateway is. One that is outside is on the first switch.
  enum Place {
    OUTSIDE,
    /// It is a guest of the first host.
    GUEST,
    ABSENT
  }

  /// @param strict it ignores ARP from other subnets
  record Gateway(Place place, boolean strict) {
    static final Gateway PLAIN = new Gateway(Place.OUTSIDE, false);

    @Override
    public String toString() {
      return switch (place) {
            case OUTSIDE -> "a gateway";
            case GUEST -> "a gateway that is a guest of a";
            case ABSENT -> "no gateway";
          }
          + (strict ? ", which ignores foreign senders" : "");
    }
  }

  /// @param strict it ignores ARP from other subnets
  record Pc(boolean secondSwitch, boolean strict) {
    static final Pc PLAIN = new Pc(false, false);

    @Override
    public String toString() {
      return "a PC"
          + (secondSwitch ? " on the second switch" : "")
          + (strict ? ", which ignores foreign senders" : "");
    }
  }

  /// A site with the default settings.
  static Site of(List<Host> hosts, Gateway gateway, List<Pc> pcs, SiteFault... faults) {
    return new Site(hosts, gateway, pcs, false, false, Reselect.ALWAYS, 2, List.of(faults), 0);
  }

  static String hostName(int index) {
    return Character.toString('a' + index);
  }

  Site with(List<Host> otherHosts, Gateway otherGateway, List<Pc> otherPcs) {
    return new Site(
        otherHosts,
        otherGateway,
        otherPcs,
        isolated,
        busy,
        reselect,
        directoryMillis,
        faults,
        seed);
  }

  Site with(List<SiteFault> otherFaults) {
    return new Site(
        hosts, gateway, pcs, isolated, busy, reselect, directoryMillis, otherFaults, seed);
  }

  Site with(boolean isolatedPorts, boolean traffic, Reselect choice, int millis) {
    return new Site(hosts, gateway, pcs, isolatedPorts, traffic, choice, millis, faults, seed);
  }

  /// The site for a reader, in a few lines.
  @Override
  public String toString() {
    return IntStream.range(0, hosts.size())
            .mapToObj(i -> "  host " + hostName(i) + ": " + hosts.get(i) + "\n")
            .collect(Collectors.joining())
        + "  LAN: "
        + gateway
        + pcs.stream().map(pc -> "; " + pc).collect(Collectors.joining())
        + (isolated ? "; isolated ports" : "")
        + (busy ? "; traffic" : "")
        + (reselect == Reselect.ALWAYS ? "" : "; reselect " + reselect)
        + (directoryMillis == 2 ? "" : "; the directory takes " + directoryMillis + " ms")
        + (seed == 0 ? "" : "; seed " + seed)
        + faults.stream().map(fault -> "\n  " + fault).collect(Collectors.joining());
  }
}
