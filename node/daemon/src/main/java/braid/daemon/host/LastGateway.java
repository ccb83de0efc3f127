package braid.daemon.host;

import braid.port.file.FileReplacement;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/// The default gateway that last answered the interface of a `packet: auto` NIC. It is saved beside
/// the [UplinkChoice], because a node that starts with a dead port has no other sign of its LAN.
///
/// @param address IPv4, with its first byte in the highest bits
/// @param mac     in the low 48 bits
public record LastGateway(int address, long mac) {
  private static final int BYTES_MAX = 64;

  /// No NIC has a colon in its name.
  static Path file(Path choice) {
    return Path.of(choice + ":gateway");
  }

  /// Empty if the file is missing or damaged.
  static Optional<LastGateway> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.US_ASCII);
      return Optional.of(text.strip())
          .filter(line -> line.matches("[0-9a-f]{8} [0-9a-f]{12}"))
          .map(line -> line.split(" ", -1))
          .map(words ->
              new LastGateway(
                  HexFormat.fromHexDigits(words[0]), HexFormat.fromHexDigitsToLong(words[1])));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  void write(Path file) throws IOException {
    new FileReplacement(file, Path.of(file + ":new"))
        .replace("%08x %012x\n".formatted(address, mac).getBytes(StandardCharsets.US_ASCII));
  }
}
