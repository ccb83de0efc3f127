package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.FAR;
import static braid.ssi.vswitch.SwitchRig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Cable;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.Port;
import braid.ssi.bond.Packets;
import braid.ssi.bond.Pools;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No order of frame sizes and no change of settings gets a guest more than its rate.
class RateDebtTest {
  /// One byte a microsecond.
  private static final RateLimit LIMIT = RateLimit.of(8_000_000);

  private static final int LARGE = 60_000;

  @RegisterExtension final Pools pools = new Pools();
  private final SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
  private final MemorySegment payload = Arena.ofAuto().allocate(LARGE);
  private final MemorySegment head = Arena.ofAuto().allocate(128, 64);
  private Port guest = rig.hub.attach("a", limited(LIMIT, A));

  @AfterEach
  void empty() {
    rig.close();
  }

  private static SwitchPortConfig limited(RateLimit limit, long... macs) {
    return SwitchPortConfig.guest(macs).limits(limit, RateLimit.NONE);
  }

  /// Sends as many frames as the port has room for, as a cable does.
  ///
  /// @return their bytes
  private long batch(int most, int bytes) {
    Frame[] frames = new Frame[Math.min(most, guest.room())];
    for (int i = 0; i < frames.length; i++) {
      frames[i] = new Frame(_ -> {}, head.address(), 128, 1).open(0);
      frames[i].write(SwitchRig.frame(FAR, A, i));
      frames[i].addPiece(payload.address(), bytes - frames[i].length());
    }
    guest.send(frames, frames.length);
    assertThat(rig.count(rig.net)).isEqualTo(frames.length);
    return (long) frames.length * bytes;
  }

  private void useUp() {
    while (guest.room() > 0) {
      batch(1, LARGE);
    }
  }

  @Test
  void largeFramesAfterASmallOneGetTheBurstAndOneFrame() {
    long bytes = batch(1, 60) + batch(Cable.BATCH, LARGE) + batch(Cable.BATCH, LARGE);
    assertThat(bytes).isBetween(LIMIT.burstBytes(), LIMIT.burstBytes() + LARGE);
  }

  @Test
  void anyMixtureKeepsTheRateThroughChangesOfTheSettings() {
    Random random = new Random(4);
    long bytes = 0;
    for (int millis = 0; millis < 2_000; millis++) {
      bytes += batch(1 + random.nextInt(Cable.BATCH), random.nextInt(8) > 0 ? 60 : LARGE);
      rig.hub.configure("a", random.nextBoolean() ? limited(LIMIT, A) : limited(LIMIT, A, B));
      assertThat(bytes).isLessThanOrEqualTo(1_000L * millis + LIMIT.burstBytes() + LARGE);
      rig.clock.advance(MS);
    }
    assertThat(bytes).isGreaterThan(1_900_000);
  }

  @Test
  void theDebtGoesWithAGuestToAnotherPort() {
    useUp();
    long opensAt = guest.deadline();
    long paidUntil = PortHooks.paidUntil(rig.hub, "a");
    rig.hub.detach("a");
    guest = rig.hub.attach("b", limited(LIMIT, A));
    PortHooks.oweUntil(rig.hub, "b", paidUntil);
    assertThat(guest.room()).isZero();
    assertThat(guest.deadline()).isEqualTo(opensAt);
  }

  @Test
  void aLowerRateDoesNotInheritTheBurstOfAHigherOne() {
    rig.hub.configure("a", limited(RateLimit.of(1_000_000_000), A));
    useUp();
    rig.hub.configure("a", limited(LIMIT, A));
    assertThat(guest.room()).isPositive();
  }

  /// Sends 60,000 bytes of payload over IPv4, to be cut into segments of `each`.
  ///
  /// @param start what its header states as `csum_start`
  /// @return the bytes that were charged
  private long segments(boolean tcp, int transportBytes, int each, int start) {
    ByteBuffer headers = Packets.ethernet(FAR, A, 0x0800).put((byte) 0x45);
    headers.put(23, (byte) (tcp ? 6 : 17)).put(46, (byte) (transportBytes * 4));
    Frame frame = new Frame(_ -> {}, head.address(), 128, 1).open(0);
    frame.write(SwitchRig.first(Packets.done(headers.position(100)), 34 + transportBytes));
    frame.addPiece(payload.address(), LARGE);
    Memory.putLong(frame.base(), 1 | (tcp ? 1 : 5) << 8 | (long) each << 32 | (long) start << 48);
    guest.send(new Frame[] {frame}, 1);
    return (PortHooks.paidUntil(rig.hub, "a") - rig.clock.nanos()) / 1_000;
  }

  @ParameterizedTest
  @CsvSource({"true, 20, 1000, 34", "true, 60, 100, 34", "true, 60, 100, 14", "false, 8, 500, 34"})
  void theHeadersOfEverySegmentCount(boolean tcp, int transportBytes, int each, int start) {
    assertThat(segments(tcp, transportBytes, each, start))
        .isEqualTo(LARGE + LARGE / each * (34L + transportBytes));
    assertThat(rig.count(rig.net)).isOne();
  }

  @Test
  void headersThatCannotBeMeasuredCountAsTheLongest() {
    assertThat(segments(false, 8, 1000, 400)).isGreaterThan(LARGE + 60 * 500);
    assertThat(rig.count(rig.net)).isOne();
  }

  @Test
  void tinySegmentsCannotMultiplyTheBurst() {
    assertThat(segments(true, 20, 8, 34)).isGreaterThan(LARGE);
    assertThat(rig.count(rig.net)).isZero();
    assertThat(SwitchRig.counted(guest, "tx_drop_header_invalid")).isOne();
  }

  @Test
  void aShortFrameCountsWithItsPadding() {
    rig.send(guest, SwitchRig.first(SwitchRig.frame(FAR, A, 1), 14));
    assertThat(PortHooks.paidUntil(rig.hub, "a") - rig.clock.nanos()).isEqualTo(60_000);
  }
}
