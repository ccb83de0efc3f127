package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Fd;
import braid.kernel.MemFd;
import braid.kernel.sys.Linux;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which descriptors a thread with a table of its own keeps open.
class PrivateFdTableTest {
  private static final int O_RDONLY = 0;
  private static final int F_DUPFD = 0;

  @TempDir private Path folder;

  @Test
  void itKeepsClassFilesButNoGuestsMemory() throws IOException {
    try (Fd jar = jar();
        MemFd memory = MemFd.createUnsealed("guest", 4096)) {
      assertThat(openInThread()).contains(jar.number()).doesNotContain(memory.fd().number());
    }
  }

  @Test
  void ofHighNumbersItKeepsOnlyThoseThatAreNamed() throws IOException {
    try (Fd jar = jar();
        Fd a = high(jar);
        Fd b = high(jar);
        Fd c = high(jar);
        Fd d = high(jar)) {
      assertThat(openInThread(c.number(), jar.number(), b.number()))
          .contains(jar.number(), b.number(), c.number())
          .doesNotContain(a.number(), d.number());
    }
  }

  private Fd jar() throws IOException {
    return Fd.open(Files.createFile(folder.resolve("a.jar")).toString(), O_RDONLY);
  }

  private static Fd high(Fd file) {
    return new Fd(Linux.fcntl(file, F_DUPFD, 2000));
  }

  private static List<Integer> openInThread(int... kept) {
    File table = new File("/proc/thread-self/fd");
    CompletableFuture<List<Integer>> open = new CompletableFuture<>();
    // The listing's own descriptor is closed again when it is looked for.
    Runnable list =
        () ->
            open.complete(
                Stream.of(table.list())
                    .filter(name -> new File(table, name).exists())
                    .map(Integer::valueOf)
                    .toList());
    assertThat(PrivateFdTable.start("private", list, kept)).isTrue();
    return open.join();
  }
}
