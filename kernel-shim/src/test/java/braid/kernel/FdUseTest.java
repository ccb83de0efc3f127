package braid.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.kernel.jextract.Sys;
import braid.kernel.socket.UnixSocket;
import braid.kernel.uring.IoUring;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A number is never another file's while something may still be done on it.
@Timeout(60)
class FdUseTest {
  private static final int OTHERS = 32;

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment bytes = arena.allocate(ValueLayout.JAVA_LONG, 2);
  private final List<Integer> results = new ArrayList<>();

  private void record(int result, int flags) {
    results.add(result);
  }

  /// Socket pairs, enough of them to get every number that is free.
  private static List<List<UnixSocket>> nextOwners() {
    List<List<UnixSocket>> pairs = new ArrayList<>();
    for (int i = 0; i < OTHERS; i++) {
      List<UnixSocket> pair = UnixSocket.pair();
      pair.forEach(each -> each.timeouts(Duration.ofMillis(10), Duration.ofMillis(200)));
      pairs.add(pair);
    }
    return pairs;
  }

  private static void close(List<List<UnixSocket>> pairs) {
    pairs.forEach(pair -> pair.forEach(UnixSocket::close));
  }

  private int receive(UnixSocket from) {
    return from.receive(arena.allocate(64), new ArrayList<>());
  }

  private static long open() {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.count();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String target(int number) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/" + number)).toString();
    } catch (IOException _) {
      return "free";
    }
  }

  @Test
  void aReadThatIsQueuedTakesNothingFromTheNextOwnerOfItsNumber() {
    try (IoUring ring = new IoUring(16)) {
      ring.start();
      EventFd event = EventFd.create();
      ring.read(event.fd(), bytes.address(), 8, this::record);
      event.close();
      List<List<UnixSocket>> others = nextOwners();
      others.forEach(pair -> pair.forEach(each -> each.send(bytes.asSlice(0, 8), List.of())));
      ring.poll();
      assertThat(others)
          .allSatisfy(
              pair -> assertThat(pair).allSatisfy(s -> assertThat(receive(s)).isEqualTo(8)));
      close(others);
    }
    assertThat(results).containsExactly(-Sys.ECANCELED());
  }

  @Test
  void aWatchThatIsClosedWithItsEventTakesNothingFromTheNextOwner() {
    try (IoUring ring = new IoUring(16)) {
      ring.start();
      EventFd event = EventFd.create();
      IoUring.Watch watch = ring.watch(event.fd(), () -> results.add(1));
      watch.close();
      event.close();
      List<List<UnixSocket>> others = nextOwners();
      others.forEach(pair -> pair.forEach(each -> each.send(bytes.asSlice(0, 8), List.of())));
      ring.poll();
      assertThat(others)
          .allSatisfy(
              pair -> assertThat(pair).allSatisfy(s -> assertThat(receive(s)).isEqualTo(8)));
      close(others);
      assertThat(ring.inFlight()).as("only the ring's own read").isEqualTo(1);
    }
    assertThat(results).isEmpty();
  }

  @Test
  void aWriteThatIsQueuedGoesIntoNoOtherFile() {
    try (IoUring ring = new IoUring(16)) {
      ring.start();
      EventFd event = EventFd.create();
      Fd same = event.fd().duplicate();
      bytes.set(ValueLayout.JAVA_LONG, 0, 1);
      ring.write(event.fd(), bytes.address(), 8, this::record);
      event.close();
      List<List<UnixSocket>> others = nextOwners();
      ring.poll();
      assertThat(others)
          .allSatisfy(pair ->
              assertThat(pair)
                  .allSatisfy(s -> assertThat(receive(s)).isEqualTo(UnixSocket.TIMEOUT)));
      close(others);
      assertThat(EventFd.of(same).drain()).as("it went where it was meant to go").isEqualTo(1);
      same.close();
    }
    assertThat(results).containsExactly(8);
  }

  @Test
  void aMultishotPollKeepsItsFileUntilItsLastCompletion() {
    try (IoUring ring = new IoUring(16)) {
      ring.start();
      EventFd event = EventFd.create();
      int number = event.fd().number();
      long operation = ring.poll(event.fd(), Sys.POLLIN(), true, this::record);
      event.signal();
      ring.await(1_000_000_000);
      assertThat(results).containsExactly(Sys.POLLIN());
      event.close();
      assertThat(target(number)).startsWith("anon_inode:[eventfd");
      ring.cancel(operation);
      while (results.size() < 2) {
        ring.await(1_000_000_000);
      }
      assertThat(target(number)).isEqualTo("free");
    }
  }

  @Test
  void aCallThatWaitsKeepsItsFile() throws Exception {
    List<UnixSocket> pair = UnixSocket.pair();
    UnixSocket reader = pair.getFirst();
    int number = reader.fd().number();
    CompletableFuture<Integer> got = new CompletableFuture<>();
    Thread waits = Thread.ofPlatform().start(() -> got.complete(receive(reader)));
    await().until(() -> sleeps(waits));
    reader.close();
    assertThat(target(number)).startsWith("socket:[");
    assertThat(reader.fd().isOpen()).isFalse();
    pair.getLast().send(bytes.asSlice(0, 8), List.of());
    assertThat(got.get(10, TimeUnit.SECONDS)).isEqualTo(8);
    waits.join();
    assertThat(target(number)).isEqualTo("free");
    pair.getLast().close();
  }

  private static boolean sleeps(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("recvmsg"));
  }

  @Test
  void nothingBeginsOnAClosedOne() {
    EventFd event = EventFd.create();
    event.close();
    event.close();
    assertThat(event.signal()).isEqualTo(-Sys.EBADF());
    assertThat(event.drain()).isZero();
    assertThatThrownBy(() -> event.fd().number()).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> event.fd().duplicate()).hasMessageContaining("EBADF");
    assertThatThrownBy(() -> Poll.readable(event.fd(), 0))
        .isInstanceOf(IllegalStateException.class);
    List<UnixSocket> pair = UnixSocket.pair();
    assertThatThrownBy(() -> pair.getFirst().send(bytes, List.of(event.fd())))
        .isInstanceOf(IllegalStateException.class);
    pair.forEach(UnixSocket::close);
    try (IoUring ring = new IoUring(16)) {
      ring.start();
      assertThatThrownBy(() -> ring.read(event.fd(), bytes.address(), 8, this::record))
          .isInstanceOf(IllegalStateException.class);
      assertThat(ring.inFlight()).isEqualTo(1);
    }
  }

  @Test
  void aThreadThatSignalsWhileAnotherClosesHitsNoOtherEvent() throws Exception {
    for (int round = 0; round < 300; round++) {
      EventFd event = EventFd.create();
      Thread signals =
          Thread.ofPlatform()
              .start(() -> {
                while (event.signal() >= 0) {
                  Thread.onSpinWait();
                }
              });
      event.close();
      try (EventFd next = EventFd.create()) {
        signals.join();
        assertThat(next.drain()).isZero();
      }
    }
  }

  @Test
  void noDescriptorIsLeftByOperationsThatWereInFlight() {
    long before = open();
    for (int round = 0; round < 20; round++) {
      for (boolean start : new boolean[] {true, false}) {
        IoUring ring = new IoUring(64);
        if (start) {
          ring.start();
        }
        for (int i = 0; i < 20; i++) {
          EventFd event = EventFd.create();
          ring.read(event.fd(), bytes.address(), 8, this::record);
          event.close();
        }
        if (start) {
          ring.poll();
        }
        ring.close();
      }
    }
    assertThat(open()).isEqualTo(before);
  }
}
