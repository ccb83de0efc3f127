package braid.daemon.vmm;

import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The virtual machine monitors that we know what to tell.
public enum Vmm {
  /// XML for a domain of libvirt's QEMU driver.
  LIBVIRT,
  /// Arguments of QEMU.
  QEMU,
  /// Arguments of cloud-hypervisor, from its documentation.
  CLOUD_HYPERVISOR;

  /// Of the guest, when nothing else is said.
  public static final String MEMORY = "1G";

  private static final String DOMAIN = "<domain>";
  static final String DEVICES = "<devices>";

  /// A guest has it without being told.
  private static final int USUAL_MTU = 1500;

  private static final String FIXED_OFFLOADS =
      "      <qemu:property name='ctrl_guest_offloads' type='bool' value='false'/>\n";

  private static final String FIXED_MEMORY =
      "The guest has fixed-memory, so its machine must have no balloon and no virtio-mem.";

  /// A text to paste as a whole.
  ///
  /// @param place where it belongs: an element of libvirt's XML, otherwise the program's name
  /// @param note  what to know about it, one line for each entry
  /// @param text  lines, each with its end
  public record Piece(String place, List<String> note, String text) {
    /// Copies the list.
    public Piece {
      note = List.copyOf(note);
    }
  }

  /// What to paste, in this order.
  ///
  /// @param device to connect
  /// @param qemu   that will run the guest; only what its version and KVM need is in the text
  /// @param memory size of the guest's memory, as `1G`; ignored by libvirt, whose domain has it
  public List<Piece> pieces(GuestDevice device, Qemu qemu, String memory) {
    return switch (this) {
      case LIBVIRT -> libvirt(device, qemu);
      case QEMU -> List.of(qemu(device, qemu, memory));
      case CLOUD_HYPERVISOR -> List.of(cloudHypervisor(device, memory));
    };
  }

  /// The pieces with their places and notes as comments.
  public String text(GuestDevice device, Qemu qemu, String memory) {
    return text(pieces(device, qemu, memory));
  }

  /// These pieces with their places and notes as comments.
  public String text(List<Piece> pieces) {
    return pieces.stream().map(this::commented).collect(Collectors.joining());
  }

  /// What to paste for a machine that runs Braid's front-end: the devices behind an IOMMU, and room
  /// to hot-plug more. The kernel's NIC of a transparent guest bypasses the IOMMU.
  ///
  /// @param devices of one guest; at least one
  /// @throws UnsupportedOperationException for [#CLOUD_HYPERVISOR], which has no Intel IOMMU
  public List<Piece> frontEndPieces(List<GuestDevice> devices, Qemu qemu, String memory) {
    return switch (this) {
      case LIBVIRT -> FrontEndMachine.libvirt(devices, qemu);
      case QEMU -> List.of(FrontEndMachine.qemu(devices, qemu, memory));
      case CLOUD_HYPERVISOR -> throw new UnsupportedOperationException(toString());
    };
  }

  /// What adds one device to a running machine that was made of [#frontEndPieces].
  ///
  /// @param index of the device among the guest's, counted from 0
  /// @throws UnsupportedOperationException for [#CLOUD_HYPERVISOR]
  public Piece hotPlugPiece(GuestDevice device, int index, Qemu qemu) {
    return switch (this) {
      case LIBVIRT ->
          new Piece(
              DEVICES,
              List.of("Save this in a file, and give that to 'virsh attach-device'."),
              element(device, true));
      case QEMU -> FrontEndMachine.monitor(device, index, qemu);
      case CLOUD_HYPERVISOR -> throw new UnsupportedOperationException(toString());
    };
  }

  /// What `braid node` prints when it is ready: for each guest, arguments for the QEMU of this
  /// host, which is run to learn its version.
  public static String ofNode(NodeConfig config) {
    if (config.guests().stream().noneMatch(GuestSpec::vhost)) {
      return "";
    }
    Qemu qemu = Qemu.ask(Qemu.PROGRAM, Qemu.kvmHere());
    return config.guests().stream()
            .filter(GuestSpec::vhost)
            .map(guest -> QEMU.text(GuestDevice.of(guest, config.node()), qemu, MEMORY))
            .collect(Collectors.joining())
        + "# For libvirt, or for another QEMU: braid guest-config GUEST\n";
  }

  private String commented(Piece piece) {
    if (this == LIBVIRT) {
      // XML 1.0, section 2.5, forbids two hyphens in a row in a comment.
      String note = String.join(" ", piece.note).replaceAll("-(?=-)", "- ");
      return "<!-- In " + piece.place + ": " + note + " -->\n" + piece.text;
    }
    return piece.note.stream().map(line -> "# " + line + "\n").collect(Collectors.joining())
        + piece.text;
  }

  private static List<Piece> libvirt(GuestDevice device, Qemu qemu) {
    List<Piece> pieces = new ArrayList<>(List.of(sharedMemory()));
    pieces.addAll(interfaces(List.of(device), qemu, false));
    return pieces;
  }

  static Piece sharedMemory() {
    return new Piece(
        DOMAIN,
        List.of("The node reads and writes the guest's memory."),
        """
        <memoryBacking>
          <source type='memfd'/>
          <access mode='shared'/>
        </memoryBacking>
        """);
  }

  /// The elements of one guest's devices, and the properties for which libvirt has no element.
  ///
  /// @param translated the devices are behind an IOMMU
  static List<Piece> interfaces(List<GuestDevice> devices, Qemu qemu, boolean translated) {
    List<Piece> pieces = new ArrayList<>();
    List<String> note = new ArrayList<>();
    note.add(devices.size() == 1 ? "The network interface." : "The network interfaces.");
    if (qemu.noMsiXWithoutKvm()) {
      note.add("A domain of type 'qemu' needs more: ask for it with the option no-kvm.");
    }
    pieces.add(
        new Piece(
            DEVICES,
            note,
            each(
                devices,
                device ->
                    element(device, translated && FrontEndMachine.translated(device, devices)))));
    if (devices.getFirst().fixedMemory()) {
      pieces.add(
          new Piece(
              DEVICES,
              List.of("In place of its memballoon.", FIXED_MEMORY),
              "<memballoon model='none'/>\n"));
    }
    note.clear();
    // QEMU would confirm a guest's change of offloads without telling the node.
    note.add("The guest cannot change its receive offloads. A domain has only one such element.");
    StringBuilder properties = new StringBuilder();
    if (qemu.noMsiX()) {
      note.add("Without KVM, QEMU 7.2 crashes unless the device has no MSI-X vectors.");
      properties.append(property("vectors", 0));
    }
    if (devices.getFirst().mtu() != USUAL_MTU) {
      note.add("The MTU, which libvirt 9 cannot set by its own element here.");
      properties.append(property("host_mtu", devices.getFirst().mtu()));
    }
    pieces.add(overrides(devices, note, properties + FIXED_OFFLOADS));
    return pieces;
  }

  private static Piece overrides(List<GuestDevice> devices, List<String> note, String properties) {
    return new Piece(
        DOMAIN,
        note,
        "<qemu:override xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>\n"
            + each(devices, device -> override(device, properties))
            + "</qemu:override>\n");
  }

  private static String each(List<GuestDevice> devices, Function<GuestDevice, String> text) {
    return devices.stream().map(text).collect(Collectors.joining());
  }

  private static String override(GuestDevice device, String properties) {
    return """
      <qemu:device alias='%s'>
        <qemu:frontend>
    %s    </qemu:frontend>
      </qemu:device>
    """
        .formatted(alias(device), properties);
  }

  private static String property(String name, int value) {
    return "      <qemu:property name='%s' type='unsigned' value='%d'/>\n".formatted(name, value);
  }

  private static String alias(GuestDevice device) {
    return "ua-" + device.name().replace('.', '_').replace(":", "-nic");
  }

  private static String element(GuestDevice device, boolean translated) {
    String source =
        device.vmmListens()
            ? "mode='server'/>"
            : "mode='client'>\n    <reconnect enabled='yes' timeout='1'/>\n  </source>";
    String driver =
        (device.queues() == 1 ? "" : " queues='" + device.queues() + "'")
            + (translated ? " iommu='on' ats='on'" : "");
    return """
    <interface type='vhostuser'>
      <mac address='%s'/>
      <source type='unix' path='%s' %s
      <model type='virtio'/>
    %s  <alias name='%s'/>
    </interface>
    """
        .formatted(
            device.mac(),
            escaped(device.socket()),
            source,
            driver.isEmpty() ? "" : "  <driver" + driver + "/>\n",
            alias(device));
  }

  private static Piece qemu(GuestDevice device, Qemu qemu, String memory) {
    List<String> note = new ArrayList<>();
    note.add("Guest " + device.name() + ": arguments for QEMU.");
    if (!device.vmmListens()) {
      note.add(
          "With status=off at the virtio-net-pci a Linux guest goes on sooner after a restart of");
      note.add("the node, but never sees that its network is down.");
    }
    note.addAll(versionNotes(device, qemu));
    List<String> lines = new ArrayList<>(List.of(memory(memory, "")));
    lines.addAll(arguments(device, qemu, ""));
    return new Piece(Qemu.PROGRAM, note, continued(lines));
  }

  static List<String> versionNotes(GuestDevice device, Qemu qemu) {
    List<String> note = new ArrayList<>();
    if (device.fixedMemory()) {
      note.add(FIXED_MEMORY);
    }
    if (!device.vmmListens() && !qemu.known()) {
      note.add("QEMU before 9.2 needs reconnect=1 in place of the option in milliseconds.");
    }
    if (qemu.noMsiXWithoutKvm()) {
      note.add("Without -accel kvm add vectors=0 to the virtio-net-pci, or QEMU 7.2 crashes.");
    }
    return note;
  }

  /// The lines as one command of a shell.
  static String continued(List<String> lines) {
    return String.join(" \\\n", lines) + "\n";
  }

  /// QEMU's arguments for shared memory.
  ///
  /// @param machine further options of `-machine`, each followed by a comma
  static String memory(String size, String machine) {
    return "-object memory-backend-memfd,id=mem,size=%1$s,share=on -machine %2$smemory-backend=mem -m %1$s"
        .formatted(size, machine);
  }

  /// QEMU's arguments for a device, in lines.
  ///
  /// @param more further options of `-device`, each preceded by a comma
  static List<String> arguments(GuestDevice device, Qemu qemu, String more) {
    return List.of(
        "-chardev " + word(chardev(device, qemu)),
        "-netdev " + netdev(device),
        "-device " + nic(device, qemu) + more);
  }

  static String id(GuestDevice device) {
    return "braid-" + device.name().replace(":", "-nic");
  }

  static String chardev(GuestDevice device, Qemu qemu) {
    return "socket,id=%s,path=%s,%s"
        .formatted(
            id(device),
            shown(device.socket()).replace(",", ",,"),
            device.vmmListens() ? "server=on" : qemu.reconnect());
  }

  static String netdev(GuestDevice device) {
    return "vhost-user,id=%1$s,chardev=%1$s,queues=%2$d".formatted(id(device), device.queues());
  }

  static String nic(GuestDevice device, Qemu qemu) {
    String vectors =
        qemu.noMsiX()
            ? ",vectors=0"
            // One for each queue, the control queue and changes of the configuration.
            : device.queues() == 1 ? "" : ",vectors=" + (2 * device.queues() + 2);
    // ctrl_guest_offloads: QEMU would confirm a guest's change of offloads without telling the
    // node.
    return "virtio-net-pci,netdev=%s,ctrl_guest_offloads=off,mac=%s%s%s"
        .formatted(
            id(device),
            device.mac(),
            device.mtu() == USUAL_MTU ? "" : ",host_mtu=" + device.mtu(),
            (device.queues() == 1 ? "" : ",mq=on") + vectors);
  }

  private static Piece cloudHypervisor(GuestDevice device, String memory) {
    return new Piece(
        CLOUD_HYPERVISOR.toString(),
        List.of(
            "Guest " + device.name() + ": arguments for cloud-hypervisor.",
            "They follow its documentation; we have not run it with Braid."),
        """
        --memory size=%s,shared=on \\
        --net %s
        """
            .formatted(
                memory,
                // It counts queues, not pairs.
                word(
                    "vhost_user=true,socket=%s,mac=%s,num_queues=%d,vhost_mode=%s"
                        .formatted(
                            device.socket(),
                            device.mac(),
                            2 * device.queues(),
                            device.vmmListens() ? "server" : "client"))));
  }

  /// A word for a shell: in quotes if it needs them.
  private static String word(String text) {
    String shown = shown(text);
    return shown.matches("[\\w/:=,.@%+-]*") ? shown : "'" + shown.replace("'", "'\\''") + "'";
  }

  private static String escaped(String text) {
    return shown(text)
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("'", "&apos;")
        .replace("\"", "&quot;");
  }

  /// Control characters could drive the terminal, and XML has none.
  private static String shown(String text) {
    return text.replaceAll("\\p{Cntrl}", "\ufffd");
  }

  /// As options and the control protocol write it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
