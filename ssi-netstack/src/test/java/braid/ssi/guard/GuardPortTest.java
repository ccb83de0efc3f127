package braid.ssi.guard;

import static braid.port.Ethernet.BROADCAST;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.ssi.bond.Packets;
import braid.ssi.bond.Pools;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import braid.ssi.wire.NeighbourDiscovery;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which addresses guests without a configured one get, in virtual time.
class GuardPortTest {
  private static final long MS = 1_000_000;
  private static final long OWN = 0x0200_0000_0010L;
  private static final long OTHER = 0x0200_0000_0020L;
  private static final long STATION = 0x0200_0000_0030L;
  private static final long HOST = 0x0200_0000_0040L;
  private static final long GATEWAY = 0x0200_0000_0050L;
  private static final long OFFERED = 0x0200_0000_1000L;
  private static final long PROBE = 0x0200_0000_2000L;
  private static final long LOOP = 0x0362_7261_6964L;
  private static final int STATION_IP = 0x0a00_0001;

  @RegisterExtension final Pools pools = new Pools();
  private final SimClock clock = new SimClock(50_000 * MS);
  private final NodeAddresses registry = new NodeAddresses();
  private final List<Guest> guests = new ArrayList<>();
  private final LanStations lan = lan("one");
  private final Port net = lan.hub().uplink();
  private final Guest guest = new Guest(lan);
  private final Guest neighbour = new Guest(lan);

  private final class Guest implements SourceAddresses.Guest {
    final int number = guests.size();
    final SourceAddresses addresses =
        new SourceAddresses(registry, this, OFFERED + number, PROBE + number);
    final LanStations at;
    final GuardPort port;
    boolean bonds;
    int machine = 1 + number;

    Guest(LanStations at) {
      this.at = at;
      addresses.configure(SwitchPortConfig.guest().trunk(true), true);
      Port end = at.hub().attach("vm" + number, addresses.settings());
      port = new GuardPort(end, at, addresses, LOOP, clock);
      registry.add(addresses);
      guests.add(this);
    }

    @Override
    public boolean ready() {
      return true;
    }

    @Override
    public boolean bonds() {
      return bonds;
    }

    @Override
    public int machine() {
      return machine;
    }

    @Override
    public void changed() {}

    void send(byte[] bytes) {
      GuardPortTest.this.send(port, bytes);
    }

    /// Whether a frame from `mac` reaches the LAN at once.
    boolean sendsAs(long mac) {
      send(Packets.numbered(GATEWAY, mac, 1));
      return sources(take(at.hub().uplink())).contains(mac);
    }

    /// Lets the time pass for which its frames wait.
    long waits() {
      take(port);
      long nanos = port.deadline() - clock.nanos();
      clock.advance(nanos);
      port.flush();
      return nanos;
    }
  }

  private LanStations lan(String name) {
    Switch hub = new Switch(name, SwitchConfig.DEFAULT, clock);
    hub.carrier(LinkState.UP);
    return new LanStations(hub, clock);
  }

  @AfterEach
  void empty() {
    for (Guest each : guests) {
      each.port.close();
      each.at.hub().detach(each.port.name());
      take(each.at.hub().uplink());
    }
  }

  private void send(Port port, byte[] bytes) {
    port.send(new Frame[] {pools.frame(bytes)}, 1);
    port.flush();
  }

  private static List<byte[]> take(Port port) {
    List<byte[]> all = new ArrayList<>();
    Frame[] one = new Frame[1];
    while (port.receive(one, 1) > 0) {
      all.add(one[0].toBytes());
      one[0].release();
    }
    return all;
  }

  private static long mac(byte[] frame, int at) {
    return ByteBuffer.wrap(frame).getLong(at) >>> 16;
  }

  private static List<Long> sources(List<byte[]> frames) {
    return frames.stream().map(frame -> mac(frame, 6)).toList();
  }

  private void stationSpeaks() {
    send(net, Packets.arp(BROADCAST, 1, STATION, STATION_IP, 0, STATION_IP + 1));
    guests.forEach(each -> take(each.port));
  }

  private void stationAnswers() {
    send(net, Packets.arp(PROBE, 2, STATION, STATION_IP, PROBE, 0));
    guest.port.flush();
  }

  /// Where a neighbour's frame for the station goes.
  private void assertNotCaptured() {
    take(net);
    take(guest.port);
    neighbour.send(Packets.numbered(STATION, OTHER, 7));
    assertThat(take(guest.port)).isEmpty();
    assertThat(sources(take(net))).containsExactly(OTHER);
  }

  @Test
  void theFirstStationAddressIsLearnedOnceUntilTheDriverLeaves() {
    assertThat(guest.sendsAs(BROADCAST)).isFalse();
    assertThat(guest.sendsAs(OWN)).isTrue();
    assertThat(guest.sendsAs(OTHER)).isFalse();
    assertThat(guest.addresses.address()).isEqualTo(OWN);
    assertThat(guest.port.counters().toString()).contains("tx_drop_spoofed=1");
    guest.addresses.forget();
    assertThat(guest.sendsAs(OTHER)).isTrue();
    assertThat(guest.sendsAs(OWN)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noFrameOfACloneLeavesUntilTheOtherNodeHasGivenTheAddressUp(boolean learns) {
    if (!learns) {
      guest.addresses.configure(SwitchPortConfig.guest(OWN), false);
    }
    registry.ownedElsewhere(LongStream.of(OWN));
    assertThat(neighbour.sendsAs(OTHER)).isTrue();

    assertThat(guest.sendsAs(OWN)).isFalse();
    assertThat(guest.addresses.address()).as("to be claimed").isEqualTo(learns ? OWN : 0);
    clock.advance(1_900 * MS);
    guest.port.flush();
    assertThat(take(net)).isEmpty();

    registry.ownedElsewhere(LongStream.empty());
    assertThat(guest.waits()).isEqualTo(MS);
    assertThat(sources(take(net))).containsExactly(OWN);
  }

  @Test
  void anOwnerThatHangsDelaysAGuestByTwoSecondsAtEachStartAndNeverLater() {
    registry.ownedElsewhere(LongStream.of(OWN));
    for (int start = 0; start < 2; start++) {
      assertThat(guest.sendsAs(OWN)).isFalse();
      clock.advance(2_000 * MS);
      guest.port.flush();
      assertThat(sources(take(net))).containsExactly(OWN);
      assertThat(guest.sendsAs(OWN)).isTrue();
      guest.addresses.forget();
    }
  }

  @Test
  void aCloneThatTheOwnerHasPushedBackWaitsAgainWhenItsProbeGetsNoAnswer() {
    registry.ownedElsewhere(LongStream.of(STATION));
    assertThat(guest.sendsAs(STATION)).isFalse();
    stationSpeaks();
    guest.port.flush();

    clock.advance(10_000 * MS);
    guest.port.flush();

    assertThat(guest.addresses.address()).isEqualTo(STATION);
    assertThat(sources(take(net))).containsExactly(PROBE);
  }

  @Test
  void aGuestWithABondDoesNotWaitForItsOwnOtherNode() {
    registry.ownedElsewhere(LongStream.of(OWN));
    guest.bonds = true;

    assertThat(guest.sendsAs(OWN)).isTrue();
  }

  @Test
  void anAddressThatTheLanTookBackIsKnownUntilTheDriverLeaves() {
    assertThat(guest.sendsAs(STATION)).isTrue();
    stationSpeaks();
    assertThat(guest.addresses.address()).isZero();
    assertThat(guest.addresses.lost()).isEqualTo(STATION);

    guest.addresses.forget();

    assertThat(guest.addresses.lost()).isZero();
  }

  private List<RefusedAddress> refusedAfter(long millis) {
    clock.advance(millis * MS);
    return guest.addresses.refusedSince(0);
  }

  @Test
  void eachRefusedAddressComesWithItsOtherUser() {
    registry.reserve(LongStream.of(HOST), LongStream.of(GATEWAY));
    assertThat(neighbour.sendsAs(OTHER)).isTrue();
    neighbour.addresses.forget();
    assertThat(guest.sendsAs(OWN)).isTrue();
    assertThat(List.of(HOST, GATEWAY, OTHER, OFFERED + 1, STATION)).noneMatch(guest::sendsAs);

    assertThat(refusedAfter(0))
        .extracting(RefusedAddress::owner)
        .containsExactly(
            AddressConflict.HOST,
            AddressConflict.GATEWAY,
            AddressConflict.GUEST,
            AddressConflict.GUEST,
            null);
    guest.addresses.configure(SwitchPortConfig.guest(), false);
    assertThat(refusedAfter(0)).isEmpty();
  }

  @Test
  void aQuietStationOwnsARefusedAddressForAsLongAsItAnswers() {
    guest.addresses.configure(SwitchPortConfig.guest(OWN), false);
    neighbour.addresses.configure(SwitchPortConfig.guest(OTHER), false);
    stationSpeaks();
    assertThat(guest.sendsAs(STATION)).isFalse();
    RefusedAddress inUse = new RefusedAddress(STATION, AddressConflict.LAN, false);
    for (int hour = 0; hour < 5; hour++) {
      assertThat(refusedAfter(3_600_000)).containsExactly(inUse);
      assertThat(sources(take(net))).containsExactly(PROBE);
      stationAnswers();
    }

    for (int i = 0; i < 129; i++) {
      assertThat(refusedAfter(100)).containsExactly(inUse);
    }
    assertThat(refusedAfter(100)).containsExactly(new RefusedAddress(STATION, null, true));
    assertThat(take(net)).hasSize(3);
  }

  @Test
  void inventedAddressesDoNotDisplaceThoseThatAreNamed() {
    long first = 0x0600_0000_0000L;
    assertThat(guest.sendsAs(OWN)).isTrue();
    assertThat(LongStream.range(first, first + 1_000)).noneMatch(guest::sendsAs);
    assertThat(refusedAfter(30_000))
        .hasSize(SenderLog.SENDERS_MAX)
        .allMatch(each -> each.mac() < first + SenderLog.SENDERS_MAX);

    assertThat(guest.sendsAs(OTHER)).isFalse();
    assertThat(refusedAfter(0)).extracting(RefusedAddress::mac).contains(OTHER);
  }

  @Test
  void aBondGetsAFewAddressesThoughAProbeCameFirst() {
    assertThat(guest.sendsAs(OTHER)).isTrue();
    guest.bonds = true;
    for (int i = 1; i < SourceAddresses.BONDED_MAX; i++) {
      assertThat(guest.sendsAs(OWN + i)).isTrue();
      guest.bonds = false;
    }
    assertThat(guest.sendsAs(OWN)).as("one too many").isFalse();
    assertThat(guest.sendsAs(OTHER)).isTrue();
    assertThat(guest.addresses.address()).as("none stands for it").isZero();
    byte[] forged = Packets.arp(BROADCAST, 2, GATEWAY, STATION_IP, 0, STATION_IP);
    Packets.mac(ByteBuffer.wrap(forged).position(6), OTHER);
    guest.send(forged);
    assertThat(take(net)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void addressesInUseOnTheNodeAreNotLearned(boolean bonds) {
    registry.reserve(LongStream.of(HOST), LongStream.of(GATEWAY));
    Guest elsewhere = new Guest(lan("two"));
    elsewhere.addresses.configure(SwitchPortConfig.guest(STATION), false);
    neighbour.bonds = bonds;
    assertThat(neighbour.sendsAs(OTHER)).isTrue();
    guest.bonds = bonds;
    for (long mac : new long[] {HOST, GATEWAY, OTHER, STATION}) {
      assertThat(guest.sendsAs(mac)).isFalse();
    }
    assertThat(guest.addresses.conflict()).isEqualTo(AddressConflict.HOST);
    assertThat(guest.sendsAs(OWN)).isTrue();
    assertThat(guest.addresses.conflict()).isNull();
    assertThat(neighbour.sendsAs(OTHER)).isTrue();
  }

  @Test
  void aGuestThatIsTheGatewayKeepsItsAddressThroughAReboot() {
    assertThat(guest.sendsAs(OWN)).isTrue();
    registry.reserve(LongStream.empty(), LongStream.of(OWN));
    guest.addresses.forget();
    assertThat(neighbour.sendsAs(OWN)).isFalse();
    assertThat(guest.sendsAs(OWN)).isTrue();
  }

  @Test
  void aGuestCannotBeLockedOutWhileItsDriverIsAway() {
    assertThat(guest.sendsAs(OFFERED + neighbour.number)).isTrue();
    assertThat(neighbour.sendsAs(OFFERED + neighbour.number)).isTrue();
    assertThat(guest.sendsAs(OFFERED + neighbour.number)).isFalse();
    neighbour.addresses.forget();
    assertThat(neighbour.sendsAs(OTHER)).isTrue();
    neighbour.addresses.forget();
    assertThat(guest.sendsAs(OTHER)).isTrue();
    assertThat(neighbour.sendsAs(OTHER)).isTrue();
    assertThat(guest.sendsAs(OTHER)).isFalse();
  }

  @Test
  void oneMachineMovesAndSharesItsAddressAmongItsDevices() {
    Guest elsewhere = new Guest(lan("two"));
    guests.forEach(each -> each.machine = 7);
    assertThat(guest.sendsAs(OWN)).isTrue();
    assertThat(elsewhere.sendsAs(OWN)).isTrue();
    assertThat(neighbour.sendsAs(OWN)).as("on one switch, without a bond").isFalse();
    guest.bonds = true;
    neighbour.bonds = true;
    for (Guest active : List.of(guest, neighbour, guest, neighbour)) {
      assertThat(active.sendsAs(OWN)).isTrue();
      send(net, Packets.numbered(OWN, GATEWAY, 1));
      assertThat(take(active.port)).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStationThatAnswersKeepsItsAddress(boolean bonds) {
    guest.bonds = bonds;
    stationSpeaks();
    for (int round = 0; round < 3; round++) {
      guest.send(Packets.numbered(BROADCAST, STATION, 1));
      assertThat(take(net)).containsExactly(Packets.arp(STATION, 1, PROBE, 0, 0, STATION_IP));
      assertThat(guest.port.room()).isZero();
      stationAnswers();
      assertThat(take(net)).isEmpty();
      assertThat(guest.addresses.conflict()).isEqualTo(AddressConflict.LAN);
      assertThat(guest.sendsAs(STATION)).isFalse();
      assertNotCaptured();
      clock.advance(1_000 * MS);
    }
    assertThat(guest.sendsAs(OWN)).isTrue();
  }

  @Test
  void aGuestThatTakesTheProbesSourceAddressDoesNotStopThem() {
    guest.bonds = true;
    stationSpeaks();
    assertThat(guest.sendsAs(PROBE)).isTrue();
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    assertThat(take(net)).containsExactly(Packets.arp(STATION, 1, PROBE, 0, 0, STATION_IP));
    stationAnswers();
    assertThat(guest.sendsAs(STATION)).isFalse();
    assertNotCaptured();
  }

  @Test
  void anAddressMovesAHundredTimesASecondAtMostAndNoFrameIsLost() {
    guests.forEach(each -> each.machine = 7);
    guests.forEach(each -> each.bonds = true);
    long began = clock.nanos();
    for (int i = 0; i < 2 * (64 + 100); i++) {
      Guest active = guests.get(i % 2);
      if (!active.sendsAs(OWN)) {
        active.waits();
        assertThat(sources(take(net))).containsExactly(OWN);
      }
    }
    assertThat(clock.nanos() - began).isEqualTo(1_000 * MS);
  }

  @Test
  void probesForOneStationAfterAnotherAreLimitedToo() {
    int probes = 0;
    for (int i = 0; i < 200 && guest.port.room() > 0; i++) {
      send(net, Packets.arp(GATEWAY, 1, STATION + i, STATION_IP + i, 0, 1));
      guest.send(Packets.numbered(GATEWAY, STATION + i, 1));
      if (!take(net).isEmpty()) {
        probes++;
        send(net, Packets.arp(PROBE, 2, STATION + i, STATION_IP + i, PROBE, 0));
        guest.port.flush();
      }
    }
    assertThat(probes).isEqualTo(64);
  }

  @Test
  void framesFromGroupAddressesDoNotMakeTheNodeForgetAStation() {
    stationSpeaks();
    for (long i = 0; i < 40_000; i++) {
      clock.advance(1);
      guest.send(Packets.numbered(GATEWAY, 0x0300_0000_0000L + i, 1));
    }
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    assertThat(sources(take(net))).containsExactly(PROBE);
  }

  @Test
  void anAddressThatIsTakenBackIsForgottenInEveryVlan() {
    ByteBuffer tagged = Packets.ethernet(GATEWAY, STATION, 0x8100).putInt(0x0009_88b5);
    guest.send(Packets.done(tagged));
    assertThat(lan.hub().contains(STATION)).isTrue();
    clock.advance(1_000 * MS);
    stationSpeaks();
    assertThat(lan.hub().contains(STATION)).isFalse();
  }

  @Test
  void aLateAnswerTakesTheAddressBackAndIsAwaitedNextTime() {
    stationSpeaks();
    assertThat(guest.sendsAs(STATION)).isFalse();
    long first = guest.waits();
    stationAnswers();
    assertThat(guest.addresses.address()).isZero();
    assertNotCaptured();
    clock.advance(500 * MS);
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    assertThat(take(net)).containsExactly(Packets.arp(BROADCAST, 1, PROBE, 0, 0, STATION_IP));
    assertThat(guest.waits()).isGreaterThan(5 * first);
  }

  @Test
  void aStationWithOnlyIpv6IsSolicitedInItsVlan() {
    ByteBuffer packet = Packets.ethernet(OTHER, STATION, 0x8100).putShort((short) 9);
    packet.putShort((short) 0x86dd).putInt(0x6000_0000).putInt(0x0000_3b40);
    send(net, Packets.done(packet.putLong(0xfe80L << 48).putLong(0x123456).put(new byte[16])));
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    byte[] probe = take(net).getFirst();
    assertThat(mac(probe, 0)).isEqualTo(0x3333_ff12_3456L);
    assertThat(ByteBuffer.wrap(probe).getInt(12)).isEqualTo(0x8100_0009);
    assertThat(probe[18 + 40]).isEqualTo((byte) 135);
    assertThat(ByteBuffer.wrap(probe).getLong(18 + 56)).isEqualTo(0x123456);
  }

  @Test
  void aMigratedGuestLosesNoFrame() {
    stationSpeaks();
    Frame[] frames = new Frame[5];
    for (int i = 0; i < frames.length; i++) {
      frames[i] = pools.frame(Packets.numbered(GATEWAY, STATION, i));
    }
    guest.port.send(frames, frames.length);
    guest.port.flush();
    assertThat(sources(take(net))).containsExactly(PROBE);
    assertThat(guest.waits()).isEqualTo(20 * MS);
    assertThat(take(net)).map(Packets::number).containsExactly(0, 1, 2, 3, 4);
    guest.send(Packets.arp(PROBE, 2, STATION, STATION_IP, PROBE, 0));
    assertThat(take(net)).as("its own answer stays here").isEmpty();
    assertThat(guest.addresses.address()).isEqualTo(STATION);
  }

  @Test
  void aBondFailsOverToAnotherNodeAndBackAgainAndAgain() {
    guest.bonds = true;
    assertThat(guest.sendsAs(OWN)).isTrue();
    for (int round = 0; round < 10; round++) {
      stationSpeaks();
      assertNotCaptured();
      clock.advance(200 * MS);
      guest.send(Packets.numbered(BROADCAST, STATION, round));
      assertThat(guest.waits()).isEqualTo(2 * MS);
      assertThat(sources(take(net))).containsExactly(PROBE, STATION);
      clock.advance(200 * MS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStationThatCannotBeProbedKeepsItsAddressBySending(boolean bonds) {
    guest.bonds = bonds;
    assertThat(neighbour.sendsAs(OTHER)).isTrue();
    for (int i = 0; i < 30; i++) {
      assertThat(guest.sendsAs(STATION)).isEqualTo(i < 3);
      send(net, Packets.numbered(OTHER, STATION, i));
      assertNotCaptured();
      clock.advance(1_000 * MS);
    }
    clock.advance(10_000 * MS);
    assertThat(guest.sendsAs(STATION)).as("it has fallen silent").isTrue();
  }

  @Test
  void aNetworkThatReturnsFloodedFramesTakesNoAddressAway() {
    for (int i = 0; i < 10; i++) {
      guest.send(Packets.arp(i % 2 == 0 ? BROADCAST : GATEWAY, 1, OWN, STATION_IP, 0, 1));
      clock.advance(MS);
      send(net, take(net).getFirst());
      assertThat(guest.addresses.address()).isEqualTo(OWN);
      clock.advance(500 * MS);
    }
  }

  @Test
  void noGuestReturnsALoopProbe() {
    neighbour.addresses.configure(SwitchPortConfig.guest(), false);
    for (Guest each : guests) {
      each.send(Packets.numbered(LOOP, OWN, 1));
      assertThat(each.port.counters().toString()).contains("tx_drop_reserved_group=1");
    }
    assertThat(take(net)).isEmpty();
    assertThat(neighbour.sendsAs(HOST)).as("anti-spoofing is off").isTrue();
  }

  @Test
  void anotherProcessGoesOnWithWhatWasLearned() {
    guest.bonds = true;
    assertThat(guest.sendsAs(OWN)).isTrue();
    assertThat(guest.sendsAs(OTHER)).isTrue();
    SourceAddresses.Learned state = guest.addresses.learned();
    guest.addresses.forget();
    guest.bonds = false;
    guest.addresses.restore(state);
    assertThat(guest.addresses.learned()).isEqualTo(state);
    assertThat(guest.addresses.settings().macs()).containsExactly(OWN, OTHER);
  }

  /// Another node sees only what is flooded: Linux's bonding sends MLD, and `braid guest` RARP.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuestThatFailsOverOftenIsNotTakenForARival(boolean rarp) {
    ByteBuffer mld =
        Packets.ethernet(0x3333_0000_0016L, STATION, 0x86dd)
            .putInt(0x6000_0000)
            .putInt(0x0000_3b01);
    byte[] elsewhere =
        Packets.done(
            rarp
                ? Packets.ethernet(BROADCAST, STATION, 0x8035)
                : mld.putLong(0xfe80L << 48).putLong(1).put(new byte[16]));
    for (int round = 0; round < 10; round++) {
      send(net, elsewhere);
      clock.advance(500 * MS);
      guest.send(Packets.numbered(GATEWAY, STATION, round));
      clock.advance(20 * MS);
      guest.port.flush();
      assertThat(sources(take(net))).as("round %d", round).contains(STATION);
    }
  }

  /// A neighbour discovery message of the station to the probes' source.
  private static byte[] discovery(int type, int option) {
    ByteBuffer packet =
        Packets.ethernet(PROBE, STATION, 0x86dd).putInt(0x6000_0000).putInt(0x0020_3aff);
    packet.putLong(0xfe80L << 48).putLong(STATION).putLong(0xfe80L << 48).putLong(PROBE);
    packet.putLong((long) type << 56).putLong(0xfe80L << 48);
    packet.putLong(type == NeighbourDiscovery.SOLICITATION ? PROBE : STATION);
    Packets.mac(packet.put((byte) option).put((byte) 1), STATION);
    return Packets.done(packet);
  }

  @Test
  void aNeighbourAdvertisementIsAnAnswer() {
    byte[] answer = discovery(NeighbourDiscovery.ADVERTISEMENT, NeighbourDiscovery.OPTION_TARGET);
    send(net, answer);
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    assertThat(sources(take(net))).containsExactly(PROBE);

    send(net, answer);
    guest.port.flush();

    assertThat(take(net)).isEmpty();
    assertThat(guest.addresses.conflict()).isEqualTo(AddressConflict.LAN);
  }

  /// An earlier probe causes that solicitation, and the guest sends it through its other node.
  @Test
  void aSolicitationRightAfterAProbeDoesNotDelayTheNextFailover() {
    guest.bonds = true;
    stationSpeaks();
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    long usual = guest.waits();
    clock.advance(800 * MS);
    send(net, discovery(NeighbourDiscovery.SOLICITATION, NeighbourDiscovery.OPTION_SOURCE));
    clock.advance(500 * MS);

    guest.send(Packets.numbered(GATEWAY, STATION, 2));

    assertThat(guest.waits()).isEqualTo(usual);
  }

  /// Five seconds after a solicitation, Linux checks whether its sender is reachable.
  @Test
  void aFrameForTheProbesSourceSecondsLaterIsNoAnswer() {
    stationSpeaks();
    guest.send(Packets.numbered(GATEWAY, STATION, 1));
    long usual = guest.waits();
    clock.advance(5_000 * MS);
    send(net, Packets.numbered(PROBE, STATION, 1));
    clock.advance(500 * MS);

    guest.send(Packets.numbered(GATEWAY, STATION, 2));

    assertThat(guest.waits()).isEqualTo(usual);
  }
}
