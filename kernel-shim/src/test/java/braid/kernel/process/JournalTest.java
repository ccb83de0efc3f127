package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Fd;
import braid.kernel.socket.LinuxSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
  @Test
  void anEntryHasFieldsAndIsRefusedWhereNobodyListens(@TempDir Path folder) {
    String path = folder.resolve("socket").toString();
    Journal journal = Journal.at(path);
    assertThat(journal.write(6, "lost", Map.of())).isFalse();
    try (Fd fd = HeldName.socket("listen");
        Arena arena = Arena.ofConfined()) {
      MemorySegment here = HeldName.sunPath(arena, path);
      assertThat(LinuxSocket.bind(fd, here.address(), (int) here.byteSize())).isZero();
      assertThat(journal.write(4, "b0: a0 -> a1\nnow", Map.of("BRAID_BOND", "b0"))).isTrue();
      assertThat(SupervisorTest.next(fd, arena))
          .isEqualTo(
              """
              MESSAGE=b0: a0 -> a1 now
              PRIORITY=4
              SYSLOG_IDENTIFIER=braid
              BRAID_BOND=b0
              """);
    }
    assertThat(Journal.at(null).listens()).isFalse();
    assertThat(Journal.at(null).write(6, "unheard", Map.of())).isFalse();
  }
}
