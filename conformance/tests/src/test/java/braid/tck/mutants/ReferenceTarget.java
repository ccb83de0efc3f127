package braid.tck.mutants;

import braid.tck.device.ReferenceDevice;
import java.nio.file.Path;
import java.util.function.BiFunction;

/// Two reference devices on one cable.
public final class ReferenceTarget implements BiFunction<Path, Path, AutoCloseable> {
  private static final long MAC = 0x0200_0000_0101L;

  @Override
  public AutoCloseable apply(Path near, Path far) {
    return ReferenceDevice.pair(near, far, MAC);
  }
}
