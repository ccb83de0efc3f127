package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.uring.IoUring;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.DriverQueue;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a driver sets through its control queue, shown by the frames that it gets; and commands
/// that must change nothing.
class ControlQueueTest {
  private static final long FEATURES = TestGuest.FEATURES & ~Feature.ACCESS_PLATFORM.mask();
  private static final long OWN = 0x02_00_00_00_00_07L;
  private static final long OTHER = 0x02_00_00_00_00_08L;
  private static final long GROUP = 0x01_00_5e_00_00_01L;
  private static final int OK = 0;
  private static final int ERR = 1;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final TestGuest guest = new TestGuest();
  private final FramePool large =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 9000), 64), 9000, 0);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(4, 128), 64), 128, 0);

  @BeforeEach
  void open() throws Exception {
    ring.start();
    device.attach(PortListener.NOBODY);
    device.newDriver(OWN);
    Region.Place whole = new Region.Place(TestGuest.GUEST, TestGuest.BYTES, TestGuest.USER, 0);
    device.memory(GuestMemory.of(List.of(Region.map(whole, guest.file.fd()))));
    start(FEATURES);
    guest.post(TestGuest.SIZE, 2048);
  }

  private void start(long features) throws Exception {
    for (int i = 0; i < 3; i++) {
      guest.restart(i);
      device.start(i, new QueueSetup(guest.place(i), features, 0, null, null));
      device.enable(i, true);
    }
  }

  @AfterEach
  void close() {
    device.detach();
    ring.close();
    guest.close();
    assertThat(pool.balanced()).isTrue();
  }

  /// Bytes from text like "00 01".
  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  private int command(String hex) {
    return command(bytes(hex));
  }

  private int command(byte[] bytes) {
    int answer = guest.command(bytes, 1);
    turn();
    assertThat(guest.queue(2).poll()).isEqualTo(1);
    assertThat(guest.queue(2).usedWritten()).isEqualTo(1);
    return Memory.getByte(guest.at(answer));
  }

  private void turn() {
    device.pair(0).receive(new Frame[1], 0);
    device.pair(0).flush();
  }

  /// A frame is sent to the guest.
  ///
  /// @return it arrived
  private boolean arrives(long to) {
    return arrives(to, -1);
  }

  private boolean arrives(long to, int tag) {
    Frame frame = pool.take();
    Ethernet.write(frame, 60, to, 0x02_00_00_00_00_99L, tag < 0 ? 0x0800 : Ethernet.TYPE_VLAN);
    if (tag >= 0) {
      frame.put16(Ethernet.HEADER_BYTES, tag);
    }
    device.pair(0).send(new Frame[] {frame}, 1);
    device.pair(0).flush();
    return !guest.received().isEmpty();
  }

  private long count(String name) {
    return VhostUserSessionTest.count(device, name);
  }

  /// A table of addresses, with its two lengths as given.
  private static byte[] table(int unicast, int multicast, long... macs) {
    ByteBuffer out = ByteBuffer.allocate(10 + 6 * macs.length).order(ByteOrder.LITTLE_ENDIAN);
    out.put((byte) 1).put((byte) 0).putInt(unicast);
    for (int i = 0; i <= macs.length; i++) {
      if (i == unicast) {
        out.putInt(multicast);
      }
      for (int k = 40; i < macs.length && k >= 0; k -= 8) {
        out.put((byte) (macs[i] >>> k));
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /// Other workers have parts of the device. What they say of a queue that was started anew
  /// meanwhile is not about its next command.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommandIsAnsweredWhenTheOthersHaveCarriedItOutToo(boolean anew) throws Exception {
    List<Runnable> done = new ArrayList<>();
    Followers others =
        new Followers() {
          @Override
          public void features(long negotiated) {}

          @Override
          public void follow(byte[] command, Runnable then) {
            done.add(then);
          }
        };
    device.lead(others, _ -> {});
    guest.command(bytes("00 00 01"), 1);
    turn();
    if (anew) {
      device.invalidate(0, -1);
      device.stop(2);
      guest.restart(2);
      device.start(2, new QueueSetup(guest.place(2), FEATURES, 0, null, null));
      guest.command(bytes("00 00 01"), 1);
      turn();
      done.removeFirst().run();
    }
    assertThat(done).hasSize(1);
    turn();
    assertThat(guest.queue(2).poll()).isNotEqualTo(DriverQueue.TAKEN);
    done.getFirst().run();
    assertThat(guest.queue(2).poll()).isEqualTo(DriverQueue.TAKEN);
  }

  @Test
  void everythingPassesUntilTheDriverSaysOtherwise() {
    assertThat(arrives(OWN) && arrives(OTHER) && arrives(GROUP) && arrives(OWN, 7)).isTrue();
    assertThat(command("00 00 00")).isEqualTo(OK);
    assertThat(arrives(OWN)).isTrue();
    assertThat(arrives(OTHER) || arrives(GROUP) || arrives(OWN, 7)).isFalse();
    assertThat(count("filtered_unicast")).isEqualTo(1);
    assertThat(count("filtered_multicast")).isEqualTo(1);
    assertThat(count("filtered_vlan")).isEqualTo(1);
    assertThat(count("tx_frames")).isEqualTo(5);
  }

  /// Commands of class VIRTIO_NET_CTRL_RX that are on, and what arrives (5.1.6.5.1).
  @ParameterizedTest
  @CsvSource({
    "'',            true,  false, false, true",
    "'0',           true,  true,  true,  true",
    "'1',           true,  false, true,  true",
    "'2',           true,  true,  false, true",
    "'1 2',         true,  true,  true,  true",
    "'3',           true,  false, false, true",
    "'1 3',         true,  false, false, true",
    "'2 4',         false, false, false, true",
    "'5',           true,  false, false, false",
    "'1 5',         true,  false, true,  false",
    "'0 3 4 5',     true,  true,  true,  true"
  })
  void aModeLetsPassWhatItSays(
      String on, boolean own, boolean unicast, boolean multicast, boolean broadcast) {
    for (int i = 0; i < 6; i++) {
      boolean one = on.contains(Integer.toString(i));
      assertThat(command(new byte[] {0, (byte) i, (byte) (one ? 1 : 0)})).isEqualTo(OK);
    }
    assertThat(arrives(OWN)).as("own").isEqualTo(own);
    assertThat(arrives(OTHER)).as("unicast").isEqualTo(unicast);
    assertThat(arrives(GROUP)).as("multicast").isEqualTo(multicast);
    assertThat(arrives(Ethernet.BROADCAST)).as("broadcast").isEqualTo(broadcast);
  }

  @Test
  void aTableOfAddressesReplacesTheOneBefore() {
    assertThat(command(table(1, 1, OTHER, GROUP))).isEqualTo(OK);
    assertThat(arrives(OWN) && arrives(OTHER) && arrives(GROUP)).isTrue();
    assertThat(arrives(OTHER + 1) || arrives(GROUP + 1)).isFalse();
    assertThat(command(table(0, 1, GROUP + 1))).isEqualTo(OK);
    assertThat(arrives(OWN) && arrives(GROUP + 1)).isTrue();
    assertThat(arrives(OTHER) || arrives(GROUP)).isFalse();
  }

  @Test
  void withMoreAddressesThanTheTableHoldsAllOfTheKindPass() {
    long[] many = new long[10_000];
    Arrays.setAll(many, i -> GROUP + i);
    assertThat(command(table(0, many.length, many))).isEqualTo(OK);
    assertThat(arrives(GROUP + 20_000)).isTrue();
    assertThat(arrives(OTHER)).isFalse();
    Arrays.setAll(many, i -> OTHER + i);
    assertThat(command(table(many.length, 0, many))).isEqualTo(OK);
    assertThat(arrives(OTHER + 20_000)).isTrue();
    assertThat(arrives(GROUP)).isFalse();
  }

  @Test
  void vlansPassOnceTheyAreAddedAndUntilTheyAreRemoved() {
    assertThat(command("02 00 07 00")).isEqualTo(OK);
    assertThat(command("02 00 ff 0f")).isEqualTo(OK);
    assertThat(arrives(OWN, 7) && arrives(OWN, 4095)).isTrue();
    assertThat(arrives(OWN, 0xe007)).as("with a priority").isTrue();
    assertThat(arrives(OWN, 6) || arrives(OWN, 8) || arrives(OWN, 71)).isFalse();
    assertThat(arrives(OWN)).as("untagged").isTrue();
    assertThat(arrives(OWN, 0xe000)).as("a priority is no VLAN").isTrue();
    assertThat(command("02 01 07 00")).isEqualTo(OK);
    assertThat(arrives(OWN, 7)).isFalse();
    assertThat(arrives(OWN, 4095)).isTrue();
    assertThat(count("filtered_vlan")).isEqualTo(4);
  }

  @Test
  void aDriverThatSetsOnlyVlansGetsEveryAddress() {
    assertThat(command("02 00 07 00")).isEqualTo(OK);
    assertThat(arrives(OTHER) && arrives(GROUP) && arrives(OTHER, 7)).isTrue();
    assertThat(arrives(OTHER, 8)).isFalse();
  }

  @Test
  void theGuestChangesItsAddressIfItMay() {
    device.addresses(mac -> mac == OTHER);
    assertThat(command("00 00 00")).isEqualTo(OK);
    assertThat(command("01 01 02 00 00 00 00 08")).isEqualTo(OK);
    assertThat(arrives(OTHER)).isTrue();
    assertThat(arrives(OWN)).isFalse();
    assertThat(command("01 01 02 00 00 00 00 09")).isEqualTo(ERR);
    assertThat(arrives(OTHER)).isTrue();
    assertThat(arrives(OTHER + 1)).isFalse();
    assertThat(count("control_refused")).isEqualTo(1);
  }

  /// A large TCP frame for the guest.
  ///
  /// @return how many frames it gets of it, and the flags in the header of the first
  private List<Integer> large() {
    int mss = 1000;
    Frame frame = large.take();
    frame.write(OffloadTest.tcp(false, 0, 40, 5 * mss, 0x10, mss));
    OffloadTest.tso(frame, mss);
    return arrived(frame);
  }

  /// The same for UDP.
  private List<Integer> largeUdp() {
    Frame frame = large.take();
    frame.write(UsoTest.udp(false, 0, 1, new byte[5000]));
    UsoTest.uso(frame, 1000, 34);
    return arrived(frame);
  }

  private List<Integer> arrived(Frame frame) {
    frame.putMac(Ethernet.DESTINATION, OWN);
    device.pair(0).send(new Frame[] {frame}, 1);
    device.pair(0).flush();
    List<TestGuest.Received> got = guest.received();
    return List.of(got.size(), (int) got.getFirst().header()[NetHeader.FLAGS]);
  }

  @Test
  void anOffloadThatIsSwitchedOffIsDoneForTheGuest() throws Exception {
    assertThat(large()).as("whole, its checksum unfinished").isEqualTo(List.of(1, 1));
    assertThat(command("05 00 02 00 00 00 00 00 00 00")).isEqualTo(OK);
    assertThat(large().getFirst()).isEqualTo(5);
    start(FEATURES);
    guest.post(TestGuest.SIZE, 2048);
    assertThat(large().getFirst()).as("a pause changes nothing").isEqualTo(5);
    assertThat(command("05 00 00 00 00 00 00 00 00 00")).isEqualTo(OK);
    assertThat(large()).isEqualTo(List.of(5, 0));
    assertThat(command("05 00 82 03 00 00 00 00 00 00")).isEqualTo(OK);
    assertThat(large()).isEqualTo(List.of(1, 1));
    assertThat(command("05 00 80 00 00 00 00 00 00 00")).as("TSO4 alone").isEqualTo(OK);
    assertThat(large()).isEqualTo(List.of(5, 0));
    device.newDriver(OWN);
    assertThat(large()).isEqualTo(List.of(1, 1));
  }

  @Test
  void guestHdrlenMayStandAmongTheOffloadsIfItWasNegotiated() throws Exception {
    assertThat(command("05 00 02 00 00 00 00 00 00 08")).isEqualTo(OK);
    assertThat(large().getFirst()).isEqualTo(5);
    assertThat(command("05 00 82 03 00 00 00 00 00 08")).isEqualTo(OK);
    assertThat(large()).isEqualTo(List.of(1, 1));

    start(FEATURES & ~Feature.GUEST_HDRLEN.mask());
    assertThat(command("05 00 02 00 00 00 00 00 00 08")).isEqualTo(ERR);
  }

  @Test
  void udpIsCutUnlessTheGuestTakesItUncutForBothVersionsOfIp() {
    assertThat(largeUdp()).isEqualTo(List.of(1, 1));
    assertThat(command("05 00 82 00 00 00 00 00 00 00")).isEqualTo(OK);
    assertThat(largeUdp()).isEqualTo(List.of(5, 0));
    assertThat(command("05 00 02 00 00 00 00 00 40 00")).as("USO4 alone").isEqualTo(OK);
    assertThat(largeUdp()).isEqualTo(List.of(5, 0));
    assertThat(command("05 00 02 00 00 00 00 00 c0 00")).isEqualTo(OK);
    assertThat(largeUdp()).isEqualTo(List.of(1, 1));
  }

  static Stream<Arguments> wrong() {
    return Stream.of(
        Arguments.of("a class alone", "00"),
        Arguments.of("an unknown class", "09 00 00"),
        Arguments.of("a mode without its value", "00 00"),
        Arguments.of("a mode with another value than 0 and 1", "00 00 02"),
        Arguments.of("a mode that does not exist", "00 06 01"),
        Arguments.of("a negative mode", "00 ff 01"),
        Arguments.of("a table without a length", "01 00 00 00 00"),
        Arguments.of("a table without the second length", "01 00 00 00 00 00"),
        Arguments.of("a table cut in its second length", "01 00 00000000 0000"),
        Arguments.of("a table longer than the command", "01 00 02000000 020000000009 00000000"),
        Arguments.of(
            "a second table longer than the command", "01 00 00000000 01000000 01005e0000"),
        Arguments.of("a table of 4 G addresses", "01 00 ffffffff 00000000 020000000009"),
        Arguments.of("a table of so many that their bytes overflow", "01 00 abaaaa2a 00000000"),
        Arguments.of("an address cut short", "01 01 02 00 00 00 00"),
        Arguments.of("a group as address", "01 01 03 00 00 00 00 08"),
        Arguments.of("no address", "01 01 00 00 00 00 00 00"),
        Arguments.of("an unknown command about addresses", "01 02 00000000 00000000"),
        Arguments.of("VLAN 4096", "02 00 00 10"),
        Arguments.of("VLAN 65535", "02 00 ff ff"),
        Arguments.of("half a VLAN", "02 00 07"),
        Arguments.of("an unknown command about VLANs", "02 02 07 00"),
        Arguments.of("an unknown command about announcements", "03 01"),
        Arguments.of("offloads cut short", "05 00 02 00 00 00 00 00 00"),
        Arguments.of("an offload that is none", "05 00 01 00 00 00 00 00 00 00"),
        Arguments.of("an unknown command about offloads", "05 01 02 00 00 00 00 00 00 00"),
        Arguments.of("half of what coalescing needs", "06 01 10 00 00 00 ff ff ff"),
        Arguments.of("an unknown command about coalescing", "06 04 10 00 00 00 ff ff ff ff"),
        Arguments.of("coalescing of one queue, cut short", "06 02 0000 0000 10000000 ffffff"),
        Arguments.of("coalescing of the control queue", "06 02 0200 0000 10000000 ffffffff"),
        Arguments.of("coalescing of queue 65535", "06 02 ffff 0000 10000000 ffffffff"),
        Arguments.of("statistics of queue 3", "08 01 0300 000000000000 0000000000000000"),
        Arguments.of(
            "a receive queue's of transmitting", "08 01 00000000 00000000 0000010000000000"),
        Arguments.of("statistics cut short", "08 01 0000 000000000000 01000000000000"),
        Arguments.of("types of statistics without place for them", "08 00"),
        Arguments.of("a question about no queue", "06 03 00 00 00"),
        Arguments.of("a question without place for what it asks for", "06 03 0000 0000"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("wrong")
  void aWrongCommandIsRefusedAndChangesNothing(String name, String hex) {
    assertThat(command(table(1, 1, OTHER, GROUP))).isEqualTo(OK);
    assertThat(command("02 00 05 00")).isEqualTo(OK);
    assertThat(command(hex)).as(name).isEqualTo(ERR);
    assertThat(count("control_refused")).isEqualTo(1);
    assertThat(count("control_commands")).isEqualTo(3);
    assertThat(arrives(OWN) && arrives(OTHER) && arrives(GROUP) && arrives(OWN, 5)).isTrue();
    assertThat(arrives(OTHER + 1) || arrives(GROUP + 1) || arrives(OWN, 7)).isFalse();
  }

  /// What the device answers behind its acknowledgement.
  private ByteBuffer asked(String hex, int room) {
    int answer = guest.command(bytes(hex), 1 + room);
    turn();
    assertThat(guest.queue(2).poll()).isEqualTo(1);
    byte[] got = new byte[guest.queue(2).usedWritten()];
    Memory.read(guest.at(answer), got, 0, got.length);
    assertThat(got[0]).isEqualTo((byte) OK);
    return ByteBuffer.wrap(got, 1, got.length - 1).slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  @Test
  void theDriverLearnsWhatEachQueueHasCounted() {
    assertThat(arrives(OWN)).isTrue();
    assertThat(asked("08 00", 8).getLong()).isEqualTo(1L << 32 | 1L << 16 | 1);
    String both = "08 01 0000 000000000000 0100000000000000 0200 000000000000 0000000001000000";
    ByteBuffer got = asked(both, 100);
    assertThat(new long[] {got.getLong(), got.getLong(), got.getLong(), got.getLong()})
        .as("type, queue and size; kicks, frames, bytes")
        .containsExactly(56L << 48, 0, 1, 60);
    assertThat(got.position(56).getLong()).isEqualTo(24L << 48 | 2L << 16 | 32);
    assertThat(new long[] {got.getLong(), got.getLong()}).as("commands").containsExactly(2, 2);
    assertThat(got.hasRemaining()).isFalse();
    assertThat(asked(both, 79).limit()).as("only what is whole").isEqualTo(56);
  }

  @Test
  void aDriverThatAsksForMuchIsAnsweredOnceATurn() {
    for (int i = 0; i < 2; i++) {
      guest.command(bytes("08 01 0000 000000000000 0100000000000000"), 100);
    }
    turn();
    assertThat(guest.queue(2).poll()).isEqualTo(DriverQueue.TAKEN);
    assertThat(guest.queue(2).poll()).isEqualTo(DriverQueue.EMPTY);
    turn();
    assertThat(guest.queue(2).poll()).isEqualTo(DriverQueue.TAKEN);
  }

  @Test
  void aCommandWithoutPlaceForTheAnswerIsNotCarriedOut() {
    guest.command(bytes("00 00 00"), 0);
    turn();
    assertThat(guest.queue(2).poll()).isEqualTo(1);
    assertThat(guest.queue(2).usedWritten()).isZero();
    assertThat(arrives(OTHER)).isTrue();
    assertThat(count("control_refused")).isEqualTo(1);
  }

  @Test
  void aCommandLongerThanAnyCanBeIsRefused() {
    byte[] longest = Arrays.copyOf(table(1, 0, OTHER), 1 << 16);
    assertThat(command(longest)).isEqualTo(OK);
    assertThat(command(Arrays.copyOf(longest, longest.length + 1))).isEqualTo(ERR);
    assertThat(arrives(OTHER)).isTrue();
    assertThat(arrives(OTHER + 1)).isFalse();
  }

  /// Features, each with a command that needs it.
  enum Needs {
    CTRL_RX("00 01 01"),
    CTRL_RX_EXTRA("00 02 01"),
    CTRL_VLAN("02 00 07 00"),
    CTRL_MAC_ADDR("01 01 02 00 00 00 00 08"),
    CTRL_GUEST_OFFLOADS("05 00 00 00 00 00 00 00 00 00"),
    NOTF_COAL("06 00 00 00 00 00 00 00 00 00"),
    VQ_NOTF_COAL("06 02 0000 0000 00 00 00 00 00 00 00 00"),
    DEVICE_STATS("08 01 0000 000000000000 0000000000000000"),
    GUEST_ANNOUNCE("03 00");

    private final String hex;

    Needs(String hex) {
      this.hex = hex;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCommandThatWasNotNegotiatedIsRefused(Needs needs) throws Exception {
    assertThat(command(needs.hex)).isEqualTo(OK);
    start(FEATURES & ~Feature.valueOf(needs.name()).mask());
    assertThat(command(needs.hex)).isEqualTo(ERR);
  }

  @Test
  void onlyWhatWasNegotiatedIsFiltered() throws Exception {
    start(FEATURES & ~Feature.CTRL_RX.mask());
    guest.post(TestGuest.SIZE, 2048);
    assertThat(command("02 00 07 00")).isEqualTo(OK);
    assertThat(arrives(OTHER) && arrives(GROUP) && arrives(OWN, 7)).isTrue();
    assertThat(arrives(OWN, 8)).isFalse();
    start(FEATURES & ~Feature.CTRL_VLAN.mask());
    guest.post(TestGuest.SIZE, 2048);
    assertThat(command("00 00 00")).isEqualTo(OK);
    assertThat(arrives(OWN, 8)).isTrue();
    assertThat(arrives(OTHER)).isFalse();
    // A driver that changes its address without a word keeps its network.
    start(FEATURES & ~Feature.CTRL_MAC_ADDR.mask());
    guest.post(TestGuest.SIZE, 2048);
    assertThat(arrives(OTHER)).isTrue();
    assertThat(arrives(GROUP)).isFalse();
  }

  @Test
  void whatWasSetOutlivesAPauseAndNoReset() throws Exception {
    assertThat(command(table(1, 0, OTHER))).isEqualTo(OK);
    assertThat(command("02 00 07 00")).isEqualTo(OK);
    start(FEATURES);
    guest.post(TestGuest.SIZE, 2048);
    assertThat(arrives(OTHER) && arrives(OWN, 7)).isTrue();
    assertThat(arrives(GROUP) || arrives(OWN, 8)).isFalse();
    device.newDriver(OWN);
    assertThat(arrives(GROUP) && arrives(OWN, 8)).isTrue();
    assertThat(command("00 00 00")).isEqualTo(OK);
    assertThat(arrives(OTHER) || arrives(OWN, 7)).isFalse();
  }

  @Test
  void whatFollowsTheDataOfACommandIsNotKept() {
    for (String hex : List.of("00 00 00", "01 01 020000000008", "02 00 0700", "04 00 0100")) {
      assertThat(command(Arrays.copyOf(bytes(hex), 60_000))).as(hex).isEqualTo(OK);
      assertThat(device.commands().standing()).as(hex).contains(bytes(hex));
    }
  }

  @Test
  void aLongTableOfAddressesIsKeptShortAndMeansTheSame() {
    long[] macs = new long[10_000];
    Arrays.setAll(macs, i -> i < 2 ? OTHER + i : GROUP + i);
    assertThat(command(table(2, macs.length - 2, macs))).isEqualTo(OK);
    assertThat(device.commands().standing()).allMatch(each -> each.length < 2048);
    repeatCommands();
    assertThat(arrives(OTHER + 1) && arrives(GROUP + 20_000)).isTrue();
    assertThat(arrives(OTHER + 2)).isFalse();
  }

  @Test
  void aVlanFilterThatWasEmptiedStillFiltersInTheNextProcess() {
    assertThat(command("02 00 0700")).isEqualTo(OK);
    assertThat(command("02 01 0700")).isEqualTo(OK);
    repeatCommands();
    assertThat(arrives(OWN, 7)).isFalse();
  }

  /// As a takeover does.
  private void repeatCommands() {
    List<byte[]> standing = device.commands().standing();
    device.newDriver(OWN);
    standing.forEach(device.commands()::follow);
  }
}
