package braid.bench;

import braid.vm.Testbed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The programs whose sources are resources of this package.
final class CProgram {
  private CProgram() {}

  /// `udp-tunnel.c`: UDP packets by sendmmsg and recvmmsg, as fast as a processor can.
  static Path udpTunnel(Path directory) throws IOException {
    return compile(directory, "udp-tunnel", "-std=c11 -O2");
  }

  /// `generator.c`: see [Generator].
  static Path generator(Path directory) throws IOException {
    String dpdk = Testbed.run(List.of("pkg-config", "--cflags", "--libs", "libdpdk"));
    return compile(directory, "generator", "-O3 -D_GNU_SOURCE " + dpdk);
  }

  private static Path compile(Path directory, String name, String options) throws IOException {
    Path source = directory.resolve(name + ".c");
    try (InputStream in = CProgram.class.getResourceAsStream(name + ".c")) {
      if (in == null) {
        throw new IllegalStateException(name + ".c is missing from the class path");
      }
      Files.copy(in, source);
    }
    Path program = directory.resolve(name);
    List<String> line =
        new ArrayList<>(List.of("gcc", "-o", program.toString(), source.toString()));
    line.addAll(List.of(options.strip().split("\\s+", -1)));
    Testbed.run(line);
    return program;
  }
}
