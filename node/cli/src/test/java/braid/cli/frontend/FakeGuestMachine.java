package braid.cli.frontend;

import braid.control.Json;
import braid.guest.discovery.VirtioNic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// A machine with systemd and the package, made of a directory and of programs that only answer.
final class FakeGuestMachine implements GuestMachine {
  final List<String> commands = new ArrayList<>();
  final Set<String> withNode = new HashSet<>();
  final List<VirtioNic> nics = new ArrayList<>();

  /// How many of the next probes get no answer in time.
  int lateAnswers;

  private final Path root;
  private final Map<String, Supplier<Outcome>> programs = new HashMap<>();
  private final Map<String, ObjectNode> devices = new LinkedHashMap<>();
  private final ArrayNode routes = JsonNodeFactory.instance.arrayNode();

  FakeGuestMachine(Path root) {
    this.root = root;
    write("/run/systemd/system/.keep", "");
    write("/etc/braid/braid.yaml", "");
    write(Enablement.SCRIPT, "");
    answer("modprobe tun", "");
    answer("ip -json -6 route show default", "[]");
    on("ip -json -4 route show default", () -> new Outcome(0, Json.line(routes)));
    on(
        "ip -json -details address show",
        () -> new Outcome(0, Json.line(Json.of(List.copyOf(devices.values())))));
    on(
        "systemctl start braid-guest-trial",
        () -> {
          answer("systemctl is-enabled braid-guest", "enabled");
          answer("systemctl is-active braid-guest", "active");
          return new Outcome(0, "");
        });
  }

  void on(String command, Supplier<Outcome> program) {
    programs.put(command, program);
  }

  void answer(String command, String output) {
    on(command, () -> new Outcome(0, output));
  }

  void uninstall(String command) {
    programs.remove(command);
  }

  void write(String path, String text) {
    try {
      Files.createDirectories(Objects.requireNonNull(file(path).getParent()));
      Files.writeString(file(path), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Adds a virtio NIC with a node behind it. The n-th interface has the MAC `02:00:00:00:00:0n`.
  ObjectNode nic(String name, String vfioObstacle) {
    ObjectNode device = device(name);
    int number = devices.size();
    nics.add(
        new VirtioNic("0000:0" + number + ":00.0", name, 0x0200_0000_0000L + number, vfioObstacle));
    withNode.add(name);
    return device;
  }

  /// Adds an interface that is up, or returns the one of this name as `ip -json` describes it.
  ObjectNode device(String name) {
    int number = devices.size() + 1;
    return devices.computeIfAbsent(
        name,
        _ -> {
          ObjectNode device =
              Json.object()
                  .put("ifindex", number)
                  .put("ifname", name)
                  .put("mtu", 1500)
                  .put("address", "02:00:00:00:00:0" + number);
          device.putArray("flags").add("UP");
          return device;
        });
  }

  void stack(String name, String kind, String lower) {
    device(name).put("link", lower).putObject("linkinfo").put("info_kind", kind);
  }

  ObjectNode address(String name, String address, int length) {
    return device(name)
        .withArrayProperty("addr_info")
        .addObject()
        .put("local", address)
        .put("prefixlen", length)
        .put("scope", "global");
  }

  void lease(String name, String address, int metric) {
    address(name, address, 24).put("dynamic", true);
    routes.addObject().put("dst", "default").put("dev", name).put("metric", metric);
  }

  /// Lets networkd manage an interface with this file.
  void networkd(String name, String file, String text) {
    answer("systemctl is-active systemd-networkd", "active");
    write(file, text);
    write(
        "/run/systemd/netif/links/" + device(name).required("ifindex"),
        "ADMIN_STATE=configured\nNETWORK_FILE=" + file + "\nNETWORK_FILE_DROPINS=\"\"\n");
  }

  @Override
  public Path root() {
    return root;
  }

  @Override
  public Outcome run(String... command) {
    String line = String.join(" ", command);
    commands.add(line);
    return programs.getOrDefault(line, () -> new Outcome(NOT_INSTALLED, "not found")).get();
  }

  @Override
  public List<VirtioNic> virtioNics() {
    return nics;
  }

  @Override
  public boolean nodeAnswers(String interfaceName) {
    return withNode.contains(interfaceName) && lateAnswers-- <= 0;
  }
}
