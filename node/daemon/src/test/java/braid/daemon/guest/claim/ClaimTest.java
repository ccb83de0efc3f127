package braid.daemon.guest.claim;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Both ends of the claims, joined by pipes, in virtual time.
class ClaimTest {
  private static final long MS = 1_000_000;
  private static final long MAC = 0x0200_0000_0001L;
  private static final int TAG = 7;

  /// The stamps wrap around in the first seconds.
  private final SimClock clock = new SimClock(((1L << 32) - 1_500) * MS);

  private final FramePool pool = ClaimMessage.pool();
  private final PipePort kernel = new PipePort("kernel", "vm", 64);
  private final PipePort added = new PipePort("added", "vm:2", 64);
  private final PipePort lan = new PipePort("lan", "switch", 64);
  private final TransparentGuest guest = new TransparentGuest();
  private final ClaimPort claim = new ClaimPort(added.far(), guest, true, MAC, clock, () -> {});
  private boolean kernelReady = true;
  private long deadline;
  private int changes;
  private final PathLease lease = new PathLease(() -> true, () -> changes++);
  private final ClaimClientPort client = new ClaimClientPort(added, MAC, clock, lease);
  private final List<Cable> node =
      List.of(
          new Cable(
              new ClaimPort(kernel.far(), guest, false, MAC, clock, () -> {}),
              guest.connectKernelNic(lan.far(), true, () -> kernelReady)),
          new Cable(claim, guest.connectAddedDevice(claim, null)));

  @BeforeEach
  void start() {
    send(kernel, frame -> ClaimMessage.request(frame, MAC, 0, 0, TAG));
    client.serve(TAG);
    lease.start(nanos -> deadline = nanos);
  }

  private void send(Port port, Consumer<Frame> content) {
    Frame[] one = {Objects.requireNonNull(pool.take())};
    content.accept(one[0]);
    port.send(one, 1);
    node.forEach(Cable::pump);
  }

  private static int drain(Port port) {
    Frame[] frames = new Frame[Cable.BATCH];
    int data = 0;
    for (int i = port.receive(frames, frames.length) - 1; i >= 0; i--) {
      data += ClaimMessage.isAnswer(frames[i]) ? 0 : 1;
      frames[i].release();
    }
    return data;
  }

  /// The ports at which a broadcast arrives, once for each copy.
  private List<String> receivers(Port sender) {
    send(sender, frame -> Ethernet.write(frame, 60, Ethernet.BROADCAST, MAC, 0x88b5));
    return Stream.of(kernel, added, lan)
        .flatMap(port -> Stream.generate(port::name).limit(drain(port)))
        .toList();
  }

  private void pass(int millis, boolean guestRuns) {
    for (int i = 0; i < millis; i += 10) {
      clock.advance(10 * MS);
      if (guestRuns) {
        assertThat(drain(client)).isZero();
      }
      node.forEach(Cable::pump);
    }
  }

  @Test
  void theAddedDeviceCarriesNothingUntilThePathIsProven() {
    assertThat(receivers(added)).isEmpty();
    pass(900, true);
    assertThat(receivers(added)).isEmpty();
    assertThat(receivers(lan)).containsExactly("kernel");
    assertThat(deadline).isZero();
    pass(1_000, true);
    assertThat(deadline).isGreaterThan(clock.nanos());
    assertThat(receivers(lan)).containsExactly("added");
    assertThat(receivers(added)).containsExactly("lan");
    assertThat(receivers(kernel)).containsExactly("lan");
  }

  @Test
  void bothEndsFallBackWhenTheGuestIsSilentAndOldAnswersRenewNothing() {
    pass(2_010, true);
    pass(1_200, false);
    assertThat(claim.claimed()).isFalse();
    pass(100, true);
    assertThat(deadline).isZero();
    assertThat(receivers(lan)).containsExactly("kernel");
    assertThat(receivers(added)).isEmpty();
  }

  @Test
  void aGuestThatStallsTwiceAMinuteSettlesOnTheKernel() {
    for (int i = 0; i < 20; i++) {
      pass(28_000, true);
      pass(2_000, false);
    }
    assertThat(changes).as("there and back after 1, 5, 10 and 20 s").isEqualTo(8);
    pass(41_000, true);
    assertThat(lease.active()).isTrue();
  }

  @Test
  void theClaimOutlivesANodeThatForgetsIt() {
    pass(2_000, true);
    claim.reset();
    guest.tag = 0;
    pass(2_000, true);
    assertThat(changes).isOne();
    assertThat(receivers(lan)).containsExactly("added");
  }

  @Test
  void aReleaseActsAtOnceAndLateFramesStillLeave() {
    pass(2_000, true);
    CompletableFuture<Boolean> released = lease.stop();
    assertThat(deadline).isZero();
    pass(20, true);
    assertThat(released).isCompleted();
    assertThat(receivers(lan)).containsExactly("kernel");
    assertThat(receivers(added)).containsExactly("lan");
  }

  @Test
  void aDeviceOfAnotherInterfaceIsNotClaimed() {
    client.serve(TAG + 1);
    pass(3_000, true);
    assertThat(claim.claimed()).isFalse();
    assertThat(client.link().up()).isFalse();
  }

  @Test
  void noDeviceSendsWithoutTheKernelsNic() {
    pass(2_000, true);
    kernelReady = false;
    assertThat(receivers(added)).isEmpty();
    pass(2_000, true);
    assertThat(lease.active()).isFalse();
  }
}
