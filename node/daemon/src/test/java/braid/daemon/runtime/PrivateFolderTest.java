package braid.daemon.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFolderTest {
  @TempDir private Path temporary;

  @Test
  void itGoesWithTheRehearsalAndWhatIsInIt() throws IOException {
    try (PrivateFolder folder = PrivateFolder.in(temporary)) {
      Files.createFile(folder.socket());
    }
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void whatAKilledProcessLeftGoesWithTheNextStart() throws IOException {
    Path left = Files.createDirectory(temporary.resolve("braid-rehearsal-17"));
    Files.createFile(left.resolve("lock"));
    Files.createFile(left.resolve("s"));
    try (PrivateFolder folder = PrivateFolder.in(temporary)) {
      assertThat(left).doesNotExist();
      assertThat(folder.socket().getParent()).exists();
    }
  }

  @Test
  void startsAtTheSameTimeLeaveEachOtherTheirs() throws Exception {
    Callable<Boolean> start =
        () -> {
          try (PrivateFolder folder = PrivateFolder.in(temporary)) {
            return Files.isDirectory(folder.path());
          }
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (Future<Boolean> kept : threads.invokeAll(Collections.nCopies(1000, start))) {
        assertThat(kept.get()).isTrue();
      }
    }
  }

  @Test
  void thatOfALivingProcessAndWhatIsNotOursStay() throws IOException {
    Path strange = Files.createDirectory(temporary.resolve("braid-rehearsal-of-mine"));
    try (PrivateFolder living = PrivateFolder.in(temporary);
        PrivateFolder folder = PrivateFolder.in(temporary)) {
      assertThat(folder.path()).isNotEqualTo(living.path());
      assertThat(living.path()).exists();
    }
    assertThat(strange).exists();
  }
}
