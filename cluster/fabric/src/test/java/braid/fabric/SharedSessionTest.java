package braid.fabric;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/// The same session through memory that both nodes map.
class SharedSessionTest extends FabricSessionTest {
  @TempDir Path folder;

  @Override
  Lab lab() {
    return new Lab().through(folder.resolve("shm"));
  }
}
