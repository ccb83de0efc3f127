package braid.vm.wiring;

import braid.control.Json;
import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.JavaProcess;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A guest without an emulator: a [Machine] whose NICs are TAPs, which a [DeviceRelay] connects to
/// a node's sockets. It has one device and no Braid, or a device for each NIC and the real
/// front-end. All frames of that one pass its bond, as they do with Braid's driver.
///
/// One thread. It ends with its testbed. A wait that takes too long is a [TestbedException].
public final class NamespaceGuest {
  private static final Pattern RELAYING = Pattern.compile("^" + DeviceRelay.READY + "$");
  private static final Duration POLL = Duration.ofMillis(50);

  /// The host of a guest.
  ///
  /// @param ask  asks its node for an operation with arguments
  /// @param file gives the path by which this process reaches a file of the host
  public record Host(BiFunction<String, ObjectNode, JsonNode> ask, Function<String, Path> file) {
    /// A host of a [DefaultCluster].
    public static Host of(Machine machine) {
      return new Host(machine::ask, machine::file);
    }
  }

  private final Testbed testbed;
  private final Host host;
  private final Machine machine;
  private final int number;
  private final Map<String, String> settings;

  /// Empty without the front-end.
  private final String mode;

  private final List<String> plugged = new ArrayList<>();
  private final List<Child> relays = new ArrayList<>();
  private int relayStarts;

  private NamespaceGuest(
      Testbed testbed, Host host, int number, String mode, Map<String, String> given) {
    this.testbed = testbed;
    this.host = host;
    this.number = number;
    this.mode = mode;
    this.machine = new Machine(testbed, "vm" + number);
    this.settings = new HashMap<>();
    settings.put("socket", "/run/braid/" + name() + ".sock");
    settings.put("bond", "all");
    settings.put("mac", "52:54:00:00:01:%02x".formatted(number));
    settings.put("view", "on");
    if (!mode.isEmpty()) {
      settings.put("per-nic", "on");
    }
    settings.putAll(given);
    ObjectNode arguments = Json.object().put("name", name());
    settings.forEach(arguments.putObject("settings")::put);
    JsonNode _ = host.ask.apply("guest.add", arguments);
  }

  /// Adds the guest `vmNUMBER` to a host's bond `all`, and boots it with a device for each NIC that
  /// the bond has now.
  ///
  /// @param number   100 to 254; also the last byte of its addresses
  /// @param mode     of the guest's own bond
  /// @param settings further keys of the guest on its host
  public static NamespaceGuest perNic(
      Testbed testbed, Host host, int number, String mode, Map<String, String> settings) {
    return new NamespaceGuest(testbed, host, number, mode, settings).installed();
  }

  /// The same with one device and no front-end, so that the host's bond chooses the NIC.
  public static NamespaceGuest oneDevice(
      Testbed testbed, Host host, int number, Map<String, String> settings) {
    return new NamespaceGuest(testbed, host, number, "", settings).installed();
  }

  private NamespaceGuest installed() {
    if (!mode.isEmpty()) {
      try {
        Path file = testbed.directory().resolve(name() + ".yaml");
        machine.install(Files.writeString(file, frontEndConfiguration()), "/etc/braid/guest.yaml");
      } catch (IOException e) {
        throw new UncheckedIOException("cannot configure " + name(), e);
      }
    }
    addInterfaces();
    boot();
    return this;
  }

  private String frontEndConfiguration() {
    return """
    front-end: {bond: ssi, driver: kernel, devices: [eth0, eth1, eth2, eth3, eth4, eth5]}
    bonds: {ssi: {members: ["*"], mode: %s}}
    guests: {ssi0: {tap: ssi0, bond: ssi, mac: "%s", mtu: %s, anti-spoof: off, offload: off}}
    """
        .formatted(mode, settings.get("mac"), mtu());
  }

  private String mtu() {
    return settings.getOrDefault("mtu", "1500");
  }

  /// Makes a TAP for each device of the node that has none, and returns their `TAP=SOCKET`.
  private List<String> addInterfaces() {
    List<JsonNode> devices =
        host.ask
            .apply("status", Json.object())
            .required("guests")
            .valueStream()
            .filter(it -> it.required("name").stringValue().matches(name() + "(:\\d+)?"))
            .sorted(Comparator.comparingInt(it -> it.required("name").stringValue().length()))
            .toList();
    List<String> added =
        IntStream.range(plugged.size(), devices.size())
            .mapToObj(index -> addInterface("eth" + index, devices.get(index)))
            .toList();
    plugged.addAll(added);
    return added;
  }

  private String addInterface(String name, JsonNode device) {
    network().ip("tuntap", "add", "dev", name, "mode", "tap");
    if (!mode.isEmpty()) {
      machine.shell("echo 1 >/proc/sys/net/ipv6/conf/" + name + "/disable_ipv6");
    }
    String mac = device.required("mac").stringValue();
    network().ip("link", "set", name, "address", mac, "mtu", mtu(), "up");
    return name + "=" + host.file.apply(device.required("socket").stringValue());
  }

  private void relay(List<String> devices) {
    List<String> line =
        JavaProcess.line(
            DeviceRelay.class,
            List.of("-Xmx64m", "-XX:TieredStopAtLevel=1"),
            devices.toArray(String[]::new));
    Child relay = testbed.start("devices-" + name() + "-" + ++relayStarts, network(), line);
    relays.add(relay);
    relay.console().await(RELAYING, Machine.PATIENCE);
  }

  /// Starts the drivers and the front-end after [#powerOff], and waits until that has taken all
  /// devices. The guest knows no neighbour then, and has told none of itself.
  public void boot() {
    relay(plugged);
    if (!mode.isEmpty()) {
      machine.startNode();
      machine.awaitNode();
      awaitDevices();
    }
    network().ip("neighbour", "flush", "all");
    network().ip("link", "set", interfaceName(), "up");
    network().ip("address", "replace", address() + "/24", "dev", interfaceName());
    network().ip("address", "replace", address6() + "/64", "dev", interfaceName(), "nodad");
  }

  /// Ends the front-end and the drivers without a last frame, as a panic or a reset does.
  public void powerOff() {
    if (!mode.isEmpty()) {
      machine.node().kill();
    }
    relays.forEach(Child::kill);
    relays.clear();
  }

  /// Plugs in the devices that the node has added since, and waits until the front-end has them.
  public void plugNewDevices() {
    relay(addInterfaces());
    awaitDevices();
  }

  private void awaitDevices() {
    await(
        "all its devices",
        () ->
            frontEnd()
                    .required("devices")
                    .valueStream()
                    .filter(device -> !device.required("node").stringValue().isEmpty())
                    .count()
                == plugged.size());
  }

  private void await(String what, BooleanSupplier reached) {
    Deadline deadline = Deadline.in(Machine.PATIENCE);
    while (!reached.getAsBoolean()) {
      if (deadline.passed()) {
        throw new TestbedException(name() + " does not get " + what + ": " + frontEnd());
      }
      Deadline.pause(POLL);
    }
  }

  /// Its name on its host.
  public String name() {
    return machine.name();
  }

  /// Its IPv4 address on the LAN, without a prefix length.
  public String address() {
    return "10.77.0." + number;
  }

  /// Its IPv6 address in `fd77::/64`.
  public String address6() {
    return "fd77::" + number;
  }

  /// The interface that has those addresses.
  public String interfaceName() {
    return mode.isEmpty() ? "eth0" : "ssi0";
  }

  /// Where its programs run; its node is the front-end.
  public Machine machine() {
    return machine;
  }

  /// Its interfaces.
  public Namespace network() {
    return machine.network();
  }

  /// The part `front_end` of the front-end's status.
  public JsonNode frontEnd() {
    return machine.ask("status").required("front_end");
  }

  /// The NICs that its front-end lists as active, as `NODE/NIC`: in `balance-alb` all usable ones.
  public List<String> activeNics() {
    return frontEnd()
        .required("nics")
        .valueStream()
        .filter(nic -> nic.required("state").stringValue().equals("active"))
        .map(nic -> nic.required("name").stringValue())
        .toList();
  }

  @Override
  public String toString() {
    return name() + " (" + (mode.isEmpty() ? "one device" : mode) + ")";
  }
}
