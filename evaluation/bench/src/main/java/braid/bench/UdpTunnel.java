package braid.bench;

import braid.vm.Testbed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The program `udp-tunnel.c`: UDP packets by sendmmsg and recvmmsg, as fast as a processor can.
final class UdpTunnel {
  private UdpTunnel() {}

  /// Compiles it.
  ///
  /// @param directory for source and program
  /// @return the program
  static Path compile(Path directory) throws IOException {
    Path source = directory.resolve("udp-tunnel.c");
    try (InputStream in = UdpTunnel.class.getResourceAsStream("udp-tunnel.c")) {
      if (in == null) {
        throw new IllegalStateException("udp-tunnel.c is missing from the class path");
      }
      Files.copy(in, source);
    }
    Path program = directory.resolve("udp-tunnel");
    Testbed.run(List.of("gcc", "-std=c11", "-O2", "-o", program.toString(), source.toString()));
    return program;
  }
}
