package braid.cli.conformance;

import braid.tck.device.ReferenceDevice;
import java.nio.file.Path;

/// The reference device as a program for `--start`.
final class EchoBackEnd {
  private EchoBackEnd() {}

  static void main(String[] args) {
    ReferenceDevice.echo(Path.of(args[0]), 0x0200_0000_0000L);
  }
}
