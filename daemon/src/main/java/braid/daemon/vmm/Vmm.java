package braid.daemon.vmm;

import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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

  /// A guest has it without being told.
  private static final int USUAL_MTU = 1500;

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
    return pieces(device, qemu, memory).stream().map(this::commented).collect(Collectors.joining());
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
      return "<!-- In " + piece.place + ": " + String.join(" ", piece.note) + " -->\n" + piece.text;
    }
    return piece.note.stream().map(line -> "# " + line + "\n").collect(Collectors.joining())
        + piece.text;
  }

  private static List<Piece> libvirt(GuestDevice device, Qemu qemu) {
    String alias = "ua-" + device.name().replace('.', '_');
    List<Piece> pieces = new ArrayList<>();
    pieces.add(
        new Piece(
            DOMAIN,
            List.of("The node reads and writes the guest's memory."),
            """
            <memoryBacking>
              <source type='memfd'/>
              <access mode='shared'/>
            </memoryBacking>
            """));
    List<String> note = new ArrayList<>(List.of("The network interface."));
    if (qemu.noMsiXWithoutKvm()) {
      note.add("A domain of type 'qemu' needs more: ask for it with the option no-kvm.");
    }
    pieces.add(new Piece("<devices>", note, element(device, alias)));
    note.clear();
    StringBuilder properties = new StringBuilder();
    if (qemu.noMsiX()) {
      note.add("Without KVM, QEMU 7.2 crashes unless the device has no MSI-X vectors.");
      properties.append(property("vectors", 0));
    }
    if (device.mtu() != USUAL_MTU) {
      note.add("The MTU, which libvirt 9 cannot set by its own element here.");
      properties.append(property("host_mtu", device.mtu()));
    }
    if (!note.isEmpty()) {
      pieces.add(
          new Piece(
              DOMAIN,
              note,
              """
              <qemu:override xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
                <qemu:device alias='%s'>
                  <qemu:frontend>
              %s    </qemu:frontend>
                </qemu:device>
              </qemu:override>
              """
                  .formatted(alias, properties)));
    }
    return pieces;
  }

  private static String property(String name, int value) {
    return "      <qemu:property name='%s' type='unsigned' value='%d'/>\n".formatted(name, value);
  }

  private static String element(GuestDevice device, String alias) {
    String source =
        device.vmmListens()
            ? "mode='server'/>"
            : "mode='client'>\n    <reconnect enabled='yes' timeout='1'/>\n  </source>";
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
            device.queues() == 1 ? "" : "  <driver queues='" + device.queues() + "'/>\n",
            alias);
  }

  private static Piece qemu(GuestDevice device, Qemu qemu, String memory) {
    List<String> note = new ArrayList<>();
    note.add("Guest " + device.name() + ": arguments for QEMU.");
    if (!device.vmmListens()) {
      note.add(
          "With status=off at the virtio-net-pci a Linux guest goes on sooner after a restart of");
      note.add("the node, but never sees that its network is down.");
      if (!qemu.known()) {
        note.add("QEMU before 9.2 needs reconnect=1 in place of the option in milliseconds.");
      }
    }
    if (qemu.noMsiXWithoutKvm()) {
      note.add("Without -accel kvm add vectors=0 to the virtio-net-pci, or QEMU 7.2 crashes.");
    }
    String id = "braid-" + device.name();
    String socket = device.socket().replace(",", ",,");
    String vectors =
        qemu.noMsiX()
            ? ",vectors=0"
            // One for each queue, the control queue and changes of the configuration.
            : device.queues() == 1 ? "" : ",vectors=" + (2 * device.queues() + 2);
    // ctrl_guest_offloads: QEMU would confirm a guest's change of offloads without telling the
    // node.
    return new Piece(
        Qemu.PROGRAM,
        note,
        """
        -object memory-backend-memfd,id=mem,size=%1$s,share=on -machine memory-backend=mem -m %1$s \\
        -chardev %2$s \\
        -netdev vhost-user,id=%3$s,chardev=%3$s,queues=%4$d \\
        -device virtio-net-pci,netdev=%3$s,ctrl_guest_offloads=off,mac=%5$s%6$s%7$s
        """
            .formatted(
                memory,
                word(
                    "socket,id=%s,path=%s,%s"
                        .formatted(
                            id, socket, device.vmmListens() ? "server=on" : qemu.reconnect())),
                id,
                device.queues(),
                device.mac(),
                device.mtu() == USUAL_MTU ? "" : ",host_mtu=" + device.mtu(),
                (device.queues() == 1 ? "" : ",mq=on") + vectors));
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
