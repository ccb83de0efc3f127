package braid.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import braid.guest.VirtioNetPort.Options;
import braid.port.LinkState;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// What the driver does through the control queue: queue pairs, RSS, filters and announcements.
@ParameterizedClass
@EnumSource
class VirtioNetPortControlTest extends DriverFixture {
  private static final Options OPTIONS = new Options(64, 32, 0);
  private static final String PROMISC_ON = "000001";
  private static final String PROMISC_OFF = "000000";
  private static final String ALLMULTI_ON = "000101";
  private static final String ALLMULTI_OFF = "000100";
  private static final String THREE_PAIRS = "04000300";
  private static final String ANNOUNCE_ACK = "0300";

  VirtioNetPortControlTest(RingFormat format) {
    super(format);
  }

  @BeforeEach
  void aDeviceWithThreePairsAndNoRss() {
    device.offered |= Negotiation.CONTROL_FEATURES | Feature.MQ.mask() | Feature.CTRL_VLAN.mask();
    device.pairs = 3;
    port = portWith(4);
  }

  private VirtioNetPort portWith(int pairsMax) {
    return new VirtioNetPort("p", device, memory, () -> now, OPTIONS, pairsMax).withOffloads();
  }

  @Test
  void aPortGetsFinishedFramesUnlessItAsksForOffloads() {
    device.offered |= Feature.GUEST_CSUM.mask() | Feature.GUEST_TSO4.mask();
    port = new VirtioNetPort("q", device, memory, () -> now, OPTIONS);
    port.open();

    assertThat(port.negotiated() & (Feature.GUEST_CSUM.mask() | Feature.GUEST_TSO4.mask()))
        .isZero();
  }

  /// Accepts commands until the driver has no more.
  private List<String> commands() {
    List<String> all = new ArrayList<>();
    for (String next = answer(true); next != null; next = answer(true)) {
      all.add(next);
    }
    assertThat(port.settled()).isTrue();
    return all;
  }

  private String answer(boolean ok) {
    String command = device.answer(ok);
    port.receive(batch, 0);
    return command;
  }

  /// A UDP datagram of the flow with that source port.
  private static byte[] udp(int flow, int sequence) {
    ByteBuffer frame = ByteBuffer.allocate(64);
    frame.putShort(12, (short) 0x0800).put(14, (byte) 0x45).put(23, (byte) 17);
    frame.putInt(26, 0x0a000001).putInt(30, 0x0a000002).putShort(34, (short) flow);
    return frame.putInt(60, sequence).array();
  }

  /// Sends a frame, and finds the pair on which the device gets it.
  private int pairOf(byte[] frame) {
    send(pool, frame);
    for (device.pair = 0; device.pair < device.pairs; device.pair++) {
      byte[] got = transmitted();
      if (got != null) {
        assertThat(got).isEqualTo(frame);
        port.receive(batch, 0);
        return device.pair;
      }
    }
    throw new AssertionError("the frame is on no pair");
  }

  private Set<Integer> pairsOfManyFlows() {
    return LongStream.range(0, 64)
        .mapToObj(flow -> pairOf(udp((int) flow, 0)))
        .collect(Collectors.toSet());
  }

  private void resetDevice() {
    device.status |= DeviceStatus.NEEDS_RESET;
    port.changed();
  }

  @Test
  void theConstructorWithoutPairsNegotiatesNothingOfThis() {
    device.speed = 10_000;
    port = port(OPTIONS);
    port.open();
    assertThat(device.taken).isEqualTo(offered);
    assertThat(device.rings[2]).isNull();
    assertThat(port.link()).isEqualTo(LinkState.UP);
    assertThatIllegalStateException().isThrownBy(() -> port.filter(RxFilter.PROMISCUOUS));
  }

  @Test
  void everyAddressAndVlanPassesByDefault() {
    port.open();
    assertThat(commands()).containsExactly(PROMISC_ON, ALLMULTI_ON, THREE_PAIRS);
    assertThat(Feature.CTRL_VLAN.in(device.taken)).isFalse();
  }

  @Test
  void aDeviceWithoutAControlQueueWorksWithOnePair() {
    device.offered &= ~Feature.CTRL_VQ.mask();
    port.open();
    port.filter(new RxFilter(false, false, Set.of(2L), Set.of(7)));
    assertThat(port.settled()).isTrue();
    assertThat(count("device_restarts")).isZero();
    assertThat(device.rings[2]).isNull();
    assertThat(pairOf(udp(1, 0))).isZero();
  }

  @Test
  void framesMoveOnTheFirstPairWhileTheDeviceDoesNotAnswer() {
    port.open();
    now += 3_600_000_000_000L;
    assertThat(pairsOfManyFlows()).containsExactly(0);
    assertThat(port.settled()).isFalse();
    assertThat(port.pairs()).isEqualTo(1);
    assertThat(count("device_restarts")).isZero();
  }

  @Test
  void anAnswerKeepsTheWorkerFromSleeping() {
    port.open();
    assertThat(port.arm()).isFalse();
    device.answer(true);
    assertThat(port.arm()).isTrue();
  }

  @Test
  void eachFlowKeepsToOnePairAndAllPairsAreUsed() {
    port.open();
    commands();
    assertThat(port.pairs()).isEqualTo(3);
    Map<Integer, Integer> pairs = new HashMap<>();
    for (int i = 0; i < 256; i++) {
      int pair = pairOf(udp(i % 64, i));
      assertThat(pairs.computeIfAbsent(i % 64, _ -> pair)).isEqualTo(pair);
    }
    assertThat(Set.copyOf(pairs.values())).containsExactlyInAnyOrder(0, 1, 2);
    assertThat(pairOf(new byte[60])).isZero();
  }

  @Test
  void aBusyPairDoesNotStarveTheOthers() {
    port.open();
    commands();
    for (device.pair = 0; device.pair < 3; device.pair++) {
      for (int i = 0; i < 4; i++) {
        device.give(bytes(device.pair, 5000));
      }
    }
    List<byte[]> first = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      assertThat(port.receive(batch, 1)).isEqualTo(1);
      first.add(batch[0].toBytes());
      batch[0].release();
    }
    assertThat(first).containsExactlyInAnyOrder(bytes(0, 5000), bytes(1, 5000), bytes(2, 5000));
    assertThat(received()).hasSize(9);
  }

  @Test
  void framesOfAllPairsAreRecalledInTheOrderOfSending() {
    port.open();
    commands();
    List<byte[]> sent = new ArrayList<>();
    for (int flow = 0; flow < 20; flow++) {
      sent.add(udp(flow, flow));
      send(pool, sent.getLast());
    }
    device.link = false;
    port.changed();
    assertThat(recalled()).containsExactlyElementsOf(sent);
  }

  @Test
  void aFrameThatWasOvertakenStillCountsAsTheOldest() {
    port.open();
    commands();
    int flow = 0;
    while (pairOf(udp(flow, 0)) == 0) {
      flow++;
    }
    send(pool, udp(flow, 1));
    assertThat(pairOf(new byte[60])).isZero();
    assertThat(port.pending()).isEqualTo(1);
    assertThat(port.sinceOldestPending()).isEqualTo(2);
  }

  @Test
  void pairsBeyondTheLimitHaveRingsButNoFrames() {
    device.pairs = DriverQueues.DEVICE_PAIRS_MAX;
    port.open();
    assertThat(Arrays.stream(device.rings).filter(Objects::nonNull)).hasSize(255);
    assertThat(commands()).endsWith("04000400");
    assertThat(pairsOfManyFlows()).containsExactlyInAnyOrder(0, 1, 2, 3);
  }

  @Test
  void aDeviceWithTooManyPairsIsDrivenWithOne() {
    device.pairs = 0x8000;
    port.open();
    assertThat(Feature.MQ.in(device.taken)).isFalse();
    assertThat(commands()).containsExactly(PROMISC_ON, ALLMULTI_ON);
  }

  @Test
  void rssKeepsToTheLimitsOfTheDevice() {
    device.offered |= Feature.RSS.mask();
    device.scaling = new NetConfig.Scaling(4, 5, 0x1c3);
    port.open();
    String table = "0000" + "0100" + "0200" + "0000";
    assertThat(commands())
        .endsWith("0401" + "03000000" + "0300" + "0000" + table + "0300" + "04" + "6d5a56da");
    assertThat(port.pairs()).isEqualTo(3);
  }

  @Test
  void refusedRssFallsBackToTheDevicesOwnSteering() {
    device.offered |= Feature.RSS.mask();
    port.open();
    answer(true);
    answer(true);
    assertThat(answer(false)).startsWith("0401");
    assertThat(port.pairs()).isEqualTo(1);
    assertThat(commands()).containsExactly(THREE_PAIRS);
    assertThat(port.pairs()).isEqualTo(3);
  }

  @Test
  void aDeviceThatRefusesEverythingIsNotAskedAgain() {
    port.open();
    for (int i = 0; i < 3; i++) {
      assertThat(answer(false)).isNotNull();
    }
    assertThat(commands()).isEmpty();
    assertThat(count("control_refused")).isEqualTo(3);
    assertThat(pairsOfManyFlows()).containsExactly(0);
  }

  @Test
  void aFilterIsSetBeforeTheModesGoOffAndAgainAfterAReset() {
    port.filter(new RxFilter(false, false, Set.of(0x01005e000001L, 0x020000000002L), Set.of(300)));
    port.open();
    String table = "0100" + "01000000" + "020000000002" + "01000000" + "01005e000001";
    List<String> all =
        List.of(THREE_PAIRS, table, "02000000", "02002c01", PROMISC_OFF, ALLMULTI_OFF);
    assertThat(commands()).isEqualTo(all);
    resetDevice();
    assertThat(port.pairs()).isEqualTo(1);
    assertThat(commands()).isEqualTo(all);
  }

  @Test
  void onlyTheDifferenceToTheLastFilterIsSent() {
    port.filter(new RxFilter(false, false, Set.of(), Set.of(1, 2)));
    port.open();
    commands();
    port.filter(new RxFilter(false, true, Set.of(), Set.of(1, 2)));
    for (int vlan = 10; vlan >= 3; vlan--) {
      port.filter(new RxFilter(false, true, Set.of(), Set.of(2, vlan)));
    }
    assertThat(commands()).containsExactly(ALLMULTI_ON, "02010100", "02000300");
    assertThat(count("device_restarts")).isZero();
  }

  @Test
  void theVlanFilterIsNegotiatedOnlyWhileItIsWanted() {
    port.open();
    port.filter(new RxFilter(true, true, Set.of(), Set.of(7)));
    assertThat(Feature.CTRL_VLAN.in(device.taken)).isTrue();
    assertThat(commands()).endsWith("02000700");
    port.filter(RxFilter.PROMISCUOUS);
    assertThat(Feature.CTRL_VLAN.in(device.taken)).isFalse();
    assertThat(commands()).containsExactly(PROMISC_ON, ALLMULTI_ON, THREE_PAIRS);
  }

  @Test
  void theLargestFilterFitsAndALargerOneIsRefused() {
    Set<Long> most =
        LongStream.range(0, RxFilter.ADDRESSES_MAX).boxed().collect(Collectors.toSet());
    port.filter(new RxFilter(true, true, most, Set.of()));
    port.open();
    assertThat(commands().getLast()).hasSize(2 * ControlCommand.BYTES_MAX);
    most.add(1000L);
    assertThatIllegalArgumentException().isThrownBy(() -> new RxFilter(true, true, most, Set.of()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new RxFilter(true, true, Set.of(-1L), Set.of()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new RxFilter(true, true, Set.of(), Set.of(4096)));
  }

  @Test
  void aRequestForAnnouncementsIsPassedOnOnceAndAcknowledged() {
    AtomicInteger asked = new AtomicInteger();
    port.onAnnounce(asked::incrementAndGet);
    port.open();
    device.announce = true;
    port.changed();
    port.changed();
    assertThat(asked).hasValue(1);
    assertThat(commands()).containsOnlyOnce(ANNOUNCE_ACK);
    port.changed();
    assertThat(asked).hasValue(2);
    assertThat(commands()).containsExactly(ANNOUNCE_ACK);
  }

  @Test
  void theLinkHasTheSpeedThatTheDeviceTells() {
    device.speed = 10_000;
    port.open();
    assertThat(port.link()).isEqualTo(new LinkState(true, 10_000));
    device.speed = 1000;
    port.changed();
    assertThat(port.link()).isEqualTo(new LinkState(true, 1000));
    device.speed = NetConfig.UNKNOWN_SPEED;
    port.changed();
    assertThat(port.link()).isEqualTo(LinkState.UP);
  }

  @Test
  void aBrokenControlRingIsResetLater() {
    port.open();
    // The device returns a chain that it never had.
    if (Feature.RING_PACKED.in(device.taken)) {
      device.rings[6].descriptorArea().asSlice(12, 4).fill((byte) 0xff);
    } else {
      device.rings[6].deviceArea().fill((byte) 0x7f);
    }
    port.receive(batch, 0);
    assertThat(count("device_faults")).isEqualTo(1);
    now = port.deadline();
    port.receive(batch, 0);
    assertThat(commands()).containsExactly(PROMISC_ON, ALLMULTI_ON, THREE_PAIRS);
  }

  @Test
  void aPortTakesNoMoreMemoryThanItSays() {
    for (Options options : List.of(new Options(1, 1, 0), new Options(256, 256, 0))) {
      for (int pairs : new int[] {1, 2, VirtioNetPort.PAIRS_MAX}) {
        long said = VirtioNetPort.memoryBytes(options, pairs);
        try (DmaMemory own = DmaMemory.shared(said + 1)) {
          own.take(1, 1);
          long before = own.left();
          VirtioNetPort _ = new VirtioNetPort("q", device, own, () -> 0, options, pairs);
          assertThat(before - own.left()).isBetween(said / 2, said);
        }
      }
    }
  }
}
