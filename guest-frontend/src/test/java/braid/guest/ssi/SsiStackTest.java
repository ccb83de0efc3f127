package braid.guest.ssi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatIndexOutOfBoundsException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.host.NetDevice;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.ParkWaiter;
import braid.port.Worker;
import braid.ssi.BondMode;
import braid.virtio.net.NetHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A program's stack over real sockets. It needs neither root nor io_uring.
class SsiStackTest extends StackFixture {
  @Test
  void onOtherBackEndsItFailsOverWhenASocketEndsAndReturns() {
    EchoBackend first = backend("a", false, null);
    EchoBackend second = backend("b", false, null);
    open(over(first, second));
    awaitTrafficThrough(first);
    assertThat(second.echoed).hasValue(0);
    assertThat(stack.mac()).isEqualTo(MAC);
    assertThat(stack.nics()).isEmpty();

    first.close();
    awaitTrafficThrough(second);
    await().untilAsserted(() -> assertThat(stack.devices()).hasToString("[n0 down, n1 active]"));

    awaitTrafficThrough(backend("a", false, null));
  }

  @Test
  void itListsTheNicsPrefersItsOwnHostAndLeavesANodeThatHangs() {
    EchoBackend beta = nodeFor("beta");
    EchoBackend alpha = nodeFor("alpha");
    open(over(beta, alpha));
    List<String> reported = new CopyOnWriteArrayList<>();
    stack.onChange(nics -> reported.add(nics.toString()));
    await().until(() -> reported.contains("[alpha/lan active, beta/lan standby]"));
    awaitTrafficThrough(alpha);

    alpha.hangs = true;

    awaitTrafficThrough(beta);
    await().until(() -> reported.getLast().matches("\\[alpha/lan down.*, beta/lan active]"));
  }

  @Test
  void atAJumboMtuTheDefaultPoolFitsAndThePayloadIsReadAcrossPieces() {
    EchoBackend jumbo = new EchoBackend(folder.resolve("a"), NetDevice.of(MAC, 9000), false, null);
    backends.add(jumbo);
    stack = over(jumbo).open(worker);
    byte[] payload = new byte[stack.mtu()];
    new Random(1).nextBytes(payload);

    Frame answer = echo(payload, _ -> {});

    byte[] got = new byte[9002];
    assertThat(answer.pieces()).isEqualTo(2);
    for (int from : new int[] {0, 4069, 4070, 8166, 8999, 9000}) {
      answer.read(Ethernet.HEADER_BYTES + from, got, 2, 9000 - from);
      assertThat(Arrays.copyOfRange(got, 2, 9002 - from))
          .isEqualTo(Arrays.copyOfRange(payload, from, 9000));
    }
    assertThatIndexOutOfBoundsException().isThrownBy(() -> answer.read(9011, got, 0, 4));
    assertThatIndexOutOfBoundsException().isThrownBy(() -> answer.read(0, got, 9000, 4));
    assertThatIndexOutOfBoundsException().isThrownBy(() -> answer.put(4082, got, 0, 4));
    assertThatIndexOutOfBoundsException().isThrownBy(() -> answer.put(0, got, 0, -1));
    assertThat(stack.pool().size()).isEqualTo(1024);
    worker.run(answer::release);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReceivedFrameLacksItsChecksumOnlyIfTheProgramHasAskedForThat(boolean asked) {
    SsiStack.Builder settings = over(backend("a", false, null));
    stack = (asked ? settings.withOffloads() : settings).open(worker);

    Frame answer =
        echo(
            new byte[100],
            frame -> {
              Memory.putByte(frame.base(), (byte) NetHeader.F_NEEDS_CSUM);
              Memory.putShort(frame.base() + Frame.CSUM_START, (short) 34);
            });

    assertThat(answer.needsChecksum()).isEqualTo(asked);
    assertThat(answer.u16(34)).isEqualTo(asked ? 0 : 0xffff);
    worker.run(answer::release);
  }

  @Test
  void aDeviceLetsItsGuestLeaveWorkOnlyIfTheProgramHasAskedForThat() {
    NetDevice plain = NetDevice.of(MAC, 1500);

    assertThat(Offloads.of(plain.features()))
        .isEqualTo(new Offloads(false, false, false, false, false));
    assertThat(Offloads.of(plain.withOffloads().features())).isEqualTo(Offloads.ALL);
  }

  /// Sends one frame, and returns the answer.
  private Frame echo(byte[] payload, Consumer<Frame> beforeSending) {
    CompletableFuture<Frame> answer = new CompletableFuture<>();
    worker.run(() -> {
      worker.add(
          new Receiver() {
            @Override
            public int pump() {
              Frame[] one = new Frame[1];
              return stack.port().receive(one, 1) == 1 && answer.complete(one[0]) ? 1 : 0;
            }
          });
      Frame frame = stack.pool().take();
      int bytes = Ethernet.HEADER_BYTES + payload.length;
      Ethernet.write(frame, bytes, EchoBackend.PEER, MAC, EchoBackend.TYPE);
      frame.put(Ethernet.HEADER_BYTES, payload, 0, payload.length);
      beforeSending.accept(frame);
      stack.port().send(new Frame[] {frame}, 1);
    });
    return answer.orTimeout(10, TimeUnit.SECONDS).join();
  }

  @Test
  void aNodeWithoutAListIsStillChecked() {
    EchoBackend first = backend("a", true, null);
    EchoBackend second = backend("b", true, null);
    open(over(first, second));
    awaitTrafficThrough(first);

    first.hangs = true;

    awaitTrafficThrough(second);
  }

  @Test
  void aMalformedListHidesOnlyItsOwnNic() {
    EchoBackend alpha = nodeFor("alpha");
    EchoBackend beta = backend("beta", true, new byte[] {1, 0, 0, 99});
    open(over(alpha, beta));
    awaitNics("[alpha/lan active]");
    awaitTrafficThrough(alpha);

    beta.list(EchoBackend.dedicatedTo("beta/lan"));

    awaitNics("[alpha/lan active, beta/lan standby]");
  }

  @Test
  void devicesComeAndGoInTheSameMemoryAndTheModeChanges() {
    EchoBackend alpha = nodeFor("alpha");
    EchoBackend beta = nodeFor("beta");
    open(over(beta).spareDevices(1));
    for (int round = 0; round < 3; round++) {
      stack.addSocket(alpha.socket);
      stack.remove(beta.socket.toString());
      awaitTrafficThrough(alpha);
      stack.addSocket(beta.socket);
      stack.remove(alpha.socket.toString());
      awaitTrafficThrough(beta);
    }
    stack.addSocket(alpha.socket);
    assertThatThrownBy(() -> stack.addSocket(nodeFor("gamma").socket))
        .hasMessageContaining("more spareDevices");

    stack.mode(BondMode.BALANCE_TLB);

    awaitNics("[alpha/lan active, beta/lan active]");
  }

  @Test
  void aSocketThatNobodyServesIsNotAdded() {
    EchoBackend alpha = nodeFor("alpha");
    Path nobody = folder.resolve("nobody");
    open(over(alpha).connectTimeout(Duration.ofSeconds(2)));
    assertThatThrownBy(() -> stack.addSocket(nobody))
        .isInstanceOf(TransportException.class)
        .hasMessageContainingAll(nobody.toString(), "start it first");

    assertThat(stack.devices()).hasSize(1);
    awaitTrafficThrough(alpha);
  }

  @Test
  void wrongSettingsGetTheRemedy() throws IOException {
    EchoBackend alpha = nodeFor("alpha");
    await().until(() -> Files.exists(alpha.socket));
    Path link = Files.createSymbolicLink(folder.resolve("link"), alpha.socket);

    refused(() -> SsiStack.builder().open(worker), "Call sockets, pciFunctions or allPciDevices");
    refused(() -> over(alpha).sockets(List.of(link)), "Name each device once");
    refused(() -> SsiStack.builder().pciFunctions(List.of("01:0A.0", "0000:01:0a.0")), "once");
    refused(() -> SsiStack.builder().pciFunctions(List.of("../eth0")), "Write it as");
    refused(() -> over(alpha).allPciDevices().open(worker), "Call only one");
    refused(() -> over(alpha).mode(BondMode.BALANCE_RR), "Use active-backup");
    refused(() -> over(alpha).frames(Integer.MAX_VALUE, 2048), "512 MiB at most");
    try (Worker parking = new Worker("parking", Clock.SYSTEM, new ParkWaiter(), 0).start()) {
      refused(() -> over(alpha).open(parking), "IoUring.withFallback");
    }
    open(over(alpha));
    refused(() -> stack.addSocket(link), "Name each device once");
    refused(() -> stack.addPciFunction("0000:01:00.0"), "either sockets or PCI functions");
    refused(() -> stack.remove("other"), alpha.socket.toRealPath().toString());
  }

  private static void refused(Runnable call, String remedy) {
    assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining(remedy);
  }

  @Test
  void aCallFromTheWrongThreadGetsTheRemedyAndDoesNoHarm() {
    EchoBackend alpha = nodeFor("alpha");
    try (Worker idle = new Worker("idle", Clock.SYSTEM, IoUring.withFallback(64), 0)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> over(alpha).open(idle))
          .withMessageContaining("Start it first");
    }
    open(over(alpha));

    assertThatIllegalStateException()
        .isThrownBy(() -> stack.port().receive(new Frame[1], 1))
        .withMessageContaining("Worker.run");
    assertThatIllegalStateException()
        .isThrownBy(() -> worker.run(stack::close))
        .withMessageContaining("another thread");
    awaitTrafficThrough(alpha);
  }

  @Test
  void aPumpThatOutlivesTheStackGetsNoFrame() {
    open(over(nodeFor("alpha")));

    stack.close();

    assertThat(worker.call(() -> stack.pool().available())).isZero();
    assertThat(worker.call(() -> stack.port().link().up())).isFalse();
    assertThatIllegalStateException()
        .isThrownBy(() -> stack.mode(BondMode.BALANCE_ALB))
        .withMessageContaining("closed");
  }

  @Test
  void anInterruptedThreadClosesItCompletely() {
    open(over(nodeFor("alpha")));
    Thread.currentThread().interrupt();

    stack.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(worker.call(() -> stack.pool().available())).isZero();
  }

  @Test
  void closingAfterTheWorkerHasEndedReleasesTheDevice() {
    EchoBackend alpha = nodeFor("alpha");
    open(over(alpha));
    worker.close();

    stack.close();

    try (Worker next = new Worker("next", Clock.SYSTEM, IoUring.withFallback(64), 0).start();
        SsiStack again = over(alpha).open(next)) {
      assertThat(again.devices()).hasSize(1);
    }
  }
}
