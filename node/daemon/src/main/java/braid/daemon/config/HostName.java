package braid.daemon.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The default name of a node: that of its host.
public final class HostName {
  private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");

  private HostName() {}

  /// The host's name.
  ///
  /// @param field for the message when the host has no usable name
  public static String get(Field field) {
    try {
      return field.name(Files.readString(KERNEL).strip());
    } catch (IOException | ConfigException e) {
      throw new ConfigException(
          field.where(),
          "the host's name cannot name the node (" + e.getMessage() + ")",
          "Give node");
    }
  }
}
