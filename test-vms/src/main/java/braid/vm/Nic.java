package braid.vm;

import java.nio.file.Path;
import java.util.List;

/// A NIC of a QEMU guest, named after its back-end.
public sealed interface Nic {
  /// The guest's MAC address, as 02:00:00:00:00:01.
  String mac();

  /// A vhost-user back-end that listens on a socket; QEMU connects, waits for it at its start with
  /// the guest frozen, and connects again after it went away.
  ///
  /// @param socket where the back-end listens
  /// @param mac of the guest
  /// @param queues pairs of queues
  record VhostUser(Path socket, String mac, int queues) implements Nic {
    /// With one pair of queues.
    public VhostUser(Path socket, String mac) {
      this(socket, mac, 1);
    }
  }

  /// A TAP interface that exists where QEMU runs; the back-end is QEMU itself.
  ///
  /// @param interfaceName of the TAP
  /// @param mac of the guest
  record Tap(String interfaceName, String mac) implements Nic {}

  /// An Intel 82574L instead of a virtio NIC, on a TAP as [Tap].
  ///
  /// @param interfaceName of the TAP
  /// @param mac of the guest
  record Intel(String interfaceName, String mac) implements Nic {}

  /// QEMU's own network stack: needs nothing on the host. The guest may be 10.0.2.15/24.
  ///
  /// @param mac of the guest
  record User(String mac) implements Nic {}

  /// QEMU's arguments for the back-end.
  ///
  /// @param id of the netdev, unique in the machine
  /// @param reconnect how the version spells the pause between two tries to connect
  private List<String> backend(String id, String reconnect) {
    return switch (this) {
      case VhostUser(Path socket, String _, int queues) ->
          List.of(
              "-chardev",
              "socket,id=" + id + "-socket,path=" + socket + "," + reconnect,
              "-netdev",
              "vhost-user,id=%1$s,chardev=%1$s-socket,queues=%2$d".formatted(id, queues));
      case Tap(String name, String _) -> tap(id, name);
      case Intel(String name, String _) -> tap(id, name);
      case User _ -> List.of("-netdev", "user,id=" + id);
    };
  }

  private static List<String> tap(String id, String name) {
    return List.of("-netdev", "tap,id=" + id + ",ifname=" + name + ",script=,downscript=");
  }

  /// All arguments of QEMU for this NIC: the device is named `idN`, the back-end `netN`.
  ///
  /// @param number position in the machine, from 0
  /// @param reconnect how the version spells the pause between two tries to connect
  /// @param properties more properties of the device, each with a leading comma
  /// @return arguments
  default List<String> arguments(int number, String reconnect, String properties) {
    // A vector for each queue, the control queue and changes of the configuration.
    String several =
        this instanceof VhostUser user && user.queues > 1
            ? ",mq=on,vectors=" + (2 * user.queues + 2)
            : "";
    List<String> arguments = new java.util.ArrayList<>(backend("net" + number, reconnect));
    arguments.add("-device");
    if (this instanceof Intel) {
      arguments.add("e1000e,id=nic%1$d,netdev=net%1$d,mac=%2$s,romfile=".formatted(number, mac()));
      return arguments;
    }
    arguments.add(
        "virtio-net-pci,id=nic%d,netdev=net%d,mac=%s,disable-legacy=on,romfile=%s%s"
            .formatted(number, number, mac(), properties, several));
    return arguments;
  }
}
