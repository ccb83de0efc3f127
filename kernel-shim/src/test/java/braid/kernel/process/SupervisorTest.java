package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.socket.UnixSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorTest {
  private static final long PID = ProcessHandle.current().pid();

  @Test
  void aServiceManagerHearsWhatHappensAtAPath(@TempDir Path folder) {
    String path = folder.resolve("notify").toString();
    hears(path, path);
  }

  @Test
  void aServiceManagerHearsWhatHappensAtAnAbstractName() {
    hears("@braid-test-" + PID, "\0braid-test-" + PID);
  }

  private static void hears(String variable, String bound) {
    try (Fd fd = HeldName.socket("listen");
        Arena arena = Arena.ofConfined()) {
      MemorySegment here = HeldName.sunPath(arena, bound);
      assertThat(LinuxSocket.bind(fd, here.address(), (int) here.byteSize())).isZero();
      Supervisor supervisor = Supervisor.at(variable);
      assertThat(supervisor.listens()).isTrue();
      supervisor.main();
      assertThat(next(fd, arena)).isEqualTo("MAINPID=" + PID);
      supervisor.ready("1 of 2 guests\nattached");
      assertThat(next(fd, arena)).isEqualTo("READY=1\nSTATUS=1 of 2 guests attached");
      supervisor.alive();
      assertThat(next(fd, arena)).isEqualTo("WATCHDOG=1");
      assertThat(supervisor.store("ssi0", fd)).isTrue();
      List<Fd> stored = new ArrayList<>();
      MemorySegment message = arena.allocate(200);
      assertThat(new UnixSocket(fd).receive(message, stored)).isPositive();
      assertThat(message.getString(0)).isEqualTo("FDSTORE=1\nFDNAME=ssi0");
      assertThat(stored).extracting(Fd::identity).containsExactly(fd.identity());
      stored.forEach(Fd::close);
      supervisor.removeStored("ssi0");
      assertThat(next(fd, arena)).isEqualTo("FDSTOREREMOVE=1\nFDNAME=ssi0");
      assertThat(next(fd, arena)).as("nothing else").isEmpty();
    }
  }

  static String next(Fd fd, Arena arena) {
    MemorySegment into = arena.allocate(200);
    long bytes = LinuxSocket.recv(fd, into.address(), into.byteSize(), Sys.MSG_DONTWAIT());
    byte[] message = into.asSlice(0, Math.max(0, bytes)).toArray(ValueLayout.JAVA_BYTE);
    return new String(message, StandardCharsets.UTF_8);
  }

  @Test
  void withoutOneNothingHappens() {
    for (String none : new String[] {null, "", "vsock:2:1", "/" + "x".repeat(107)}) {
      Supervisor supervisor = Supervisor.at(none);
      assertThat(supervisor.listens()).isFalse();
      supervisor.alive();
    }
    Supervisor.at("/nobody/listens").alive();
  }
}
