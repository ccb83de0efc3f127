package braid.cli.frontend;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.Json;
import braid.control.RefusedException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The interfaces, addresses and default routes that the kernel has now, as `ip` reports them.
record KernelNetwork(List<Device> devices, List<DefaultRoute> defaultRoutes) {
  /// A network interface.
  ///
  /// @param permanentMac the hardware's address, which `mac` may override
  /// @param kind         `vlan`, `bridge` and so on; empty for a NIC
  /// @param lower        the interface on which it is stacked, or empty
  /// @param master       the bridge, bond or VRF that it belongs to, or empty
  /// @param addresses    those of global scope
  record Device(
      int index,
      String name,
      String mac,
      String permanentMac,
      int mtu,
      boolean up,
      String kind,
      String lower,
      String master,
      List<Prefix> addresses) {}

  /// An address with its prefix length.
  ///
  /// @param leased it came from DHCP or a router advertisement
  record Prefix(String address, int length, boolean leased) {
    InetAddress parsed() {
      return InetAddress.ofLiteral(address);
    }

    boolean isIpv4() {
      return !address.contains(":");
    }

    boolean contains(Prefix other) {
      int hostBits = (isIpv4() ? 32 : 128) - length;
      return isIpv4() == other.isIpv4()
          && bits().shiftRight(hostBits).equals(other.bits().shiftRight(hostBits));
    }

    private BigInteger bits() {
      return new BigInteger(1, parsed().getAddress());
    }

    @Override
    public String toString() {
      return address + "/" + length;
    }
  }

  /// A default route of the main table.
  record DefaultRoute(String device, boolean ipv4, long metric) {}

  static KernelNetwork of(GuestMachine machine) {
    return new KernelNetwork(
        ip(machine, "-details", "address", "show").map(KernelNetwork::device).toList(),
        Stream.concat(defaultRoutes(machine, true), defaultRoutes(machine, false)).toList());
  }

  private static Stream<JsonNode> ip(GuestMachine machine, String... words) {
    GuestMachine.Outcome outcome =
        machine.run(
            Stream.concat(Stream.of("ip", "-json"), Stream.of(words)).toArray(String[]::new));
    if (!outcome.succeeded()) {
      throw new RefusedException(
          CONFLICT, "the program ip failed: " + outcome.text(), "Install the package iproute2");
    }
    return Json.parse(outcome.text()).valueStream();
  }

  private static Stream<DefaultRoute> defaultRoutes(GuestMachine machine, boolean ipv4) {
    return ip(machine, ipv4 ? "-4" : "-6", "route", "show", "default")
        .flatMap(route ->
            // A multipath route names a device for each next hop.
            route.findValuesAsString("dev").stream()
                .map(name -> new DefaultRoute(name, ipv4, route.path("metric").asLong(0))));
  }

  private static Device device(JsonNode json) {
    String mac = json.path("address").asString("");
    return new Device(
        json.path("ifindex").asInt(0),
        json.path("ifname").asString(""),
        mac,
        json.path("permaddr").asString(mac),
        json.path("mtu").asInt(0),
        json.path("flags").valueStream().anyMatch(flag -> flag.asString("").equals("UP")),
        json.path("linkinfo").path("info_kind").asString(""),
        json.path("link").stringValue(""),
        json.path("master").asString(""),
        json.path("addr_info")
            .valueStream()
            .filter(address -> address.path("scope").asString("").equals("global"))
            .map(address ->
                new Prefix(
                    address.path("local").asString(""),
                    address.path("prefixlen").asInt(0),
                    address.has("dynamic") || address.has("mngtmpaddr")))
            .toList());
  }

  Optional<Device> find(String name) {
    return devices.stream().filter(device -> device.name().equals(name)).findFirst();
  }

  /// The interfaces that are stacked directly on this one.
  List<Device> above(Device lower) {
    return devices.stream().filter(device -> device.lower().equals(lower.name())).toList();
  }

  /// This interface, followed by those that are stacked directly on it.
  Stream<Device> withUppers(Device lower) {
    return Stream.concat(Stream.of(lower), above(lower).stream());
  }
}
