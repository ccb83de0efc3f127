package braid.ssi.station;

import static braid.ssi.bond.Packets.numbered;
import static braid.ssi.station.StationLab.ALL;
import static braid.ssi.station.StationLab.CLIENT;
import static braid.ssi.station.StationLab.CONFIG;
import static braid.ssi.station.StationLab.MS;
import static braid.ssi.station.StationLab.SECOND;
import static braid.ssi.station.StationLab.tagged;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.ssi.BondMode;
import braid.ssi.bond.Packets;
import braid.ssi.bond.Pools;
import braid.ssi.station.StationLab.Sent;
import braid.ssi.vswitch.SwitchPortConfig;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// What the LAN is told about the stations behind a bond.
class StationFailoverTest {
  private static final long A = 0x5254_0000_000aL;
  private static final long B = 0x5254_0000_000bL;
  private static final long MANY = 0x0600_0000_0000L;
  private static final int SERVICE_IP = 0x0a09_0064;

  @RegisterExtension final Pools pools = new Pools();
  private StationLab lab = new StationLab(pools, CONFIG);

  @AfterEach
  void close() {
    lab.close();
  }

  private void mode(BondMode mode) {
    lab.close();
    lab =
        new StationLab(
            pools, CONFIG.withMode(mode).withReceiveBalance(true).withLocalFirst(false, 80));
  }

  /// Each station sends one frame; they are spread over VLANs 1 to `vlans`.
  private void stations(Port guest, int count, int vlans) {
    for (int i = 0; i < count; i++) {
      lab.send(guest, tagged(1 + i % vlans, numbered(CLIENT, MANY + i, 0)));
    }
  }

  private List<Long> announced() {
    return lab.sent.stream().filter(Sent::rarp).map(Sent::source).toList();
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "100, 150", "4096, 5000", "16384, 17000"})
  void silentStationsInSixteenVlansAreAllReachableAfterAFailover(int count, long millis) {
    Port guest = lab.guest("vm");
    stations(guest, count, 16);
    lab.failOver();
    lab.pass(millis * MS);
    assertThat(IntStream.range(0, count).filter(i -> !lab.reaches(guest, 1 + i % 16, MANY + i)))
        .isEmpty();
    assertThat(lab.flooded).isZero();
    assertThat(lab.hub.overflows("vm")).isFalse();
  }

  @Test
  void aHundredGuestsAreAnnouncedWithin150Milliseconds() {
    IntStream.range(0, 100).forEach(i -> lab.guest("vm" + i, MANY + i));
    lab.failOver();
    lab.pass(150 * MS);
    assertThat(announced().stream().distinct()).hasSize(100);
  }

  @ParameterizedTest
  @EnumSource(names = {"ACTIVE_BACKUP", "BALANCE_ALB"})
  void noSecondHasMoreThanAThousandAnnouncements(BondMode mode) {
    mode(mode);
    stations(lab.guest("vm"), 1000, 4);
    lab.failOver();
    lab.pass(10 * SECOND);
    assertThat(lab.sent).hasSize(3000);
    for (int i = 1000; i < lab.sent.size(); i++) {
      assertThat(lab.sent.get(i).at() - lab.sent.get(i - 1000).at()).isGreaterThanOrEqualTo(SECOND);
    }
  }

  @Test
  void aStationThatHasAgedOutIsAnnouncedUntilItShowsUpElsewhere() {
    long virtualRouter = 0x0000_5e00_0133L;
    Port guest = lab.guest("tap");
    for (long mac : new long[] {A, B, virtualRouter}) {
      lab.send(guest, numbered(CLIENT, mac, 0));
    }
    lab.pass(400 * SECOND);
    lab.lan(numbered(StationLab.ALL, B, 0));
    assertThat(lab.hub.stations().learned()).isZero();

    lab.failOver();
    lab.pass(5 * SECOND);

    assertThat(announced()).containsOnly(A);
  }

  @Test
  void onlySomeAgedStationsOfAGuestAreKept() {
    stations(lab.guest("tap"), 1000, 1);
    lab.pass(400 * SECOND);
    lab.lan(numbered(StationLab.ALL, CLIENT, 0));

    lab.failOver();
    lab.pass(5 * SECOND);

    assertThat(announced().stream().distinct()).hasSize(AgedStations.PORT_MAX);
  }

  @Test
  void theBusiestStationsAreAnnouncedFirst() {
    lab.guest("quiet", A);
    Port guest = lab.guest("vm");
    stations(guest, 500, 1);
    for (int i = 0; i < 200; i++) {
      lab.lan(tagged(1, numbered(MANY + 400, CLIENT, i)));
    }
    for (int i = 0; i < 20; i++) {
      lab.send(guest, tagged(1, numbered(CLIENT, MANY + 300, i)));
    }
    lab.failOver();
    assertThat(announced()).startsWith(MANY + 400, A, MANY + 300);
  }

  @ParameterizedTest
  @EnumSource(names = "LACP", mode = EnumSource.Mode.EXCLUDE)
  void aFailoverClaimsNoIpAddress(BondMode mode) {
    mode(mode);
    Port guest = lab.guest("vm", A);
    lab.send(guest, Packets.arp(ALL, 1, A, SERVICE_IP, 0, SERVICE_IP));
    lab.failOver();
    lab.pass(SECOND);
    assertThat(lab.sent).allMatch(Sent::rarp);
    assertThat(announced()).contains(A);
  }

  @Test
  void anIpAddressThatIsClaimedOnTheLanIsNoLongerTheGuests() {
    lab.send(lab.guest("vm", A), Packets.arp(ALL, 1, A, SERVICE_IP, 0, SERVICE_IP));
    lab.lan(tagged(7, Packets.arp(ALL, 1, CLIENT, SERVICE_IP, 0, SERVICE_IP)));
    assertThat(lab.bond.addresses())
        .containsExactly(Map.entry(InetAddress.ofLiteral("10.9.0.100"), A));
    lab.lan(Packets.arp(ALL, 1, CLIENT, SERVICE_IP, 0, SERVICE_IP));
    assertThat(lab.bond.addresses()).isEmpty();
  }

  @Test
  void aStationBehindAServiceTagIsAnnouncedWithIt() {
    Port guest = lab.guest("vm");
    lab.send(guest, tagged(0x88a8, 100, tagged(5, numbered(CLIENT, A, 0))));
    lab.send(guest, tagged(0x88a8, 200, tagged(5, numbered(CLIENT, A, 0))));
    lab.failOver();
    assertThat(lab.sent)
        .extracting(sent -> ByteBuffer.wrap(sent.bytes()).getInt(12))
        .containsExactlyInAnyOrder(0x88a8_0064, 0x88a8_00c8);
  }

  @Test
  void aLearnedStationAgesAndAGuardedOneDoesNot() {
    lab.send(lab.guest("guarded", A), tagged(7, numbered(CLIENT, A, 0)));
    lab.send(lab.guest("open"), numbered(CLIENT, B, 0));
    lab.pass(3_600 * SECOND);
    lab.failOver();
    assertThat(lab.hub.contains(A)).isTrue();
    assertThat(lab.hub.contains(B)).isFalse();
    assertThat(announced()).containsOnly(A, B);
    assertThat(lab.sent).extracting(s -> StationLab.vlan(s.bytes())).containsOnly(0, 7);
  }

  @Test
  void aGuestThatHasLeftIsReachedOnTheLanAndNotAnnounced() {
    Port stays = lab.guest("stays", B);
    Port moves = lab.guest("moves", A);
    lab.hub.occupied("moves", false);
    lab.lan(numbered(B, A, 1));
    assertThat(lab.received(stays)).hasSize(1);
    lab.send(stays, numbered(A, B, 2));
    assertThat(lab.sent.getLast().bytes()).isEqualTo(numbered(A, B, 2));
    lab.failOver();
    assertThat(announced()).containsOnly(B);

    lab.pass(SECOND);
    lab.sent.clear();
    lab.hub.occupied("moves", true);
    lab.pass(MS);
    assertThat(announced()).as("it has missed the failover").containsExactly(A);
    lab.send(stays, numbered(A, B, 3));
    assertThat(lab.received(moves)).hasSize(1);
  }

  @Test
  void learnedStationsGoWithTheirGuest() {
    stations(lab.guest("vm"), 10, 2);
    lab.hub.occupied("vm", false);
    lab.hub.occupied("vm", true);
    lab.failOver();
    assertThat(lab.sent).isEmpty();
    assertThat(lab.hub.addresses()).isZero();
  }

  /// As the virtual MAC of VRRP does: the old master sends until it hears the new one.
  @ParameterizedTest
  @EnumSource(names = {"ACTIVE_BACKUP", "BALANCE_TLB", "BALANCE_ALB"})
  void aLearnedStationYieldsToTheLanAtOnceAndAGuardedOneNever(BondMode mode) {
    mode(mode);
    Port open = lab.guest("open");
    lab.send(lab.guest("guarded", B), numbered(ALL, B, 0));
    lab.send(open, numbered(ALL, A, 0));
    lab.received(open);
    lab.lan(numbered(ALL, A, 1));
    lab.lan(numbered(ALL, B, 2));
    assertThat(lab.received(open)).extracting(Packets::number).containsExactly(1);
    lab.failOver();
    assertThat(announced()).contains(B).doesNotContain(A);
  }

  @ParameterizedTest
  @EnumSource(names = {"BALANCE_RR", "BALANCE_XOR", "BROADCAST", "FLOWLET"})
  void aFrameThatTheLanFloodsBackMovesNoStation(BondMode mode) {
    mode(mode);
    Port open = lab.guest("open");
    for (int i = 0; i < 8; i++) {
      lab.send(open, numbered(ALL, MANY + i, i));
      lab.send(open, numbered(CLIENT + i, MANY + i, i));
    }
    assertThat(lab.received(open)).isEmpty();
    assertThat(lab.hub.addresses()).isEqualTo(8);
    lab.pass(SECOND);
    lab.lan(numbered(ALL, MANY, 0));
    assertThat(lab.hub.contains(MANY)).as("after a second it is no echo").isFalse();
  }

  @Test
  void aGuestMayBridgeTwoVlans() {
    Port firewall = lab.guest("firewall");
    lab.bond.reconfigure(CONFIG.withMode(BondMode.BALANCE_XOR));
    lab.send(firewall, tagged(6, numbered(ALL, CLIENT, 1)));
    lab.lan(tagged(5, numbered(ALL, CLIENT, 2)));
    assertThat(lab.received(firewall)).hasSize(1);
  }

  @Test
  void stationsSurviveAChangeOfTheirPortsSettings() {
    Port guest = lab.hub.attach("vm", SwitchPortConfig.guest().vlan(5));
    lab.send(guest, numbered(CLIENT, A, 0));
    lab.send(guest, numbered(CLIENT, B, 0));
    lab.hub.configure("vm", SwitchPortConfig.guest().vlan(6));
    lab.failOver();
    assertThat(announced()).containsExactlyInAnyOrder(A, B);
    assertThat(lab.sent).allMatch(sent -> StationLab.vlan(sent.bytes()) == 6);
    lab.hub.configure("vm", SwitchPortConfig.guest(B).vlan(6));
    assertThat(lab.hub.contains(A)).isFalse();
  }

  @Test
  void savedStationsAreAnnouncedByAnotherBondAndKeepTheirAge() {
    Port guest = lab.guest("vm");
    lab.send(guest, tagged(5, Packets.arp(ALL, 1, A, SERVICE_IP, 0, 1)));
    lab.pass(200 * SECOND);
    lab.send(guest, numbered(CLIENT, B, 0));
    byte[] saved = lab.hub.saveStations("vm");

    mode(BondMode.ACTIVE_BACKUP);
    lab.guest("vm");
    lab.hub.restoreStations("vm", saved);
    lab.pass(MS);
    assertThat(announced()).containsExactlyInAnyOrder(A, B);
    assertThat(lab.bond.addresses()).extracting(Map.Entry::getValue).containsExactly(A);
    lab.pass(101 * SECOND);
    lab.failOver();
    assertThat(lab.hub.contains(A)).isFalse();
    assertThat(announced()).containsExactly(B, A);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> lab.hub.restoreStations("vm", Arrays.copyOf(saved, 20)));
  }

  @Test
  void aGuestThatSendsFromAMillionAddressesFillsOnlyItsQuota() {
    Port flooder = lab.guest("flooder");
    stations(lab.guest("quiet"), 100, 4);
    flood(flooder, 0, 100_000);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    flood(flooder, 100_000, 1_000_000);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(65_536);
    assertThat(lab.hub.addresses()).isEqualTo(100 + StationTable.PORT_QUOTA);
    assertThat(lab.hub.overflows("flooder")).isTrue();
    assertThat(lab.hub.overflows("quiet")).isFalse();
    assertThat(lab.bond.addresses()).hasSizeLessThanOrEqualTo(IpBindings.PORT_QUOTA);

    lab.failOver();
    lab.pass(SECOND);
    assertThat(announced().stream().filter(mac -> mac < MANY + 100)).hasSize(300);
    lab.pass(60 * SECOND);
    assertThat(lab.hub.overflows("flooder")).isFalse();
  }

  /// ARP from ever new MAC and IP addresses, through the switch and the bond.
  private void flood(Port guest, int from, int to) {
    byte[] bytes = Packets.arp(CLIENT, 2, A, 1, CLIENT, 1);
    Frame[] one = new Frame[1];
    for (int i = from; i < to; i++) {
      one[0] = pools.data.take();
      one[0].write(bytes);
      one[0].putMac(Ethernet.SOURCE, 0x0a00_0000_0000L + i);
      one[0].putMac(22, 0x0a00_0000_0000L + i);
      one[0].put32(28, 1 + i);
      guest.send(one, 1);
      lab.bond.send(one, lab.hub.uplink().receive(one, 1));
      lab.discardSent();
    }
  }

  @ParameterizedTest
  @CsvSource({"BALANCE_TLB, 300, 0", "FLOWLET, 300, 0", "BALANCE_TLB, 3, 200", "FLOWLET, 3, 200"})
  void theLanDoesNotForgetAStationThatSendsUnderAnotherAddress(
      BondMode mode, int ageingSeconds, int floodsMax) {
    mode(mode);
    lab.ageingNanos = ageingSeconds * SECOND;
    List<Port> guests = List.of(lab.guest("a", A), lab.guest("b", B));
    lab.send(guests.get(0), numbered(ALL, A, 0));
    lab.send(guests.get(1), numbered(ALL, B, 0));
    // 8,000 frames to the guests, in 400 s or 40 s; one flow leaves on each member.
    for (int i = 0; i < 4000; i++) {
      for (int n = 0; n < 2; n++) {
        lab.send(guests.get(n), udp(A + n, n));
        assertThat(lab.reaches(guests.get(n), 0, A + n)).isTrue();
      }
      lab.pass(floodsMax == 0 ? 100 * MS : 10 * MS);
    }
    assertThat(lab.sent).anyMatch(sent -> sent.member() == 1 && !sent.rarp());
    assertThat(lab.flooded).isLessThanOrEqualTo(floodsMax);
    assertThat(announced()).hasSizeLessThan(100);
  }

  private static byte[] udp(long source, int flow) {
    ByteBuffer bytes = Packets.ethernet(CLIENT, source, Ethernet.TYPE_IPV4);
    bytes.putInt(0x4500_002e).putInt(0).putInt(0x4011_0000).putInt(0x0a00_0002 + flow);
    return Packets.done(bytes.putInt(0x0a00_0001).putInt(0x1000_2000 + flow));
  }

  @Test
  void aFurtherAllowedAddressIsAnnouncedOnlyWhileItsLastFrameCameFromTheGuest() {
    Port guest = lab.guest("vm", A, B);
    assertThat(announcedAfterRestore()).containsOnly(A);

    lab.send(guest, numbered(ALL, B, 0));
    lab.lan(numbered(ALL, B, 0));
    assertThat(announcedAfterRestore()).as("after an echo").containsOnly(A, B);

    lab.lan(numbered(ALL, A, 1));
    lab.lan(numbered(ALL, B, 1));
    assertThat(announcedAfterRestore()).containsOnly(A);

    lab.send(guest, numbered(CLIENT, B, 2));
    lab.failOver();
    assertThat(announced()).containsOnly(A, B);
  }

  private List<Long> announcedAfterRestore() {
    lab.sent.clear();
    lab.hub.restoreStations("vm", lab.hub.saveStations("vm"));
    lab.pass(2 * SECOND);
    return announced();
  }
}
