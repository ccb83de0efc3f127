package braid.guest.ssi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.guest.TransportException;
import braid.guest.member.MemberAddresses;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Pump;
import braid.ssi.view.NicList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One device never stops the others.
class StackDevicesTest extends StackFixture {
  private static void soon(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).until(condition);
  }

  private StallingSocket before(EchoBackend backend) {
    return new StallingSocket(folder.resolve("stalling"), backend.socket);
  }

  @ParameterizedTest(name = "killed: {0}")
  @ValueSource(booleans = {false, true})
  void aBackEndThatStopsAtAnyRequestLeavesTheWorkerRunning(boolean killed) throws Exception {
    EchoBackend healthy = backend("a", false, null);
    EchoBackend other = backend("b", false, null);
    try (StallingSocket socket = before(other)) {
      open(over(healthy).sockets(List.of(socket.path)));
      soon(() -> stack.devices().toString().equals("[n0 active, n1 standby]"));
      int requests = socket.passed.get();
      assertThat(requests).isGreaterThan(15);

      for (int request = 0; request < requests; request++) {
        socket.stallAt(request);
        socket.kill();
        soon(() -> socket.stalled);

        // A worker that waited would do so for the two seconds of a request.
        CompletableFuture.runAsync(() -> awaitTrafficThrough(healthy))
            .get(1500, TimeUnit.MILLISECONDS);
        if (killed) {
          socket.kill();
        }
        socket.resume();
        soon(() -> socket.passed.get() >= requests);
      }

      healthy.close();
      awaitTrafficThrough(other);
    }
  }

  @Test
  void aBackEndThatDoesNotConfirmItsStopKeepsItsMemoryAndItsFrames() {
    EchoBackend hung = backend("a", false, null);
    EchoBackend next = backend("b", false, null);
    try (StallingSocket socket = before(hung)) {
      open(SsiStack.builder().sockets(List.of(socket.path)).spareDevices(0));
      awaitTrafficThrough(hung);
      hung.hangs = true;
      soon(() -> {
        send();
        return worker.call(() -> stack.port().pending()) > 20;
      });
      socket.stallAt(socket.passed.get());

      stack.remove(socket.path.toString());

      assertThatThrownBy(() -> stack.addSocket(next.socket)).hasMessageContaining("if that hangs");
      assertThat(worker.call(() -> stack.pool().balanced())).isFalse();

      socket.resume();

      soon(() -> worker.call(() -> stack.pool().balanced()));
      stack.addSocket(next.socket);
      awaitTrafficThrough(next);
    }
  }

  @Test
  void itOpensWhileOneDeviceWorksAndTheOtherJoinsLater() throws InterruptedException {
    EchoBackend second = backend("b", false, null);
    open(SsiStack.builder().sockets(List.of(folder.resolve("a"), second.socket)));
    assertThat(stack.awaitLink(Duration.ofSeconds(30))).isTrue();
    assertThat(stack.devices()).hasToString("[n0 down, n1 active]");
    awaitTrafficThrough(second);
    soon(() -> stack.problems().toString().contains("start it first"));
    assertThat(count("device_failed")).isEqualTo(1);

    EchoBackend first = backend("a", false, null);

    soon(() -> stack.problems().isEmpty());
    second.close();
    awaitTrafficThrough(first);
    assertThat(stack.mac()).isEqualTo(MAC);
  }

  @Test
  void withoutAnyBackEndEachSocketGetsItsOwnReason() throws IOException {
    EchoBackend used = backend("used", false, null);
    open(over(used));
    Path file = Files.createFile(folder.resolve("file"));
    SsiStack.Builder second =
        over(used)
            .sockets(List.of(file, folder.resolve("nobody")))
            .connectTimeout(Duration.ofSeconds(1));

    assertThatThrownBy(() -> second.open(worker))
        .isInstanceOf(TransportException.class)
        .hasMessageMatching(".*used.*another driver.*file.*no socket.*nobody.*start it first");
    assertThatThrownBy(() -> stack.addSocket(folder.resolve("x".repeat(108))))
        .hasMessageContaining("107 bytes at most");
    awaitTrafficThrough(used);
  }

  @Test
  void aProgramCanWaitForTheLink() throws InterruptedException {
    EchoBackend only = backend("a", false, null);
    only.link(LinkState.DOWN);
    open(over(only));
    assertThat(stack.awaitLink(Duration.ofMillis(50))).isFalse();

    only.link(LinkState.UP);

    assertThat(stack.awaitLink(Duration.ofSeconds(30))).isTrue();
    assertThat(worker.call(() -> stack.port().link().up())).isTrue();
  }

  @Test
  void itHasTheAddressThatItsNodeNamesAlthoughTheFirstDeviceIsDown() {
    long own = 0x02aa_bbcc_dd01L;
    NicList list = NicList.decode(EchoBackend.dedicatedTo("beta/lan")).orElseThrow();
    EchoBackend beta = backend("beta", true, list.with(new NicList.Guest(own, Map.of())).encode());

    open(over(beta).sockets(List.of(folder.resolve("alpha"))));

    assertThat(stack.mac()).isEqualTo(own);
  }

  @Test
  void withoutAListItFindsTheFirstDeviceInAnyOrder() {
    long third = MemberAddresses.of(MemberAddresses.deviceName(MAC, 3));

    open(over(backend("third", third, false, null), backend("first", MAC, false, null)));

    assertThat(stack.mac()).isEqualTo(MAC);
  }

  /// The waits of an addition are for the back-end, the worker and the list.
  @ParameterizedTest
  @ValueSource(strings = {"awaitAny", "DeviceWorker", "runUntil"})
  void anInterruptedAdditionChangesNothing(String waitsIn) throws Exception {
    EchoBackend first = backend("a", false, null);
    EchoBackend added = backend("b", false, null);
    open(over(first).spareDevices(1));
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    try (StallingSocket socket = before(added)) {
      socket.stallAt(waitsIn.equals("awaitAny") ? 10 : -1);
      if (waitsIn.equals("DeviceWorker")) {
        worker.submit(unblocked::join);
      }
      CompletableFuture<String> outcome = new CompletableFuture<>();
      Thread adds =
          Thread.ofPlatform()
              .start(() -> {
                try {
                  stack.addSocket(socket.path);
                  outcome.complete("added");
                } catch (TransportException e) {
                  outcome.complete(e.getMessage() + ", " + Thread.interrupted());
                } catch (RuntimeException e) {
                  outcome.completeExceptionally(e);
                }
              });
      soon(() ->
          adds.getState() == Thread.State.BLOCKED
              || List.of(adds.getStackTrace()).toString().contains(waitsIn));

      adds.interrupt();
      unblocked.complete(null);
      socket.resume();

      assertThat(outcome.get()).isEqualTo("interrupted while waiting for a device, true");
      assertThat(stack.devices()).hasSize(1);
      await().ignoreExceptions().untilAsserted(() -> stack.addSocket(added.socket));
      first.close();
      awaitTrafficThrough(added);
    }
  }

  @Test
  void theStateStaysCurrentWhileAnAdditionWaits() {
    EchoBackend only = backend("a", false, null);
    open(over(only).connectTimeout(Duration.ofMinutes(5)));
    var adding = CompletableFuture.runAsync(() -> stack.addSocket(folder.resolve("late")));

    only.close();

    try {
      soon(() -> stack.devices().toString().equals("[n0 down]"));
    } finally {
      backend("late", false, null);
      adding.join();
    }
  }

  @Test
  void afterAFailoverItAnnouncesTheStationsThatAreStillBehindIt() {
    long stays = 0x0200_0000_0a01L;
    long moves = 0x0200_0000_0a02L;
    EchoBackend first = backend("a", false, null);
    EchoBackend second = backend("b", false, null);
    open(over(first, second));
    send(stays, 100);
    send(moves, 100);
    soon(() -> answers.get() == 2);
    // Until a second after a change, such a frame counts as the station's own.
    await()
        .until(() -> {
          first.broadcastFrom(moves);
          return answers.get() > 2;
        });

    first.close();

    soon(() -> Collections.frequency(second.announced, stays) >= 2);
    assertThat(second.announced).containsOnly(MAC, stays);
  }

  @Test
  void itAnnouncesToARestartedBackEndAndAgainAfterTheFirstRounds() {
    EchoBackend before = backend("a", false, null);
    open(over(before));
    awaitTrafficThrough(before);
    before.close();

    EchoBackend after = backend("a", MAC, false, null);

    // The first rounds take 200 ms, and a node that is starting may lose them all.
    soon(() -> !after.announced.isEmpty());
    await().pollDelay(Duration.ofMillis(500)).untilAsserted(after.announced::clear);
    soon(() -> after.announced.contains(MAC));
  }

  @Test
  void aSenderWithASmallPoolIsWokenWhenItsFramesAreBack() {
    EchoBackend sink = backend("a", false, null);
    stack = over(sink).frames(8, 2048).open(worker);
    AtomicInteger left = new AtomicInteger(4000);
    Pump sender =
        new Receiver() {
          private boolean may() {
            return left.get() > 0 && stack.pool().available() > 0 && stack.port().room() > 0;
          }

          @Override
          public int pump() {
            int moved = super.pump();
            for (; may(); left.decrementAndGet(), moved++) {
              Frame frame = stack.pool().take();
              Ethernet.write(frame, 100, EchoBackend.PEER, MAC, EchoBackend.TYPE + 1);
              stack.port().send(new Frame[] {frame}, 1);
            }
            stack.port().flush();
            return moved;
          }

          @Override
          public boolean arm() {
            return super.arm() || may();
          }
        };

    worker.run(() -> worker.add(sender));

    soon(() -> left.get() == 0);
  }
}
