package braid.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.socket.UnixSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The kind of a descriptor that a peer sent.
class PeerFilesTest {
  private static final int O_RDONLY = 0;
  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM = 2;

  /// Files whose pages another process delivers: one on FUSE stopped the worker for good.
  @ParameterizedTest
  @ValueSource(strings = {"/proc/self/status", "/sys/kernel/notes", "/sys/kernel/uevent_seqnum"})
  void aFileOfAnotherKindIsNotMemory(String path) {
    try (Fd file = Fd.open(path, O_RDONLY)) {
      assertThat(file.isRegularFile()).isTrue();
      assertThat(file.isLocal()).isFalse();
    }
  }

  @Test
  void aMemoryFileIs() {
    try (MemFd memory = MemFd.create("test", 4096)) {
      assertThat(memory.fd().isLocal()).isTrue();
      assertThat(memory.fd().blockBytes()).isEqualTo(4096);
    }
  }

  @Test
  void socketsAreToldApart() {
    List<UnixSocket> pair = UnixSocket.pair();
    try (Fd tcp = new Fd(LinuxSocket.socket(AF_INET, Sys.SOCK_STREAM(), 0));
        Fd datagrams = new Fd(LinuxSocket.socket(Sys.AF_UNIX(), SOCK_DGRAM, 0));
        EventFd none = EventFd.create()) {
      assertThat(UnixSocket.isUnixStream(pair.getFirst().fd())).isTrue();
      assertThat(UnixSocket.isUnix(datagrams)).isTrue();
      assertThat(UnixSocket.isUnixStream(datagrams)).isFalse();
      assertThat(UnixSocket.isUnix(tcp)).isFalse();
      assertThat(UnixSocket.isUnix(none.fd())).isFalse();
    }
    pair.forEach(UnixSocket::close);
  }
}
