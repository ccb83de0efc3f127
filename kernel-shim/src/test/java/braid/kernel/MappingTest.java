package braid.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MappingTest {
  @Test
  void memoryForHugePagesStartsOnTheirBorderAndIsZero() {
    try (Mapping mapping = Mapping.transparentHuge(4 << 20)) {
      assertThat(mapping.address() % (2 << 20)).isZero();
      assertThat(mapping.segment().byteSize()).isEqualTo(4 << 20);
      assertThat(mapping.segment().get(ValueLayout.JAVA_LONG, (4 << 20) - 8)).isZero();
      mapping.segment().fill((byte) 1);
    }
  }

  @Test
  void noMappingGoesIntoACoreDump() throws IOException {
    try (MemFd file = MemFd.create("guest", 8192);
        Mapping shared = Mapping.shared(file.fd(), 0, 8192);
        Mapping window = Mapping.window(8192);
        Mapping frames = Mapping.anonymous(8192)) {
      window.show(4096, file.fd(), 0, 4096);
      assertThat(flags(shared.address())).contains("dd");
      assertThat(flags(window.address() + 4096)).contains("dd");
      assertThat(flags(frames.address())).contains("dd");
      shared.replaceByZeros();
      assertThat(flags(shared.address())).contains("dd");
    }
  }

  /// The kernel's flags of the mapping with that address.
  private static List<String> flags(long address) throws IOException {
    boolean inside = false;
    for (String line : Files.readAllLines(Path.of("/proc/self/smaps"))) {
      String[] range = line.split("[- ]", 3);
      if (line.matches("[0-9a-f]+-.*")) {
        inside =
            address >= Long.parseUnsignedLong(range[0], 16)
                && address < Long.parseUnsignedLong(range[1], 16);
      } else if (inside && line.startsWith("VmFlags:")) {
        return List.of(line.split(" ", -1));
      }
    }
    throw new AssertionError("not mapped");
  }
}
