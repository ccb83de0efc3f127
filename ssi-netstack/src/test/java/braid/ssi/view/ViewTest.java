package braid.ssi.view;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Flag;
import braid.ssi.pool.PortLoad.Rates;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.Nic;
import braid.ssi.view.NicList.State;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ViewTest {
  private static final long MS = 1_000_000;
  private static final long NODE = 0x0200_0000_0f00L;
  private static final long GUEST = 0x0200_0000_0001L;
  private static final NicList FIRST = list(State.ACTIVE);
  private static final NicList SECOND = list(State.DOWN);

  private final SimClock clock = new SimClock(0);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(64, 2048), 64), 2048, 0);
  private final PipePort device = new PipePort("device", "attachment", 16);
  private final ViewPort node = new ViewPort(device.far(), NODE, clock);
  private final List<Optional<NicList>> told = new ArrayList<>();
  private final ViewClientPort guest =
      new ViewClientPort(
          device,
          GUEST,
          clock,
          bytes -> told.add(Optional.ofNullable(bytes).flatMap(NicList::decode)));
  private final Frame[] batch = new Frame[64];

  private static NicList list(State state) {
    return new NicList(
        "alpha", false, 20, List.of(new Nic("alpha/lan", state, Cause.NONE, 10, 1500)));
  }

  private static NicList longest() {
    return new NicList(
        "n".repeat(63),
        true,
        4094,
        IntStream.range(0, NicList.NICS_MAX)
            .mapToObj(i -> "%063d/%063d".formatted(i, i))
            .map(name -> new Nic(name, State.STANDBY, Cause.LIMITED, Integer.MAX_VALUE, 65_535))
            .toList());
  }

  /// Runs these ports for a time, and returns how many frames came out of them.
  private int run(int millis, Port... ports) {
    int passed = 0;
    for (int i = 0; i < millis; i++) {
      for (Port port : ports) {
        int count = port.receive(batch, batch.length);
        Frame.release(batch, 0, count);
        passed += count;
      }
      clock.advance(MS);
    }
    return passed;
  }

  private void subscribe(NicList list) {
    run(1, guest, node);
    node.publish(list.encode());
    run(100, guest, node);
  }

  private Frame request(int version) {
    Frame frame = pool.take();
    ViewMessage.request(frame, GUEST, version);
    return frame;
  }

  private Frame answer(NicList list) {
    Frame frame = pool.take();
    byte[] bytes = list.encode();
    ViewMessage.fragment(frame, NODE, ViewMessage.versionOf(bytes, bytes.length), bytes, 0);
    return frame;
  }

  @Test
  void whatIsSaidOfTheGuestFollowsTheBytesThatAnOlderReaderKnows() {
    NicList told =
        FIRST.with(new NicList.Guest(0x82aa_bbcc_ddeeL, Map.of(RefusalCause.VLAN, 1L << 40)));
    byte[] bytes = told.encode();
    assertThat(NicList.decode(bytes)).contains(told);

    bytes[0] = FIRST.encode()[0];

    assertThat(NicList.decode(bytes)).contains(FIRST);
  }

  @Test
  void aGuestGetsEachChangeOnceAndNoMessageCrosses() {
    subscribe(FIRST);
    assertThat(run(20_000, guest, node)).isZero();
    node.publish(SECOND.encode());
    run(101, guest, node);

    assertThat(told).containsExactly(Optional.of(FIRST), Optional.of(SECOND));
  }

  private void askForLoad(int times, int millisApart) {
    for (int i = 0; i < times; i++) {
      guest.measure(true);
      assertThat(run(millisApart, node, guest)).as("frames that cross").isZero();
    }
  }

  @Test
  void aReportHasTheSpeedAndTheFlagsButNoRate() {
    Rates in = new Rates(900, 500, 100, 7, Set.of(Flag.BUSY));
    Rates out = Rates.of(Set.of(Flag.CROWDED, Flag.NEEDED));
    node.loads(active -> new PortLoad(Basis.MEASURED, active ? 1000 : 1, in, out));
    subscribe(FIRST);
    askForLoad(1, 250);

    assertThat(guest.load())
        .isEqualTo(new PortLoad(Basis.MEASURED, 1000, Rates.of(Set.of(Flag.BUSY)), out));
    assertThat(told).containsExactly(Optional.of(FIRST));
  }

  @Test
  void aNodeThatSendsNoReportIsNoError() {
    subscribe(FIRST);
    askForLoad(40, 250);

    assertThat(guest.load()).isEqualTo(PortLoad.UNREPORTED);
    assertThat(told).containsExactly(Optional.of(FIRST));
  }

  @Test
  void aBackEndThatHasSentNoListIsNotAskedForItsLoad() {
    guest.measure(true);

    assertThat(run(1, device.far())).isZero();
    assertThat(guest.load()).isEqualTo(PortLoad.UNREPORTED);
  }

  /// So a node that knows no reports keeps it from the LAN.
  @Test
  void aRequestForTheLoadIsOneForTheListExceptForItsOffset() {
    Frame forList = request(7);
    Frame forLoad = pool.take();
    ViewMessage.loadRequest(forLoad, GUEST, 7, true);
    byte[] expected = forList.toBytes();
    expected[ViewMessage.FRAGMENT - 1] = 3;

    assertThat(forLoad.toBytes()).isEqualTo(expected);
  }

  @Test
  void aGuestGetsAtMostTenReportsASecond() {
    List<Boolean> reports = new ArrayList<>();
    node.loads(active -> {
      reports.add(active);
      return PortLoad.UNREPORTED;
    });
    subscribe(FIRST);
    askForLoad(1000, 1);

    assertThat(reports).hasSize(10);
  }

  @Test
  void theLongestListArrivesInFragments() {
    subscribe(longest());

    assertThat(told).containsExactly(Optional.of(longest()));
  }

  @Test
  void aLostFragmentIsMadeUpForByTheNextRequest() {
    run(1, guest, node);
    node.publish(longest().encode());
    run(1, node);
    Frame.release(batch, 0, device.receive(batch, 2));
    run(100, guest, node);
    assertThat(told).isEmpty();

    run(1_000, guest, node);
    assertThat(told).containsExactly(Optional.of(longest()));
  }

  @Test
  void aGuestThatDoesNotAskGetsNothing() {
    node.publish(FIRST.encode());

    assertThat(run(5_000, node, device)).isZero();
  }

  @Test
  void theNextDriverOfADeviceGetsNothingUntilItAsks() {
    subscribe(FIRST);
    device.far().carrier(LinkState.DOWN);
    run(1, node);
    device.far().carrier(LinkState.UP);
    node.publish(SECOND.encode());

    assertThat(run(5_000, node, device)).isZero();
    assertThat(node.subscribed()).isFalse();
  }

  @Test
  void aGuestForgetsTheListWhenTheNodeWithdrawsIt() {
    subscribe(FIRST);
    node.publish(null);
    run(8_000, guest, node);

    assertThat(told).containsExactly(Optional.of(FIRST), Optional.empty());
  }

  @Test
  void aFloodOfRequestsGetsTenAnswersASecond() {
    subscribe(FIRST);
    int answers = 0;
    for (int i = 0; i < 2_000; i++) {
      device.send(new Frame[] {request(i)}, 1);
      answers += run(1, node, device);
    }

    assertThat(answers).isEqualTo(20);
    assertThat(pool.balanced()).isTrue();
  }

  @Test
  void aFloodOfListsReachesTheListenerAtALimitedRate() {
    subscribe(FIRST);
    for (int i = 0; i < 500; i++) {
      device.far().send(new Frame[] {answer(i % 2 == 0 ? SECOND : FIRST)}, 1);
      run(1, guest);
    }

    assertThat(told).hasSizeBetween(2, 41);
    assertThat(pool.balanced()).isTrue();
  }

  /// A node of an older release has only the continuity check.
  @Test
  void theContinuityCheckAloneKeepsRequestsFromTheLanAndForgedAnswersFromTheGuest() {
    MepPort older = new MepPort(device.far(), Continuity.NODE, NODE, pool, clock);
    older.send(new Frame[] {answer(FIRST)}, 1);

    assertThat(run(30_000, guest, older)).isZero();
    assertThat(told).isEmpty();
    assertThat(older.counters().shared("control_rx_wrong").get()).isEqualTo(11);
  }

  /// Linux removes any number of priority tags before it delivers a frame.
  @Test
  void aForgedAnswerIsDroppedBehindAnyNumberOfTags() {
    MepPort mep = new MepPort(device.far(), Continuity.NODE, NODE, pool, clock);
    FramePool heads =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 512), 64), 512, 1);
    for (int tags = 0; tags < 100; tags++) {
      Frame whole = tagged(answer(FIRST), tags);
      Frame ofAnotherGuest = heads.take();
      ofAnotherGuest.share(whole, Math.min(whole.length(), Frame.HEAD_BYTES));
      mep.send(new Frame[] {ofAnotherGuest, whole}, 2);
      assertThat(run(1, device)).as("frames with %d tags", tags).isZero();
    }
  }

  @Test
  void taggedMessagesOfAnotherLevelAreData() {
    MepPort mep = new MepPort(device.far(), Continuity.NODE, NODE, pool, clock);
    Frame other = answer(FIRST);
    other.put8(Ethernet.HEADER_BYTES, 3 << 5);
    mep.send(new Frame[] {tagged(other, 2)}, 1);
    assertThat(run(1, device)).isOne();
  }

  private static Frame tagged(Frame frame, int tags) {
    byte[] plain = frame.toBytes();
    ByteBuffer bytes = ByteBuffer.allocate(plain.length + tags * Ethernet.TAG_BYTES);
    bytes.put(plain, 0, Ethernet.TYPE);
    for (int i = 0; i < tags; i++) {
      bytes.putInt((i % 2 == 0 ? Ethernet.TYPE_VLAN : Ethernet.TYPE_SERVICE_VLAN) << 16);
    }
    frame.write(bytes.put(plain, Ethernet.TYPE, plain.length - Ethernet.TYPE).array());
    return frame;
  }

  @Test
  void aNameThatCouldControlATerminalMakesTheListInvalid() {
    String text = new String(FIRST.encode(), StandardCharsets.ISO_8859_1);
    byte[] escape = text.replace("a/lan", "a/\033[H").getBytes(StandardCharsets.ISO_8859_1);

    assertThat(NicList.decode(escape)).isEmpty();
  }

  @Test
  void theNicsWithoutADeviceFollowAListThatOlderGuestsCanRead() {
    var own = new NicList.Nic("a/lan", NicList.State.ACTIVE, NicList.Cause.NONE, 1000, 1500);
    var other = new NicList.Nic("d/lan", NicList.State.STANDBY, NicList.Cause.NONE, 1000, 1500);
    NicList list = new NicList("a", true, 0, List.of(own), List.of(other));
    byte[] bytes = list.encode();
    assertThat(NicList.decode(bytes)).contains(list);
    bytes[0] &= 3; // the flags that the release fa31d5d3 reads
    assertThat(NicList.decode(bytes)).contains(new NicList("a", true, 0, List.of(own)));
  }

  @Test
  void aListThatIsCutShortIsInvalidAndOneWithFurtherBytesIsRead() {
    byte[] whole = FIRST.encode();
    for (int length = 0; length < whole.length; length++) {
      assertThat(NicList.decode(Arrays.copyOf(whole, length))).isEmpty();
    }

    assertThat(NicList.decode(Arrays.copyOf(whole, whole.length + 3))).contains(FIRST);
  }
}
