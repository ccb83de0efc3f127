package braid.port.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A file has its old content or its new one, and no temporary file stays.
class FileReplacementTest {
  private static final byte[] NEW = "new".getBytes(UTF_8);
  private FileReplacement replacement;

  @BeforeEach
  void writeOldFile(@TempDir Path folder) throws IOException {
    replacement = new FileReplacement(Files.writeString(folder.resolve("state"), "old"));
  }

  private void assertOnlyFileHas(String content) {
    assertThat(replacement.file()).hasContent(content);
    assertThat(replacement.file().getParent().toFile().list()).containsExactly("state");
  }

  @Test
  void aLongerTemporaryFileOfACrashIsOverwritten() throws IOException {
    Files.writeString(replacement.temporary(), "left by a crash");
    replacement.replace(NEW);
    assertOnlyFileHas("new");
  }

  @Test
  void nothingChangesWithoutACommit() throws IOException {
    replacement.write(NEW);
    replacement.close();
    assertOnlyFileHas("old");
  }

  @Test
  void aFullDiskKeepsTheOldContent() throws IOException {
    Files.createSymbolicLink(replacement.temporary(), Path.of("/dev/full"));
    assertThatIOException().isThrownBy(() -> replacement.replace(NEW));
    assertOnlyFileHas("old");
  }
}
