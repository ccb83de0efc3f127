package braid.daemon.host;

import braid.daemon.config.ConfigException;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What `packet: auto` has chosen for a NIC. It is saved as two lines, in a file beside the node's
/// saved changes.
///
/// @param device the interface that the NIC uses, or the bridge that it joins
/// @param port   the port of that bridge or kernel bond to the LAN; otherwise `device` itself
record UplinkChoice(InterfaceIdentity device, InterfaceIdentity port) {
  private static final int BYTES_MAX = 256;

  static Path file(NodeConfig config, NicSpec nic) {
    return Path.of(config.stateFile() + ".auto", nic.name());
  }

  /// Empty when there is no such file.
  ///
  /// @throws ConfigException when it cannot be read: a new choice might be another network
  static Optional<UplinkChoice> read(Path file) {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      List<InterfaceIdentity> lines =
          new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8)
              .lines()
              .flatMap(line -> InterfaceIdentity.parse(line).stream())
              .toList();
      if (lines.size() != 2) {
        throw unreadable(file, "it is damaged");
      }
      return Optional.of(new UplinkChoice(lines.getFirst(), lines.getLast()));
    } catch (IOException e) {
      throw unreadable(file, Failures.words(e));
    }
  }

  private static ConfigException unreadable(Path file, String why) {
    return new ConfigException(
        file.toString(),
        "the interface that 'packet: auto' has chosen cannot be read: " + why,
        "Name the interface in place of 'auto', or remove the file to have it chosen again");
  }

  void write(Path file) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    // No NIC has a colon in its name.
    new FileReplacement(file, Path.of(file + ":new"))
        .replace((device.line() + "\n" + port.line() + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
