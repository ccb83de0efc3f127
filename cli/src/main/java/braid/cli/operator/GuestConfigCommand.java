package braid.cli.operator;

import static braid.control.RefusedException.Kind.INVALID;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.daemon.vmm.GuestDevice;
import braid.daemon.vmm.Qemu;
import braid.daemon.vmm.Vmm;
import java.nio.file.Path;
import java.util.List;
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
          + " file is read."
    },
    footer = {
      "",
      "Examples:",
      "  braid guest-config vm1                       # XML, for 'virsh edit'",
      "  braid guest-config vm1 --format qemu --memory 4G",
      "  braid guest-config vm1 --ssi                 # for a guest that runs 'braid guest enable'",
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

  @Option(
      names = "--ssi",
      description =
          "The guest will run Braid's front-end: adds an IOMMU, and PCIe root ports for hot-plug.")
  private boolean ssi;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description =
          "Its memory, such as 512M or 4G; default 1G. With libvirt the domain says it already.")
  private String memory = Vmm.MEMORY;

  @Option(
      names = "--qemu",
      paramLabel = "PATH",
      description = "The QEMU that will run it; default qemu-system-x86_64 on the PATH.")
  private @Nullable String program;

  @Option(
      names = "--no-kvm",
      description = "It will run without KVM, as a <domain type='qemu'>, though this host has KVM.")
  private boolean noKvm;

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
    if (ssi && vmm == Vmm.CLOUD_HYPERVISOR) {
      throw new RefusedException(
          INVALID,
          "--ssi needs QEMU's Intel IOMMU, which cloud-hypervisor does not have",
          "Leave it out: the front-end then uses the kernel's driver.");
    }
    Qemu qemu = vmm == Vmm.CLOUD_HYPERVISOR ? Qemu.unknown(true) : qemu();
    Found found = config == null ? asked() : read(config);
    List<Vmm.Piece> pieces =
        ssi
            ? vmm.frontEndPieces(List.of(found.device), qemu, memory)
            : vmm.pieces(found.device, qemu, memory);
    operator.print(operator.json() ? Json.line(json(pieces, qemu)) : vmm.text(pieces));
    if (ssi && !found.view) {
      say(
          "'view' is off for guest %s, so 'braid status' in it will not list the cluster's NICs."
                  .formatted(guest)
              + " Set 'view: on' in the node's configuration, or run 'braid guests set %s view=on'."
                  .formatted(guest));
    }
  }

  /// A guest's device, and whether the guest may list its bond's NICs.
  private record Found(GuestDevice device, boolean view) {}

  private void say(String sentence) {
    operator.err().println("braid: " + sentence);
  }

  private Found asked() {
    JsonNode guests = operator.ask("status", Json.object()).path("guests");
    for (JsonNode each : guests) {
      NodeView.Guest known = Json.read(NodeView.Guest.class, each);
      if (known.name().equals(guest)) {
        return new Found(
            vhost(known.tap(), GuestDevice.of(known)), each.path("view").booleanValue(false));
      }
    }
    throw unknown(guests.findValuesAsString("name"));
  }

  private Found read(Path file) {
    NodeConfig node = NodeYaml.read(file);
    return node.guests().stream()
        .filter(each -> each.name().equals(guest))
        .findFirst()
        .map(each -> new Found(vhost(each.tap(), GuestDevice.of(each, node.node())), each.view()))
        .orElseThrow(() -> unknown(node.guests().stream().map(each -> each.name()).toList()));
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

  private Qemu qemu() {
    boolean kvm = !noKvm && Qemu.kvmHere();
    Qemu found = Qemu.ask(program == null ? Qemu.PROGRAM : program, kvm);
    if (!found.known()) {
      if (program != null) {
        throw new RefusedException(
            INVALID,
            "--qemu " + program + " is no QEMU that can be run",
            "Give the path of qemu-system-x86_64, or leave it out.");
      }
      operator
          .err()
          .println(
              "braid: no "
                  + Qemu.PROGRAM
                  + " on the PATH: these options are for any version of it. --qemu names yours.");
    }
    return found;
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
