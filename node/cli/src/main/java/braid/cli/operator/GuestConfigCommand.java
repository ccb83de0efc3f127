package braid.cli.operator;

import static braid.control.RefusedException.Kind.INVALID;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.config.PerNicSpec;
import braid.daemon.vmm.GuestDevice;
import braid.daemon.vmm.Qemu;
import braid.daemon.vmm.Vmm;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid guest-config`.
@Command(
    name = "guest-config",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Prints what to paste so that a virtual machine uses a guest's device.",
      "",
      "The options fit the QEMU of this host. The node is asked for the device, or its configuration"
          + " file is read. For an existing libvirt domain, 'braid attach' makes these changes."
    },
    footer = {
      "",
      "Examples:",
      "  braid guest-config vm1                       # XML, for 'virsh edit'",
      "  braid guest-config vm1 --format qemu --memory 4G",
      "  braid guest-config vm1 --ssi                 # for a guest that runs 'braid guest enable'",
      "  braid guest-config vm1 --ssi --transparent",
      "  braid guest-config vm1 --ssi --per-nic",
      "  braid guest-config vm1 --config /etc/braid/braid.yaml"
    })
public final class GuestConfigCommand implements Runnable {
  @Mixin private final Operator operator = new Operator();

  @Parameters(paramLabel = "GUEST", description = "The node's name for the guest.")
  private String guest = "";

  @Option(
      names = "--format",
      paramLabel = "VMM",
      description = "What runs it: libvirt (default), qemu or cloud-hypervisor.")
  private Vmm vmm = Vmm.LIBVIRT;

  @Mixin private final MachineOptions machine = new MachineOptions();

  @Option(
      names = "--mac",
      paramLabel = "ADDRESS",
      description =
          "The MAC address that an existing machine keeps. Saves it as the guest's 'mac'.")
  private @Nullable String mac;

  @Option(
      names = "--hot-plug",
      paramLabel = "NODE/NIC",
      description = "Only the device for this NIC, to add it to a running --per-nic machine.")
  private @Nullable String hotPlug;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description =
          "Its memory, such as 512M or 4G; default 1G. With libvirt the domain says it already.")
  private String memory = Vmm.MEMORY;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Read this configuration of a node, and ask none.")
  private @Nullable Path config;

  /// Made by picocli.
  public GuestConfigCommand() {}

  @Override
  public void run() {
    if (!memory.matches("[1-9][0-9]{0,7}[MG]")) {
      throw new RefusedException(
          INVALID, "--memory " + memory + " is no size", "Give one such as 512M or 4G.");
    }
    boolean frontEnd = machine.frontEnd() || hotPlug != null;
    if (frontEnd && vmm == Vmm.CLOUD_HYPERVISOR) {
      throw new RefusedException(
          INVALID,
          "--ssi needs QEMU's Intel IOMMU, which cloud-hypervisor does not have",
          "Leave it out: the front-end then uses the kernel's driver.");
    }
    Qemu qemu =
        vmm == Vmm.CLOUD_HYPERVISOR
            ? Qemu.unknown(true)
            : machine.qemu(Qemu.PROGRAM, Qemu.kvmHere(), this::say);
    List<Device> devices = config == null ? asked() : read(config);
    if (mac != null) {
      devices = saveMac(mac);
    }
    if (machine.transparent() && !devices.getLast().device.added()) {
      devices = turnOnTransparent();
    }
    if (machine.perNic() && devices.getLast().nic.isEmpty()) {
      devices = turnOnPerNic();
    }
    List<GuestDevice> all = devices.stream().map(Device::device).toList();
    List<Vmm.Piece> pieces =
        hotPlug != null
            ? List.of(plugged(devices, hotPlug, qemu))
            : frontEnd
                ? vmm.frontEndPieces(all, qemu, memory)
                : vmm.pieces(all.getFirst(), qemu, memory);
    operator.print(operator.json() ? Json.line(json(pieces, qemu)) : vmm.text(pieces));
    if (hotPlug == null) {
      advise(devices, frontEnd);
    }
  }

  /// One device of the guest.
  ///
  /// @param nic  the only NIC that it uses, as `NODE/NIC`; empty if it uses a whole bond
  /// @param view the guest's list of NICs has the hosts' names
  private record Device(GuestDevice device, String nic, boolean view) {}

  private void advise(List<Device> devices, boolean frontEnd) {
    Device first = devices.getFirst();
    if (frontEnd && !machine.transparent() && devices.getLast().device.added()) {
      say(
          "guest %1$s is transparent, and so is this definition. 'braid guests set %1$s transparent=' undoes that."
              .formatted(guest));
    }
    if (!devices.getLast().nic.isEmpty() && frontEnd) {
      say(
          "the devices use %s. When another NIC has joined, 'braid guest-config %s --hot-plug NODE/NIC' prints its device."
              .formatted(String.join(", ", nics(devices)), guest));
      if (mac == null && config == null) {
        say(
            "the machine must use the printed MAC addresses. If it has another one that it should keep, repeat this command with --mac.");
      }
    } else if (!first.nic.isEmpty()) {
      say(
          "guest %1$s has a device for each NIC, and this one uses only %2$s. Add --per-nic for all of them, or run 'braid guests set %1$s per-nic=off'."
              .formatted(guest, first.nic));
    }
    if (frontEnd && !first.view) {
      say(
          turnOnView(first.device)
              ? "saved view=on for guest %1$s, so it learns the names of the hosts and their NICs. 'braid guests set %1$s view=' undoes this."
                  .formatted(guest)
              : "'view' is not on for guest %1$s, so 'braid status' in it will not name the cluster's NICs. Set 'view: on' in the node's configuration, or run 'braid guests set %1$s view=on'."
                  .formatted(guest));
    }
  }

  /// Returns false where `view` was turned off, and where commands cannot change the guest.
  private boolean turnOnView(GuestDevice first) {
    if (config != null) {
      return false;
    }
    JsonNode found = operator.ask("guest.lookup", Json.object().put("socket", first.socket()));
    // A node that does not report the key has no default between on and off.
    if (!found.path("view").stringValue("off").isEmpty()
        || found.path("origin").stringValue("").equals("automatic")) {
      return false;
    }
    ObjectNode arguments = Json.object().put("name", guest);
    arguments.putObject("settings").put("view", "on");
    operator.ask("guest.set", arguments);
    return true;
  }

  private void say(String sentence) {
    operator.err().println("braid: " + sentence);
  }

  private static List<String> nics(List<Device> devices) {
    return devices.stream().map(Device::nic).filter(nic -> !nic.isEmpty()).toList();
  }

  private Vmm.Piece plugged(List<Device> devices, String nic, Qemu qemu) {
    boolean single = devices.getLast().nic.isEmpty();
    int index = nic.isEmpty() ? -1 : devices.stream().map(Device::nic).toList().indexOf(nic);
    if (index < 0) {
      throw new RefusedException(
          INVALID,
          "guest " + guest + " has no device for '" + nic + "'",
          single
              ? "It has one device, which uses new NICs without a hot-plug."
              : DidYouMean.didYouMean(nic, nics(devices)));
    }
    return vmm.hotPlugPiece(devices.get(index).device, index, qemu);
  }

  private List<Device> saveMac(String address) {
    if (config != null) {
      throw new RefusedException(
          INVALID, "--mac cannot be saved with --config", "Give the guest 'mac' in that file.");
    }
    if (address.isBlank()) {
      throw new RefusedException(INVALID, "--mac is empty", "Give an address, or leave it out.");
    }
    ObjectNode arguments = Json.object().put("name", guest);
    arguments.putObject("settings").put("mac", address);
    if (operator.ask("guest.set", arguments).path("changed").booleanValue(true)) {
      say("saved mac=%s for guest %s.".formatted(address, guest));
    }
    return asked();
  }

  private List<Device> turnOnTransparent() {
    if (config != null) {
      throw new RefusedException(
          INVALID,
          "guest " + guest + " is not transparent in this file",
          "Give it 'transparent: on', or leave out --config.");
    }
    if (!operator.ask("status", Json.object()).path("front_end").has("path")) {
      throw new RefusedException(
          INVALID, "the running node is too old for --transparent", "Upgrade it first.");
    }
    ObjectNode arguments = Json.object().put("name", guest);
    arguments.putObject("settings").put("transparent", "on");
    operator.ask("guest.set", arguments);
    say(
        "saved transparent=on for guest %1$s. Run 'braid guests set %1$s transparent=on' on each host that it may migrate to."
            .formatted(guest));
    return asked();
  }

  private List<Device> turnOnPerNic() {
    if (config != null) {
      throw new RefusedException(
          INVALID,
          "the file does not list the 'devices' of guest " + guest,
          "Leave out --config: the running node knows the cluster's NICs.");
    }
    if (!operator.ask("guests", Json.object()).path(0).has("nic")) {
      throw new RefusedException(
          INVALID, "the running node is too old for --per-nic", "Upgrade it first.");
    }
    ObjectNode arguments = Json.object().put("name", guest);
    arguments.putObject("settings").put("per-nic", "on");
    if (operator.ask("guest.set", arguments).path("changed").booleanValue(true)) {
      say(
          "saved per-nic=on for guest %1$s. A machine with the old definition uses only the first NIC from now on; 'braid guests set %1$s per-nic=off' undoes this."
              .formatted(guest));
    }
    List<Device> devices = asked();
    if (devices.getLast().nic.isEmpty()) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT,
          "the bond of guest " + guest + " has no member yet",
          "See 'braid status', and try again.");
    }
    return devices;
  }

  private List<Device> asked() {
    JsonNode guests = operator.ask("status", Json.object()).path("guests");
    Map<String, Device> all = new LinkedHashMap<>();
    for (JsonNode each : guests) {
      NodeView.Guest one = Json.read(NodeView.Guest.class, each);
      GuestDevice device = GuestDevice.of(one);
      all.put(
          one.name(),
          new Device(
              one.name().equals(guest) ? vhost(one.tap(), device) : device, one.nic(), one.view()));
    }
    if (!all.containsKey(guest) || guest.contains(":")) {
      throw unknown(all.keySet().stream().filter(name -> !name.contains(":")).toList());
    }
    return IntStream.rangeClosed(1, PerNicSpec.DEVICES_MAX + 1)
        .mapToObj(number -> PerNicSpec.name(guest, number))
        .filter(all::containsKey)
        .map(all::get)
        .toList();
  }

  private List<Device> read(Path file) {
    NodeConfig node = NodeYaml.read(file);
    return node
        .guest(guest)
        .orElseThrow(() -> unknown(node.guests().stream().map(each -> each.name()).toList()))
        .devices(node.node())
        .stream()
        .map(each ->
            new Device(
                vhost(each.tap(), GuestDevice.of(each, node.node())),
                each.perNic().nic(node.node()),
                each.view() == GuestSpec.View.ON))
        .toList();
  }

  private GuestDevice vhost(String tap, GuestDevice device) {
    if (!tap.isEmpty()) {
      throw new RefusedException(
          INVALID,
          "guest " + guest + " is the kernel interface " + tap + ", and has no socket",
          "Put it into a bridge, and connect the virtual machine to that.");
    }
    return device;
  }

  private RefusedException unknown(List<String> known) {
    return new RefusedException(
        INVALID,
        "there is no guest '" + guest + "'",
        known.isEmpty() ? "The node has none." : "Known: " + String.join(", ", known));
  }

  private ObjectNode json(List<Vmm.Piece> pieces, Qemu qemu) {
    ObjectNode json =
        Json.object()
            .put("guest", guest)
            .put("format", vmm.toString())
            .put("qemu", qemu.toString());
    ArrayNode array = json.putArray("pieces");
    for (Vmm.Piece piece : pieces) {
      array.addObject().put("place", piece.place()).put("text", piece.text());
    }
    return json;
  }
}
