package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.socket.UnixSocket;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A socket stands in for /dev/kmsg, with one record in it at a time.
class KernelLogTest {
  private final List<UnixSocket> pair = UnixSocket.pair();

  @AfterEach
  void close() {
    pair.forEach(UnixSocket::close);
  }

  private KernelLog open() {
    return new KernelLog(pair.getFirst().fd().duplicate());
  }

  private void log(String record) {
    try (Arena arena = Arena.ofConfined()) {
      pair.getLast().send(arena.allocateFrom(record).asSlice(0, record.length()), List.of());
    }
  }

  @Test
  void anOlderMessageIsSkippedWhateverItsTimeStamp() {
    log("3,7,999999999999999,-;fault addr 0x7ead0000\n");
    try (KernelLog log = open()) {
      assertThat(log.await("7ead0000", Duration.ofMillis(10))).isEmpty();
    }
  }

  @Test
  void aNewMessageIsFoundWhateverItsTimeStampAndAfterTheLimit() {
    try (KernelLog log = open()) {
      log("3,8,0,-;fault addr 0x7ead0000\n SUBSYSTEM=pci\n");
      assertThat(log.await("7ead0000", Duration.ZERO)).contains("fault addr 0x7ead0000");
    }
  }

  @Test
  void anotherMessageDoesNotEndTheWait() {
    try (KernelLog log = open()) {
      log("6,8,0,-;link up\n");
      assertThat(log.await("7ead0000", Duration.ZERO)).isEmpty();
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)
          .execute(() -> log("3,9,1,-;fault addr 0x7ead0000\n"));
      assertThat(log.await("7ead0000", Duration.ofMinutes(1))).contains("fault addr 0x7ead0000");
    }
  }
}
