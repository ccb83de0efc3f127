package braid.vm.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.offload.Layers;
import braid.ssi.wire.Macs;
import braid.vm.Lan;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What works for a guest on a Linux bridge works on Braid. Seeded scenarios run through both, and
/// each receiver must get the same frames, byte for byte and in order. Braid's side also has
/// failovers, reloads and takeovers. Intended differences: `docs/appendix/conformance.md`.
///
/// `-Dbraid.seeds=N` and `-Dbraid.seed=FIRST` choose the scenarios; `-Dbraid.app=DIRECTORY` another
/// build.
@Tag("real")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class BridgeOracleTest {
  /// Places 0 to 2 are guests, the others hosts on the LAN.
  private static final int GUESTS = BraidSide.GUESTS;

  private static final int GUARDED = 2;
  private static final int PLACES = 5;
  private static final int PREFIX = 0x02dd;
  private static final int DATA = 0x88b5;

  /// The type of broadcasts that only show that all earlier frames have arrived.
  private static final int MARKER = 0x88b7;

  private static final Set<Integer> COMPARED =
      Set.of(DATA, Ethernet.TYPE_IPV4, Ethernet.TYPE_IPV6, Ethernet.TYPE_PPPOE_SESSION);
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration REPEAT = Duration.ofMillis(200);
  private static final int[] VLANS = {0, 0, 7, 4094};
  private static final int[] SIZES = {60, 61, 1514, 2100, 9000};
  private static final long[] GROUPS = {Ethernet.BROADCAST, 0x0100_5e01_0101L, 0x3333_0000_1234L};
  private static final List<String> STACKS =
      List.of(
          "ip4 tcp",
          "ip6 tcp",
          "ip4 ip4 tcp",
          "ip4 ip6 tcp",
          "ip6 ip4 tcp",
          "ip6 ip6 tcp",
          "ip4 gre ip4 tcp",
          "ip4 gre-sum eth ip6 tcp",
          "ip6 gre ip4 tcp",
          "ip4 udp vxlan eth ip4 tcp",
          "ip4 udp-nosum vxlan eth tag ip6 tcp",
          "pppoe ip4 tcp");

  private enum Step {
    FRAME(24),
    STREAM(16),
    APPEAR(3),
    MOVE(4),
    RESTART_GUEST(1),
    GRO(1),
    FAILOVER(2),
    RELOAD(1);

    final int times;

    Step(int times) {
      this.times = times;
    }
  }

  private record Station(long mac, int vlan, int place) {}

  private final List<Ends.End> bridge = new ArrayList<>();
  private final List<Ends.End> braid = new ArrayList<>();
  private final List<Station> stations = new ArrayList<>();
  private Testbed testbed;
  private Ends ends;
  private BraidSide side;
  private Random random;
  private int serial;

  static LongStream seeds() {
    long first = Long.getLong("braid.seed", 0);
    return LongStream.range(first, first + Long.getLong("braid.seeds", 3));
  }

  /// Subclasses run the same scenarios with other guests.
  BraidSide.Guests guests() {
    return BraidSide.Guests.VHOST_USER;
  }

  @BeforeAll
  void open() throws IOException {
    testbed =
        Testbed.open(
            Path.of("target", "logs", "bridge-oracle-" + guests().name().toLowerCase(Locale.ROOT)));
    side = new BraidSide(testbed, guests());
    Lan oracle = Lan.create(testbed, "oracle");
    ends = testbed.own(new Ends());
    for (int place = 0; place < PLACES; place++) {
      bridge.add(ends.tap(oracle.namespace()));
      braid.add(place < GUESTS ? side.connect(ends, place) : ends.tap(side.lan.namespace()));
    }
  }

  @AfterAll
  void close() {
    testbed.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyReceiverGetsWhatItGetsOnABridge(long seed) throws IOException {
    begin(seed);
    // Some seeds have more stations than fit into any small table.
    for (int i = seed % 3 == 1 ? 100 : 4; i > 0; i--) {
      take(Step.APPEAR);
    }
    List<Step> steps = new ArrayList<>();
    for (Step step : Step.values()) {
      steps.addAll(Collections.nCopies(step.times, step));
    }
    Collections.shuffle(steps, random);
    int takeover = seed % 10 == 2 ? random.nextInt(steps.size() / 2) : -1;
    for (int i = 0; i < steps.size(); i++) {
      if (i == takeover) {
        side.takeover();
        awaitNetwork();
      }
      take(steps.get(i));
    }
    assertOffloadedIfWanted();
  }

  /// The frames are of the kind that the kernel forwards for an offloaded guest.
  @Test
  void nobodySendsFromOrReceivesForAnAddressThatIsNotItsOwn() {
    begin(0);
    // GRO would hold a single segment back, so that the marker overtakes it.
    side.gro(false);
    awaitNetwork();
    Station open = stations.getFirst();
    Station guarded = stations.get(GUARDED);
    Station router = stations.get(GUESTS);
    for (String stack : List.of("ip4 tcp", "ip6 tcp")) {
      compare(guarded, router.place(), stack, List.of(segment(router, guarded, stack)));
      for (long mac : List.of(newMac(), open.mac(), router.mac(), guarded.mac() ^ 4L << 40)) {
        for (int vlan : List.of(0, 7)) {
          assertDropped(guarded, segment(router, new Station(mac, vlan, GUARDED), stack));
        }
      }
      assertDropped(open, segment(router, guarded, stack));
      compare(router, GUARDED, stack, List.of(segment(guarded, router, stack)));
      assertThat(received(braid.get(open.place()))).isEmpty();
    }
    assertOffloadedIfWanted();
  }

  private void assertDropped(Station sender, byte[] frame) {
    side.awaitOffload();
    braid.forEach(end -> end.got.clear());
    braid.get(sender.place()).send(List.of(frame));
    mark(braid, sender);
    assertThat(braid).flatMap(end -> end.got).noneMatch(got -> Arrays.equals(got, frame));
  }

  private static byte[] segment(Station to, Station from, String stack) {
    return segment(to, from, stack, 0, new byte[100]);
  }

  private static byte[] segment(Station to, Station from, String stack, int index, byte[] payload) {
    byte[] bytes = Layers.packet(List.of(("eth " + stack).split(" ")), index, payload);
    byte[] packet = Arrays.copyOfRange(bytes, Ethernet.HEADER_BYTES, bytes.length);
    return ethernet(to.mac(), from, type(bytes), packet);
  }

  private void assertOffloadedIfWanted() {
    assertThat(side.count("rx_offloaded") + side.count("tx_offloaded") > 0)
        .as("the kernel has forwarded frames")
        .isEqualTo(guests() == BraidSide.Guests.OFFLOADED_TAP);
  }

  private void begin(long seed) {
    random = new Random(seed * 0x9e37_79b9_7f4a_7c15L);
    stations.clear();
    side.lan.plug("p0");
    side.lan.plug("p1");
    side.gro(true);
    IntStream.range(0, GUESTS).forEach(this::reconnect);
    for (int place = 0; place < PLACES; place++) {
      appear(new Station(place == GUARDED ? BraidSide.GUARDED_MAC : newMac(), 0, place));
    }
  }

  private void take(Step step) throws IOException {
    switch (step) {
      case FRAME -> frame();
      case STREAM -> stream();
      case APPEAR ->
          appear(new Station(newMac(), VLANS[random.nextInt(VLANS.length)], openPlace()));
      case MOVE -> {
        // The first stations stay, so that each place has one.
        Station moved = stations.remove(PLACES + random.nextInt(stations.size() - PLACES));
        appear(new Station(moved.mac(), moved.vlan(), openPlace()));
      }
      case RESTART_GUEST -> {
        int guest = random.nextInt(GUESTS);
        reconnect(guest);
        stations.subList(PLACES, stations.size()).stream()
            .filter(station -> station.place() == guest)
            .forEach(this::announce);
        awaitNetwork();
      }
      case GRO -> {
        side.gro(random.nextBoolean());
        awaitNetwork();
      }
      case FAILOVER -> failover();
      case RELOAD -> side.reload();
    }
  }

  private long newMac() {
    return (long) PREFIX << 32 | ++serial;
  }

  private int openPlace() {
    int place = random.nextInt(PLACES - 1);
    return place < GUARDED ? place : place + 1;
  }

  private void reconnect(int guest) {
    braid.get(guest).close();
    braid.set(guest, side.connect(ends, guest));
  }

  private void appear(Station station) {
    stations.add(station);
    announce(station);
  }

  /// Twice, because the first may cross an announcement from the station's former place.
  private void announce(Station station) {
    for (int i = 0; i < 2; i++) {
      mark(bridge, station);
      mark(braid, station);
    }
  }

  /// Each place reaches all others. All but its first station stay silent.
  private void awaitNetwork() {
    stations.subList(0, PLACES).forEach(station -> mark(braid, station));
  }

  /// Pulls the cable in use. The LAN must learn where the stations are now, though they are silent.
  private void failover() {
    String first = Macs.text(stations.getFirst().mac());
    String from = side.lan.portOf(first);
    String to = BraidSide.PORTS.get(1 - BraidSide.PORTS.indexOf(from));
    side.lan.unplug(from);
    List<String> silent = new ArrayList<>();
    stations.stream().filter(s -> s.place() < GUESTS).forEach(s -> silent.add(Macs.text(s.mac())));
    ends.await(
        PATIENCE,
        () -> {
          String learned = side.lan.namespace().run("bridge", "fdb", "show", "dev", to);
          silent.removeIf(learned::contains);
          return silent.isEmpty();
        });
    assertThat(silent).as("stations that were not announced on %s", to).isEmpty();
    side.lan.plug(from);
    awaitNetwork();
  }

  private Station any(Predicate<Station> wanted) {
    List<Station> fitting = stations.stream().filter(wanted).toList();
    return fitting.get(random.nextInt(fitting.size()));
  }

  private void frame() {
    Station from = any(_ -> true);
    byte[] payload = new byte[SIZES[random.nextInt(SIZES.length)] - Ethernet.HEADER_BYTES];
    random.nextBytes(payload);
    if (random.nextBoolean()) {
      long group = GROUPS[random.nextInt(GROUPS.length)];
      compare(from, -1, "group frame", List.of(ethernet(group, from, DATA, payload)));
    } else {
      Station to = any(other -> other.vlan() == from.vlan());
      compare(from, to.place(), "frame", List.of(ethernet(to.mac(), from, DATA, payload)));
    }
  }

  /// Segments of TCP, which a NIC with GRO merges; the short last one ends that.
  private void stream() {
    Station from = any(station -> station.place() >= GUESTS || random.nextInt(4) == 0);
    Station to = any(other -> other.vlan() == from.vlan());
    String stack = STACKS.get(random.nextInt(STACKS.size()));
    List<byte[]> frames = new ArrayList<>();
    for (int i = 0, count = 2 + random.nextInt(30); i < count; i++) {
      byte[] payload = new byte[i + 1 < count ? Layers.MSS : 100];
      random.nextBytes(payload);
      frames.add(segment(to, from, stack, i, payload));
    }
    compare(from, to.place(), stack, frames);
  }

  /// @param place of the addressee, the only one that counts; -1 for all
  private void compare(Station from, int place, String what, List<byte[]> frames) {
    side.awaitOffload();
    for (List<Ends.End> world : List.of(bridge, braid)) {
      world.forEach(end -> end.got.clear());
      world.get(from.place()).send(frames);
      mark(world, from);
    }
    for (int at = 0; at < PLACES; at++) {
      if (place < 0 || place == at) {
        List<String> expected = received(bridge.get(at));
        assertThat(expected).hasSize(at == from.place() ? 0 : frames.size());
        assertThat(received(braid.get(at)))
            .as("%s from %s at place %d", what, from, at)
            .isEqualTo(expected);
      }
    }
  }

  private static List<String> received(Ends.End end) {
    return end.got.stream()
        .filter(frame -> ByteBuffer.wrap(frame).getShort(Ethernet.SOURCE) == PREFIX)
        .filter(frame -> COMPARED.contains(type(frame)))
        .map(frame -> frame.length + " bytes #" + Integer.toHexString(Arrays.hashCode(frame)))
        .toList();
  }

  /// Broadcasts from a station until all other places have heard it.
  private void mark(List<Ends.End> world, Station from) {
    byte[] number = ByteBuffer.allocate(50).putInt(++serial).array();
    byte[] marker = ethernet(Ethernet.BROADCAST, from, MARKER, number);
    List<Integer> deaf = new ArrayList<>(IntStream.range(0, PLACES).boxed().toList());
    deaf.remove(Integer.valueOf(from.place()));
    for (long i = PATIENCE.dividedBy(REPEAT); i > 0 && !deaf.isEmpty(); i--) {
      world.get(from.place()).send(List.of(marker));
      ends.await(
          REPEAT,
          () -> {
            deaf.removeIf(at -> world.get(at).got.stream().anyMatch(f -> Arrays.equals(f, marker)));
            return deaf.isEmpty();
          });
    }
    assertThat(deaf).as("places that hear no broadcast of %s", from).isEmpty();
  }

  private static byte[] ethernet(long to, Station from, int type, byte[] payload) {
    ByteBuffer frame = ByteBuffer.allocate((from.vlan() == 0 ? 14 : 18) + payload.length);
    frame.putShort((short) (to >>> 32)).putInt((int) to);
    frame.putShort((short) (from.mac() >>> 32)).putInt((int) from.mac());
    if (from.vlan() != 0) {
      frame.putShort((short) Ethernet.TYPE_VLAN).putShort((short) from.vlan());
    }
    return frame.putShort((short) type).put(payload).array();
  }

  private static int type(byte[] frame) {
    ByteBuffer bytes = ByteBuffer.wrap(frame);
    int type = bytes.getShort(Ethernet.TYPE) & 0xffff;
    return type == Ethernet.TYPE_VLAN ? bytes.getShort(Ethernet.TYPE + 4) & 0xffff : type;
  }
}
