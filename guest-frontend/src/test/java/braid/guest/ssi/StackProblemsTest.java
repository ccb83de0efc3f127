package braid.guest.ssi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.Pump;
import braid.ssi.ip.IpConfig;
import braid.ssi.ip.SsiDatagramChannel;
import braid.ssi.ip.SsiEventLoop;
import braid.ssi.view.NicList;
import braid.ssi.view.RefusalCause;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// Whatever stops a program's frames throws, or shows in the state and a counter.
class StackProblemsTest extends StackFixture {
  private void awaitProblem(String words, String counter) {
    await().untilAsserted(() -> assertThat(stack.problems()).anyMatch(it -> it.contains(words)));
    await().until(() -> count(counter) > 0);
  }

  @Test
  void aPumpThatThrowsTakesAllNicsDownAndTheListenerIsTold() throws InterruptedException {
    open(over(nodeFor("alpha"), nodeFor("beta")));
    List<String> reported = new CopyOnWriteArrayList<>();
    stack.onChange(nics -> reported.add(nics.toString()));
    await().until(() -> reported.contains("[alpha/lan active, beta/lan standby]"));
    assertThat(stack.problems()).isEmpty();
    var bug = new ArithmeticException("a bug");
    expectedFailure = bug;

    worker.submit(() -> {
      throw bug;
    });

    awaitProblem("a bug", "worker_stopped");
    await().until(() -> reported.getLast().matches(".alpha/lan down.*, beta/lan down.*a bug.*"));
    assertThat(stack.devices()).extracting(SsiDevice::state).containsOnly(NicUse.DOWN);
    assertThat(stack.awaitLink(Duration.ofDays(1))).isFalse();
  }

  /// A listener may close the stack, which another thread may be doing too.
  @Test
  void theWorkersEndClosesChannelsWithoutTheStacksLock() {
    stack = over(nodeFor("alpha")).open(worker);
    CompletableFuture<Boolean> locked = new CompletableFuture<>();
    new Bootstrap()
        .group(new SsiEventLoop(worker, stack.host(IpConfig.of("10.77.0.50/24"))))
        .channel(SsiDatagramChannel.class)
        .handler(new ChannelInboundHandlerAdapter())
        .bind(7)
        .syncUninterruptibly()
        .channel()
        .closeFuture()
        .addListener(_ -> locked.complete(Thread.holdsLock(stack)));
    var bug = new ArithmeticException("a bug");
    expectedFailure = bug;

    worker.submit(() -> {
      throw bug;
    });

    assertThat(locked).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(false);
  }

  @Test
  void aBlockedWorkerIsDownUntilItGoesOn() {
    EchoBackend alpha = nodeFor("alpha");
    open(over(alpha));
    CompletableFuture<Void> unblocked = new CompletableFuture<>();

    worker.submit(unblocked::join);

    try {
      awaitProblem("blocked", "worker_stopped");
      assertThat(stack.nics()).extracting(ClusterNic::state).containsExactly(NicUse.DOWN);
    } finally {
      unblocked.complete(null);
    }
    awaitNics("[alpha/lan active]");
    awaitTrafficThrough(alpha);
    assertThat(count("rx_drop_unread")).isZero();
  }

  @Test
  void withoutAPumpItStillSendsAndFailsOverAndCountsWhatNobodyReads() {
    EchoBackend alpha = nodeFor("alpha");
    EchoBackend beta = nodeFor("beta");
    stack = over(alpha, beta).open(worker);
    awaitNics("[alpha/lan active, beta/lan standby]");

    send();

    awaitProblem("no pump calls receive", "rx_drop_unread");
    alpha.hangs = true;
    await().until(() -> stack.nics().toString().contains("beta/lan active"));
  }

  @Test
  void aPumpThatNeitherFlushesNorArmsLosesNothing() {
    EchoBackend only = backend("a", false, null);
    stack = over(only).open(worker);
    Frame[] batch = new Frame[1];
    Pump returning =
        new Pump() {
          @Override
          public int pump() {
            int count = stack.port().receive(batch, 1);
            if (count == 1) {
              answers.incrementAndGet();
              Ethernet.write(batch[0], 100, EchoBackend.PEER, MAC, EchoBackend.TYPE);
              stack.port().send(batch, 1);
            }
            return count;
          }

          @Override
          public boolean arm() {
            return false;
          }

          @Override
          public long deadline() {
            return Long.MAX_VALUE;
          }
        };
    worker.run(() -> worker.add(returning));

    send();

    await().until(() -> answers.get() > 1000);
    assertThat(stack.problems()).isEmpty();
  }

  @Test
  void framesThatTheProgramKeepsAreNamed() {
    EchoBackend only = backend("a", false, null);
    stack = over(only).frames(16, 2048).open(worker);
    List<Frame> kept = new ArrayList<>();
    Pump keeping =
        new Receiver() {
          @Override
          public int pump() {
            Frame[] one = new Frame[1];
            int count = stack.port().receive(one, 1);
            kept.addAll(List.of(count == 0 ? new Frame[0] : one));
            return count;
          }
        };
    worker.run(() -> worker.add(keeping));
    while (worker.call(kept::size) < 256) {
      send();
    }

    awaitProblem("the program holds its buffers", "receive_buffers_held");
    worker.run(() -> {
      while (stack.pool().available() > 0) {
        kept.add(stack.pool().take());
      }
    });
    awaitProblem("the pool is empty", "pool_empty");

    worker.run(() -> kept.forEach(Frame::release));
    await().until(() -> stack.problems().stream().noneMatch(it -> it.contains("release each")));
  }

  @Test
  void framesOfAWrongSizeOrHeaderAreCounted() {
    EchoBackend only = backend("a", false, null);
    open(over(only));

    send(MAC, 1515);
    send(MAC, 1514);
    worker.run(() -> {
      Frame empty = stack.pool().take();
      Frame wrong = stack.pool().take();
      Ethernet.write(wrong, 100, EchoBackend.PEER, MAC, EchoBackend.TYPE);
      Memory.putByte(wrong.base() + 1, (byte) 99);
      stack.port().send(new Frame[] {empty, wrong}, 2);
    });

    awaitProblem("exceed the devices' MTU", "tx_drop_exceeds_mtu");
    awaitProblem("no Ethernet header", "tx_drop_short");
    awaitProblem("virtio header is wrong", "tx_drop_device_header");
    await().until(() -> answers.get() == 1);
    assertThat(count("tx_drop_exceeds_mtu")).isEqualTo(1);
    assertThat(only.echoed).hasValue(1);
  }

  @Test
  void aReleasedFrameAndAWrongThreadThrowAtTheCall() {
    EchoBackend only = backend("a", false, null);
    open(over(only));
    Frame frame = worker.call(() -> stack.pool().take());
    worker.run(frame::release);

    assertThatIllegalStateException()
        .isThrownBy(() -> worker.run(() -> stack.port().send(new Frame[] {frame}, 1)))
        .withMessageContaining("was released");
    assertThatIllegalStateException()
        .isThrownBy(() -> stack.pool().take())
        .withMessageContaining("Worker.run");
    awaitTrafficThrough(only);
  }

  @Test
  void theNodesDropsAreCountedAcrossItsSessions() {
    EchoBackend alpha = nodeFor("alpha");
    open(over(alpha));
    NicList list = NicList.decode(EchoBackend.dedicatedTo("alpha/lan")).orElseThrow();

    alpha.list(list.with(new NicList.Guest(0, Map.of(RefusalCause.ADDRESS, 7L))).encode());
    awaitProblem("refuses their source address", "tx_drop_node_address");
    alpha.list(list.with(new NicList.Guest(0, Map.of(RefusalCause.ADDRESS, 2L))).encode());

    await().until(() -> count("tx_drop_node_address") == 9);
    assertThat(count("tx_drop_node_vlan")).isZero();
  }

  @Test
  void aNicWithoutADeviceIsNoStandby() {
    var own = new NicList.Nic("alpha/lan", NicList.State.ACTIVE, NicList.Cause.NONE, 1000, 1500);
    var other = new NicList.Nic("beta/lan", NicList.State.STANDBY, NicList.Cause.NONE, 1000, 1500);

    open(
        over(
            backend(
                "a", true, new NicList("alpha", true, 0, List.of(own), List.of(other)).encode())));

    awaitNics("[alpha/lan active, beta/lan down (no device)]");
  }
}
