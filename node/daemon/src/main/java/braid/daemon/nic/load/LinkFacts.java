package braid.daemon.nic.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/// Reads an interface's byte counters and its kind from sysfs. It may block, so the worker must not
/// call it.
///
/// @param interfaces the folder that has a folder for each interface
record LinkFacts(Path interfaces) {
  static final LinkFacts SYSTEM = new LinkFacts(Path.of("/sys/class/net"));

  /// A counter that cannot be read.
  static final long UNKNOWN = -1;

  /// The drivers of paravirtual NICs, whose speed says nothing about the link behind them.
  private static final Set<String> VIRTUAL =
      Set.of("virtio_net", "vmxnet3", "hv_netvsc", "vif", "ena", "gve");

  /// Returns a counter such as `rx_bytes`, or [#UNKNOWN].
  long counter(String link, String name) {
    try {
      Path file = interfaces.resolve(link).resolve("statistics").resolve(name);
      return Long.parseLong(Files.readString(file).strip());
    } catch (IOException | NumberFormatException _) {
      return UNKNOWN;
    }
  }

  /// Whether an interface is a physical NIC, so that its speed can be trusted.
  boolean physical(String link) {
    try {
      Path driver = Files.readSymbolicLink(interfaces.resolve(link).resolve("device/driver"));
      return !VIRTUAL.contains(String.valueOf(driver.getFileName()));
    } catch (IOException _) {
      return false;
    }
  }
}
