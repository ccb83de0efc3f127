package braid.guest.ssi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Pump;
import braid.port.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// A program with a stack, and back-ends for it in the same process.
abstract class StackFixture {
  static final long MAC = 0x0200_0000_0001L;

  @TempDir Path folder;
  final Worker worker = new Worker("program", Clock.SYSTEM, IoUring.withFallback(64), 0).start();
  final List<EchoBackend> backends = new ArrayList<>();
  final AtomicInteger answers = new AtomicInteger();
  SsiStack stack;
  Throwable expectedFailure;

  @AfterEach
  void close() {
    if (stack != null) {
      stack.close();
    }
    worker.close();
    backends.forEach(EchoBackend::close);
    assertThat(worker.failure()).isSameAs(expectedFailure);
  }

  EchoBackend backend(String name, boolean node, byte[] list) {
    return backend(name, MAC + backends.size(), node, list);
  }

  EchoBackend backend(String name, long mac, boolean node, byte[] list) {
    backends.add(new EchoBackend(folder.resolve(name), mac, node, list));
    return backends.getLast();
  }

  EchoBackend nodeFor(String host) {
    return backend(host, true, EchoBackend.dedicatedTo(host + "/lan"));
  }

  static SsiStack.Builder over(EchoBackend... all) {
    return SsiStack.builder().sockets(Stream.of(all).map(each -> each.socket).toList());
  }

  void open(SsiStack.Builder settings) {
    stack = settings.open(worker);
    worker.run(() -> worker.add(new Receiver()));
  }

  class Receiver implements Pump {
    private final Frame[] batch = new Frame[32];

    @Override
    public int pump() {
      int count = stack.port().receive(batch, batch.length);
      Frame.release(batch, 0, count);
      answers.addAndGet(count);
      stack.port().flush();
      return count;
    }

    @Override
    public boolean arm() {
      return stack.port().arm();
    }

    @Override
    public long deadline() {
      return stack.port().deadline();
    }
  }

  void send() {
    send(stack.mac(), 1000);
  }

  void send(long source, int bytes) {
    worker.run(() -> {
      Frame frame = stack.pool().take();
      if (frame != null) {
        Ethernet.write(frame, bytes, EchoBackend.PEER, source, EchoBackend.TYPE);
        stack.port().send(new Frame[] {frame}, 1);
        stack.port().flush();
      }
    });
  }

  /// Sends frames until that back-end has answered one, and the program has got an answer.
  void awaitTrafficThrough(EchoBackend backend) {
    int echoed = backend.echoed.get();
    int received = answers.get();
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          send();
          return backend.echoed.get() > echoed && answers.get() > received;
        });
  }

  void awaitNics(String expected) {
    await().untilAsserted(() -> assertThat(stack.nics()).hasToString(expected));
  }

  long count(String counter) {
    return stack.port().counters().all().stream()
        .filter(it -> it.name().equals(counter))
        .mapToLong(Counter::get)
        .sum();
  }
}
