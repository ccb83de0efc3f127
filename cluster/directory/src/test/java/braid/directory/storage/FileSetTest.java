package braid.directory.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The files that a power cut can leave after each step of a replacement.
class FileSetTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"0,0,old", "1,0,old", "2,0,old", "3,0,old", "3,1,new", "3,2,new", "3,3,new"})
  void allFilesAreOldOrAllAreNew(int written, int renamed, String expected) throws IOException {
    for (int n = 0; n < NAMES.size(); n++) {
      Files.writeString(folder.resolve(NAMES.get(n)), n < renamed ? "new" : "old");
      if (n >= renamed && n < written) {
        Files.writeString(folder.resolve(NAMES.get(n) + ".next"), "new");
      }
    }

    new FileSet(folder, NAMES).recover();

    assertThat(folder.toFile().list()).hasSameElementsAs(NAMES);
    NAMES.forEach(name -> assertThat(folder.resolve(name)).hasContent(expected));
  }
}
