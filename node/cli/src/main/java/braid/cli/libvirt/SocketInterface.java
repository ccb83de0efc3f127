package braid.cli.libvirt;

import java.util.List;

/// A vhostuser interface of a domain whose socket is in the node's folder.
///
/// @param mode `client` if QEMU connects to the socket, and `server` if it listens there
/// @param mtu  bytes; what the machine is told, or 0 if it is told none
record SocketInterface(String socket, String mode, String mac, int queues, int mtu) {
  static List<SocketInterface> allOf(XmlElement domain) {
    return domain
        .all("devices/interface[@type='vhostuser'][starts-with(source/@path, '/run/braid/')]")
        .stream()
        .map(nic ->
            new SocketInterface(
                nic.text("source/@path"),
                nic.text("source/@mode"),
                nic.text("mac/@address"),
                number(nic.text("driver/@queues"), 1),
                number(toldMtu(domain, nic.text("alias/@name")), 0)))
        .toList();
  }

  private static String toldMtu(XmlElement domain, String alias) {
    return domain.all(XmlElement.step("qemu:override") + "/*").stream()
        .filter(device -> device.get("alias").equals(alias))
        .map(device -> device.text("*/*[@name='host_mtu']/@value"))
        .findFirst()
        .orElse("");
  }

  private static int number(String text, int otherwise) {
    return text.matches("\\d{1,9}") ? Integer.parseInt(text) : otherwise;
  }

  /// Whether QEMU waits for the node at this socket.
  boolean connects() {
    return mode.equals("client");
  }

  /// Whether it is a further device of a per-NIC or transparent guest.
  boolean added() {
    return socket.contains("@");
  }
}
